/*  text_import.c - see text_import.h. */
#include "text_import.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "csv_reader.h"
#include "loader.h"
#include "messages/memory.h"
#include "tools/cli/key.h"
#include "tools/common/print.h"
#include "tools/common/utf8.h"

#define BAD_LINES_SHOWN 20u /* if nothing is imported; each line that is skipped is named */

typedef struct {
    const options_t *options;
    const text_import_options_t *how;
    const char *name;
    key_selection_t selection;
    line_reader_t lines;
    spool_t *spool;
    draft_limits_t limits;
    char *old_node; /* a member that runs 0.3.0, or NULL; owned */
    uint64_t bad_lines;
} text_import_t;

static void s_note_version (text_import_t *self, bytes_t node, bytes_t version)
{
    if (!self->old_node && bytes_equal (version, bytes_text ("0.3.0")))
        self->old_node = print_text (node, false);
}

/*  Asks for the cluster's limits, so that a line beyond them is found before the first write. */
static command_exit_t s_ask_limits (text_import_t *self, cw_client_t *client)
{
    cw_reply_t reply = {0};
    ping_reply_t pong;
    ring_reply_t ring;
    command_exit_t result =
        command_decode (client, cw_ping (client, &reply), &reply, &ping_reply_schema, &pong);
    if (result == COMMAND_DONE) {
        self->limits = draft_limits (&pong);
        s_note_version (self, pong.node, pong.version);
        codec_clear (&ping_reply_schema, &pong);
        result =
            command_decode (client, cw_ring (client, &reply), &reply, &ring_reply_schema, &ring);
    }
    if (result == COMMAND_DONE) {
        for (size_t i = 0; i < ring.nodes.count; i++)
            s_note_version (self, ring.nodes.items[i].name, ring.nodes.items[i].version);
        codec_clear (&ring_reply_schema, &ring);
    }
    cw_reply_clear (&reply);
    return result;
}

/*  NULL, or an error that the caller frees. */
static char *s_check_limits (const text_import_t *self, const entry_t *entry)
{
    if (entry->value.size > self->limits.value_bytes)
        return print_format ("the value has %zu bytes, and limits/value is %" PRIu64,
                             entry->value.size, self->limits.value_bytes);
    if (self->old_node &&
        (entry->is_count || entry->field.size || entry->ttl_s || entry->expires_ms))
        return print_format ("%s runs 0.3.0, which has no expiry, fields or counts; upgrade it",
                             self->old_node);
    return NULL;
}

/*  Names a bad record, which begins on line `first` and ends on the current one. */
static void s_reject (text_import_t *self, uint64_t first, const char *error)
{
    if (++self->bad_lines > BAD_LINES_SHOWN && !self->how->skip_bad)
        return;
    if (first < self->lines.number)
        command_say ("%s, lines %" PRIu64 " to %" PRIu64 ": %s", self->name, first,
                     self->lines.number, error);
    else
        command_say ("%s, line %" PRIu64 ": %s", self->name, first, error);
}

/*  Spools all entries of an object, or none. */
static void s_take (text_import_t *self, uint64_t line, json_t *object)
{
    entries_t entries = {0};
    char *error = entries_parse (&entries, object, line);
    bool wanted = !error && key_selection_take (&self->selection, entries.items[0].key);
    for (size_t i = 0; wanted && !error && i < entries.count; i++)
        error = s_check_limits (self, &entries.items[i]);
    for (size_t i = 0; wanted && !error && i < entries.count; i++)
        spool_add (self->spool, &entries.items[i]);
    if (error)
        s_reject (self, line, error);
    free (error);
    entries_clear (&entries);
}

static void s_read_json_lines (text_import_t *self)
{
    bytes_t line;
    while (!spool_error (self->spool) && line_reader_next (&self->lines, &line)) {
        line = line_reader_trim (line);
        if (line.size == 0)
            continue;
        json_error_t error;
        json_t *object = json_loadb ((const char *) line.data, line.size,
                                     JSON_ALLOW_NUL | JSON_REJECT_DUPLICATES, &error);
        if (object)
            s_take (self, self->lines.number, object);
        else {
            char *why = print_format ("not one JSON object, as `jq -c` writes it: %s", error.text);
            s_reject (self, self->lines.number, utf8_is_text (line) ? why : ENTRY_NOT_TEXT);
            free (why);
        }
        json_decref (object);
    }
}

/*  False if the file has no valid header. */
static bool s_read_csv (text_import_t *self)
{
    csv_reader_t *reader = csv_reader_new (&self->lines, self->name);
    if (!reader)
        return false;
    csv_row_t row;
    while (!spool_error (self->spool) && csv_reader_next (reader, &row)) {
        if (row.error)
            s_reject (self, row.line, row.error);
        else
            s_take (self, row.line, row.object);
        json_decref (row.object);
    }
    csv_reader_destroy (&reader);
    return true;
}

/*  Spools the whole input. If it is unreadable, prints the error and returns false. */
static bool s_read (text_import_t *self, FILE *file)
{
    const char *why = line_reader_open (&self->lines, file, self->how->encoding);
    bool read = why == NULL;
    if (why)
        command_say ("%s %s", self->name, why);
    else if (self->how->csv)
        read = s_read_csv (self);
    else
        s_read_json_lines (self);
    int error = self->lines.error;
    if (error)
        command_say ("%s cannot be read: %s", self->name,
                     error == EFBIG ? "a line is longer than 512 MiB" : strerror (error));
    line_reader_close (&self->lines);
    return read && !error;
}

static command_exit_t s_write (text_import_t *self)
{
    command_exit_t result = COMMAND_REFUSED;
    char *bad = print_count (self->bad_lines, "bad line");
    size_t keys = spool_sort (self->spool);
    if (self->bad_lines && (!self->how->skip_bad || keys == 0))
        command_say ("%s; nothing was imported%s", bad,
                     keys ? "; --skip-bad imports the others" : "");
    else if (!spool_error (self->spool)) {
        result = loader_run (self->options, self->name, self->spool, keys, self->limits);
        if (self->bad_lines)
            command_say ("%s skipped", bad);
    }
    free (bad);
    if (spool_error (self->spool)) {
        command_say (
            "the temporary copy of the input failed: %s; set TMPDIR to a folder with room for it",
            strerror (spool_error (self->spool)));
        return COMMAND_REFUSED;
    }
    if (result == COMMAND_DONE && !key_selection_check (&self->selection, self->name))
        return COMMAND_ABSENT;
    return result;
}

command_exit_t text_import (const options_t *options, const text_import_options_t *how,
                            cw_client_t *client, const char *name, FILE *file)
{
    text_import_t self = {.options = options,
                          .how = how,
                          .name = name,
                          .selection = key_selection_new (options, how->prefix),
                          .spool = spool_new ()};
    command_exit_t result = s_ask_limits (&self, client);
    if (result == COMMAND_DONE)
        result = s_read (&self, file) ? s_write (&self) : COMMAND_REFUSED;
    spool_destroy (&self.spool);
    key_selection_clear (&self.selection);
    free (self.old_node);
    return result;
}
