/*  options.c - see options.h. */
#include "options.h"

#include <assert.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client/cartwheel.h"
#include "messages/limits.h"
#include "messages/memory.h"

/*  An option. A flag has an offset into options_t instead of a function; a number also has
 *  bounds. */
typedef struct {
    const char *name;
    bool valued;
    int (*take) (options_t *self, const char *value);
    const char *command; /* the commands that accept it; NULL: all */
    size_t offset;
    unsigned least;
    unsigned most;
} option_t;

static int s_take_number (const option_t *option, options_t *self, const char *value)
{
    assert (value); /* such options are `valued` */
    char *end = NULL;
    errno = 0;
    long number = strtol (value, &end, 10);
    if (errno || !*value || *end || number < (long) option->least || number > (long) option->most) {
        fprintf (stderr, "cartwheel: %s wants a whole number from %u to %u, not \"%s\"\n",
                 option->name, option->least, option->most, value);
        return -1;
    }
    *(unsigned *) ((char *) self + option->offset) = (unsigned) number;
    return 0;
}

/*  Adds tcp:// to each endpoint of the list that lacks a scheme. Frees the old list. */
static char *s_add_schemes (char *list)
{
    static const char scheme[] = "tcp://";
    char *whole = memory_new (strlen (list) + 1, sizeof scheme);
    size_t size = 0;
    for (const char *word = list; *word;) {
        size_t blanks = strspn (word, " "), length = strcspn (word + blanks, " ");
        const char *colon = memchr (word + blanks, ':', length);
        bool bare = colon && (word[blanks] == '[' || (colon[1] >= '0' && colon[1] <= '9'));
        memcpy (whole + size, word, blanks);
        size += blanks;
        if (bare) {
            memcpy (whole + size, scheme, sizeof scheme - 1);
            size += sizeof scheme - 1;
        }
        memcpy (whole + size, word + blanks, length);
        size += length;
        word += blanks + length;
    }
    whole[size] = '\0';
    free (list);
    return whole;
}

static int s_take_node (options_t *self, const char *value)
{
    size_t before = self->endpoints ? strlen (self->endpoints) : 0;
    size_t size = before + strlen (value) + 2;
    char *endpoints = memory_new (size, 1);
    snprintf (endpoints, size, "%s%s%s", before ? self->endpoints : "", before ? " " : "", value);
    free (self->endpoints);
    self->endpoints = s_add_schemes (endpoints);
    return 0;
}

static int s_take_monitor (options_t *self, const char *value)
{
    self->monitor = value;
    return 0;
}

static int s_take_listen (options_t *self, const char *value)
{
    self->listen = value;
    return 0;
}

static int s_take_token (options_t *self, const char *value)
{
    self->token = value;
    return 0;
}

static int s_take_field (options_t *self, const char *value)
{
    self->field = value;
    if (*value)
        return 0;
    fputs ("cartwheel: --field wants a name of 1 to 255 bytes\n", stderr);
    return -1;
}

static int s_take_prefix (options_t *self, const char *value)
{
    self->prefix = value;
    return 0;
}

/*  Seconds, or a number with its unit. */
static int s_take_ttl (options_t *self, const char *value)
{
    static const char units[] = "smhd";
    static const uint32_t seconds[] = {1, 60, 3600, 86400};
    char *end;
    unsigned long long number = *value >= '0' && *value <= '9' ? strtoull (value, &end, 10) : 0;
    const char *unit = number > 0 && *end != '\0' ? strchr (units, *end) : units;
    if (number > 0 && number <= LIMIT_TTL_S && unit && (*end == '\0' || end[1] == '\0')) {
        number *= seconds[unit - units];
        if (number <= LIMIT_TTL_S) {
            self->ttl = (uint32_t) number;
            return 0;
        }
    }
    fprintf (stderr,
             "cartwheel: --ttl wants seconds, 1 to %u, or a number with s, m, h or d after it, as "
             "30m; not %s\n",
             LIMIT_TTL_S, value);
    return -1;
}

static int s_take_encoding (options_t *self, const char *value)
{
    self->encoding = value;
    return 0;
}

static int s_take_since (options_t *self, const char *value)
{
    self->since = value;
    return 0;
}

static int s_append (const char ***list, size_t *count, const char *value)
{
    *list = memory_grow (*list, *count, sizeof **list);
    (*list)[(*count)++] = value;
    return 0;
}

