/*  config.c - see config.h. config_table.c has the rows.
 *
 *  The loader first finds the row of each --set. It then reads the lines of the file, the --set
 *  values and the defaults. Last come the checks that span several rows. They skip rows with
 *  invalid values, so that no error is reported twice.
 */
#include "config.h"
#include "config_table.h"
#include "config_value.h"
#include "config_errors.h"
#include "zpl.h"
#include "messages/endpoint.h"
#include "messages/memory.h"
#include "messages/text_file.h"
#include "secure_folder.h"
#include "shard_config.h"

#include <assert.h>
#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

constexpr uint64_t UNKNOWN_BYTES = 64;

/*  Where a row is given, and whether its value is valid. */
typedef struct {
    unsigned line;      /* where the file has it first; 0: nowhere */
    config_place_t set; /* the last --set of it; set.override is NULL when there is none */
    bool attempted;     /* it has an error, so it is not reported as missing too */
    bool good;          /* its value was read */
} given_t;

typedef struct {
    config_t *config;
    config_errors_t errors;
    char folder[LIMIT_PATH_BYTES + 1]; /* of the file, with a / at its end; or empty */
    unsigned last_line;
    unsigned section_lines[CONFIG_TABLE_SECTIONS_MAXIMUM]; /* as given_t.line */
    unsigned guess_lines
        [CONFIG_TABLE_SECTIONS_MAXIMUM]; /* where a misspelt name stands for the section */
    given_t given[CONFIG_TABLE_ROWS_MAXIMUM];
    size_t section; /* of the line that is read now; config_table_sections () in an unknown one */
    char unknown[UNKNOWN_BYTES + 1]; /* the name of an unknown section, cut to fit */
} loader_t;

static void s_error (loader_t *self, config_place_t place, const char *subject, const char *format,
                     ...) __attribute__ ((format (printf, 4, 5)));

static void s_error (loader_t *self, config_place_t place, const char *subject, const char *format,
                     ...)
{
    char sentence[LIMIT_SENTENCE_BYTES];
    va_list arguments;
    va_start (arguments, format);
    vsnprintf (sentence, sizeof sentence, format, arguments);
    va_end (arguments);
    config_errors_add (&self->errors, place, subject, sentence);
}

static config_place_t s_line (unsigned line)
{
    return (config_place_t){.line = line};
}

/*  "section/name" of a row, into a text of SUBJECT_BYTES. */
constexpr uint64_t SUBJECT_BYTES = 32;
static const char *s_subject (size_t row, char *subject)
{
    snprintf (subject, SUBJECT_BYTES, "%s/%s", config_table_row (row)->section,
              config_table_row (row)->name);
    return subject;
}

/* ---- unknown names ---- */

/*  The names of a section, or all sections where it is NULL: "name, data, zone". */
static char *s_list (const char *section, char *list)
{
    size_t size = 0;
    size_t count = section ? config_table_rows () : config_table_sections ();
    for (size_t i = 0; i < count; i++) {
        if (section && strcmp (config_table_row (i)->section, section) != 0)
            continue;
        size += (size_t) snprintf (list + size, LIMIT_SENTENCE_BYTES / 2 - size, "%s%s",
                                   size ? ", " : "",
                                   section ? config_table_row (i)->name : config_table_section (i));
    }
    return list;
}

/*  The sections that have such a name, as "node or cluster"; "" when none has. */
static char *s_homes (const char *name, char *list)
{
    size_t size = 0;
    list[0] = '\0';
    for (size_t row = 0; row < config_table_rows (); row++)
        if (strcmp (config_table_row (row)->name, name) == 0)
            size += (size_t) snprintf (list + size, LIMIT_SENTENCE_BYTES / 2 - size, "%s`%s`",
                                       size ? " or " : "", config_table_row (row)->section);
    return list;
}

