/*  rollback.c - see rollback.h. Only the first and the last file of an undo folder are `whole`.
 *  They have no keys, so an import notices if the folder lacks files at either end. */
#include "rollback.h"

#include <dirent.h>
#include <errno.h>
#include <stdlib.h>

#include "messages/memory.h"
#include "core/key/newer_writes.h"
#include "messages/minmax.h"
#include "tools/backup/shared/temp_file.h"
#include "tools/cli/key.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"
#include "tools/common/timestamp.h"
#include "tools/backup/shared/whole_key.h"

#define DEPTH 16u
#define PLACES (ROLLBACK_CONNECTIONS * DEPTH)
#define BATCH_COUNT 2048u
constexpr uint64_t BATCH_BYTES = 16 << 20;
/* A node may date a write this far ahead of the cluster's time. */
constexpr uint64_t SKEW_MS = 1'000;

typedef struct rollback_key {
    bytes_t key, state; /* owned */
    state_draft_parts_t parts;
    size_t part;       /* the index of the next part to send */
    uint64_t *outcome; /* the field of `counts` that a successful change raises */
} rollback_key_t;

/* ---- the undo folder ---- */

static bool s_saves (const rollback_t *self)
{
    return self->undo.path && self->run == ROLLBACK_WRITE;
}

static command_exit_t s_fail_undo (const rollback_t *self)
{
    progress_bar_break (&self->progress);
    command_say ("%s", self->undo.why);
    return COMMAND_REFUSED;
}

static int s_open_file (rollback_t *self)
{
    return self->undo.output.file ? 0
                                  : backup_writer_begin_round (&self->undo, timestamp_now_ms ());
}

static command_exit_t s_commit_file (rollback_t *self, bool whole)
{
    bool done = s_open_file (self) == 0 &&
                backup_writer_end_round (&self->undo, whole, 0, timestamp_now_ms ()) == 0;
    return done ? COMMAND_DONE : s_fail_undo (self);
}

static bool s_has_files (const char *path)
{
    DIR *folder = opendir (path);
    const struct dirent *entry = NULL;
    while (folder && (entry = readdir (folder)) && entry->d_name[0] == '.')
        continue;
    bool found = entry != NULL;
    if (folder)
        closedir (folder);
    return found;
}

static void s_append_word (buffer_t *line, const char *text)
{
    AUTO_FREE char *word = print_word (bytes_text (text));
    buffer_print (line, " %s", word);
}

static void s_print_undo (const rollback_t *self)
{
    static const char *const repeated[] = {"--node", "--certificate", "--server-key"};
    const char *path = self->undo.pin.name, *value;
    size_t size = strlen (path);
    while (size > 1 && path[size - 1] == '/')
        size--;
    AUTO_FREE char *other = print_format ("%.*s.redo", (int) size, path);
    AUTO (buffer_clear) buffer_t line = {0};
    buffer_init (&line, SIZE_MAX);
    s_append_word (&line, path);
    buffer_print (&line, " --at end --undo");
    s_append_word (&line, other);
    for (size_t i = 0; i < sizeof repeated / sizeof *repeated; i++)
        for (size_t k = 0; (value = options_nth (&self->options, repeated[i], k)); k++) {
            s_append_word (&line, repeated[i]);
            s_append_word (&line, value);
        }
    fprintf (stderr, "to undo this, run: cartwheel import%.*s\n", (int) line.size, line.data);
}

/* ---- one key ---- */

static void s_refuse (rollback_t *self, rollback_key_t *item, bytes_t why)
{
    AUTO_FREE char *name = key_print (item->key);
    progress_bar_break (&self->progress);
    command_say ("the key %.1024s was skipped: %.*s", name, (int) why.size, why.data);
    state_draft_parts_clear (&item->parts);
    self->counts.refused++;
}

static void s_count (rollback_t *self, bytes_t key, uint64_t *outcome)
{
    const rollback_counts_t *counts = &self->counts;
    ++*outcome;
    if (self->tell)
        self->tell (self->argument, key,
                    outcome == &counts->created   ? "create"
                    : outcome == &counts->deleted ? "delete"
                    : outcome == &counts->kept    ? "keep"
                                                  : "replace");
}

static command_exit_t s_fail_survey (const rollback_t *self)
{
    const char *why = temp_file_strerror (errno);
    progress_bar_break (&self->progress);
    command_say (
        "the temporary copy of the keys failed: %s; set TMPDIR to a directory with room for it",
        why);
    return COMMAND_REFUSED;
}

