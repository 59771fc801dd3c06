/*  redis_loader.c - see redis_loader.h. */
#include "redis_loader.h"

#include <stdlib.h>

#include "tools/backup/text/entry_batch.h"
#include "messages/memory.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"

#define PLACES (REDIS_LOADER_CONNECTIONS * REDIS_LOADER_DEPTH)

/*  One key: a get, then as many writes as its size needs. */
typedef struct {
    redis_key_t *key;
    bool read;
    bytes_t context; /* of the get; owned */
} job_t;

typedef struct {
    redis_loader_t *loader;
    redis_page_t *page;
    bool writes;
    size_t begun; /* keys of the page */
    job_t jobs[PLACES];
} run_t;

static void s_send (run_t *run, job_t *job, const char *op, request_t *request)
{
    uint8_t room[LIMIT_KEY_BYTES];
    pipeline_send (run->loader->pipeline, (size_t) (job - run->jobs), op,
                   redis_key_stored (job->key, room), request);
}

/*  Starts the page's next key, if there is one. */
static void s_begin (run_t *run, job_t *job)
{
    uint8_t room[LIMIT_KEY_BYTES];
    bytes_clear (&job->context);
    while (!run->loader->failed && run->begun < run->page->count) {
        *job = (job_t){.key = &run->page->keys[run->begun++]};
        if (run->writes ? !job->key->due : redis_key_stored (job->key, room).size == 0)
            continue;
        request_t request = {0};
        if (run->writes)
            GIVE (request, &request, fields, true);
        else
            GIVE (request, &request, whole, true);
        GIVE (request, &request, strict, true); /* a fallback does not know what to replace */
        s_send (run, job, "get", &request);
        return;
    }
}

static void s_delete (run_t *run, job_t *job)
{
    request_t request = {0};
    GIVE (request, &request, context, bytes_lend (job->context));
    s_send (run, job, "delete", &request);
}

/*  False if all of the key is written. Each write has the expiry, which may pass between two. */
static bool s_write (run_t *run, job_t *job)
{
    const import_limits_t *limits = &run->loader->limits;
    change_list_t changes =
        entry_batch_next (&job->key->entries, limits->draft.value_bytes + ENTRY_BATCH_SPARE_BYTES,
                          cluster_time_ms (&limits->time));
    if (changes.count == 0)
        return false;
    request_t request = {0};
    if (job->context.size > 0) {
        change_t removal = {0};
        GIVE (change, &removal, op, bytes_text ("delete"));
        changes.items = memory_grow (changes.items, changes.count, sizeof *changes.items);
        changes.items[changes.count++] = removal;
        GIVE (request, &request, context, bytes_lend (job->context));
    }
    GIVE (request, &request, changes, changes);
    if (redis_key_expiry (job->key) > 0)
        GIVE (request, &request, ends, redis_key_expiry (job->key));
    else
        GIVE (request, &request, persist, true);
    s_send (run, job, "write", &request);
    free (changes.items);
    return true;
}

/*  Returns true if the job has sent another request. */
static bool s_go_on (run_t *run, job_t *job, const completion_t *completion)
{
    bool first = !job->read;
    job->read = true;
    if (first)
        job->context = bytes_share (completion->context);
    if (job->key->entries.count > 0)
        return s_write (run, job);
    bool deletes = first && completion->status == STATUS_OK;
    if (deletes)
        s_delete (run, job);
    return deletes;
}

/*  A limit of one key does not stop the other keys. */
static void s_refuse (redis_loader_t *self, redis_key_t *key, status_t status, bytes_t message)
{
    AUTO_FREE char *text = print_text (message, false);
    free (key->refusal);
    key->refusal = print_format ("%s: %s", status_name (status), text);
    key->due = key->unserved = false;
    if (!self->failed && status != STATUS_TOO_LARGE && status != STATUS_TOO_MANY_SIBLINGS &&
        status != STATUS_INTERNAL) {
        self->failed = key;
        self->status = status;
    }
}

static void s_take_state (redis_loader_t *self, redis_key_t *key, const completion_t *completion)
{
    AUTO (whole_key_clear) whole_key_t read = {0};
    if (whole_key_decode (completion->reply, &read) != 0)
        s_refuse (self, key, STATUS_INTERNAL, bytes_text ("its state cannot be decoded"));
    else if (completion->status == STATUS_OK)
        redis_key_take_state (key, &read);
    key->known = !context_includes (&(context_t){0}, &read.object.context);
}

static bool s_run (redis_loader_t *self, redis_page_t *page, bool writes)
{
    run_t run = {.loader = self, .page = page, .writes = writes};
    self->failed = NULL;
    for (size_t i = 0; i < PLACES; i++)
        s_begin (&run, &run.jobs[i]);
    for (completion_t completion; pipeline_wait (self->pipeline, &completion);) {
        job_t *job = &run.jobs[completion.place];
        if (completion.status != STATUS_OK && completion.status != STATUS_NOT_FOUND)
            s_refuse (self, job->key, completion.status, completion.message);
        else if (writes && s_go_on (&run, job, &completion))
            continue;
        else if (!writes)
            s_take_state (self, job->key, &completion);
        s_begin (&run, job);
    }
    for (size_t i = run.begun; i < page->count; i++)
        page->keys[i].due = false;
    return !self->failed;
}

bool redis_loader_read (redis_loader_t *self, redis_page_t *page)
{
    return s_run (self, page, false);
}

bool redis_loader_write (redis_loader_t *self, redis_page_t *page)
{
    return s_run (self, page, true);
}
