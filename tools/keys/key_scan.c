/*  key_scan.c - see key_scan.h. */
#include "key_scan.h"

#include <stdlib.h>

#include "tools/cli/pipeline.h"
#include "tools/cli/key.h"
#include "messages/memory.h"

#define CONNECTIONS 4u
#define DEPTH 2u
#define AGAIN_US 100000u /* pause before a failed partition is retried */

/*  A partition whose listing is incomplete. */
typedef struct {
    uint32_t number;
    bytes_t after; /* owned */
    uint64_t due_us;
} part_t;

typedef struct {
    const char *prefix;
    bytes_t wanted; /* the prefix sent to the nodes; empty if they cannot filter */
    key_scan_visit_fn *exchange;
    void *argument;
    pipeline_t *pipeline;
    part_t flying[CONNECTIONS * DEPTH]; /* by place */
    size_t idle[CONNECTIONS * DEPTH];   /* places without a request */
    size_t idle_count;
    part_t *failed; /* circular queue with room for all partitions */
    uint32_t failed_first, failed_count;
    uint32_t partitions;
    uint32_t begun;
    uint32_t done;
    uint64_t patience_us;
    uint64_t until_us; /* the listing fails if no page arrives by then */
    status_t status;   /* of the last failure */
    char *why;         /* message of the last failure; owned */
    bool over;         /* send no more requests */
} key_scan_t;

/* ---- requests ---- */

static void s_ask (key_scan_t *self, part_t part)
{
    size_t place = self->idle[--self->idle_count];
    request_t request = {0};
    GIVE (request, &request, op, bytes_text ("keys"));
    GIVE (request, &request, partition, part.number);
    if (part.after.size)
        GIVE (request, &request, after, bytes_lend (part.after));
    if (self->wanted.size)
        GIVE (request, &request, prefix, bytes_lend (self->wanted));
    pipeline_start (self->pipeline, place, &request);
    self->flying[place] = part;
}

/*  Starts a request in each idle place, new partitions first. Returns the time of the next call. */
static uint64_t s_start (key_scan_t *self)
{
    uint64_t now_us = clock_now_us ();
    while (self->idle_count && self->begun < self->partitions)
        s_ask (self, (part_t){.number = self->begun++});
    while (self->idle_count && self->failed_count) {
        part_t *first = &self->failed[self->failed_first];
        if (first->due_us > now_us)
            return first->due_us;
        self->failed_first = (self->failed_first + 1) % self->partitions;
        self->failed_count--;
        s_ask (self, *first);
    }
    return now_us + AGAIN_US;
}

/* ---- replies ---- */

static void s_again (key_scan_t *self, part_t part, uint64_t due_us)
{
    part.due_us = due_us;
    self->failed[(self->failed_first + self->failed_count++) % self->partitions] = part;
}

static void s_take_page (key_scan_t *self, part_t part, const completion_t *completion)
{
    keys_reply_t page;
    bytes_t next;
    if (key_read_page (completion->reply, &page, &next) != 0) {
        self->status = STATUS_INTERNAL;
        free (self->why);
        self->why = memory_string ("the node's reply is not a list of keys; check that its version "
                                   "matches this program's");
        self->over = true;
        s_again (self, part, 0);
        return;
    }
    for (size_t i = 0; i < page.keys.count && !self->over; i++) {
        bytes_t key = bytes_lend (page.keys.items[i].bytes);
        if (!self->prefix || key_begins (key, self->prefix))
            self->over = !self->exchange (self->argument, key);
    }
    bytes_clear (&part.after);
    part.after = bytes_copy (next.data, next.size);
    codec_clear (&keys_reply_schema, &page);
    self->until_us = clock_now_us () + self->patience_us;
    if (!part.after.size)
        self->done++;
    else if (!self->over)
        s_ask (self, part);
    else
        bytes_clear (&part.after);
}

/*  Whether a node of 0.3.0 refused the field `prefix`. */
static bool s_names_prefix (const completion_t *completion)
{
    return completion->status == STATUS_BAD_REQUEST &&
           bytes_begin (completion->message, bytes_text ("prefix:"));
}

static void s_take (key_scan_t *self, const completion_t *completion)
{
    part_t part = self->flying[completion->place];
    self->flying[completion->place] = (part_t){0};
    self->idle[self->idle_count++] = completion->place;
    if (completion->status == STATUS_OK) {
        s_take_page (self, part, completion);
        return;
    }
    if (s_names_prefix (completion)) {
        bytes_clear (&self->wanted);
        s_again (self, part, 0);
        return;
    }
    uint64_t now_us = clock_now_us ();
    self->status = completion->status;
    free (self->why);
    self->why = memory_text (completion->message.data, completion->message.size);
    s_again (self, part, now_us + AGAIN_US);
    bool passes = completion->status == STATUS_UNAVAILABLE ||
                  completion->status == STATUS_TIMEOUT || completion->status == STATUS_OVERLOADED;
    /* The reachable nodes may still hold the partitions that were not requested yet. */
    bool fresh = self->begun < self->partitions && completion->status == STATUS_UNAVAILABLE;
    self->over = self->over || !passes || (now_us >= self->until_us && !fresh);
}

/* ---- the listing ---- */

static void s_clear (key_scan_t *self)
{
    pipeline_destroy (&self->pipeline);
    for (size_t i = 0; i < CONNECTIONS * DEPTH; i++)
        bytes_clear (&self->flying[i].after);
    for (; self->failed_count; self->failed_count--) {
        bytes_clear (&self->failed[self->failed_first].after);
        self->failed_first = (self->failed_first + 1) % self->partitions;
    }
    free (self->failed);
    free (self->why);
    bytes_clear (&self->wanted);
}

static command_exit_t s_sweep (key_scan_t *self, const options_t *options)
{
    self->pipeline = pipeline_new (options, CONNECTIONS, DEPTH, 0);
    if (!self->pipeline)
        return COMMAND_REFUSED;
    for (size_t i = 0; i < CONNECTIONS * DEPTH; i++)
        self->idle[self->idle_count++] = i;
    self->patience_us = (uint64_t) options->timeout_ms * 1000;
    self->until_us = clock_now_us () + self->patience_us;
    while (!self->over && self->done < self->partitions) {
        uint64_t again_us = s_start (self);
        completion_t completion;
        if (pipeline_next (self->pipeline, &completion, again_us))
            s_take (self, &completion);
    }
    if (!self->why || self->done == self->partitions)
        return COMMAND_DONE;
    command_say ("%s: %s", status_name (self->status), self->why);
    return self->status == STATUS_TIMEOUT ? COMMAND_LATE : COMMAND_REFUSED;
}

command_exit_t key_scan_run (const options_t *options, cw_client_t *client, const char *prefix,
                             key_scan_visit_fn *exchange, void *argument, uint32_t *missing,
                             uint32_t *partitions)
{
    key_scan_t self = {.prefix = prefix, .exchange = exchange, .argument = argument};
    *missing = *partitions = 0;
    cw_status_t status = key_count_partitions (client, &self.partitions);
    if (status != CW_OK)
        return command_fail (client, status);
    if (!self.partitions)
        return command_fail_reply ("the ring has no partitions");
    if (prefix)
        self.wanted = key_read_prefix (prefix);
    self.failed = memory_new (self.partitions, sizeof *self.failed);
    command_exit_t result = s_sweep (&self, options);
    *partitions = self.partitions;
    *missing = result == COMMAND_DONE ? 0 : self.partitions - self.done;
    s_clear (&self);
    return result;
}
