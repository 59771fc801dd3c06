/*  loader.c - see loader.h. */
#include "loader.h"

#include <inttypes.h>
#include <stdlib.h>

#include "batch.h"
#include "messages/memory.h"
#include "timestamp.h"
#include "tools/cli/pipeline.h"
#include "tools/common/progress_bar.h"
#include "tools/common/print.h"

#define CONNECTIONS 4u
#define DEPTH 16u
#define PLACES (CONNECTIONS * DEPTH)

typedef enum { STEP_GET, STEP_PUT, STEP_ADD, STEP_GET_WHOLE, STEP_RESTORE } step_t;

/*  The field that a job is writing. */
typedef struct {
    bool read;
    bytes_t context; /* of the read; owned */
    size_t values;   /* written so far */
    bool counted;    /* the cluster has a count */
    int64_t count;   /* that count */
} target_t;

/*  One key, with one request in flight. */
typedef struct {
    entries_t entries;
    size_t at;
    step_t step;
    bool batch_due;        /* the key is to be read for a batch */
    draft_parts_t parts;   /* of the batch */
    size_t part;           /* the next one to be restored */
    size_t siblings_limit; /* that they keep to */
    target_t target;
    bytes_t ticket; /* for the next add; owned */
    int64_t amount; /* of the add in flight */
    bool written;
    bool
        verify; /* a put has removed the count, and an owner that missed it brings its share back */
} job_t;

typedef struct {
    const options_t *options;
    const char *name;
    spool_t *spool;
    pipeline_t *pipeline;
    progress_bar_t progress;
    draft_limits_t limits;
    job_t jobs[PLACES];
    size_t running;
    uint64_t keys, values, counts, siblings, expired, refused;
    uint64_t sibling_line; /* of one of the siblings */
} loader_t;

static void s_clear_target (target_t *target)
{
    bytes_clear (&target->context);
    *target = (target_t){0};
}

static void s_clear_job (job_t *job)
{
    entries_clear (&job->entries);
    s_clear_target (&job->target);
    bytes_clear (&job->ticket);
    draft_parts_clear (&job->parts);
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

/* ---- requests ---- */

static void s_send (loader_t *self, job_t *job, step_t step, request_t *request)
{
    static const char *const ops[] = {"get", "put", "add", "get", "restore"};
    bool reads = step == STEP_GET || step == STEP_GET_WHOLE;
    const entry_t *entry = &job->entries.items[job->at];
    job->step = step;
    GIVE (request, request, op, bytes_text (ops[step]));
    GIVE (request, request, key, bytes_lend (entry->key));
    if (entry->field.size > 0 && step < STEP_GET_WHOLE)
        GIVE (request, request, field, bytes_lend (entry->field));
    if (reads && self->options->r)
        GIVE (request, request, r, self->options->r);
    if (!reads && self->options->w)
        GIVE (request, request, w, self->options->w);
    if (self->options->strict)
        GIVE (request, request, strict, true);
    pipeline_start (self->pipeline, (size_t) (job - self->jobs), request);
}

static void s_put (loader_t *self, job_t *job, const entry_t *entry)
{
    uint64_t now_ms = timestamp_now_ms (), ttl_s = entry->ttl_s;
    if (entry->expires_ms > 0)
        ttl_s = entry->expires_ms > now_ms ? (entry->expires_ms - now_ms + 999) / 1000 : 1;
    request_t request = {0};
    GIVE (request, &request, value, bytes_lend (entry->value));
    GIVE (request, &request, context, bytes_lend (job->target.context));
    if (ttl_s > 0)
        GIVE (request, &request, ttl, ttl_s < LIMIT_TTL_S ? (uint32_t) ttl_s : LIMIT_TTL_S);
    s_send (self, job, STEP_PUT, &request);
}

/*  The next add on the way from one count to another. */
static int64_t s_amount (int64_t from, int64_t to)
{
    if (from < to - LIMIT_COUNT_MOST)
        return LIMIT_COUNT_MOST;
    if (from > to + LIMIT_COUNT_MOST)
        return -LIMIT_COUNT_MOST;
    return from == to ? 1 : to - from; /* an add of 0 would not create a count of 0 */
}

/*  False if the count is the entry's. The first add of a key only fetches a ticket. */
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
    request_t request = {0};
    job->amount = job->ticket.size > 0 ? s_amount (job->target.count, entry->count) : 0;
    GIVE (request, &request, amount, job->amount);
    if (job->ticket.size > 0)
        GIVE (request, &request, ticket, bytes_lend (job->ticket));
    s_send (self, job, STEP_ADD, &request);
    return true;
}