static command_exit_t s_survey (rollback_t *self, const rollback_key_t *item,
                                const whole_key_t *present)
{
    bool exists = contents_count (&present->object, cluster_time_ms (&self->limits.time)) > 0;
    if (exists && self->was_empty) /* All of it is newer than the restore. */
        return COMMAND_DONE;
    self->counts.present += exists;
    self->surveyed_hlc = MAX_OF (self->surveyed_hlc, object_hlc (&present->object));
    return state_spool_add (&self->survey, item->key, present->reply.object) == 0
               ? COMMAND_DONE
               : s_fail_survey (self);
}

static void s_replace (rollback_t *self, rollback_key_t *item, const object_t *present,
                       const object_t *wanted, import_rules_t rules)
{
    uint64_t before = contents_hash (present, rules.wall_ms);
    if (before == contents_hash (wanted, rules.wall_ms))
        return;
    if (before != 0 && self->run == ROLLBACK_WRITE && !self->undo.path)
        s_refuse (self, item, bytes_text ("it was written meanwhile; add --undo to replace it"));
    else if (contents_replace (present, wanted, rules, &item->parts) != 0)
        s_refuse (self, item, bytes_text ("it exceeds limits/value, or needs newer nodes"));
}

/*  Replaces all of the key that no client has written since the restore began. */
static void s_replace_older (rollback_t *self, rollback_key_t *item, const newer_writes_t *writes,
                             const object_t *wanted, import_rules_t rules)
{
    AUTO (object_clear) object_t replaced = {0}, restored = {0};
    if (newer_writes_spare (writes, wanted, &replaced, &restored)) {
        s_count (self, item->key, &self->counts.kept);
        item->outcome = &self->counts.replaced;
        s_replace (self, item, &replaced, &restored, rules);
    } else
        s_replace (self, item, writes->present, wanted, rules);
}

/*  `present` is the encoded state of `writes->present`. */
static command_exit_t s_merge (rollback_t *self, rollback_key_t *item, const newer_writes_t *writes,
                               bytes_t present, const object_t *wanted, import_rules_t rules)
{
    AUTO (object_clear) object_t filed = {0};
    AUTO (import_plan_clear) import_plan_t plan = {0};
    newer_writes_exclude (writes, wanted, self->revives, &filed);
    AUTO (bytes_clear) bytes_t state = object_encode (&filed);
    rules.revive = self->revives;
    int rc = import_plan_make (state, NULL, present, rules, &plan);
    if (plan.losses_count > 0)
        s_refuse (self, item, bytes_text (plan.losses[0].why));
    else if (plan.newer || filed.siblings.count < wanted->siblings.count)
        s_count (self, item->key, &self->counts.kept);
    if (plan.losses_count == 0 && plan.gained > 0) {
        item->parts = plan.parts;
        plan.parts = (state_draft_parts_t){0};
    }
    return rc == 0 ? COMMAND_DONE : command_fail_reply ("a key's state cannot be decoded");
}

/*  Merges or replaces, beside the writes since the survey. A dry run has no survey. */
static command_exit_t s_spare_newer (rollback_t *self, rollback_key_t *item,
                                     const whole_key_t *read, const object_t *wanted,
                                     import_rules_t rules)
{
    AUTO (bytes_clear) bytes_t state = {0};
    AUTO (object_clear) object_t surveyed = {0};
    if (state_spool_read (&self->survey, item->key, &state) != 0)
        return s_fail_survey (self);
    const newer_writes_t writes = {self->surveyed_ms > 0 ? &surveyed : &read->object, &read->object,
                                   self->began_ms, self->surveyed_ms, rules.wall_ms};
    if (object_decode (state, &surveyed) != 0)
        return command_fail_reply ("a key's state cannot be decoded");
    if (self->merges)
        return s_merge (self, item, &writes, read->reply.object, wanted, rules);
    s_replace_older (self, item, &writes, wanted, rules);
    return COMMAND_DONE;
}