static void s_unknown_name (loader_t *self, config_place_t place, const char *section,
                            const char *name)
{
    char subject[LIMIT_CONFIG_LINE_BYTES + SUBJECT_BYTES], list[LIMIT_SENTENCE_BYTES / 2];
    snprintf (subject, sizeof subject, "%s/%s", section, name);
    size_t guess = config_table_guess (section, name);
    if (guess < config_table_rows ()) {
        s_error (self, place, subject, "no such name; did you mean `%s`?",
                 config_table_row (guess)->name);
        self->given[guess].attempted = true;
    } else if (*s_homes (name, list))
        s_error (self, place, subject, "no such name in this section; it belongs to %s", list);
    else
        s_error (self, place, subject, "no such name; `%s` has %s", section,
                 s_list (section, list));
}

/* ---- lines of the file ---- */

static void s_read_section (loader_t *self, const zpl_line_t *line)
{
    char list[LIMIT_SENTENCE_BYTES / 2];
    config_place_t place = s_line (line->number);
    size_t section = config_table_find_section (line->name);
    size_t guess = config_table_guess_section (line->name);
    if (section < config_table_sections ()) {
        if (line->assigned)
            s_error (self, place, line->name,
                     "a section has no value; write its names below it, "
                     "indented by four spaces");
        if (self->section_lines[section])
            s_error (self, place, line->name,
                     "the section is given twice, first on line %u; write its names there",
                     self->section_lines[section]);
        else
            self->section_lines[section] = line->number;
        self->section = section;
    } else if (guess < config_table_sections () && !line->assigned) {
        s_error (self, place, line->name, "no such section; did you mean `%s`?",
                 config_table_section (guess));
        self->guess_lines[guess] = line->number;
        self->section = guess;
    } else if (*s_homes (line->name, list)) {
        /* An unindented name: the section goes on. */
        s_error (self, place, line->name,
                 "a value outside a section; write it below %s, indented by four spaces", list);
        size_t row = self->section < config_table_sections ()
                         ? config_table_find (config_table_section (self->section), line->name)
                         : config_table_rows ();
        if (row < config_table_rows ())
            self->given[row].attempted = true;
    } else {
        s_error (self, place, line->name, "no such section; the sections are %s",
                 s_list (NULL, list));
        self->section = config_table_sections ();
        snprintf (self->unknown, sizeof self->unknown, "%.*s", (int) UNKNOWN_BYTES, line->name);
    }
}

/*  Reads a value by its row. */
static void s_read_value (loader_t *self, size_t row, config_place_t place, const char *value,
                          bool quoted)
{
    char subject[SUBJECT_BYTES], why[LIMIT_SENTENCE_BYTES];
    given_t *given = &self->given[row];
    const config_table_row_t *setting = config_table_row (row);
    given->good = config_value_read (self->config, setting, value, self->folder, why) &&
                  (setting->kind != VALUE_PATH ||
                   config_value_check_path (self->config, setting, value, quoted, why));
    given->attempted = !given->good;
    if (setting->offset == offsetof (config_t, secret))
        self->config->secret_named = strcmp (value, SECRET_FILE) != 0;
    if (!given->good)
        s_error (self, place, s_subject (row, subject), "%s", why);
}

static void s_read_name (loader_t *self, const zpl_line_t *line)
{
    char subject[SUBJECT_BYTES];
    if (self->section == config_table_sections () && !self->unknown[0])
        return; /* no section yet: the scanner has reported it */
    if (self->section == config_table_sections ()) {
        char unknown[2 * UNKNOWN_BYTES + 2];
        snprintf (unknown, sizeof unknown, "%s/%.*s", self->unknown, (int) UNKNOWN_BYTES,
                  line->name);
        s_error (self, s_line (line->number), unknown,
                 "its section does not exist; move it to the right section");
        return;
    }
    const char *section = config_table_section (self->section);
    size_t row = config_table_find (section, line->name);
    if (row == config_table_rows ()) {
        s_unknown_name (self, s_line (line->number), section, line->name);
        return;
    }
    given_t *given = &self->given[row];
    if (given->line)
        s_error (self, s_line (line->number), s_subject (row, subject),
                 "the name is given twice, first on line %u; keep one", given->line);
    else
        given->line = line->number;
    if (given->set.override) /* the file's value is then not checked */
        return;
    if (!line->usable)
        given->attempted = true;
    else if (!line->assigned) {
        given->attempted = true;
        s_error (self, s_line (line->number), s_subject (row, subject),
                 "the name has no value; write `%s = value`", line->name);
    } else
        s_read_value (self, row, s_line (line->number), line->value, line->quoted);
}