/*  False if the key has no batch, or all of it is written. */
static bool s_batch (loader_t *self, job_t *job)
{
    request_t request = {0};
    if (job->batch_due) {
        GIVE (request, &request, whole, true);
        s_send (self, job, STEP_GET_WHOLE, &request);
    } else if (job->part < job->parts.count) {
        GIVE (request, &request, object, bytes_lend (job->parts.items[job->part]));
        s_send (self, job, STEP_RESTORE, &request);
    }
    return request.has != 0;
}

static void s_next_entry (job_t *job)
{
    const entry_t *entry = &job->entries.items[job->at++];
    /* A put also replaces the count that its context covers, so a count is read anew. */
    if (job->at < job->entries.count &&
        (entry[1].is_count || !bytes_equal (entry[0].field, entry[1].field)))
        s_clear_target (&job->target);
}

/*  Sends the next request of the job's key, or of the next key. False if no key is left. */
static bool s_continue (loader_t *self, job_t *job)
{
    for (;; s_next_entry (job)) {
        if (job->at == job->entries.count) {
            self->keys += job->written;
            progress_bar_show (&self->progress, self->keys);
            s_clear_job (job);
            if (!spool_next (self->spool, &job->entries))
                return false;
            job->batch_due = batch_is_due (&job->entries);
        }
        if (s_batch (self, job))
            return true;
        const entry_t *entry = &job->entries.items[job->at];
        if (entry->batched) {
            s_note (self, job, entry);
            continue;
        }
        if (!entry->is_count && entry->expires_ms > 0 && entry->expires_ms <= timestamp_now_ms ()) {
            self->expired++;
            continue;
        }
        if (!job->target.read) {
            s_send (self, job, STEP_GET, &(request_t){0});
            return true;
        }
        if (!entry->is_count)
            s_put (self, job, entry);
        if (!entry->is_count || s_add (self, job, entry))
            return true;
    }
}

/* ---- replies ---- */

static command_exit_t s_take_get (job_t *job, const completion_t *completion)
{
    get_reply_t got;
    if (codec_decode (&get_reply_schema, completion->reply, &got, NULL) != 0)
        return command_fail_reply ("`values` is not an array of bin");
    job->target = (target_t){.read = true,
                             .context = bytes_share (got.context),
                             .counted = HAS (get_reply, &got, count),
                             .count = got.count};
    codec_clear (&get_reply_schema, &got);
    return COMMAND_DONE;
}

static command_exit_t s_take_add (job_t *job, const completion_t *completion)
{
    add_reply_t added;
    bytes_clear (&job->ticket);
    if (codec_decode (&add_reply_schema, completion->reply, &added, NULL) == 0) {
        job->ticket = bytes_share (added.ticket);
        codec_clear (&add_reply_schema, &added);
    }
    job->target.count += job->amount;
    job->target.counted |= job->amount != 0;
    return job->ticket.size > 0 ? COMMAND_DONE
                                : command_fail_reply ("the reply to an add has no ticket");
}

/*  A limit of one key does not stop the other keys. */
static command_exit_t s_take_refusal (loader_t *self, job_t *job, const completion_t *completion)
{
    status_t status = completion->status;
    progress_bar_break (&self->progress);
    char *why = print_text (completion->message, false);
    command_say ("%s, line %" PRIu64 ": %s: %s", self->name, job->entries.items[job->at].line,
                 status_name (status), why);
    free (why);
    if (status == STATUS_TIMEOUT || status == STATUS_UNKNOWN)
        return COMMAND_LATE;
    if (status != STATUS_TOO_LARGE && status != STATUS_TOO_MANY_SIBLINGS)
        return COMMAND_REFUSED;
    self->refused++;
    s_next_entry (job);
    return COMMAND_DONE;
}

static command_exit_t s_take_whole (loader_t *self, job_t *job, const completion_t *completion)
{
    get_reply_t got;
    if (codec_decode (&get_reply_schema, completion->reply, &got, NULL) != 0)
        return command_fail_reply ("`values` is not an array of bin");
    job->siblings_limit = self->limits.siblings_count;
    int rc = batch_make (&job->entries, got.object, self->limits, &job->parts);
    codec_clear (&get_reply_schema, &got);
    return rc == 0 ? COMMAND_DONE : command_fail_reply ("a key's state cannot be decoded");
}

