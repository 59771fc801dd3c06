/*  moment_restore.c - see moment_restore.h. */
#include "moment_restore.h"

#include <inttypes.h>
#include <poll.h>

#include "core/key/backdating.h"
#include "messages/minmax.h"
#include "tools/backup/folder/backup_users.h"
#include "tools/backup/folder/backup_chain.h"
#include "tools/cli/key_scan.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"

/* The versions that a restore makes of one key are dated within this span. */
constexpr uint64_t TICKS_MS = 10;

/* ---- the comparison ---- */

typedef struct {
    moment_import_t *import;
    key_scan_t scan;
} listing_pass_t;

/*  Returns true if the backup lacks the key, and cannot tell that it did not exist. */
static bool s_is_unknown (const moment_import_t *self, bytes_t key)
{
    return backup_folder_may_lack (&self->folder, self->moment, key) &&
           !key_table_find (&self->keys, key);
}

static bool s_take_listed (void *argument, bytes_t key)
{
    listing_pass_t *self = argument;
    if (s_is_unknown (self->import, key) || !key_selection_take (&self->import->selection, key))
        return true;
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
                                  .prefix = self->selection.listed,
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
        AUTO (bytes_clear)
        bytes_t key = key_find (self->options, client, self->options->arguments[i]);
        cw_status_t status = cw_exists (client, key.data, key.size);
        if (status == CW_OK && !s_is_unknown (self, key) &&
            key_selection_take (&self->selection, key))
            key_table_add (&self->keys, key)->flagged = true;
        if (status != CW_OK && status != CW_NOT_FOUND)
            return command_fail (client, status);
    }
    return COMMAND_DONE;
}

/* ---- runs over the keys ---- */

static int s_restore_record (void *argument, bytes_t key, bytes_t state, const object_t *object)
{
    moment_import_t *self = argument;
    key_row_t *row = key_table_find (&self->keys, key);
    if (!row || !row->flagged || row->digest == 0 || row->pass == self->run)
        return 0;
    row->pass = self->run;
    return (int) (self->export.output.file ? moment_export_add (&self->export, key, object)
                                           : rollback_add (&self->rollback, key, state));
}

command_exit_t moment_restore_read (moment_import_t *self)
{
    self->run++;
    int rc = backup_chain_read (&self->folder, self->moment, s_restore_record, self);
    if (rc < 0)
        command_say ("%s", self->folder.why);
    return rc < 0 ? COMMAND_REFUSED : (command_exit_t) rc;
}

/*  Gives all flagged keys to the rollback. Deletes come last. */
static command_exit_t s_roll_back (moment_import_t *self, rollback_run_t run)
{
    key_row_t *row;
    size_t total = 0;
    for (size_t at = 0; (row = key_table_next (&self->keys, &at));) {
        row->flagged = row->flagged && (row->digest != 0 || !self->rollback.merges);
        total += row->flagged;
    }
    command_exit_t result = rollback_begin (
        &self->rollback, run, run == ROLLBACK_WRITE ? "restoring" : "comparing", total);
    if (result == COMMAND_DONE && total > 0 && run != ROLLBACK_SURVEY)
        result = moment_restore_read (self);
    for (size_t at = 0; result == COMMAND_DONE && (row = key_table_next (&self->keys, &at));)
        if (row->flagged && (row->digest == 0 || run == ROLLBACK_SURVEY))
            result = rollback_add (&self->rollback, key_table_key (row), bytes_view (NULL, 0));
    return result == COMMAND_DONE ? rollback_finish (&self->rollback) : result;
}

/* ---- reports ---- */

static void s_list_key (void *argument, bytes_t key, const char *change)
{
    moment_import_t *self = argument;
    json_t *keys = json_object_get (self->report, "keys");
    if (keys) {
        json_array_append_new (
            keys, json_pack ("{s:o,s:s}", "key", print_json_bytes (key), "change", change));
        return;
    }
    AUTO_FREE char *name = key_print (key);
    progress_bar_break (&self->rollback.progress);
    printf ("%s %s\n", change, name);
}

static void s_tell_kept (const rollback_t *rollback)
{
    AUTO_FREE char *keys = print_count (rollback->counts.kept, "key");
    if (!rollback->merges)
        command_say ("clients have written %s during the import, and those writes are kept", keys);
    else if (rollback->revives)
        command_say ("the cluster has newer values in %s, which are kept", keys);
    else
        command_say ("the cluster has newer values or deletes in %s, which are kept; --revive "
                     "instead of --merge brings back what was deleted",
                     keys);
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
        json_pack ("{s:I,s:I,s:I,s:I,s:I,s:I}", "create", (json_int_t) counts->created, "replace",
                   (json_int_t) counts->replaced, "delete", (json_int_t) counts->deleted, "keep",
                   (json_int_t) counts->kept, "refused", (json_int_t) counts->refused, "expired",
                   (json_int_t) expired));
    AUTO_FREE char *keys = print_count (counts->created, "key"),
                   *values = print_count (expired, "value");
    if (self->rollback.merges)
        fprintf (stderr,
                 dry ? "would create %s and add to %" PRIu64 : "created %s and added to %" PRIu64,
                 keys, counts->replaced);
    else
        fprintf (stderr,
                 dry ? "would create %s, replace %" PRIu64 " and delete %" PRIu64
                     : "created %s, replaced %" PRIu64 " and deleted %" PRIu64,
                 keys, counts->replaced, counts->deleted);
    if (counts->refused > 0)
        fprintf (stderr, "; %" PRIu64 " skipped", counts->refused);
    if (expired > 0)
        fprintf (stderr, "; %s had expired", values);
    fputc ('\n', stderr);
    if (counts->kept > 0)
        s_tell_kept (&self->rollback);
}

