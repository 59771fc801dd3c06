/*  config_draft.c - see config_draft.h. */
#include "config_draft.h"

#include <ctype.h>
#include <errno.h>
#include <fnmatch.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "actors/runtime/config/config_table.h"
#include "actors/runtime/config/zpl.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "store/bdb/log/control_file.h"
#include "store/folder.h"

#define PREFIX "CARTWHEELD_"
constexpr uint64_t NAME_BYTES = 32;

void config_draft_open (config_draft_t *self, const char *file, const char *initial)
{
    self->file = memory_string (file);
    (void) stat (file, &self->file_stat);
    if (config_file_text (file, &self->text) == 0 || !initial ||
        (errno != ENOENT && errno != ENOTDIR))
        return;
    bytes_clear (&self->text);
    self->text = bytes_copy (initial, strlen (initial));
    self->fresh = true;
}

void config_draft_clear (config_draft_t *self)
{
    for (size_t i = 0; i < self->count; i++) {
        free (self->overrides[i]);
        free (self->origins[i]);
    }
    free (self->overrides);
    free (self->origins);
    free (self->file);
    free (self->control_file);
    bytes_clear (&self->text);
    *self = (config_draft_t){0};
}

/* ---- mounts ---- */

void config_draft_watch_store (config_draft_t *self, const char *folder)
{
    char path[PATH_MAX];
    if (folder_path (folder, CONTROL_FILE_NAME, path) != 0)
        return;
    self->control_file = memory_string (path);
    (void) stat (path, &self->control_stat);
}

static bool s_is_replaced (const char *path, const struct stat *before, char *why)
{
    struct stat now = {0};
    (void) stat (path, &now);
    if (now.st_dev == before->st_dev && now.st_ino == before->st_ino)
        return false;
    snprintf (
        why, LIMIT_SENTENCE_BYTES,
        "%.512s %s during the start, as after a mount; the node has changed nothing, so start "
        "it again",
        path,
        before->st_ino == 0 ? "has appeared"
        : now.st_ino == 0   ? "has gone"
                            : "was replaced");
    return true;
}

bool config_draft_is_outdated (const config_draft_t *self, char *why)
{
    return s_is_replaced (self->file, &self->file_stat, why) ||
           (self->control_file && s_is_replaced (self->control_file, &self->control_stat, why));
}

/* ---- overrides ---- */

static bool s_begins (const char *text, const char *prefix)
{
    return strncmp (text, prefix, strlen (prefix)) == 0;
}

static void s_insert (config_draft_t *self, size_t at, const char *text, const char *origin)
{
    self->overrides = memory_grow (self->overrides, self->count, sizeof (char *));
    self->origins = memory_grow (self->origins, self->count, sizeof (char *));
    for (size_t i = self->count++; i > at; i--) {
        self->overrides[i] = self->overrides[i - 1];
        self->origins[i] = self->origins[i - 1];
    }
    self->overrides[at] = memory_string (text);
    self->origins[at] = origin ? memory_string (origin) : NULL;
}

void config_draft_override (config_draft_t *self, const char *text, const char *origin)
{
    s_insert (self, self->count, text, origin);
}

/*  Returns true for a variable that Kubernetes sets for a service named cartwheeld[-NAME]. */
static bool s_is_of_service (const char *variable)
{
    static const char *const patterns[] = {"CARTWHEELD_PORT*", "CARTWHEELD_SERVICE_*",
                                           "*_SERVICE_HOST", "*_SERVICE_PORT*", "*_PORT_[0-9]*"};
    char *name = memory_text (variable, strcspn (variable, "="));
    bool found = fnmatch ("*_PORT", name, 0) == 0 && strstr (variable, "://");
    for (size_t i = 0; i < sizeof patterns / sizeof *patterns; i++)
        found = found || fnmatch (patterns[i], name, 0) == 0;
    free (name);
    return found;
}

bool config_draft_environment (config_draft_t *self, char *const *variables)
{
    size_t before = self->count;
    for (; *variables; variables++) {
        if (!s_begins (*variables, PREFIX) || s_is_of_service (*variables))
            continue;
        char *origin = memory_text (*variables, strcspn (*variables, "="));
        char *text = memory_string (*variables + strlen (PREFIX));
        for (char *at = text; *at && *at != '='; at++)
            *at = (char) tolower ((unsigned char) *at);
        char *end = text + strcspn (text, "_=");
        if (*end == '_')
            *end = '/';
        config_draft_override (self, text, origin);
        free (text);
        free (origin);
    }
    return self->count > before;
}

/*  The value of the name's last override from number `first` on, or NULL. */
static const char *s_last (const config_draft_t *self, size_t first, const char *name,
                           const char **origin)
{
    for (size_t i = self->count; i-- > first;) {
        if (!s_begins (self->overrides[i], name) || self->overrides[i][strlen (name)] != '=')
            continue;
        if (origin)
            *origin = self->origins[i];
        return self->overrides[i] + strlen (name) + 1;
    }
    return NULL;
}

const char *config_draft_given (const config_draft_t *self, const char *name, const char **origin)
{
    return s_last (self, self->edits, name, origin);
}

bool config_draft_differs (const config_draft_t *self, const char *name)
{
    char value[CONFIG_DRAFT_VALUE_BYTES];
    const char *given = config_draft_given (self, name, NULL);
    config_draft_get (self, name, value);
    return given && strcmp (given, value) != 0;
}