/*  If the cluster refuses a batch, single writes find the lines that are at fault. */
static command_exit_t s_take_batch (loader_t *self, job_t *job, const completion_t *completion)
{
    status_t status = completion->status;
    job->batch_due = false;
    if (status == STATUS_OK && job->step == STEP_RESTORE) {
        job->part++;
        return COMMAND_DONE;
    }
    if (status == STATUS_OK || status == STATUS_NOT_FOUND)
        return s_take_whole (self, job, completion);
    if (status != STATUS_TOO_LARGE && status != STATUS_TOO_MANY_SIBLINGS &&
        status != STATUS_BAD_REQUEST && status != STATUS_INTERNAL)
        return s_take_refusal (self, job, completion);
    draft_limits_learn (&self->limits, status, completion->message);
    job->batch_due = self->limits.siblings_count < job->siblings_limit;
    batch_cancel (&job->entries);
    draft_parts_clear (&job->parts);
    job->part = job->siblings_limit = 0;
    return COMMAND_DONE;
}

static command_exit_t s_take (loader_t *self, job_t *job, const completion_t *completion)
{
    if (job->step >= STEP_GET_WHOLE)
        return s_take_batch (self, job, completion);
    const entry_t *entry = &job->entries.items[job->at];
    if (job->step == STEP_GET && completion->status == STATUS_INTERNAL && !entry->is_count) {
        job->target.read = true; /* the key is damaged, and any put replaces it */
        return COMMAND_DONE;
    }
    if (completion->status != STATUS_OK && completion->status != STATUS_NOT_FOUND)
        return s_take_refusal (self, job, completion);
    if (job->step != STEP_PUT)
        return job->step == STEP_GET ? s_take_get (job, completion) : s_take_add (job, completion);
    job->verify |= job->target.counted;
    s_note (self, job, entry);
    s_next_entry (job);
    return COMMAND_DONE;
}

static void s_print_part (const char *before, uint64_t count, const char *noun, const char *after)
{
    char *text = print_count (count, noun);
    fprintf (stderr, "%s%s%s", before, text, after);
    free (text);
}

static void s_print_summary (const loader_t *self)
{
    s_print_part ("imported ", self->keys, "key", ":");
    s_print_part (" ", self->values, "value", "");
    if (self->counts)
        s_print_part (", ", self->counts, "count", "");
    if (self->expired)
        s_print_part ("; ", self->expired, "value", " had expired");
    if (self->refused)
        s_print_part ("; ", self->refused, "value", " refused");
    fputc ('\n', stderr);
    if (self->siblings)
        command_say (
            "line %" PRIu64 " repeats a key (repeats in all: %" PRIu64
            "); its different values become siblings, unless the cluster uses last-write-wins",
            self->sibling_line, self->siblings);
}

command_exit_t loader_run (const options_t *options, const char *name, spool_t *spool, size_t keys,
                           draft_limits_t limits)
{
    loader_t self = {.options = options, .name = name, .spool = spool, .limits = limits};
    self.pipeline = pipeline_new (options, CONNECTIONS, DEPTH, 10 * (unsigned) options->timeout_ms);
    if (!self.pipeline)
        return COMMAND_REFUSED;
    progress_bar_begin (&self.progress, "importing", keys);
    for (size_t i = 0; i < PLACES; i++)
        self.running += s_continue (&self, &self.jobs[i]);
    command_exit_t result = COMMAND_DONE;
    while (result == COMMAND_DONE && self.running > 0) {
        completion_t completion;
        if (!pipeline_next (self.pipeline, &completion, clock_now_us () + 1000000))
            continue;
        result = s_take (&self, &self.jobs[completion.place], &completion);
        if (result == COMMAND_DONE && !s_continue (&self, &self.jobs[completion.place]))
            self.running--;
    }
    progress_bar_break (&self.progress);
    s_print_summary (&self);
    if (result != COMMAND_DONE)
        command_say ("the import stopped early; it is safe to run it again");
    pipeline_destroy (&self.pipeline);
    for (size_t i = 0; i < PLACES; i++)
        s_clear_job (&self.jobs[i]);
    return result == COMMAND_DONE && self.refused ? COMMAND_REFUSED : result;
}
