/*  entry_loader.c - see entry_loader.h. */
#include "entry_loader.h"

#include <inttypes.h>
#include <stdlib.h>

#include "entry_batch.h"
#include "core/key/contents.h"
#include "messages/memory.h"
#include "tools/cli/pipeline.h"
#include "tools/common/cleanup.h"
#include "tools/common/progress_bar.h"
#include "tools/common/print.h"

#define CONNECTIONS 4u
#define DEPTH 16u
#define PLACES (CONNECTIONS * DEPTH)

typedef enum {
    STEP_GET, /* single writes of a field */
    STEP_PUT,
    STEP_ADD,
    STEP_DELETE,    /* what an expired value replaces */
    STEP_GET_WHOLE, /* a large count */
    STEP_RESTORE,
    STEP_EXPIRE,  /* after single writes; also a persist */
    STEP_GET_ALL, /* a batch */
    STEP_WRITE,
    STEP_GET_ENDED, /* a key that has expired */
    STEP_END
} step_t;

/*  The field that a job is writing. */
typedef struct {
    bool read;
    bytes_t context; /* of the read; owned */
    size_t values;   /* written so far */
    bool present;    /* the read has found a value or a count */
    bool counted;    /* the cluster has a count */
    int64_t count;   /* that count */
} target_t;

/*  One key, with one request in flight. */
typedef struct {
    entries_t entries;
    size_t at;
    step_t step;
    bool batching;               /* `target` is then the whole key */
    const entry_t *expiry_entry; /* the result of s_find_expiry */
    bool expiry_written;
    state_draft_parts_t parts; /* of a large count */
    size_t part;               /* the next one to be restored */
    target_t target;
    int64_t amount; /* of the add in flight */
    bool written;
    /* A put has removed the count, and an owner that missed it brings its share back. */
    bool verify;
} job_t;

typedef struct {
    const options_t *options;
    const char *name;
    entry_spool_t *spool;
    pipeline_t *pipeline;
    progress_bar_t progress;
    import_limits_t limits;
    job_t jobs[PLACES];
    uint64_t keys, values, counts, siblings, expired, deleted, refused;
    uint64_t sibling_line; /* of one of the siblings */
} loader_t;

static uint64_t s_now_ms (const loader_t *self)
{
    return cluster_time_ms (&self->limits.time);
}

static void s_clear_target (target_t *target)
{
    bytes_clear (&target->context);
    *target = (target_t){0};
}

static void s_clear_job (job_t *job)
{
    entries_clear (&job->entries);
    s_clear_target (&job->target);
    state_draft_parts_clear (&job->parts);
    *job = (job_t){0};
}

/*  Counts an entry that is written. */
static void s_note (loader_t *self, job_t *job, const entry_t *entry)
{
    job->written = true;
    self->counts += entry->is_count;
    self->values += !entry->is_count;
    if (!entry->is_count && job->target.values++ > 0 && entry[0].line != entry[-1].line &&
        (self->siblings++ == 0 || entry->line < self->sibling_line))
        self->sibling_line = entry->line;
}

/*  The entry that the job's request is about. */
static const entry_t *s_entry (const job_t *job)
{
    return job->at < job->entries.count ? &job->entries.items[job->at] : job->expiry_entry;
}

/* ---- requests ---- */

static bool s_has_count (const entries_t *entries)
{
    for (size_t i = 0; i < entries->count; i++)
        if (entries->items[i].is_count)
            return true;
    return false;
}

static void s_send (loader_t *self, job_t *job, step_t step, request_t *request)
{
    static const char *const ops[] = {"get",    "put", "add",   "delete", "get",   "restore",
                                      "expire", "get", "write", "get",    "delete"};
    const entry_t *entry = s_entry (job);
    job->step = step;
    if (entry->field.size > 0 && step < STEP_GET_WHOLE)
        GIVE (request, request, field, bytes_lend (entry->field));
    if (step == STEP_GET_WHOLE)
        GIVE (request, request, strict, true);
    /* Setting a count takes the present one, which other gets may add to the value (view.h). */
    if ((step == STEP_GET || step == STEP_GET_ALL) && s_has_count (&job->entries))
        GIVE (request, request, overrules, true);
    const char *op = ops[step];
    if (step == STEP_EXPIRE && request->persist) {
        op = "persist";
        *request = (request_t){0};
    }
    pipeline_send (self->pipeline, (size_t) (job - self->jobs), op, entry->key, request);
}