/* ---- the text ---- */

typedef struct {
    unsigned line;     /* 0: the text lacks the name */
    bool section;      /* the text has its section */
    size_t begin, end; /* the bytes of the line; else both are where it belongs */
} counter_span_t;

static counter_span_t s_find (bytes_t text, const char *name, char value[CONFIG_DRAFT_VALUE_BYTES])
{
    zpl_t zpl;
    zpl_line_t line;
    counter_span_t span = {.begin = text.size, .end = text.size};
    size_t slash = strcspn (name, "/");
    bool inside = false;
    value[0] = '\0';
    zpl_init (&zpl, text.data, text.size);
    while (span.line == 0 && zpl_next (&zpl, &line)) {
        if (line.level == 0)
            inside = strlen (line.name) == slash && s_begins (name, line.name);
        if (!inside)
            continue;
        span.section = true;
        span.begin = span.end = MIN_OF (zpl.at, text.size);
        if (line.level == 0 || strcmp (line.name, name + slash + 1) != 0)
            continue;
        const uint8_t *newline = memrchr (text.data, '\n', span.end - 1);
        span.begin = newline ? (size_t) (newline - text.data) + 1 : 0;
        span.line = line.number;
        snprintf (value, CONFIG_DRAFT_VALUE_BYTES, "%s", line.value);
    }
    return span;
}

static void s_replace (config_draft_t *self, counter_span_t span, const char *lines)
{
    if (self->text.size == 0)
        return;
    buffer_t text;
    buffer_init (&text, SIZE_MAX);
    bool open = span.begin > 0 && self->text.data[span.begin - 1] != '\n';
    buffer_append (&text, self->text.data, span.begin);
    buffer_print (&text, "%s%s", open ? "\n" : "", lines);
    buffer_append (&text, self->text.data + span.end, self->text.size - span.end);
    bytes_clear (&self->text);
    self->text = buffer_take (&text);
    self->changed = true;
}

unsigned config_draft_get (const config_draft_t *self, const char *name,
                           char value[CONFIG_DRAFT_VALUE_BYTES])
{
    return s_find (self->text, name, value).line;
}

void config_draft_set (config_draft_t *self, const char *name, const char *value,
                       const char *origin)
{
    char old[CONFIG_DRAFT_VALUE_BYTES], text[2 * CONFIG_DRAFT_VALUE_BYTES] = "";
    counter_span_t span = s_find (self->text, name, old);
    if (value && origin) {
        snprintf (text, sizeof text, "%s=%s", name, value);
        s_insert (self, self->edits++, text, origin);
    }
    if (value ? strcmp (old, value) == 0 : span.line == 0)
        return;
    if (value) {
        int slash = (int) strcspn (name, "/");
        const char *quote = strchr (value, '"') ? "'" : strpbrk (value, " #'") ? "\"" : "";
        size_t size =
            span.section ? 0 : (size_t) snprintf (text, sizeof text, "\n%.*s\n", slash, name);
        snprintf (text + size, sizeof text - size, "    %s = %s%s%s\n", name + slash + 1, quote,
                  value, quote);
    }
    s_replace (self, span, text);
}

void config_draft_majorities (config_draft_t *self, unsigned n)
{
    char number[NAME_BYTES];
    snprintf (number, sizeof number, "%u", n - n / 2);
    config_draft_set (self, "cluster/r", number, "follows cluster/n");
    snprintf (number, sizeof number, "%u", n / 2 + 1);
    config_draft_set (self, "cluster/w", number, "follows cluster/n");
}

bool config_draft_has_comment (const config_draft_t *self, const char *line)
{
    return memmem (self->text.data, self->text.size, line, strlen (line)) != NULL;
}

void config_draft_comment (config_draft_t *self, const char *line)
{
    if (!config_draft_has_comment (self, line))
        s_replace (self, (counter_span_t){0}, line);
}

/* ---- the result ---- */

config_t *config_draft_load (const config_draft_t *self, buffer_t *mistakes)
{
    const config_source_t source = {.file = self->file,
                                    .text = self->text,
                                    .overrides = self->overrides,
                                    .origins = self->origins,
                                    .count = self->count,
                                    .secure = self->secure};
    return config_read (&source, mistakes);
}

void config_draft_list (const config_draft_t *self, const config_t *config)
{
    for (size_t i = 0; i < config_table_rows (); i++) {
        const config_table_row_t *row = config_table_row (i);
        char name[NAME_BYTES], written[CONFIG_DRAFT_VALUE_BYTES];
        snprintf (name, sizeof name, "%s/%s", row->section, row->name);
        unsigned line = config_draft_get (self, name, written);
        const char *origin = "default", *given = s_last (self, 0, name, &origin);
        const char *value = given ? given : line ? written : row->default_text;
        const void *field = (const char *) config + row->offset;
        /* The loader derives these values. */
        if (row->kind == VALUE_PATH || row->kind == VALUE_ADVERTISE)
            value = field;
        if (field == &config->settings.r || field == &config->settings.w) {
            snprintf (written, sizeof written, "%u",
                      field == &config->settings.r ? config->settings.r : config->settings.w);
            value = written;
        }
        printf ("%-20s = %-28s # ", name, *value ? value : "\"\"");
        if (!given && line && !self->fresh)
            printf ("%s:%u\n", self->file, line);
        else
            puts (origin ? origin : "--set");
    }
}
