/*  text_import.c - see text_import.h. */
#include "text_import.h"

#include <inttypes.h>
#include <string.h>

#include "csv_reader.h"
#include "json_pairs.h"
#include "json_reader.h"
#include "entry_loader.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "tools/backup/shared/temp_file.h"
#include "tools/cli/key.h"
#include "tools/common/cleanup.h"
#include "tools/common/json_text.h"
#include "tools/common/print.h"
#include "messages/utf8.h"

#define BAD_LINES_SHOWN 20u /* if nothing is imported; each line that is skipped is named */
#define IGNORED_SHOWN 100u  /* members that --value leaves out */
/*  A record may hold the largest key with each byte escaped: so many times limits/value, and room
 *  for its names. */
#define RECORD_VALUES 32u
constexpr uint64_t RECORD_SPARE_BYTES = 16 * 1024 * 1024;

typedef struct {
    const options_t *options;
    const text_import_options_t *how;
    const char *name;
    key_selection_t selection;
    line_reader_t lines;
    entry_spool_t *spool;
    import_limits_t limits;
    uint64_t bad_lines;
    size_t record_bytes; /* the limit of a line, a row or an item */
    json_t *ignored;     /* the members that have been named as ignored */
    json_t *advised;     /* those that have got the advice of entry_layout_advise */
    bool has_members;    /* a good record of JSON has been read */
    bool has_expiry;     /* one of them has the layout's `expiry` */
} text_import_t;

/*  NULL, or an error that the caller frees. */
static char *s_check_limits (const text_import_t *self, const entry_t *entry)
{
    if (entry->value.size > self->limits.draft.value_bytes)
        return print_format ("the value has %zu bytes, but the setting limits/value is %" PRIu64,
                             entry->value.size, self->limits.draft.value_bytes);
    const cluster_time_t *time = &self->limits.time;
    if ((*time->fast || *time->slow) &&
        (entry->expiry.ttl_s || entry->expiry.expires_ms || entry->key_expiry.ttl_s))
        return print_format (CLUSTER_TIME_WRONG, *time->fast ? time->fast : time->slow);
    return NULL;
}

/*  Names a bad record, which ends on the line `last`. */
static void s_reject (text_import_t *self, const text_record_t *record, uint64_t last,
                      const char *error)
{
    if (++self->bad_lines > BAD_LINES_SHOWN && !self->how->skip_bad && !record->too_long)
        return;
    char item[32] = "";
    if (record->item)
        snprintf (item, sizeof item, ", item %" PRIu64, record->item);
    if (record->line < last)
        command_say ("%s, lines %" PRIu64 " to %" PRIu64 "%s: %s", self->name, record->line, last,
                     item, error);
    else
        command_say ("%s, line %" PRIu64 "%s: %s", self->name, record->line, item, error);
}

/*  NULL if the record is JSON, or an error that the caller frees. */
static char *s_check_record (const text_import_t *self, const text_record_t *record)
{
    if (record->too_long)
        return print_format (
            "longer than %zu bytes, the limit of a record; limits/value is %" PRIu64,
            self->record_bytes, self->limits.draft.value_bytes);
    if (record->error)
        return memory_string (record->error);
    size_t at;
    const char *mistake = self->how->csv ? NULL : json_text_check (record->json, &at);
    if (!mistake)
        return NULL;
    if (!utf8_is_text (record->json))
        return memory_string (ENTRY_NOT_TEXT);
    return print_format ("not one JSON object: %s at byte %zu", mistake, at + 1);
}

/*  Returns true the first time that a member has this name. */
static bool s_is_new (json_t *names, bytes_t name)
{
    AUTO_FREE char *text = memory_text (name.data, MIN_OF (name.size, 100));
    bool is_new = !json_object_get (names, text);
    if (is_new)
        json_object_set_new_nocheck (names, text, json_null ());
    return is_new;
}

/*  Names each member that --value leaves out, or that sets no expiry time despite its name, once.
 *  For CSV, the reader does so at the header. */
static void s_note_members (text_import_t *self, bytes_t object)
{
    const entry_layout_t *layout = &self->how->layout;
    if (!entry_layout_is_own (layout) && !layout->expiry)
        return;
    self->has_members = true;
    for (json_text_items_t at = json_text_items (object); json_text_next (&at);) {
        AUTO (bytes_clear) bytes_t name = {0};
        json_text_bytes (at.name, &name);
        bool is_expiry = entry_layout_is_expiry (layout, name);
        self->has_expiry = self->has_expiry || is_expiry;
        if (layout->value && !is_expiry && json_object_size (self->ignored) < IGNORED_SHOWN &&
            !json_text_equals (at.name, layout->key ? layout->key : "key") &&
            !json_text_equals (at.name, layout->value) && s_is_new (self->ignored, at.name))
            command_say ("%s: the member %.*s is ignored", self->name,
                         (int) MIN_OF (at.name.size, 100), at.name.data);
        AUTO_FREE char *advice = entry_layout_advise (layout, name);
        if (advice && s_is_new (self->advised, name))
            command_say ("%s: the member %s", self->name, advice);
    }
}

/*  Spools all entries of a record, or none. False if the reading is to stop: a record that is too
 *  long may have no end. */