/*  The subject of a syntax error: section and name, as far as they are known. */
static const char *s_line_subject (const loader_t *self, const zpl_line_t *line, char *subject)
{
    const char *section =
        self->section < config_table_sections () ? config_table_section (self->section) : NULL;
    if (line->level == 0 || !section)
        snprintf (subject, LIMIT_CONFIG_LINE_BYTES + SUBJECT_BYTES, "%s",
                  line->name[0] ? line->name : "file");
    else
        snprintf (subject, LIMIT_CONFIG_LINE_BYTES + SUBJECT_BYTES, "%s%s%s", section,
                  line->name[0] ? "/" : "", line->name);
    return subject;
}

static void s_read_lines (loader_t *self, bytes_t text)
{
    zpl_t zpl;
    zpl_line_t line;
    char subject[LIMIT_CONFIG_LINE_BYTES + SUBJECT_BYTES];
    self->section = config_table_sections ();
    zpl_init (&zpl, text.data, text.size);
    while (zpl_next (&zpl, &line)) {
        s_line_subject (self, &line, subject);
        for (size_t i = 0; i < line.mistakes_count; i++)
            s_error (self, s_line (line.number), subject, "%s", line.mistakes[i]);
        if (line.name[0] && line.level == 0)
            s_read_section (self, &line);
        else if (line.name[0] && line.level == 1)
            s_read_name (self, &line);
        else if (line.name[0])
            s_error (self, s_line (line.number), subject,
                     "a name below a name; indent it by four spaces, below its section");
    }
    self->last_line = zpl.number > 0 ? zpl.number : 1;
}

int config_file_text (const char *file, bytes_t *text)
{
    bytes_t raw;
    int error = text_file_read (file, LIMIT_CONFIG_BYTES, &raw);
    *text = text_file_normalize (raw);
    bytes_clear (&raw);
    errno = error;
    return error ? -1 : 0;
}

/*  Likewise, but false after an error, which it reports. */
static bool s_read_file (loader_t *self, const char *file, bytes_t *text)
{
    if (config_file_text (file, text) == 0)
        return true;
    if (errno == EFBIG)
        s_error (self, s_line (1), "file", "it has more than 1 MB; name a configuration file");
    else
        s_error (self, s_line (1), "file",
                 "it cannot be read (%s); give --config a file that exists and is readable",
                 strerror (errno));
    return false;
}

/* ---- --set ---- */

/*  Notes for each row the last --set of it; the others are not read. */
static void s_note_overrides (loader_t *self, const config_source_t *source)
{
    char *const *overrides = source->overrides;
    for (size_t i = 0; i < source->count; i++) {
        char name[LIMIT_CONFIG_LINE_BYTES + 1], list[LIMIT_SENTENCE_BYTES / 2];
        config_place_t place = {.line = (unsigned) (i + 1), .override = overrides[i]};
        place.origin = source->origins ? source->origins[i] : NULL;
        size_t size = strcspn (overrides[i], "=");
        snprintf (name, sizeof name, "%.*s", (int) (size < sizeof name ? size : sizeof name - 1),
                  overrides[i]);
        const char *subject = name[0] ? name : "name";
        char *slash = strchr (name, '/');
        if (overrides[i][size] == '\0' || !slash) {
            s_error (self, place, subject, "%s",
                     place.origin
                         ? "not of the form CARTWHEELD_SECTION_NAME; see cartwheeld(8)"
                         : "not of the form section/name=value; an example is --set cluster/n=1");
            continue;
        }
        size_t guess = config_table_guess (NULL, name);
        *slash = '\0';
        size_t section = config_table_find_section (name);
        size_t row = config_table_find (name, slash + 1);
        if (row < config_table_rows ())
            self->given[row].set = place;
        else if (section < config_table_sections ())
            s_unknown_name (self, place, name, slash + 1);
        else {
            *slash = '/';
            if (guess < config_table_rows ())
                s_error (self, place, subject, "no such name; did you mean `%s/%s`?",
                         config_table_row (guess)->section, config_table_row (guess)->name);
            else
                s_error (self, place, subject, "no such section; the sections are %s",
                         s_list (NULL, list));
        }
    }
}