static void s_put (loader_t *self, job_t *job, const entry_t *entry)
{
    uint32_t ttl_s = entry_ttl_s (entry, s_now_ms (self));
    request_t request = {0};
    GIVE (request, &request, value, bytes_lend (entry->value));
    GIVE (request, &request, context, bytes_lend (job->target.context));
    if (ttl_s > 0)
        GIVE (request, &request, ttl, ttl_s);
    s_send (self, job, STEP_PUT, &request);
}

/*  The next add on the way from one count to another. */
static int64_t s_amount (int64_t from, int64_t to)
{
    if (entry_batch_is_large (to))
        return 1; /* only so that the count exists: a restore does not begin a key that is over */
    if (from < to - LIMIT_COUNT_MAX)
        return LIMIT_COUNT_MAX;
    if (from > to + LIMIT_COUNT_MAX)
        return -LIMIT_COUNT_MAX;
    return from == to ? 1 : to - from; /* an add of 0 would not create a count of 0 */
}

static void s_set_large (loader_t *self, job_t *job)
{
    request_t request = {0};
    if (job->parts.count > 0)
        GIVE (request, &request, object, bytes_lend (job->parts.items[job->part]));
    else
        GIVE (request, &request, whole, true);
    s_send (self, job, job->parts.count > 0 ? STEP_RESTORE : STEP_GET_WHOLE, &request);
}

/*  Sends the next request that brings the counter to the entry's value. Returns false when done. */
static bool s_add (loader_t *self, job_t *job, const entry_t *entry)
{
    if (job->target.counted && job->target.count == entry->count) {
        if (job->verify) {
            job->verify = false;
            s_clear_target (&job->target);
            s_send (self, job, STEP_GET, &(request_t){0});
            return true;
        }
        s_note (self, job, entry);
        return false;
    }
    if (job->target.counted &&
        (entry_batch_is_large (entry->count) || entry_batch_is_large (job->target.count))) {
        s_set_large (self, job);
        return true;
    }
    request_t request = {0};
    job->amount = s_amount (job->target.count, entry->count);
    GIVE (request, &request, amount, job->amount);
    s_send (self, job, STEP_ADD, &request);
    return true;
}

/*  Gives the request the key's expiry, if that is still to be written. Returns whether it did. */
static bool s_give_expiry (job_t *job, request_t *request)
{
    if (!job->expiry_entry || job->expiry_written)
        return false;
    if (job->expiry_entry->key_expiry.ttl_s > 0)
        GIVE (request, request, ttl, job->expiry_entry->key_expiry.ttl_s);
    else if (job->expiry_entry->key_expiry.expires_ms > 0)
        GIVE (request, request, ends, job->expiry_entry->key_expiry.expires_ms);
    else
        GIVE (request, request, persist, true);
    job->expiry_written = true;
    return true;
}

/*  False if all of the batch is written. */
static bool s_batch (loader_t *self, job_t *job)
{
    request_t request = {0};
    if (!job->target.read) {
        GIVE (request, &request, fields, true);
        s_send (self, job, STEP_GET_ALL, &request);
        return true;
    }
    GIVE (request, &request, changes,
          entry_batch_next (&job->entries, self->limits.draft.value_bytes + ENTRY_BATCH_SPARE_BYTES,
                            s_now_ms (self)));
    job->batching = request.changes.count > 0;
    if (job->batching) {
        GIVE (request, &request, context, bytes_lend (job->target.context));
        s_give_expiry (job, &request);
        s_send (self, job, STEP_WRITE, &request);
    } else
        s_clear_target (&job->target);
    free (request.changes.items);
    return job->batching;
}

/*  Returns the last entry that gives the key an expiry time, even one that has passed. Without
 *  that, it may return one that removes the key's present time, which a write of fields would keep.
 *  NULL: no expiry time is written. */