static int s_take_zone (options_t *self, const char *value)
{
    return s_append (&self->zones, &self->zones_count, value);
}

static int s_take_lose (options_t *self, const char *value)
{
    return s_append (&self->simulate.lose, &self->simulate.lose_count, value);
}

static int s_take_cut (options_t *self, const char *value)
{
    return s_append (&self->simulate.cut, &self->simulate.cut_count, value);
}

/*  Digits, and perhaps a point and more digits, as in a node's configuration. */
static int s_take_weight (options_t *self, const char *value)
{
    size_t whole = strspn (value, "0123456789");
    size_t part = value[whole] == '.' ? 1 + strspn (value + whole + 1, "0123456789") : 0;
    double weight = whole > 0 && part != 1 && !value[whole + part] ? strtod (value, NULL) : 0;
    if (weight < 0.01 || weight > 100) {
        fprintf (stderr, "cartwheel: --weight wants a number from 0.01 to 100, not \"%s\"\n",
                 value);
        return -1;
    }
    self->weights = memory_grow (self->weights, self->weights_count, sizeof *self->weights);
    self->weights[self->weights_count++] = weight;
    return 0;
}

static int s_take_csv (options_t *self, const char *value)
{
    self->bench.csv = value;
    return 0;
}

static int s_take_svg (options_t *self, const char *value)
{
    self->bench.svg = value;
    return 0;
}

/*  Reads a certificate of the command line. */
static int s_read (cw_certificate_t *certificate, const char *file, bool own)
{
    char why[LIMIT_SENTENCE_BYTES];
    if (cw_read_certificate (certificate, file, own, why, sizeof why) == 0)
        return 0;
    fprintf (stderr, "cartwheel: %s\n", why);
    return -1;
}

static int s_take_certificate (options_t *self, const char *value)
{
    free (self->certificate);
    self->certificate = memory_new (1, sizeof *self->certificate);
    return s_read (self->certificate, value, true);
}

static int s_take_server_key (options_t *self, const char *value)
{
    size_t count = self->server_keys_count++;
    self->server_keys = memory_grow (self->server_keys, count, sizeof *self->server_keys);
    return s_read (&self->server_keys[count], value, false);
}

/*  Whether --certificate and --server-key fit each other and the nodes. */
static int s_check_curve (const options_t *self)
{
    size_t nodes = 0;
    for (const char *text = self->endpoints; *text;) {
        text += strspn (text, " ");
        nodes += *text != 0;
        text += strcspn (text, " ");
    }
    if (self->certificate ? self->server_keys_count == nodes : !self->server_keys_count)
        return 0;
    fprintf (stderr,
             self->certificate
                 ? "cartwheel: --certificate wants one --server-key for each --node, in order: the "
                   "node's public certificate\n"
                 : "cartwheel: --server-key wants --certificate beside it: your own certificate\n");
    return -1;
}

/*  An option without a value, which sets a member. */
#define FLAG(name, field, command)                                    \
    {                                                                 \
        name, false, NULL, command, offsetof (options_t, field), 0, 0 \
    }
/*  Options with a whole number: for any command, for bench, and for simulate. */
#define NUMBER(name, field, least, most)                                 \
    {                                                                    \
        name, true, NULL, NULL, offsetof (options_t, field), least, most \
    }
#define BENCH(name, field, least, most)                                           \
    {                                                                             \
        name, true, NULL, "bench", offsetof (options_t, bench.field), least, most \
    }
#define SIMULATE(name, field, least, most)                                              \
    {                                                                                   \
        name, true, NULL, "simulate", offsetof (options_t, simulate.field), least, most \
    }