/*  Sets rows from --set, and the rows that are not given from their defaults. */
static void s_fill (loader_t *self)
{
    char why[LIMIT_SENTENCE_BYTES];
    for (size_t row = 0; row < config_table_rows (); row++) {
        given_t *given = &self->given[row];
        const char *initial = config_table_row (row)->default_text;
        if (given->set.override)
            s_read_value (self, row, given->set, strchr (given->set.override, '=') + 1, false);
        else if (!given->line && !given->attempted && initial) {
            given->good = config_value_read (self->config, config_table_row (row), initial,
                                             self->folder, why);
            if (!given->good) /* a path, if the folder's path is too long */
                s_error (self, s_line (self->last_line), config_table_row (row)->section, "%s",
                         why);
        }
    }
}

/* ---- checks of several rows ---- */

static size_t s_row (const char *section, const char *name)
{
    size_t row = config_table_find (section, name);
    assert (row < config_table_rows ());
    return row;
}

static bool s_is_given (const loader_t *self, size_t row)
{
    return self->given[row].set.override || self->given[row].line;
}

static config_place_t s_place (const loader_t *self, size_t row)
{
    const given_t *given = &self->given[row];
    if (given->set.override)
        return given->set;
    return s_line (given->line ? given->line : self->last_line);
}

static void s_check_missing (loader_t *self)
{
    char subject[SUBJECT_BYTES];
    for (size_t row = 0; row < config_table_rows (); row++) {
        size_t section = config_table_find_section (config_table_row (row)->section);
        if (!config_table_row (row)->required || self->given[row].attempted ||
            s_is_given (self, row))
            continue;
        unsigned line = self->section_lines[section] ? self->section_lines[section]
                        : self->guess_lines[section] ? self->guess_lines[section]
                                                     : self->last_line;
        s_error (self, s_line (line), s_subject (row, subject),
                 "it is required, and missing; add to section `%s`, for example: %s = %s",
                 config_table_row (row)->section, config_table_row (row)->name,
                 config_table_row (row)->example);
    }
}

/*  r and w are at most n. If they are not given, they are lowered to n. */
static void s_check_quorum (loader_t *self)
{
    settings_t *settings = &self->config->settings;
    size_t n = s_row ("cluster", "n");
    if (!self->given[n].good)
        return;
    for (size_t i = 0; i < 2; i++) {
        size_t row = s_row ("cluster", i == 0 ? "r" : "w");
        uint8_t *quorum = i == 0 ? &settings->r : &settings->w;
        char subject[SUBJECT_BYTES];
        if (!self->given[row].good || *quorum <= settings->n)
            continue;
        if (!s_is_given (self, row))
            *quorum = settings->n;
        else
            s_error (self, s_place (self, row), s_subject (row, subject),
                     "%s = %u is more than n = %u; write a number from 1 to %u, or raise cluster/n",
                     config_table_row (row)->name, *quorum, settings->n, settings->n);
    }
}

static void s_check_compression (loader_t *self)
{
    size_t row = s_row ("store", "compression");
    char subject[SUBJECT_BYTES];
    if (self->config->compresses && self->config->engine == ENGINE_MEMORY)
        s_error (
            self, s_place (self, row), s_subject (row, subject),
            "store/engine = memory cannot compress; remove this setting, or use the engine bdb");
}

/*  The endpoint of a row; false when there is none, or none that could be read. */
static bool s_endpoint (const loader_t *self, size_t row, endpoint_t *endpoint)
{
    const char *text = (const char *) self->config + config_table_row (row)->offset;
    return self->given[row].good && text[0] && !endpoint_parse (text, endpoint);
}

static const char *const s_sockets[] = {"client", "peer", "gossip", "monitor", "local"};