static bool s_take (text_import_t *self, const text_record_t *record, uint64_t last)
{
    AUTO (entries_clear) entries_t entries = {0};
    AUTO_FREE char *error = s_check_record (self, record);
    if (!error)
        error = entries_parse (&entries, record->json, &self->how->layout, record->line,
                               cluster_time_ms (&self->limits.time));
    if (!error && !self->how->csv)
        s_note_members (self, record->json);
    bool wanted = !error && key_selection_take (&self->selection, entries.items[0].key);
    for (size_t i = 0; wanted && !error && i < entries.count; i++)
        error = s_check_limits (self, &entries.items[i]);
    for (size_t i = 0; wanted && !error && i < entries.count; i++)
        entry_spool_add (self->spool, &entries.items[i]);
    if (error)
        s_reject (self, record, last, error);
    return !entry_spool_error (self->spool) && (!record->too_long || self->how->skip_bad);
}

static void s_take_pairs (text_import_t *self, const text_record_t *object)
{
    command_say ("%s is one object; each of its members becomes a key", self->name);
    text_record_t pair = {.line = object->line};
    const uint8_t *counted = object->json.data;
    AUTO (buffer_clear) buffer_t text = {0};
    buffer_init (&text, SIZE_MAX);
    for (json_text_items_t at = json_text_items (object->json); json_text_next (&at);) {
        while (counted < at.name.data)
            pair.line += *counted++ == '\n';
        json_pairs_record (&text, at.name, at.value, &self->how->layout);
        pair.json = buffer_view (&text);
        pair.item++;
        if (!s_take (self, &pair, pair.line))
            break;
    }
}

/*  False if no record has the member for the expiry time: its name is then likely mistyped. */
static bool s_read_json (text_import_t *self)
{
    AUTO (json_reader_clear) json_reader_t reader = {0};
    text_record_t record;
    json_reader_init (&reader, &self->lines, self->record_bytes);
    for (bool first = true; json_reader_next (&reader, &record); first = false)
        if (first && !record.item && !record.too_long &&
            json_pairs_fit (record.json, &self->how->layout) && json_reader_is_done (&reader))
            s_take_pairs (self, &record);
        else if (!s_take (self, &record, reader.line))
            break;
    const entry_layout_t *layout = &self->how->layout;
    if (!layout->expiry || !self->has_members || self->has_expiry)
        return true;
    command_say ("%s has no member \"%s\" for %s; nothing was imported", self->name, layout->expiry,
                 entry_layout_expiry_option (layout));
    return false;
}

/*  False if the file has no valid header, or has escapes. */
static bool s_read_csv (text_import_t *self)
{
    AUTO (csv_reader_destroy)
    csv_reader_t *reader =
        csv_reader_new (&self->lines, self->name, &self->how->layout, self->record_bytes);
    if (!reader)
        return false;
    text_record_t row;
    while (csv_reader_next (reader, &row) && s_take (self, &row, self->lines.line_number))
        ;
    uint64_t line = self->how->keep_backslashes ? 0 : csv_reader_escaped_line (reader);
    if (line > 0)
        command_say ("%s, line %" PRIu64
                     ": the file seems to have backslash escapes, as PostgreSQL's COPY and `mysql "
                     "-B` write them; nothing was imported. Export the table as import-export.md "
                     "shows. If the backslashes are data, as in a file that COPY wrote with the "
                     "option CSV, add --keep-backslashes",
                     self->name, line);
    return line == 0;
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
        read = s_read_json (self);
    int error = self->lines.error;
    if (error)
        command_say ("%s cannot be read: %s", self->name, strerror (error));
    line_reader_close (&self->lines);
    return read && !error;
}

static command_exit_t s_write (text_import_t *self)
{
    command_exit_t result = COMMAND_REFUSED;
    AUTO_FREE char *bad = print_count (self->bad_lines, "bad line");
    size_t keys = entry_spool_sort (self->spool);
    if (self->bad_lines && (!self->how->skip_bad || keys == 0))
        command_say ("%s; nothing was imported%s", bad,
                     keys ? "; --skip-bad imports the others" : "");
    else if (!entry_spool_error (self->spool)) {
        result = entry_loader_run (self->options, self->name, self->spool, keys, self->limits);
        if (self->bad_lines)
            command_say ("%s skipped", bad);
    }
    if (entry_spool_error (self->spool)) {
        command_say ("the temporary copy of the input failed: %s; set TMPDIR to a directory with "
                     "room for it",
                     temp_file_strerror (entry_spool_error (self->spool)));
        return COMMAND_REFUSED;
    }
    AUTO_FREE char *good =
        print_format (self->bad_lines ? "%s, apart from its bad lines," : "%s", self->name);
    if (result != COMMAND_DONE || key_selection_check (&self->selection, good))
        return result;
    if (self->how->prefix && self->how->layout.key && !self->how->layout.prefix)
        command_say ("--prefix only selects keys; to add a prefix to each key, use --key-prefix");
    return COMMAND_ABSENT;
}

command_exit_t text_import (const options_t *options, const text_import_options_t *how,
                            cw_client_t *client, const char *name, FILE *file)
{
    text_import_t self = {.options = options,
                          .how = how,
                          .name = name,
                          .selection = key_selection_new (options, how->prefix),
                          .ignored = json_object (),
                          .advised = json_object (),
                          .spool = entry_spool_new ()};
    command_exit_t result = import_limits_ask (&self.limits, client);
    self.record_bytes = RECORD_VALUES * self.limits.draft.value_bytes + RECORD_SPARE_BYTES;
    if (result == COMMAND_DONE)
        result = s_read (&self, file) ? s_write (&self) : COMMAND_REFUSED;
    entry_spool_destroy (&self.spool);
    key_selection_clear (&self.selection);
    json_decref (self.ignored);
    json_decref (self.advised);
    return result;
}
