/*  moment_import.c - see moment_import.h. */
#include "moment_import.h"

#include <inttypes.h>
#include <stdlib.h>

#include "backup_folder.h"
#include "core/hash.h"
#include "rollback.h"
#include "tools/cli/key.h"
#include "tools/common/print.h"
#include "tools/common/timestamp.h"
#include "tools/cli/key_scan.h"

typedef struct {
    const options_t *options;
    backup_folder_t folder;
    uint64_t time_ms; /* the time of --at; UINT64_MAX: the newest moment (`--at end`) */
    backup_file_t *moment;
    key_selection_t selection;
    /* A row has the key's digest in the backup, and is `flagged` if the key may differ now. `pass`
     * is the last `run` that has taken the key. `contents` counts its values that have expired. */
    key_table_t keys;
    uint32_t run;
    bool lists;      /* The cluster is listed, because it may have keys that `keys` lacks. */
    uint64_t listed; /* keys */
    rollback_t rollback;
    json_t *report;
} moment_import_t;

bool moment_import_is_asked (const options_t *options)
{
    return options_given (options, "--at") ||
           (options_given (options, "--verify") && !options_given (options, "--redis"));
}

static bool s_parse_time (const char *text, uint64_t *time_ms)
{
    *time_ms = UINT64_MAX;
    return !text || !strcmp (text, "end") || timestamp_parse (text, time_ms);
}

const char *moment_import_check (const options_t *options)
{
    static const char *const others[] = {"--json-lines", "--csv", "--redis", "--merge", "--revive"};
    const char *at = options_text (options, "--at");
    if (!at && (options_given (options, "--undo") || options_given (options, "--dry-run")))
        return "--undo and --dry-run require --at";
    if (!moment_import_is_asked (options))
        return NULL;
    for (size_t i = 0; i < sizeof others / sizeof *others; i++)
        if (options_given (options, others[i]))
            return "a continuous backup cannot be used with --json-lines, --csv, --redis, --merge "
                   "or --revive";
    if (options->count == 0)
        return "missing FOLDER";
    if (options_given (options, "--verify") &&
        (at || options->count > 1 || options_given (options, "--prefix")))
        return "--verify checks the whole folder, so it takes no --at, --prefix or KEY";
    return s_parse_time (at, &(uint64_t){0})
               ? NULL
               : "--at needs `end`, or a time with its zone, such as 2030-01-31T12:00:00Z";
}

static json_t *s_time (uint64_t time_ms)
{
    char *text = timestamp_print (time_ms);
    json_t *json = json_string (text);
    free (text);
    return json;
}

/* ---- the folder ---- */

/*  An undo folder ends with a whole file that is not its first (rollback.c). */
static bool s_check_undo (const backup_folder_t *folder)
{
    bool closed = folder->tip->rounds.whole && folder->tip->rounds.last > 1;
    if (!closed)
        command_say ("warning: the command that wrote %s was interrupted, or its last files are "
                     "missing",
                     folder->path);
    return closed;
}

static void s_tell_damaged (moment_import_t *self, const backup_file_t *file)
{
    if (!file || file->rounds.damaged == 0)
        return;
    char *keys = print_count (file->rounds.damaged, "key");
    command_say ("warning: no node could read %s, which the follower's log names; the backup has "
                 "an older state of each, or none",
                 keys);
    json_object_set_new (self->report, "damaged", json_integer ((json_int_t) file->rounds.damaged));
    free (keys);
}

/*  Reads all files, and lists the ranges of time that they can restore. */
static command_exit_t s_verify (moment_import_t *self)
{
    backup_folder_t *folder = &self->folder;
    size_t faults = 0;
    for (size_t i = 0; i < folder->count; i++)
        if (backup_folder_verify (folder, &folder->files[i]) != 0) {
            command_say ("%s", folder->why);
            faults++;
        }
    if (faults == 0 && !backup_folder_find (folder, UINT64_MAX)) {
        command_say ("%s", folder->why);
        faults++;
    }
    if (folder->tip && folder->tip->rounds.undo) {
        bool intact = faults == 0 && s_check_undo (folder);
        if (intact && !self->options->json)
            puts ("restorable with --at end");
        return intact ? COMMAND_DONE : COMMAND_REFUSED;
    }
    json_t *ranges = json_array ();
    for (const backup_file_t *file = NULL, *next; (file = backup_folder_next (folder, file));) {
        if (!file->rounds.whole)
            continue;
        json_t *from = s_time (file->rounds.ended);
        while ((next = backup_folder_next (folder, file)) && !next->rounds.gap)
            file = next;
        json_t *to = s_time (file->rounds.ended);
        if (!self->options->json)
            printf ("restorable from %s to %s\n", json_string_value (from), json_string_value (to));
        json_array_append_new (ranges, json_pack ("{s:o,s:o}", "from", from, "to", to));
    }
    json_object_set_new (self->report, "ranges", ranges);
    s_tell_damaged (self, folder->tip);
    return faults > 0 ? COMMAND_REFUSED : COMMAND_DONE;
}