/*  Makes the key's requests if it differs, and saves its present state. */
static command_exit_t s_plan (rollback_t *self, rollback_key_t *item, const whole_key_t *read,
                              const object_t *wanted)
{
    const object_t *present = &read->object;
    rollback_counts_t *counts = &self->counts;
    import_rules_t rules = import_limits_rules (&self->limits);
    uint64_t before = contents_hash (present, rules.wall_ms);
    uint64_t after = contents_hash (wanted, rules.wall_ms);
    item->outcome = before == 0  ? &counts->created
                    : after == 0 ? &counts->deleted
                                 : &counts->replaced;
    if (after == 0 && (self->merges || self->never_deletes))
        return COMMAND_DONE;
    command_exit_t result = COMMAND_DONE;
    if (self->merges ? before != after : self->surveyed_ms > 0)
        result = s_spare_newer (self, item, read, wanted, rules);
    else if (!self->merges)
        s_replace (self, item, present, wanted, rules);
    if (result != COMMAND_DONE || item->parts.count == 0)
        return result;
    if (self->run == ROLLBACK_DRY)
        s_count (self, item->key, item->outcome);
    else if (s_saves (self) &&
             (s_open_file (self) != 0 || backup_writer_add (&self->undo, item->key, present) != 0))
        return s_fail_undo (self);
    return COMMAND_DONE;
}

/*  A key that is damaged on all nodes counts as absent, so that the backup can replace it. */
static command_exit_t s_take_read (rollback_t *self, rollback_key_t *item,
                                   const completion_t *completion)
{
    AUTO (whole_key_clear) whole_key_t present = {0};
    AUTO (object_clear) object_t wanted = {0};
    bool damaged = completion->status == STATUS_INTERNAL;
    if (damaged && item->state.size == 0 && self->run != ROLLBACK_SURVEY) {
        s_refuse (self, item, completion->message);
        return COMMAND_DONE;
    }
    if (!damaged && completion->status != STATUS_OK && completion->status != STATUS_NOT_FOUND)
        return pipeline_fail (completion);
    if ((!damaged && whole_key_decode (completion->reply, &present) != 0) ||
        object_decode (item->state, &wanted) != 0)
        return command_fail_reply ("a key's state cannot be decoded");
    return self->run == ROLLBACK_SURVEY ? s_survey (self, item, &present)
                                        : s_plan (self, item, &present, &wanted);
}

static command_exit_t s_take_write (rollback_t *self, rollback_key_t *item,
                                    const completion_t *completion)
{
    status_t status = completion->status;
    if (status == STATUS_OK) {
        if (++item->part == item->parts.count)
            s_count (self, item->key, item->outcome);
    } else if (status == STATUS_TOO_LARGE || status == STATUS_TOO_MANY_SIBLINGS ||
               status == STATUS_BAD_REQUEST)
        s_refuse (self, item, completion->message);
    else
        return pipeline_fail (completion);
    return COMMAND_DONE;
}

/*  Sends the key's next part, if it has one. */
static void s_write (rollback_t *self, const rollback_key_t *item, size_t place)
{
    request_t request = {0};
    if (item->part >= item->parts.count)
        return;
    GIVE (request, &request, object, bytes_lend (item->parts.items[item->part]));
    GIVE (request, &request, strict, true); /* A later import or undo must see this write. */
    pipeline_send (self->pipeline, place, "restore", item->key, &request);
}

/* ---- batches ---- */

/*  Reads all keys of the batch, or writes them. */
static command_exit_t s_send_batch (rollback_t *self, bool writes)
{
    rollback_key_t *items[PLACES] = {0};
    command_exit_t result = COMMAND_DONE;
    for (size_t begun = 0; result == COMMAND_DONE;) {
        for (size_t place = 0; place < PLACES; place++)
            while (begun < self->count && pipeline_is_idle (self->pipeline, place)) {
                items[place] = &self->batch[begun++];
                if (writes)
                    s_write (self, items[place], place);
                else
                    pipeline_get_whole (self->pipeline, place, items[place]->key);
            }
        completion_t completion;
        if (!pipeline_wait (self->pipeline, &completion))
            break;
        result = (writes ? s_take_write : s_take_read) (self, items[completion.place], &completion);
        if (writes && result == COMMAND_DONE)
            s_write (self, items[completion.place], completion.place);
    }
    return result;
}

static void s_clear_batch (rollback_t *self)
{
    for (size_t i = 0; i < self->count; i++) {
        bytes_clear (&self->batch[i].key);
        bytes_clear (&self->batch[i].state);
        state_draft_parts_clear (&self->batch[i].parts);
    }
    self->count = self->bytes = 0;
}