static const entry_t *s_find_expiry (const entries_t *entries)
{
    const entry_t *last = NULL, *persists = NULL;
    for (const entry_t *entry = entries->items; entry < entries->items + entries->count; entry++) {
        bool of_key = entry->key_expiry.ttl_s || entry->key_expiry.expires_ms;
        if (of_key && (!last || entry->order > last->order))
            last = entry;
        if (entry->key_persists)
            persists = entry;
    }
    return last ? last : persists;
}

static bool s_has_own_expiry (const entries_t *entries)
{
    for (size_t i = 0; i < entries->count; i++)
        if (entries->items[i].expiry.ttl_s || entries->items[i].expiry.expires_ms)
            return true;
    return false;
}

/*  False if no key is left. */
static bool s_next_key (loader_t *self, job_t *job)
{
    self->keys += job->written;
    progress_bar_show (&self->progress, self->keys);
    s_clear_job (job);
    if (!entry_spool_next (self->spool, &job->entries))
        return false;
    const entry_t *first = job->entries.items, *last = first + job->entries.count - 1;
    job->expiry_entry = s_find_expiry (&job->entries);
    job->batching = job->expiry_entry || !bytes_equal (first->field, last->field);
    return true;
}

/*  Returns true if the key's expiry needs a request before any value, which is then sent. */
static bool s_begin_with_expiry (loader_t *self, job_t *job)
{
    if (!job->expiry_entry)
        return false;
    request_t request = {0};
    entry_expiry_t expiry = job->expiry_entry->key_expiry;
    if (expiry.expires_ms > 0 && expiry.expires_ms <= s_now_ms (self)) {
        self->expired += job->entries.count;
        job->at = job->entries.count;
        job->batching = false;
        GIVE (request, &request, fields, true);
        s_send (self, job, STEP_GET_ENDED, &request);
        return true;
    }
    if (expiry.expires_ms > 0 || expiry.ttl_s > 0 || !s_has_own_expiry (&job->entries))
        return false;
    s_give_expiry (job, &request); /* A later persist would remove the values' own times too. */
    job->expiry_entry = NULL;
    s_send (self, job, STEP_EXPIRE, &request);
    return true;
}

static void s_delete (loader_t *self, job_t *job, step_t step)
{
    request_t request = {0};
    GIVE (request, &request, context, bytes_lend (job->target.context));
    s_send (self, job, step, &request);
}

/*  An expired value removes what it would have replaced. The field's last value does that, unless
 *  one before it was written. Returns true if a request is sent. */
static bool s_replace_by_expired (loader_t *self, job_t *job, const entry_t *entry)
{
    bool last = job->at + 1 == job->entries.count || entry[1].is_count ||
                !bytes_equal (entry[0].field, entry[1].field);
    if (entry->is_count || !last || job->target.values > 0)
        return false;
    if (!job->target.read)
        s_send (self, job, STEP_GET, &(request_t){0});
    else if (job->target.present)
        s_delete (self, job, STEP_DELETE);
    return !job->target.read || job->target.present;
}

static void s_next_entry (job_t *job)
{
    const entry_t *entry = &job->entries.items[job->at++];
    state_draft_parts_clear (&job->parts);
    /* A put also replaces the count that its context covers, so a count is read anew. */
    if (job->at < job->entries.count &&
        (entry[1].is_count || !bytes_equal (entry[0].field, entry[1].field)))
        s_clear_target (&job->target);
}

/*  Sends the next request of the job's key, or of the next key, if there is one. */
static void s_continue (loader_t *self, job_t *job)
{
    if (job->step == STEP_GET_ENDED && job->target.present) {
        s_delete (self, job, STEP_END);
        return;
    }
    for (;; s_next_entry (job)) {
        if (job->at == job->entries.count) {
            request_t request = {0};
            if (job->written && s_give_expiry (job, &request)) {
                s_send (self, job, STEP_EXPIRE, &request);
                return;
            }
            if (!s_next_key (self, job) || s_begin_with_expiry (self, job))
                return;
        }
        if (job->batching && s_batch (self, job))
            return;
        const entry_t *entry = &job->entries.items[job->at];
        if (entry->batch == ENTRY_WRITTEN) {
            s_note (self, job, entry);
            continue;
        }
        if (entry_has_expired (entry, s_now_ms (self))) {
            if (s_replace_by_expired (self, job, entry))
                return;
            self->expired++;
            continue;
        }
        if (!job->target.read) {
            s_send (self, job, STEP_GET, &(request_t){0});
            return;
        }
        if (!entry->is_count)
            s_put (self, job, entry);
        if (!entry->is_count || s_add (self, job, entry))
            return;
    }
}