/*  Says why the moment cannot be restored, and which ones can. */
static command_exit_t s_refuse (const moment_import_t *self)
{
    const backup_file_t *before = backup_folder_before (&self->folder, self->time_ms);
    const backup_file_t *after = before;
    while ((after = backup_folder_next (&self->folder, after)) && !after->rounds.whole)
        continue;
    char *earlier = before ? timestamp_print (before->rounds.ended) : NULL;
    char *later = after ? timestamp_print (after->rounds.ended) : NULL;
    const char *why = self->folder.why;
    if (earlier && later)
        command_say ("%s; nothing was changed. The nearest moments are %s and %s", why, earlier,
                     later);
    else if (earlier || later)
        command_say ("%s; nothing was changed. The nearest moment is %s", why,
                     earlier ? earlier : later);
    else
        command_say ("%s; nothing was changed. No moment can be restored", why);
    free (earlier);
    free (later);
    return COMMAND_REFUSED;
}

static int s_note_record (void *argument, bytes_t key, bytes_t state, const object_t *object)
{
    moment_import_t *self = argument;
    if (!key_selection_take (&self->selection, key))
        return 0;
    key_row_t *row = key_table_add (&self->keys, key);
    row->digest = state.size > 0 ? hash_bytes (state) : 0;
    row->flagged = state.size > 0 || !self->lists;
    uint64_t now_ms = cluster_time_ms (&self->rollback.limits.time);
    if (self->moment->rounds.ended < now_ms)
        row->contents =
            contents_count (object, self->moment->rounds.ended) - contents_count (object, now_ms);
    return 0;
}

/*  Reads the selected keys of the moment. If a merged file turns out to be damaged, its sources may
 *  still be there. Returns -1 if no chain leads to the moment. */
static int s_load (moment_import_t *self)
{
    uint64_t round = self->moment->rounds.last;
    while (backup_folder_replay (&self->folder, self->moment, &self->keys, s_note_record, self) !=
           0) {
        self->moment = backup_folder_round (&self->folder, round);
        if (!self->moment)
            return -1;
        command_say ("warning: %s; other files have the same rounds", self->folder.why);
        key_table_clear (&self->keys);
    }
    return 0;
}

/*  Nothing shows that a folder's newest files are missing, so the user has to judge the age. */
static void s_tell_moment (const moment_import_t *self, const char *ended, const char *began,
                           uint64_t began_ms)
{
    uint64_t now_ms = cluster_time_ms (&self->rollback.limits.time);
    char *age = print_duration (now_ms > began_ms ? (now_ms - began_ms) / 1000 : 0);
    if (self->folder.tip->rounds.ended > now_ms + BACKUP_FOLDER_SKEW_MS) {
        fprintf (stderr, "the moment is %s, with all writes before %s\n", ended, began);
        command_say ("warning: the backup's last file is dated in the future, so its moments may "
                     "be older than they say; check the follower's clock");
    } else
        fprintf (stderr, "the moment is %s, with all writes before %s (%s ago)\n", ended, began,
                 age);
    free (age);
    if (self->time_ms == UINT64_MAX)
        fprintf (stderr,
                 "%s ends there; if you expected a later moment, its follower has stopped "
                 "or its newest files are missing\n",
                 self->folder.path);
    if (!self->moment->rounds.whole)
        command_say ("warning: the backup ends in a gap, so it has only some writes after %s",
                     began);
}