static const option_t s_options[] = {
    {.name = "--node", .valued = true, .take = s_take_node},
    {.name = "--monitor", .valued = true, .take = s_take_monitor, .command = "monitor or web"},
    {.name = "--listen", .valued = true, .take = s_take_listen, .command = "web or http"},
    {.name = "--token", .valued = true, .take = s_take_token, .command = "web or http"},
    FLAG ("--operate", operate, "web"),
    {.name = "--prefix",
     .valued = true,
     .take = s_take_prefix,
     .command = "keys or delete or import"},
    {.name = "--since", .valued = true, .take = s_take_since, .command = "timeline"},
    {.name = "--zone", .valued = true, .take = s_take_zone, .command = "plan"},
    {.name = "--weight", .valued = true, .take = s_take_weight, .command = "plan"},
    FLAG ("--merge", merge, "join or import"),
    FLAG ("--all", all, "monitor"),
    FLAG ("--short", brief, "monitor"),
    FLAG ("--yes", yes, "delete"),
    FLAG ("--raw", raw, "get"),
    FLAG ("--ascii", ascii, "get or keys"),
    FLAG ("--revive", revive, "import"),
    FLAG ("--json-lines", json_lines, "export or import"),
    FLAG ("--csv", csv, "export or import or bench"), /* bench has its own row, with a value */
    FLAG ("--skip-bad", skip_bad, "import"),
    {.name = "--encoding", .valued = true, .take = s_take_encoding, .command = "import"},
    FLAG ("--lose-data", lose_data, "remove"),
    FLAG ("--check", check, "status"),
    FLAG ("--wait", wait, "status"),
    NUMBER ("--timeout", timeout_ms, 1, 3600000),
    NUMBER ("--r", r, 1, 7),
    NUMBER ("--w", w, 1, 7),
    {.name = "--ttl", .valued = true, .take = s_take_ttl, .command = "put"},
    {.name = "--field",
     .valued = true,
     .take = s_take_field,
     .command = "put or get or delete or add"},
    FLAG ("--fields", fields, "get"),
    FLAG ("--strict", strict, NULL),
    FLAG ("--json", json, NULL),
    FLAG ("--help", help, NULL),
    FLAG ("--version", version, NULL),
    {.name = "--certificate", .valued = true, .take = s_take_certificate},
    {.name = "--server-key", .valued = true, .take = s_take_server_key},
    BENCH ("--clients", clients, 1, 500),
    BENCH ("--depth", depth, 1, 250),
    BENCH ("--seconds", seconds, 1, 86400),
    BENCH ("--size", size, 0, LIMIT_VALUE_BYTES),
    BENCH ("--reads", reads, 0, 100),
    BENCH ("--keys", keys, 1, 10000000),
    BENCH ("--rate", rate, 1, 1000000),
    FLAG ("--clean", bench.clean, "bench"),
    FLAG ("--zipfian", bench.zipfian, "bench"),
    {.name = "--csv", .valued = true, .take = s_take_csv, .command = "bench"},
    {.name = "--svg", .valued = true, .take = s_take_svg, .command = "bench"},
    SIMULATE ("--seed", seed, 0, 1000000000),
    SIMULATE ("--minutes", minutes, 1, 60),
    {.name = "--lose", .valued = true, .take = s_take_lose, .command = "simulate"},
    {.name = "--cut", .valued = true, .take = s_take_cut, .command = "simulate"},
};
#define OPTIONS_COUNT (sizeof s_options / sizeof s_options[0])
_Static_assert(OPTIONS_COUNT <= 64, "options_parse keeps a bit for each");

/*  Of two rows with one name, the second is for bench. */
static const option_t *s_find (const char *text, size_t size, bool bench)
{
    const option_t *found = NULL;
    for (size_t i = 0; i < OPTIONS_COUNT && (!found || bench); i++)
        if (strlen (s_options[i].name) == size && !memcmp (s_options[i].name, text, size))
            found = &s_options[i];
    return found;
}

/*  Whether the command, which may follow its options, is bench. */
static bool s_is_bench (const options_t *self, int argc, char *argv[])
{
    for (int i = 1; i < argc && !self->command; i++)
        if (!strcmp (argv[i], "bench"))
            return true;
    return self->command && !strcmp (self->command, "bench");
}

/*  Parses the option at argv[*index]: `--name value` or `--name=value`. Moves *index to its last
 *  word, and sets its bit in `given`. */
static int s_take_option (options_t *self, int argc, char *argv[], int *index, uint64_t *given)
{
    const char *word = argv[*index];
    const char *equals = strchr (word, '=');
    size_t size = equals ? (size_t) (equals - word) : strlen (word);
    const option_t *option = s_find (word, size, s_is_bench (self, argc, argv));
    if (!option) {
        fprintf (
            stderr,
            "cartwheel: there is no option %.*s; see `cartwheel --help`, and put `--` before a key "
            "or value that begins with two dashes\n",
            (int) size, word);
        return -1;
    }
    if (equals && !option->valued) {
        fprintf (stderr, "cartwheel: %s takes no value\n", option->name);
        return -1;
    }
    const char *value = equals ? equals + 1 : NULL;
    if (option->valued && !value) {
        if (*index + 1 == argc) {
            fprintf (stderr, "cartwheel: %s wants a value after it\n", option->name);
            return -1;
        }
        value = argv[++*index];
    }
    *given |= (uint64_t) 1 << (option - s_options);
    self->timed = self->timed || !strcmp (option->name, "--timeout");
    if (option->take)
        return option->take (self, value);
    if (option->valued)
        return s_take_number (option, self, value);
    *(bool *) ((char *) self + option->offset) = true;
    return 0;
}

