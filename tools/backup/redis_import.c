/*  redis_import.c - see redis_import.h. */
#include "redis_import.h"

#include <errno.h>
#include <signal.h>
#include <stdlib.h>

#include "entry_batch.h"
#include "import_limits.h"
#include "messages/memory.h"
#include "tools/cli/key.h"
#include "tools/cli/pipeline.h"
#include "tools/common/print.h"
#include "tools/common/progress_bar.h"

#define CONNECTIONS 4u
#define DEPTH 16u
#define PLACES (CONNECTIONS * DEPTH)
#define PASSWORD_BYTES 4096u

/*  One key: a get, then as many writes as its size needs. */
typedef struct {
    redis_source_key_t *key;
    bool read;
    bytes_t context; /* of the get; owned */
} job_t;

typedef struct {
    const options_t *options;
    import_limits_t limits;
    pipeline_t *pipeline;
    progress_bar_t progress;
    redis_source_page_t *page;
    size_t begun; /* keys of the page */
    job_t jobs[PLACES];
    uint64_t imported, skipped;
} redis_import_t;

static void s_name (redis_import_t *self, const redis_source_key_t *key, const char *why)
{
    char *name = key_print (key->name);
    progress_bar_break (&self->progress);
    command_say ("database %u, key \"%.1024s\": %s", self->page->database, name, why);
    free (name);
}

static void s_send (redis_import_t *self, job_t *job, const char *op, request_t *request)
{
    pipeline_send (self->pipeline, (size_t) (job - self->jobs), op, job->key->entries.items[0].key,
                   request);
}

/*  Starts the page's next key, if there is one. */
static void s_begin (redis_import_t *self, job_t *job)
{
    bytes_clear (&job->context);
    while (self->begun < self->page->count) {
        *job = (job_t){.key = &self->page->keys[self->begun++]};
        if (job->key->refusal) {
            s_name (self, job->key, job->key->refusal);
            self->skipped++;
        }
        if (job->key->entries.count == 0)
            continue;
        request_t request = {0};
        GIVE (request, &request, fields, true);
        GIVE (request, &request, strict, true); /* a fallback does not know what to replace */
        s_send (self, job, "get", &request);
        return;
    }
}

/*  False if all of the key is written. Each write has the end, which may pass between two. */
static bool s_write (redis_import_t *self, job_t *job)
{
    change_list_t changes = entry_batch_next (
        &job->key->entries, self->limits.draft.value_bytes + ENTRY_BATCH_SPARE_BYTES,
        cluster_time_ms (&self->limits.time));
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
    uint64_t ends_ms = job->key->entries.items[0].key_end.expires_ms;
    if (ends_ms > 0)
        GIVE (request, &request, ends, ends_ms);
    else
        GIVE (request, &request, persist, true);
    s_send (self, job, "write", &request);
    free (changes.items);
    return true;
}

/*  A limit of one key does not stop the other keys. */
static command_exit_t s_take (redis_import_t *self, const completion_t *completion)
{
    job_t *job = &self->jobs[completion->place];
    status_t status = completion->status;
    if (status == STATUS_OK || status == STATUS_NOT_FOUND) {
        if (!job->read)
            job->context = bytes_share (completion->context);
        job->read = true;
        if (s_write (self, job))
            return COMMAND_DONE;
        self->imported++;
    } else {
        char *message = print_text (completion->message, false);
        char *why = print_format ("%s: %s", status_name (status), message);
        s_name (self, job->key, why);
        free (why);
        free (message);
        if (status == STATUS_TIMEOUT || status == STATUS_UNKNOWN)
            return COMMAND_LATE;
        if (status != STATUS_TOO_LARGE && status != STATUS_TOO_MANY_SIBLINGS &&
            status != STATUS_INTERNAL)
            return COMMAND_REFUSED;
        self->skipped++;
    }
    s_begin (self, job);
    return COMMAND_DONE;
}

/*  No request is in flight between two pages, so none times out while Redis is slow. */
static command_exit_t s_copy (redis_import_t *self, redis_source_t *source, bool all)
{
    command_exit_t result = COMMAND_DONE;
    progress_bar_begin (&self->progress, "importing", all ? redis_source_total (source) : 0);
    while (result == COMMAND_DONE && (self->page = redis_source_next (source))) {
        self->begun = 0;
        for (size_t i = 0; i < PLACES; i++)
            s_begin (self, &self->jobs[i]);
        for (completion_t completion;
             result == COMMAND_DONE && pipeline_wait (self->pipeline, &completion);)
            result = s_take (self, &completion);
        size_t done = self->imported + self->skipped;
        if (all && done > self->progress.total)
            self->progress.total = done;
        progress_bar_show (&self->progress, done);
    }
    progress_bar_break (&self->progress);
    char *imported = print_count (self->imported, "key"),
         *skipped = print_count (self->skipped, "key");
    fprintf (stderr, "imported %s, skipped %s\n", imported, skipped);
    free (imported);
    free (skipped);
    for (size_t i = 0; i < PLACES; i++)
        bytes_clear (&self->jobs[i].context);
    return result;
}

static command_exit_t s_import (redis_import_t *self, redis_source_options_t from)
{
    const options_t *options = self->options;
    from.timeout_ms = 10 * (unsigned) options->timeout_ms;
    from.time = &self->limits.time;
    from.value_bytes = self->limits.draft.value_bytes;
    redis_source_t *source = redis_source_new (&from);
    if (!redis_source_error (source))
        self->pipeline = pipeline_new (options, CONNECTIONS, DEPTH, from.timeout_ms);
    command_exit_t result = self->pipeline ? s_copy (self, source, !from.prefix) : COMMAND_REFUSED;
    if (redis_source_error (source)) {
        command_say ("Redis at %s %s", from.address, redis_source_error (source));
        result = COMMAND_REFUSED;
    }
    if (self->pipeline && result != COMMAND_DONE)
        command_say ("the import stopped early; it is safe to run it again");
    pipeline_destroy (&self->pipeline);
    redis_source_destroy (&source);
    if (result == COMMAND_DONE && from.prefix && self->imported + self->skipped == 0) {
        command_say ("not_found: no key in Redis begins with the --prefix");
        return COMMAND_ABSENT;
    }
    return result == COMMAND_DONE && self->skipped ? COMMAND_REFUSED : result;
}

/*  The first line of the file. On failure, prints the error. */
static bool s_read_password (const char *path, char password[PASSWORD_BYTES])
{
    errno = 0;
    FILE *file = fopen (path, "re");
    bool read = file && fgets (password, PASSWORD_BYTES, file);
    if (read)
        password[strcspn (password, "\r\n")] = 0;
    else /* without the path, which may be the password itself */
        command_say ("the file of --password cannot be read: %s",
                     errno ? strerror (errno) : "it is empty");
    if (file)
        fclose (file);
    return read;
}

command_exit_t redis_import (const options_t *options, cw_client_t *client,
                             redis_source_options_t from, const char *password_file)
{
    char password[PASSWORD_BYTES];
    from.password = password_file ? password : NULL;
    if (password_file && !s_read_password (password_file, password))
        return COMMAND_REFUSED;
    redis_import_t self = {.options = options};
    command_exit_t result = import_limits_ask (&self.limits, client);
    if (result != COMMAND_DONE)
        return result;
    signal (SIGPIPE, SIG_IGN); /* hiredis writes without MSG_NOSIGNAL */
    return s_import (&self, from);
}