/*  Reports the first endpoint that other machines can reach, unless the node may serve them. */
static void s_check_exposure (loader_t *self, size_t row, const char *text)
{
    const config_t *config = self->config;
    char subject[SUBJECT_BYTES];
    if (!self->given[s_row ("security", "trusted")].good || config->trusted ||
        !self->given[s_row ("security", "curve")].good || config->curve || config->secured)
        return;
    s_error (self, s_place (self, row), s_subject (row, subject),
             "other machines can reach `%s`, so this node needs a secret; run `cartwheel secret "
             "new` once, and give each node that line in $" SECRET_VARIABLE
             " or in the file of security/secret. Or set security/trusted = yes, and accept that "
             "those machines can read and write all keys. A member of an open cluster needs that "
             "setting until the whole cluster is secured (see security.md)",
             text);
}

/*  Checks the endpoints to bind. A wildcard needs an advertised endpoint, and no port is used
 *  twice. */
static void s_check_listen (loader_t *self)
{
    config_t *config = self->config;
    for (size_t i = 0; i < sizeof s_sockets / sizeof *s_sockets; i++) {
        endpoint_t mine, other;
        char subject[SUBJECT_BYTES];
        size_t row = s_row ("listen", s_sockets[i]);
        const char *text = (const char *) config + config_table_row (row)->offset;
        config_place_t place = s_place (self, row);
        if (!s_endpoint (self, row, &mine))
            continue;
        s_subject (row, subject);
        /* `monitor` has no advertised host, so any advertised socket permits its wildcard. */
        bool advertised = i == 4; /* nobody is told of `local` */
        for (size_t j = 0; j < 3; j++)
            advertised = advertised || ((i == j || i == 3) &&
                                        s_is_given (self, s_row ("advertise", s_sockets[j])));
        for (size_t j = 0; j < i; j++) {
            size_t earlier = s_row ("listen", s_sockets[j]);
            if (s_endpoint (self, earlier, &other) && endpoint_clash (&mine, &other))
                s_error (self, place, subject,
                         "`%s` conflicts with listen/%s; give each socket a port of its own", text,
                         s_sockets[j]);
        }
        if (endpoint_wildcard (&mine) && !advertised)
            s_error (self, place, subject,
                     "`%s` is a wildcard that nobody can connect to; write one address, or set the "
                     "address that others connect to in advertise/%s",
                     text, s_sockets[i % 3]);
        else if (!config->reachable && !endpoint_is_loopback (&mine))
            s_check_exposure (self, row, text);
        config->reachable |= !endpoint_is_loopback (&mine);
    }
}

/*  The three advertised endpoints must differ. Each defaults to its `listen`. */
static void s_check_advertise (loader_t *self)
{
    bool known[3];
    endpoint_t endpoints[3];
    size_t rows[3];
    for (size_t i = 0; i < 3; i++) {
        char subject[SUBJECT_BYTES];
        rows[i] = s_row ("advertise", s_sockets[i]);
        size_t from = s_is_given (self, rows[i]) ? rows[i] : s_row ("listen", s_sockets[i]);
        known[i] = s_endpoint (self, from, &endpoints[i]);
        if (known[i] && from != rows[i])
            memcpy ((char *) self->config + config_table_row (rows[i])->offset,
                    (char *) self->config + config_table_row (from)->offset,
                    config_table_row (from)->size);
        for (size_t j = 0; j < i; j++) {
            size_t later = s_is_given (self, rows[i]) ? i : j;
            if (known[i] && known[j] && s_is_given (self, rows[later]) &&
                endpoint_same (&endpoints[i], &endpoints[j]))
                s_error (self, s_place (self, rows[later]), s_subject (rows[later], subject),
                         "`%s` is also the advertised endpoint for %s; give each its own",
                         (char *) self->config + config_table_row (rows[i])->offset,
                         s_sockets[later == i ? j : i]);
        }
    }
}

/*  Puts the seeds into the settings. The node's own seed, bound or advertised, is rewritten as the
 *  advertised endpoint, so that a comparison of texts finds it. */