/*  Whether the command is in a row's list, such as "monitor or web". */
static bool s_listed (const char *list, const char *command)
{
    size_t size = strlen (command);
    for (const char *word = list; *word; word += strspn (word, " ")) {
        size_t length = strcspn (word, " ");
        if (length == size && !memcmp (word, command, size))
            return true;
        word += length;
    }
    return false;
}

/*  Checks that the command accepts the given options, which may precede it. */
static int s_check_command (const options_t *self, uint64_t given)
{
    for (size_t i = 0; self->command && i < OPTIONS_COUNT; i++) {
        const char *commands = s_options[i].command;
        if (!(given >> i & 1) || !commands || s_listed (commands, self->command))
            continue;
        fprintf (stderr, "cartwheel: %s belongs to the command %s\n", s_options[i].name, commands);
        return -1;
    }
    return 0;
}

bool options_text_format (const options_t *self)
{
    return self->json_lines || self->csv;
}

/*  Checks the options of export and import against each other. */
static int s_check_format (const options_t *self)
{
    const char *why = NULL;
    if (self->json_lines && self->csv)
        why = "give either --json-lines or --csv";
    else if (options_text_format (self) && (self->merge || self->revive))
        why = "--merge and --revive need versions, which JSON Lines and CSV do not have";
    else if (!options_text_format (self) && (self->skip_bad || self->encoding))
        why = "--skip-bad and --encoding need --json-lines or --csv";
    if (why)
        fprintf (stderr, "cartwheel: %s\n", why);
    return why ? -1 : 0;
}

static const bench_t s_bench = {
    .clients = 4, .depth = 16, .seconds = 10, .size = 1000, .reads = 90, .keys = 10000};

int options_parse (options_t *self, int argc, char *argv[])
{
    *self = (options_t){
        .timeout_ms = OPTIONS_TIMEOUT_MS, .bench = s_bench, .simulate = {.seed = 1, .minutes = 10}};
    uint64_t given = 0;
    self->arguments = memory_new ((size_t) argc, sizeof *self->arguments);
    bool ended = false;
    for (int i = 1; i < argc; i++) {
        if (!ended && !strcmp (argv[i], "--"))
            ended = true;
        else if (!ended && !strncmp (argv[i], "--", 2)) {
            if (s_take_option (self, argc, argv, &i, &given))
                return -1;
        } else if (!self->command)
            self->command = argv[i];
        else
            self->arguments[self->count++] = argv[i];
    }
    if (self->command && !strcmp (self->command, "set")) /* as many stores call it */
        self->command = "put";
    if (options_text_format (self) && self->count == 0)
        self->arguments[self->count++] = "-";
    return s_check_command (self, given) ? -1 : s_check_format (self);
}

int options_find_cluster (options_t *self)
{
    cw_cluster_t cluster;
    char why[LIMIT_SENTENCE_BYTES];
    if (cw_find_cluster (&cluster, self->endpoints, why, sizeof why) != 0) {
        fprintf (stderr, "cartwheel: %s\n", why);
        return -1;
    }
    free (self->endpoints);
    self->endpoints = s_add_schemes (cluster.endpoints);
    cluster.endpoints = NULL;
    if (!self->certificate && !self->server_keys) {
        self->certificate = cluster.own;
        self->server_keys = cluster.nodes;
        self->server_keys_count = cluster.nodes_count;
        cluster = (cw_cluster_t){0};
    }
    cw_cluster_clear (&cluster);
    return s_check_curve (self);
}

void options_clear (options_t *self)
{
    free (self->endpoints);
    free (self->arguments);
    free (self->zones);
    free (self->weights);
    free (self->simulate.lose);
    free (self->simulate.cut);
    free (self->certificate);
    free (self->server_keys);
    *self = (options_t){0};
}

cw_bytes_t options_field (const options_t *self)
{
    return (cw_bytes_t){.data = self->field, .size = self->field ? strlen (self->field) : 0};
}