/* ---- replies ---- */

/*  A limit of one key does not stop the other keys. */
static command_exit_t s_take_refusal (loader_t *self, job_t *job, const completion_t *completion)
{
    status_t status = completion->status;
    progress_bar_break (&self->progress);
    AUTO_FREE char *why = print_text (completion->message, false);
    command_say ("%s, line %" PRIu64 ": %s: %s", self->name, s_entry (job)->line,
                 status_name (status), why);
    if (status == STATUS_TIMEOUT || status == STATUS_UNKNOWN)
        return COMMAND_LATE;
    if (status != STATUS_TOO_LARGE && status != STATUS_TOO_MANY_SIBLINGS)
        return COMMAND_REFUSED;
    self->refused++;
    if (job->step < STEP_EXPIRE)
        s_next_entry (job);
    return COMMAND_DONE;
}

static command_exit_t s_take_get (loader_t *self, job_t *job, const completion_t *completion)
{
    get_reply_t got;
    if (codec_decode (&get_reply_schema, completion->reply, &got, NULL) != 0)
        return command_fail_reply ("it has no list of values");
    job->target = (target_t){.read = true,
                             .context = bytes_share (got.context),
                             .present = completion->status == STATUS_OK,
                             .counted = HAS (get_reply, &got, count),
                             .count = got.count};
    bool rewrites = job->batching || s_entry (job)->is_count ||
                    entry_has_expired (s_entry (job), s_now_ms (self));
    const prior_read_t read = {.purpose = rewrites ? PRIOR_FOR_REWRITE : PRIOR_FOR_PUT};
    bool good = prior_read_judge (read, CW_OK, prior_read_lacks_owner (&got, false)) == PRIOR_WRITE;
    if (good && job->batching) /* Without a plan, the entries are written one by one. */
        entry_batch_plan (&job->entries, &got, s_now_ms (self));
    codec_clear (&get_reply_schema, &got);
    const completion_t refusal = {.status = STATUS_UNAVAILABLE,
                                  .message = bytes_text (PRIOR_READ_NO_OWNER)};
    return good || job->batching ? COMMAND_DONE : s_take_refusal (self, job, &refusal);
}

static command_exit_t s_take_large (loader_t *self, job_t *job, const completion_t *completion)
{
    get_reply_t got;
    if (job->step == STEP_RESTORE) {
        if (++job->part == job->parts.count) {
            s_note (self, job, s_entry (job));
            s_next_entry (job);
        }
        return COMMAND_DONE;
    }
    if (codec_decode (&get_reply_schema, completion->reply, &got, NULL) != 0)
        return command_fail_reply ("it has no list of values");
    job->part = 0;
    int rc = contents_set_count (got.object, s_entry (job)->field, s_entry (job)->count,
                                 self->limits.draft, s_now_ms (self), &job->parts);
    codec_clear (&get_reply_schema, &got);
    return rc == 0 ? COMMAND_DONE : command_fail_reply ("a key's state cannot be decoded");
}

/*  If the cluster refuses a batch, single writes find the lines that are at fault. */
static command_exit_t s_take_batch (loader_t *self, job_t *job, const completion_t *completion)
{
    status_t status = completion->status;
    if (status == STATUS_TOO_LARGE || status == STATUS_TOO_MANY_SIBLINGS ||
        status == STATUS_BAD_REQUEST || status == STATUS_INTERNAL) {
        entry_batch_cancel (&job->entries);
        s_clear_target (&job->target);
        job->batching = job->expiry_written = false; /* a put may remove the expiry */
        return COMMAND_DONE;
    }
    if (status != STATUS_OK && status != STATUS_NOT_FOUND)
        return s_take_refusal (self, job, completion);
    return job->step == STEP_WRITE ? COMMAND_DONE : s_take_get (self, job, completion);
}