static void s_settle_seeds (loader_t *self)
{
    config_t *config = self->config;
    settings_t *settings = &config->settings;
    endpoint_t seed, bound, told;
    bool is_bound = s_endpoint (self, s_row ("listen", "gossip"), &bound);
    bool is_told = !endpoint_parse (settings->gossip, &told);
    settings->seeds = config->seeds;
    while (settings->seeds_count < LIMIT_SEEDS_COUNT && config->seeds[settings->seeds_count][0]) {
        char *text = config->seeds[settings->seeds_count++];
        if (is_told && !endpoint_parse (text, &seed) &&
            (endpoint_same (&seed, &told) || (is_bound && endpoint_same (&seed, &bound))))
            memcpy (text, settings->gossip, sizeof settings->gossip);
    }
}

static void s_check_shards (loader_t *self)
{
    char why[LIMIT_SENTENCE_BYTES];
    if (self->errors.count == 0 && shard_config_check (self->config, why) != 0)
        s_error (self, s_place (self, s_row ("node", "shards")), "node/shards", "%s", why);
}

/* ---- loading ---- */

int config_find_secrets (const config_t *self, secrets_t *secrets, char *why)
{
    if (secure_folder_find_secrets (self, secrets, why) != 0)
        return -1;
    /* Certificates keep the node closed. secure_folder_check refuses a folder that had a secret. */
    if (secrets->current.kind != SECRET_NONE || !self->secret_named || self->curve)
        return 0;
    snprintf (why, LIMIT_SENTENCE_BYTES,
              "security/secret: %.512s does not exist; put the cluster's secret there, or create "
              "it with --secure. An open node needs the default, " SECRET_FILE,
              self->secret);
    return -1;
}

/*  Returns true if a secret protects all ports. An unreadable secret counts too, because the start
 *  then fails later with a better message. */
static bool s_is_secured (const config_t *config, const config_source_t *source)
{
    char why[LIMIT_SENTENCE_BYTES];
    secrets_t secrets;
    if (config_find_secrets (config, &secrets, why) != 0)
        return true;
    return secrets.current.kind == SECRET_NONE ? source->secure
                                               : secrets.former.kind != SECRET_OPEN;
}

config_t *config_load (const char *file, char *const *overrides, size_t count, buffer_t *mistakes)
{
    const config_source_t source = {.file = file, .overrides = overrides, .count = count};
    return config_read (&source, mistakes);
}

config_t *config_read (const config_source_t *source, buffer_t *mistakes)
{
    const char *file = source->file;
    loader_t *self = memory_new (1, sizeof *self);
    self->config = memory_new (1, sizeof *self->config);
    self->config->settings.samples_latency = true;
    self->last_line = 1;
    config_errors_init (&self->errors);
    const char *slash = strrchr (file, '/');
    size_t folder = slash ? (size_t) (slash - file) + 1 : 0;
    if (folder <= LIMIT_PATH_BYTES)
        memcpy (self->folder, file, folder);

    s_note_overrides (self, source);
    bytes_t text = bytes_view (source->text.data, source->text.size);
    bool read = text.size > 0 || s_read_file (self, file, &text);
    if (read)
        s_read_lines (self, text);
    bytes_clear (&text);
    s_fill (self);
    if (read)
        s_check_missing (self);
    s_check_quorum (self);
    s_check_compression (self);
    self->config->secret_named &= !source->secure;
    self->config->curve_given = s_is_given (self, s_row ("security", "curve"));
    self->config->secured = s_is_secured (self->config, source);
    s_check_listen (self);
    if (self->config->settings.bootstrap == BOOTSTRAP_AUTO)
        self->config->settings.bootstrap =
            self->config->reachable ? BOOTSTRAP_MANUAL : BOOTSTRAP_TIMEOUT;
    s_check_advertise (self);
    s_settle_seeds (self);
    s_check_shards (self);

    config_errors_print (&self->errors, file, mistakes);
    if (self->errors.count > 0)
        config_destroy (&self->config);
    config_t *config = self->config;
    config_errors_clear (&self->errors);
    free (self);
    return config;
}

void config_destroy (config_t **self_p)
{
    free (*self_p);
    *self_p = NULL;
}
