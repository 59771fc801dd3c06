/*  loader.c - see loader.h. */
#include "loader.h"

#include <inttypes.h>
#include <stdlib.h>

#include "messages/memory.h"
#include "timestamp.h"
#include "tools/pipeline.h"
#include "tools/progress_bar.h"
#include "tools/print.h"

#define CONNECTIONS 4u
#define DEPTH 16u
#define PLACES (CONNECTIONS * DEPTH)

typedef enum { STEP_GET, STEP_PUT, STEP_ADD } step_t;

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
    *job = (job_t){0};
}

/* ---- requests ---- */

static void s_send (loader_t *self, job_t *job, step_t step, request_t *request)
{
    static const char *const ops[] = {"get", "put", "add"};
    const entry_t *entry = &job->entries.items[job->at];
    job->step = step;
    GIVE (request, request, op, bytes_text (ops[step]));
    GIVE (request, request, key, bytes_lend (entry->key));
    if (entry->field.size > 0)
        GIVE (request, request, field, bytes_lend (entry->field));
    if (step == STEP_GET && self->options->r)
        GIVE (request, request, r, self->options->r);
    if (step != STEP_GET && self->options->w)
        GIVE (request, request, w, self->options->w);
    if (self->options->strict)
        GIVE (request, request, strict, true);
    pipeline_start (self->pipeline, (size_t) (job - self->jobs), request);
}

/*  False if the value has expired. */
static bool s_put (loader_t *self, job_t *job, const entry_t *entry)
{
    uint64_t now_ms = timestamp_now_ms ();
    if (entry->expires_ms > 0 && entry->expires_ms <= now_ms) {
        self->expired++;
        return false;
    }
    uint64_t ttl_s = entry->expires_ms ? (entry->expires_ms - now_ms + 999) / 1000 : entry->ttl_s;
    request_t request = {0};
    GIVE (request, &request, value, bytes_lend (entry->value));
    GIVE (request, &request, context, bytes_lend (job->target.context));
    if (ttl_s > 0)
        GIVE (request, &request, ttl, ttl_s < LIMIT_TTL_S ? (uint32_t) ttl_s : LIMIT_TTL_S);
    s_send (self, job, STEP_PUT, &request);
    return true;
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
        self->counts++;
        job->written = true;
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
        }
        const entry_t *entry = &job->entries.items[job->at];
        if (!job->target.read) {
            s_send (self, job, STEP_GET, &(request_t){0});
            return true;
        }
        if (entry->is_count ? s_add (self, job, entry) : s_put (self, job, entry))
            return true;
    }
}

/* ---- replies ---- */

static command_exit_t s_take_get (job_t *job, const completion_t *completion)
{
    got_t got;
    if (codec_decode (&got_schema, completion->reply, &got, NULL) != 0)
        return command_fail_reply ("values that are none");
    job->target = (target_t){.read = true,
                             .context = bytes_share (got.context),
                             .counted = HAS (got, &got, count),
                             .count = got.count};
    codec_clear (&got_schema, &got);
    return COMMAND_DONE;
}

static command_exit_t s_take_add (job_t *job, const completion_t *completion)
{
    added_t added;
    bytes_clear (&job->ticket);
    if (codec_decode (&added_schema, completion->reply, &added, NULL) == 0) {
        job->ticket = bytes_share (added.ticket);
        codec_clear (&added_schema, &added);
    }
    job->target.count += job->amount;
    job->target.counted |= job->amount != 0;
    return job->ticket.size > 0 ? COMMAND_DONE : command_fail_reply ("an add without a ticket");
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

static command_exit_t s_take (loader_t *self, job_t *job, const completion_t *completion)
{
    const entry_t *entry = &job->entries.items[job->at];
    if (job->step == STEP_GET && completion->status == STATUS_INTERNAL && !entry->is_count) {
        job->target.read = true; /* the key is damaged, and any put replaces it */
        return COMMAND_DONE;
    }
    if (completion->status != STATUS_OK && completion->status != STATUS_NOT_FOUND)
        return s_take_refusal (self, job, completion);
    if (job->step != STEP_PUT)
        return job->step == STEP_GET ? s_take_get (job, completion) : s_take_add (job, completion);
    self->values++;
    job->verify |= job->target.counted;
    job->written = true;
    if (job->target.values++ > 0 && entry[0].line != entry[-1].line &&
        (self->siblings++ == 0 || entry->line < self->sibling_line))
        self->sibling_line = entry->line;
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
            "line %" PRIu64 " repeats a key (%" PRIu64
            " such in all): different values of one key are siblings, unless the last write wins",
            self->sibling_line, self->siblings);
}

command_exit_t loader_run (const options_t *options, const char *name, spool_t *spool, size_t keys)
{
    loader_t self = {.options = options, .name = name, .spool = spool};
    self.pipeline = pipeline_new (options, CONNECTIONS, DEPTH, 10 * (unsigned) options->timeout_ms);
    if (!self.pipeline)
        return COMMAND_REFUSED;
    progress_bar_begin (&self.progress, "importing", keys);
    for (size_t i = 0; i < PLACES; i++)
        self.running += s_continue (&self, &self.jobs[i]);
    command_exit_t result = COMMAND_DONE;
    while (result == COMMAND_DONE && self.running > 0) {
        completion_t completion;
        if (!pipeline_next (self.pipeline, &completion, pipeline_now_us () + 1000000))
            continue;
        result = s_take (&self, &self.jobs[completion.place], &completion);
        if (result == COMMAND_DONE && !s_continue (&self, &self.jobs[completion.place]))
            self.running--;
    }
    progress_bar_break (&self.progress);
    s_print_summary (&self);
    if (result != COMMAND_DONE)
        command_say ("the import stopped early; it can be repeated, and does nothing twice");
    pipeline_destroy (&self.pipeline);
    for (size_t i = 0; i < PLACES; i++)
        s_clear_job (&self.jobs[i]);
    return result == COMMAND_DONE && self.refused ? COMMAND_REFUSED : result;
}