static command_exit_t s_take (loader_t *self, job_t *job, const completion_t *completion)
{
    if (job->step == STEP_GET_ALL || job->step == STEP_WRITE)
        return s_take_batch (self, job, completion);
    const entry_t *entry = s_entry (job);
    const prior_read_t read = {.over_damage = !entry->is_count};
    if (job->step == STEP_GET &&
        prior_read_judge (read, (cw_status_t) completion->status, false) == PRIOR_WRITE_BLIND) {
        job->target.read = true; /* the key is damaged, and any put replaces it */
        return COMMAND_DONE;
    }
    if (completion->status != STATUS_OK && completion->status != STATUS_NOT_FOUND)
        return s_take_refusal (self, job, completion);
    if (job->step == STEP_DELETE || job->step == STEP_END) {
        self->deleted++;
        job->verify |= job->target.counted;
        job->target.present = false;
        return COMMAND_DONE;
    }
    if (job->step == STEP_EXPIRE)
        return COMMAND_DONE;
    if (job->step == STEP_GET_WHOLE || job->step == STEP_RESTORE)
        return s_take_large (self, job, completion);
    if (job->step == STEP_GET || job->step == STEP_GET_ENDED)
        return s_take_get (self, job, completion);
    if (job->step == STEP_ADD) {
        job->target.count += job->amount;
        job->target.counted = true;
        return COMMAND_DONE;
    }
    job->verify |= job->target.counted;
    s_note (self, job, entry);
    s_next_entry (job);
    return COMMAND_DONE;
}

static void s_print_part (const char *before, uint64_t count, const char *noun, const char *after)
{
    AUTO_FREE char *text = print_count (count, noun);
    fprintf (stderr, "%s%s%s", before, text, after);
}

static void s_print_summary (const loader_t *self)
{
    s_print_part ("imported ", self->keys, "key", ":");
    s_print_part (" ", self->values, "value", "");
    if (self->counts)
        s_print_part (", ", self->counts, "count", "");
    if (self->expired)
        s_print_part ("; ", self->expired, "value", " had expired");
    if (self->deleted)
        fprintf (stderr, ", and so deleted %" PRIu64 " of the cluster's keys or fields",
                 self->deleted);
    if (self->refused)
        s_print_part ("; ", self->refused, "value", " refused");
    fputc ('\n', stderr);
    if (self->siblings)
        command_say (
            "line %" PRIu64 " repeats a key (repeats in all: %" PRIu64
            "); its different values become siblings, unless the cluster uses last-write-wins",
            self->sibling_line, self->siblings);
}

command_exit_t entry_loader_run (const options_t *options, const char *name, entry_spool_t *spool,
                                 size_t keys, import_limits_t limits)
{
    loader_t self = {.options = options, .name = name, .spool = spool, .limits = limits};
    self.pipeline = pipeline_new (options, CONNECTIONS, DEPTH, 10 * (unsigned) options->timeout_ms);
    if (!self.pipeline)
        return COMMAND_REFUSED;
    progress_bar_begin (&self.progress, "importing", keys);
    for (size_t i = 0; i < PLACES; i++)
        s_continue (&self, &self.jobs[i]);
    command_exit_t result = COMMAND_DONE;
    completion_t completion;
    while (pipeline_wait (self.pipeline, &completion) &&
           (result = s_take (&self, &self.jobs[completion.place], &completion)) == COMMAND_DONE)
        s_continue (&self, &self.jobs[completion.place]);
    progress_bar_break (&self.progress);
    s_print_summary (&self);
    if (result != COMMAND_DONE)
        command_say ("the import stopped early; it is safe to run it again");
    pipeline_destroy (&self.pipeline);
    for (size_t i = 0; i < PLACES; i++)
        s_clear_job (&self.jobs[i]);
    return result == COMMAND_DONE && self.refused ? COMMAND_REFUSED : result;
}