static void s_name_moment (moment_import_t *self)
{
    const backup_rounds_t *round = &self->moment->rounds;
    const backup_file_t *whole = backup_folder_before (&self->folder, round->ended);
    uint64_t began_ms = whole ? whole->rounds.began : 0;
    char *ended = timestamp_print (round->ended), *began = timestamp_print (began_ms);
    json_object_set_new (self->report, "moment", json_string (ended));
    json_object_set_new (self->report, "complete", json_string (began));
    if (round->undo)
        s_check_undo (&self->folder);
    else
        s_tell_moment (self, ended, began, began_ms);
    s_tell_damaged (self, self->moment);
    free (ended);
    free (began);
}

/* ---- the cluster ---- */

typedef struct {
    moment_import_t *import;
    key_scan_t scan;
} listing_pass_t;

static bool s_take_listed (void *argument, bytes_t key)
{
    listing_pass_t *self = argument;
    key_selection_take (&self->import->selection, key);
    key_row_t *row = key_table_add (&self->import->keys, key);
    row->flagged = self->scan.digest == 0 || self->scan.digest != row->digest;
    self->import->listed++;
    return true;
}

/*  Lists the cluster, and flags the keys that differ. With `any`, it stops once it finds a key. */
static command_exit_t s_list (moment_import_t *self, bool any)
{
    listing_pass_t comparison = {self,
                                 {.pipeline = self->rollback.pipeline,
                                  .width = ROLLBACK_CONNECTIONS,
                                  .partitions = self->rollback.partitions,
                                  .prefix = self->selection.prefix,
                                  .digests = true,
                                  .r = self->rollback.options.r,
                                  .visit = s_take_listed,
                                  .argument = &comparison}};
    key_scan_t *scan = &comparison.scan;
    command_exit_t result = COMMAND_DONE;
    progress_bar_t progress;
    progress_bar_begin (&progress, "comparing partitions", scan->partitions);
    key_scan_begin (scan);
    while (result == COMMAND_DONE && scan->done < scan->partitions && !(any && self->listed > 0)) {
        completion_t completion;
        key_scan_send (scan);
        if (pipeline_wait (scan->pipeline, &completion))
            key_scan_take (scan, &completion, &result);
        progress_bar_show (&progress, scan->done);
    }
    progress_bar_break (&progress);
    key_scan_clear (scan);
    return result;
}

/*  Adds the named keys that the backup has never had, and the cluster has. */
static command_exit_t s_add_named (moment_import_t *self, cw_client_t *client)
{
    for (size_t i = 1; i < self->options->count; i++) {
        if (self->selection.found[i])
            continue;
        bytes_t key = key_find (client, self->options->arguments[i]);
        cw_status_t status = cw_exists (client, key.data, key.size);
        if (status == CW_OK && key_selection_take (&self->selection, key))
            key_table_add (&self->keys, key)->flagged = true;
        bytes_clear (&key);
        if (status != CW_OK && status != CW_NOT_FOUND)
            return command_fail (client, status);
    }
    return COMMAND_DONE;
}

static int s_restore_record (void *argument, bytes_t key, bytes_t state, const object_t *object)
{
    moment_import_t *self = argument;
    (void) object;
    key_row_t *row = key_table_find (&self->keys, key);
    if (!row || !row->flagged || row->digest == 0 || row->pass == self->run)
        return 0;
    row->pass = self->run;
    return (int) rollback_add (&self->rollback, key, state);
}

/*  Gives all flagged keys to the rollback. Deletes come last. */
static command_exit_t s_roll_back (moment_import_t *self, bool dry)
{
    const key_row_t *row;
    size_t total = 0;
    for (size_t at = 0; (row = key_table_next (&self->keys, &at));)
        total += row->flagged;
    self->run++;
    int rc = (int) rollback_begin (&self->rollback, dry, dry ? "comparing" : "restoring", total);
    if (rc == 0 && total > 0)
        rc = backup_folder_read (&self->folder, self->moment, 1, s_restore_record, self);
    for (size_t at = 0; rc == 0 && (row = key_table_next (&self->keys, &at));)
        if (row->flagged && row->digest == 0)
            rc = (int) rollback_add (&self->rollback, key_table_key (row), bytes_view (NULL, 0));
    if (rc >= 0)
        return rc == 0 ? rollback_finish (&self->rollback) : (command_exit_t) rc;
    command_say ("%s", self->folder.why);
    return COMMAND_REFUSED;
}