static command_exit_t s_flush (rollback_t *self)
{
    command_exit_t result = s_send_batch (self, false);
    if (result == COMMAND_DONE && self->undo.output.file)
        result = s_commit_file (self, false);
    if (result == COMMAND_DONE && self->run == ROLLBACK_WRITE)
        result = s_send_batch (self, true);
    self->counts.done += self->count;
    if (result == COMMAND_DONE)
        progress_bar_show (&self->progress, self->counts.done);
    s_clear_batch (self);
    return result;
}

command_exit_t rollback_add (rollback_t *self, bytes_t key, bytes_t state)
{
    self->batch[self->count++] = (rollback_key_t){.key = bytes_copy (key.data, key.size),
                                                  .state = bytes_copy (state.data, state.size)};
    self->bytes += state.size;
    return self->count == BATCH_COUNT || self->bytes >= BATCH_BYTES ? s_flush (self) : COMMAND_DONE;
}

/* ---- beginning and end ---- */

command_exit_t rollback_open (rollback_t *self, const options_t *options, cw_client_t *client,
                              const char *undo)
{
    *self = (rollback_t){.options = *options,
                         .undo = {.path = undo, .rounds.undo = true},
                         .batch = memory_new (BATCH_COUNT, sizeof *self->batch)};
    if (undo && s_has_files (undo)) {
        command_say ("%s is not empty; --undo needs a new directory", undo);
        return COMMAND_REFUSED;
    }
    AUTO (answer_clear) answer_t answer = {0};
    command_exit_t result = import_limits_ask (&self->limits, client);
    if (result == COMMAND_DONE)
        result = command_ask (&answer, client, "status", NULL);
    if (result != COMMAND_DONE)
        return result;
    self->partitions = answer.status.partitions;
    snprintf (self->undo.cluster_id, sizeof self->undo.cluster_id, "%.*s",
              (int) answer.status.cluster_id.size, answer.status.cluster_id.data);
    self->options.r = whole_key_read_quorum (&answer.status, options->r);
    if (answer.status.siblings_limit > 0)
        self->limits.draft.siblings_count = answer.status.siblings_limit;
    if (self->partitions == 0)
        return command_fail_reply ("the ring has no partitions");
    self->pipeline = pipeline_new (&self->options, ROLLBACK_CONNECTIONS, DEPTH,
                                   10 * (unsigned) options->timeout_ms);
    return self->pipeline ? COMMAND_DONE : COMMAND_REFUSED;
}

command_exit_t rollback_begin (rollback_t *self, rollback_run_t run, const char *title,
                               size_t total)
{
    self->run = run;
    self->counts = (rollback_counts_t){0};
    progress_bar_begin (&self->progress, title, total);
    if (!s_saves (self))
        return COMMAND_DONE;
    return backup_writer_lock (&self->undo) == 0 ? s_commit_file (self, true) : s_fail_undo (self);
}

command_exit_t rollback_finish (rollback_t *self)
{
    command_exit_t result = s_flush (self);
    progress_bar_break (&self->progress);
    if (self->run == ROLLBACK_SURVEY)
        self->surveyed_ms = cluster_time_ms (&self->limits.time) + SKEW_MS;
    return result == COMMAND_DONE && s_saves (self) ? s_commit_file (self, true) : result;
}

void rollback_close (rollback_t *self)
{
    if (self->undo.rounds.last > (self->undo.rounds.whole ? 2 : 1))
        s_print_undo (self);
    pipeline_destroy (&self->pipeline);
    backup_writer_clear (&self->undo);
    state_spool_clear (&self->survey);
    s_clear_batch (self);
    free (self->batch);
}

command_exit_t rollback_delete (const options_t *options, cw_client_t *client, const bytes_t *keys,
                                size_t count, size_t *deleted)
{
    rollback_t self;
    command_exit_t result =
        rollback_open (&self, options, client, options_text (options, "--undo"));
    if (result == COMMAND_DONE)
        result = rollback_begin (&self, ROLLBACK_WRITE, "deleting", count);
    for (size_t i = 0; i < count && result == COMMAND_DONE; i++)
        result = rollback_add (&self, keys[i], bytes_view (NULL, 0));
    if (result == COMMAND_DONE)
        result = rollback_finish (&self);
    if (result == COMMAND_DONE && self.counts.refused > 0)
        result = COMMAND_REFUSED;
    *deleted = self.counts.deleted;
    if (result != COMMAND_DONE)
        command_say ("%zu of %zu keys are deleted", *deleted, count);
    rollback_close (&self);
    return result;
}