static void s_warn_of_other_cluster (moment_import_t *self)
{
    const char *theirs = self->folder.cluster_id, *ours = self->rollback.undo.cluster_id;
    if (!*theirs || !strcmp (theirs, ours))
        return;
    json_object_set_new (self->report, "other_cluster", json_true ());
    command_say ("warning: %s is the backup of another cluster (%s), and this one is %s; that is "
                 "expected after a total loss, and otherwise check --node",
                 self->folder.path, theirs, ours);
}

/* ---- the steps ---- */

/*  Returns true if the import may replace nothing, so that one selected key refuses it. */
static bool s_is_unsaved (const moment_import_t *self)
{
    return !options_given (self->options, "--dry-run") && !self->rollback.undo.path &&
           !self->rollback.merges;
}

/*  Restored versions are dated just after those that they replace, and conditional writes up to a
 *  second early (backdating.h). This waits until each further one is later than what is restored,
 *  which would otherwise overrule it. */
static void s_outwait_backdating (const moment_import_t *self)
{
    const rollback_t *rollback = &self->rollback;
    uint64_t newest_ms = MAX_OF (self->newest_hlc, rollback->surveyed_hlc) >> 16;
    uint64_t until_ms = MIN_OF (newest_ms, rollback->began_ms) + BACKDATING_MS + TICKS_MS;
    while (cluster_time_ms (&rollback->limits.time) < until_ms)
        poll (NULL, 0, TICKS_MS);
}

command_exit_t moment_restore_compare (moment_import_t *self, cw_client_t *client)
{
    bool merges = self->rollback.merges, unsaved = s_is_unsaved (self);
    command_exit_t result = COMMAND_DONE;
    if (self->lists)
        result = s_list (self, unsaved);
    else if (!self->moment->rounds.undo && !merges)
        result = s_add_named (self, client);
    if (result != COMMAND_DONE || options_given (self->options, "--dry-run") ||
        (unsaved && self->listed > 0))
        return result;
    self->rollback.was_empty = unsaved && self->lists;
    result = s_roll_back (self, ROLLBACK_SURVEY);
    s_outwait_backdating (self);
    return result;
}

command_exit_t moment_restore_run (moment_import_t *self, cw_client_t *client)
{
    bool dry = options_given (self->options, "--dry-run");
    self->rollback.never_deletes =
        self->folder.salvages; /* A lost record may have renewed a key. */
    s_warn_of_other_cluster (self);
    if (s_is_unsaved (self) && self->listed + self->rollback.counts.present > 0) {
        command_say ("the cluster has selected keys, so nothing was changed; add --merge to bring "
                     "back only what it lacks, or add --undo NEW_DIRECTORY to replace them, and to "
                     "delete later keys");
        return COMMAND_REFUSED;
    }
    command_exit_t result = s_roll_back (self, dry ? ROLLBACK_DRY : ROLLBACK_WRITE);
    s_tell (self, dry);
    if (result != COMMAND_DONE && !dry)
        command_say (
            self->rollback.merges
                ? "the import stopped early; it is safe to run it again"
                : "the import stopped early; run it again, with a new directory for --undo");
    /* The users come last, so that no application sees half of its keys. */
    if (result == COMMAND_DONE && key_selection_is_all (&self->selection) &&
        !self->moment->rounds.undo)
        result = backup_users_restore (self->options, client, self->folder.path,
                                       self->folder.cluster_id, dry, self->report);
    return result == COMMAND_DONE && self->rollback.counts.refused > 0 ? COMMAND_REFUSED : result;
}

command_exit_t moment_restore_open (moment_import_t *self, cw_client_t *client)
{
    const options_t *options = self->options;
    rollback_t *rollback = &self->rollback;
    command_exit_t result =
        rollback_open (rollback, options, client, options_text (options, "--undo"));
    const cluster_time_t *time = &rollback->limits.time;
    rollback->began_ms = cluster_time_ms (time) + time->lead_ms;
    rollback->revives = options_given (options, "--revive");
    rollback->merges = rollback->revives || options_given (options, "--merge");
    rollback->tell = options_given (options, "--list") ? s_list_key : NULL;
    rollback->argument = self;
    if (rollback->tell && options->json)
        json_object_set_new (self->report, "keys", json_array ());
    return result;
}