static void s_tell (moment_import_t *self, bool dry)
{
    const rollback_counts_t *counts = &self->rollback.counts;
    const key_row_t *row;
    uint64_t expired = 0;
    for (size_t at = 0; (row = key_table_next (&self->keys, &at));)
        expired += row->contents;
    json_object_update_new (
        self->report,
        json_pack ("{s:I,s:I,s:I,s:I,s:I}", "create", (json_int_t) counts->created, "replace",
                   (json_int_t) counts->replaced, "delete", (json_int_t) counts->deleted, "refused",
                   (json_int_t) counts->refused, "expired", (json_int_t) expired));
    char *keys = print_count (counts->created, "key"), *values = print_count (expired, "value");
    fprintf (stderr,
             dry ? "would create %s, replace %" PRIu64 " and delete %" PRIu64
                 : "created %s, replaced %" PRIu64 " and deleted %" PRIu64,
             keys, counts->replaced, counts->deleted);
    if (counts->refused > 0)
        fprintf (stderr, "; %" PRIu64 " skipped", counts->refused);
    if (expired > 0)
        fprintf (stderr, "; %s had expired", values);
    fputc ('\n', stderr);
    free (keys);
    free (values);
}

static command_exit_t s_restore (moment_import_t *self, cw_client_t *client)
{
    bool dry = options_given (self->options, "--dry-run");
    bool unsaved = !dry && !options_given (self->options, "--undo");
    bool undoes = self->moment->rounds.undo;
    self->lists = self->options->count == 1 && !undoes;
    if (s_load (self) != 0)
        return s_refuse (self);
    s_name_moment (self);
    command_exit_t result = self->lists ? s_list (self, unsaved)
                            : undoes    ? COMMAND_DONE
                                        : s_add_named (self, client);
    if (result == COMMAND_DONE && unsaved && !self->lists)
        result = s_roll_back (self, true);
    if (result != COMMAND_DONE)
        return result;
    if (unsaved && self->listed + self->rollback.counts.present > 0) {
        command_say (
            "the cluster has selected keys, so nothing was changed; add --undo NEW_FOLDER, "
            "which saves what the import replaces");
        return COMMAND_REFUSED;
    }
    result = s_roll_back (self, dry);
    s_tell (self, dry);
    if (result != COMMAND_DONE && !dry)
        command_say ("the import stopped early; run it again, with a new folder for --undo");
    if (result != COMMAND_DONE)
        return result;
    bool found = key_selection_check (&self->selection, self->folder.path);
    return self->rollback.counts.refused > 0 ? COMMAND_REFUSED
           : found                           ? COMMAND_DONE
                                             : COMMAND_ABSENT;
}

static command_exit_t s_import (moment_import_t *self, cw_client_t *client)
{
    const options_t *options = self->options;
    s_parse_time (options_text (options, "--at"), &self->time_ms);
    if (self->folder.tip && self->folder.tip->rounds.undo && self->time_ms != UINT64_MAX) {
        command_say ("%s is an undo folder, which has one moment; use --at end", self->folder.path);
        return COMMAND_REFUSED;
    }
    self->moment = backup_folder_find (&self->folder, self->time_ms);
    if (!self->moment)
        return s_refuse (self);
    self->selection = key_selection_new (options, options_text (options, "--prefix"));
    command_exit_t result =
        rollback_open (&self->rollback, options, client, options_text (options, "--undo"));
    if (result == COMMAND_DONE)
        result = s_restore (self, client);
    rollback_close (&self->rollback);
    key_selection_clear (&self->selection);
    key_table_clear (&self->keys);
    return result;
}

command_exit_t moment_import_run (const options_t *options, cw_client_t *client)
{
    moment_import_t self = {.options = options, .report = json_object ()};
    command_exit_t result = COMMAND_REFUSED;
    if (backup_folder_open (&self.folder, options->arguments[0]) != 0)
        command_say ("%s", self.folder.why);
    else
        result = options_given (options, "--verify") ? s_verify (&self) : s_import (&self, client);
    backup_folder_close (&self.folder);
    json_object_set_new (self.report, "done", json_boolean (result == COMMAND_DONE));
    if (options->json)
        print_json_line (self.report, stdout, 2);
    else
        json_decref (self.report);
    return result;
}
