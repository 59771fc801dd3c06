/*  bulk_delete.c - see bulk_delete.h. */
#include "bulk_delete.h"

#include <stdlib.h>

#include "tools/cli/pipeline.h"
#include "messages/memory.h"
#include "tools/common/progress_bar.h"

#define CONNECTIONS 4u
#define DEPTH 16u
#define LOOK_US 1000000u

typedef struct {
    const options_t *options;
    pipeline_t *pipeline;
    const bytes_t *keys;
    size_t flying[CONNECTIONS * DEPTH]; /* index of the key in each place */
    bool read[CONNECTIONS * DEPTH];     /* the key was read, and its delete is in flight */
    bool fields[CONNECTIONS * DEPTH];   /* its read has asked for them */
    size_t idle[CONNECTIONS * DEPTH];
    size_t idle_count;
    size_t done;
    size_t deleted; /* of those; the others had ended, or were gone */
} bulk_delete_t;

static void s_read (bulk_delete_t *self, size_t place, size_t number, bool fields)
{
    self->fields[place] = fields;
    self->flying[place] = number;
    self->read[place] = false;
    request_t request = {0};
    GIVE (request, &request, op, bytes_text ("get"));
    GIVE (request, &request, key, bytes_lend (self->keys[number]));
    if (fields)
        GIVE (request, &request, fields, true);
    if (self->options->r)
        GIVE (request, &request, r, self->options->r);
    if (self->options->strict)
        GIVE (request, &request, strict, true);
    pipeline_start (self->pipeline, place, &request);
}

static void s_delete (bulk_delete_t *self, size_t place, bytes_t context)
{
    self->read[place] = true;
    request_t request = {0};
    GIVE (request, &request, op, bytes_text ("delete"));
    GIVE (request, &request, key, bytes_lend (self->keys[self->flying[place]]));
    GIVE (request, &request, context, bytes_lend (context));
    if (self->options->w)
        GIVE (request, &request, w, self->options->w);
    if (self->options->strict)
        GIVE (request, &request, strict, true);
    pipeline_start (self->pipeline, place, &request);
}

/*  Returns whether the read is followed by another request. */
static bool s_take_read (bulk_delete_t *self, completion_t *completion)
{
    size_t place = completion->place;
    const prior_read_t read = {
        .purpose = PRIOR_FOR_DELETE, .optional_fields = self->fields[place], .over_damage = true};
    prior_verdict_t verdict = pipeline_judge (completion, read);
    if (verdict == PRIOR_AGAIN_WITHOUT_FIELDS)
        s_read (self, place, self->flying[place], false);
    else if (prior_read_allows_write (verdict))
        s_delete (self, place, completion->context);
    else
        return false;
    return true;
}

static command_exit_t s_take (bulk_delete_t *self, completion_t *completion)
{
    if (!self->read[completion->place] && s_take_read (self, completion))
        return COMMAND_DONE;
    if (completion->status == STATUS_OK || completion->status == STATUS_NOT_FOUND) {
        self->idle[self->idle_count++] = completion->place;
        self->done++;
        self->deleted += self->read[completion->place];
        return COMMAND_DONE;
    }
    char *why = memory_text (completion->message.data, completion->message.size);
    command_say ("%s: %s", status_name (completion->status), why);
    free (why);
    return completion->status == STATUS_TIMEOUT || completion->status == STATUS_UNKNOWN
               ? COMMAND_LATE
               : COMMAND_REFUSED;
}

command_exit_t bulk_delete_keys (const options_t *options, const bytes_t *keys, size_t count,
                                 size_t *deleted)
{
    bulk_delete_t self = {.options = options, .keys = keys};
    self.pipeline = pipeline_new (options, CONNECTIONS, DEPTH, (unsigned) options->timeout_ms);
    if (!self.pipeline)
        return COMMAND_REFUSED;
    for (size_t i = 0; i < CONNECTIONS * DEPTH; i++)
        self.idle[self.idle_count++] = i;
    progress_bar_t progress;
    progress_bar_begin (&progress, "deleting", count);
    command_exit_t result = COMMAND_DONE;
    size_t begun = 0;
    while (result == COMMAND_DONE && self.done < count) {
        while (self.idle_count && begun < count)
            s_read (&self, self.idle[--self.idle_count], begun++, true);
        completion_t completion;
        if (pipeline_next (self.pipeline, &completion, clock_now_us () + LOOK_US))
            result = s_take (&self, &completion);
        progress_bar_show (&progress, self.done);
    }
    progress_bar_break (&progress);
    if (result != COMMAND_DONE)
        command_say ("%zu of %zu keys are deleted; run the command again to delete the rest",
                     self.deleted, count);
    *deleted = self.deleted;
    pipeline_destroy (&self.pipeline);
    return result;
}
