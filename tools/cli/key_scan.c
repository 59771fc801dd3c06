/*  key_scan.c - see key_scan.h. */
#include "key_scan.h"

#include <stdlib.h>

#include "client/key_pager.h"
#include "messages/memory.h"

#define CONNECTIONS 4u
constexpr uint64_t AGAIN_US = 100'000; /* pause before a failed partition is retried */

/*  The listing of one partition. */
typedef struct part {
    key_pager_t pager;
    uint64_t due_us; /* when a failed listing is retried; else 0 */
    STAILQ_ENTRY (part) queue;
} part_t;

void key_scan_begin (key_scan_t *self)
{
    self->filter = key_read_prefix (self->prefix ? self->prefix : "");
    self->parts = memory_new (self->partitions, sizeof *self->parts);
    self->page_us = clock_now_us ();
    STAILQ_INIT (&self->waiting);
    for (uint32_t i = 0; i < self->partitions; i++) {
        self->parts[i].pager = (key_pager_t){bytes_lend (self->filter), .partition = i};
        STAILQ_INSERT_TAIL (&self->waiting, &self->parts[i], queue);
    }
}

void key_scan_clear (key_scan_t *self)
{
    for (uint32_t i = 0; self->parts && i < self->partitions; i++)
        bytes_clear (&self->parts[i].pager.after);
    free (self->parts);
    bytes_clear (&self->filter);
}

void key_scan_send (key_scan_t *self)
{
    size_t stride = pipeline_places (self->pipeline) / self->width;
    for (size_t i = 0; i < self->width; i++) {
        part_t *part = STAILQ_FIRST (&self->waiting);
        if (!part || !pipeline_is_idle (self->pipeline, i * stride) ||
            part->due_us > clock_now_us ())
            continue;
        STAILQ_REMOVE_HEAD (&self->waiting, queue);
        request_t request = key_pager_request (&part->pager);
        if (self->digests)
            GIVE (request, &request, digests, true);
        if (self->digests && self->r > 0)
            GIVE (request, &request, r, self->r);
        pipeline_start (self->pipeline, i * stride, &request);
        self->in_flight[i] = part;
    }
}

static command_exit_t s_take_page (key_scan_t *self, part_t *part, bytes_t reply)
{
    cw_page_t page = {0};
    if (key_pager_take (&part->pager, reply, &page))
        return command_fail_reply ("`keys` is not a list of keys");
    keys_reply_t listed = {0};
    if (self->digests)
        codec_decode_or_empty (&keys_reply_schema, reply, &listed);
    for (size_t i = 0; i < page.count && !self->stopped; i++) {
        bytes_t key = bytes_view (page.keys[i].data, page.keys[i].size);
        self->digest = listed.digests.count == page.count ? listed.digests.items[i].hash : 0;
        if (self->selection ? key_selection_take (self->selection, key)
                            : !self->prefix || key_begins (key, self->prefix))
            self->stopped = !self->visit (self->argument, key);
    }
    self->page_us = clock_now_us ();
    if (page.next.size)
        STAILQ_INSERT_HEAD (&self->waiting, part, queue);
    else
        self->done++;
    cw_page_clear (&page);
    codec_clear (&keys_reply_schema, &listed);
    return COMMAND_DONE;
}

static bool s_may_retry (const key_scan_t *self, status_t status)
{
    const part_t *next = STAILQ_FIRST (&self->waiting);
    bool passes =
        status == STATUS_UNAVAILABLE || status == STATUS_TIMEOUT || status == STATUS_OVERLOADED;
    /* The reachable nodes may still hold the partitions that were not requested yet. */
    bool fresh = status == STATUS_UNAVAILABLE && next && next->due_us == 0;
    uint64_t patience_us = self->patience_us * (self->overloaded ? 10 : 1);
    return self->patience_us > 0 && passes &&
           (fresh || clock_now_us () < self->page_us + patience_us);
}

bool key_scan_take (key_scan_t *self, const completion_t *completion, command_exit_t *result)
{
    size_t stride = pipeline_places (self->pipeline) / self->width;
    part_t *part = self->in_flight[completion->place / stride];
    if (!part || completion->place % stride != 0)
        return false;
    self->in_flight[completion->place / stride] = NULL;
    self->overloaded |= completion->status == STATUS_OVERLOADED;
    if (completion->status == STATUS_OK)
        *result = s_take_page (self, part, completion->reply);
    else if (s_may_retry (self, completion->status)) {
        part->due_us = clock_now_us () + AGAIN_US;
        STAILQ_INSERT_TAIL (&self->waiting, part, queue);
    } else
        *result = pipeline_fail (completion);
    return true;
}

command_exit_t key_scan_run (const options_t *options, cw_client_t *client, const char *prefix,
                             key_scan_visit_fn *visit, void *argument, uint32_t *missing,
                             uint32_t *partitions)
{
    *missing = *partitions = 0;
    cw_status_t status = key_pager_count (client, partitions);
    if (status != CW_OK)
        return command_fail (client, status);
    if (*partitions == 0)
        return command_fail_reply ("the ring has no partitions");
    key_selection_t selection = key_selection_new (options, prefix);
    key_scan_t self = {.pipeline =
                           pipeline_new (options, CONNECTIONS, KEY_SCAN_WIDTH_MAX / CONNECTIONS, 0),
                       .width = KEY_SCAN_WIDTH_MAX,
                       .partitions = *partitions,
                       .patience_us = (uint64_t) options->timeout_ms * 1000,
                       .prefix = selection.listed,
                       .selection = &selection,
                       .visit = visit,
                       .argument = argument};
    command_exit_t result = self.pipeline ? COMMAND_DONE : COMMAND_REFUSED;
    key_scan_begin (&self);
    while (result == COMMAND_DONE && !self.stopped && self.done < self.partitions) {
        completion_t completion;
        key_scan_send (&self);
        if (pipeline_next (self.pipeline, &completion, clock_now_us () + AGAIN_US))
            key_scan_take (&self, &completion, &result);
    }
    *missing = self.partitions - self.done;
    pipeline_destroy (&self.pipeline);
    key_scan_clear (&self);
    key_selection_clear (&selection);
    return result;
}
