/*  key_pager.c - see key_pager.h. */
#include "key_pager.h"

#include <assert.h>
#include <stdlib.h>

#include "answer.h"
#include "blocking.h"
#include "call_report.h"
#include "client.h"
#include "client/loop/loop.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "process.h"

#define MALFORMED "the reply is malformed: it is no list of keys"
#define QUICK_SHARE 8u /* Pages are quick if they come within this share of the time-out. */

/*  The request for a page of a partition, and its reply. */
struct key_ask {
    loop_job_t job; /* It must be the first member. */
    request_t request;
    cw_status_t status;
    bytes_t reply; /* owned; or else the message of the failure */
};

void cw_page_clear (cw_page_t *page)
{
    assert (page);
    free (page->keys);
    free ((void *) page->reply.data);
    *page = (cw_page_t){0};
}

request_t key_pager_request (const key_pager_t *self)
{
    request_t request = {0};
    GIVE (request, &request, op, bytes_text ("keys"));
    GIVE (request, &request, partition, self->partition);
    if (self->start)
        GIVE (request, &request, start, self->start);
    if (self->after.size)
        GIVE (request, &request, after, bytes_lend (self->after));
    if (self->limit)
        GIVE (request, &request, limit, self->limit);
    /* A node refuses a prefix that is longer than any key. key_pager_take compares the rest. */
    size_t size = MIN_OF (self->prefix.size, LIMIT_KEY_BYTES);
    if (size)
        GIVE (request, &request, prefix, bytes_view (self->prefix.data, size));
    return request;
}

int key_pager_take (key_pager_t *self, bytes_t reply, cw_page_t *page)
{
    keys_reply_t listed;
    value_t next = {0};
    if (codec_decode (&keys_reply_schema, reply, &listed, NULL) ||
        !HAS (keys_reply, &listed, keys) || !HAS (keys_reply, &listed, next) ||
        (listed.next.size > 0 && listed.next.data[0] != 0xc0 && /* MessagePack: nil */
         codec_decode (&value_schema, listed.next, &next, NULL))) {
        codec_clear (&keys_reply_schema, &listed);
        return -1;
    }
    page->keys = memory_new (listed.keys.count, sizeof *page->keys);
    for (size_t i = 0; i < listed.keys.count; i++) {
        bytes_t key = listed.keys.items[i].bytes;
        if (bytes_begin (key, self->prefix))
            page->keys[page->count++] = (cw_bytes_t){key.data, key.size};
    }
    page->next = (cw_bytes_t){next.bytes.data, next.bytes.size};
    bytes_clear (&self->after);
    self->after = bytes_copy (next.bytes.data, next.bytes.size);
    self->partition += next.bytes.size == 0;
    codec_clear (&keys_reply_schema, &listed);
    return 0;
}

cw_status_t key_pager_count (cw_client_t *client, uint32_t *partitions)
{
    if (*partitions > 0)
        return CW_OK;
    answer_t answer;
    cw_status_t status = answer_ask (&answer, client, "ring", NULL);
    *partitions = answer.ring.partitions;
    answer_clear (&answer);
    return status;
}

cw_status_t key_pager_next (key_pager_t *self, cw_client_t *client, cw_page_t *page)
{
    cw_page_t next = {0};
    error_reply_t head;
    call_t call = {key_pager_request (self), .quorum = self->quorum, .schema = &error_reply_schema,
                   .reply = &head};
    cw_status_t status = blocking_call (client, &call);
    if (call.frame.data)
        codec_clear (&error_reply_schema, &head);
    if (status == CW_OK && key_pager_take (self, call.frame, &next)) {
        status = call_fail (client, CW_INTERNAL, MALFORMED);
        bytes_clear (&call.frame);
    }
    cw_page_clear (page); /* This comes last, because the cursor may point into the page. */
    *page = next;
    page->reply = (cw_bytes_t){call.frame.data, call.frame.size};
    return status;
}

/* ---- several partitions at once ---- */

static void s_prepare (void *argument, dispatch_t *job, data_request_t *prepared)
{
    (void) argument;
    prepared->call = (call_t){.request = ((struct key_ask *) job)->request};
}

static void s_take (void *argument, dispatch_t *job, const dispatch_outcome_t *outcome)
{
    (void) argument;
    struct key_ask *ask = (struct key_ask *) job;
    bytes_t reply = outcome->status == CW_OK ? outcome->reply : bytes_text (outcome->message);
    ask->status = outcome->status;
    ask->reply = bytes_copy (reply.data, reply.size);
}

void key_prefetch_clear (key_prefetch_t *self)
{
    for (size_t i = 0; i < self->count; i++)
        bytes_clear (&self->asks[i].reply);
    free (self->asks);
    *self = (key_prefetch_t){0};
}

void key_pager_prefetch (const key_pager_t *self, cw_client_t *client, key_prefetch_t *prefetch,
                         size_t count)
{
    assert (self->after.size == 0 && count <= KEY_PREFETCH_COUNT);
    key_prefetch_clear (prefetch);
    prefetch->asks = memory_new (count, sizeof *prefetch->asks);
    loop_task_t task = {s_prepare, .take = s_take};
    for (key_pager_t pager = *self; prefetch->count < count; pager.partition++) {
        struct key_ask *ask = &prefetch->asks[prefetch->count++];
        ask->job.job =
            (dispatch_t){.quorum = self->quorum, .timeout_ms = call_timeout_ms (client, 0)};
        ask->request = key_pager_request (&pager);
        loop_add (&task, &ask->job);
    }
    loop_run (client, &task);
}

bool key_pager_is_prefetched (const key_pager_t *self, const key_prefetch_t *prefetch)
{
    return prefetch->taken < prefetch->count && self->after.size == 0;
}

cw_status_t key_pager_next_from (key_pager_t *self, cw_client_t *client, key_prefetch_t *prefetch,
                                 cw_page_t *page)
{
    if (!key_pager_is_prefetched (self, prefetch))
        return key_pager_next (self, client, page);
    const struct key_ask *ask = &prefetch->asks[prefetch->taken++];
    cw_page_clear (page);
    if (ask->status != CW_OK)
        return call_fail (client, ask->status, "%.*s", (int) ask->reply.size,
                          (const char *) ask->reply.data);
    if (key_pager_take (self, ask->reply, page))
        return call_fail (client, CW_INTERNAL, MALFORMED);
    return CW_OK;
}

/*  Returns how many partitions to ask at once, after the last ones have taken this time. In a large
 *  store a page is slow, and many of them would time out behind each other. */
static size_t s_next_width (const cw_client_t *client, size_t width, uint64_t took_ms)
{
    bool quick = took_ms <= (uint64_t) client->timeout_ms / QUICK_SHARE;
    return quick ? MIN_OF (2 * width, KEY_PREFETCH_COUNT) : MAX_OF (width / 2, 1);
}

cw_status_t key_pager_next_ahead (key_pager_t *self, cw_client_t *client, key_prefetch_t *prefetch,
                                  uint32_t partitions, cw_page_t *page)
{
    uint64_t began_ms = clock_now_ms ();
    bool asks = prefetch->taken == prefetch->count && self->after.size == 0;
    if (asks && self->width > 1)
        key_pager_prefetch (self, client, prefetch,
                            MIN_OF (self->width, partitions - self->partition));
    bool prefetched = key_pager_is_prefetched (self, prefetch);
    cw_status_t status = key_pager_next_from (self, client, prefetch, page);
    if (asks)
        self->width = s_next_width (client, MAX_OF (self->width, 1), clock_now_ms () - began_ms);
    if (status == CW_OK || !prefetched)
        return status;
    key_prefetch_clear (prefetch); /* The other requests may have been the cause. */
    self->width = 1;
    return CW_OK;
}

/* ---- the public calls ---- */

cw_status_t cw_keys_with_prefix (cw_client_t *self, uint32_t partition, cw_bytes_t prefix,
                                 cw_bytes_t after, unsigned limit, cw_page_t *page)
{
    assert (self && page);
    call_report_t *report = call_report_begin (self, "keys", NULL, 0);
    key_pager_t pager = {bytes_view (prefix.data, prefix.size), .limit = limit,
                         .partition = partition, .after = bytes_view (after.data, after.size)};
    cw_status_t status = key_pager_next (&pager, self, page);
    bytes_clear (&pager.after);
    return call_report_end (report, status);
}

cw_status_t cw_keys (cw_client_t *self, uint32_t partition, cw_bytes_t after, unsigned limit,
                     cw_page_t *page)
{
    return cw_keys_with_prefix (self, partition, (cw_bytes_t){0}, after, limit, page);
}

cw_status_t cw_each_key (cw_client_t *self, const void *prefix, size_t prefix_size,
                         cw_visit_t *visit, void *argument)
{
    assert (self && (prefix || prefix_size == 0) && visit);
    call_report_t *report = call_report_begin (self, "each_key", NULL, 0);
    PROCESS_DEFER_CANCEL;
    key_pager_t pager = {bytes_view (prefix, prefix_size),
                         .quorum = call_quorum (self, CW_QUORUM_LOCAL)};
    key_prefetch_t prefetch = {0};
    cw_page_t page = {0};
    uint32_t partitions = 0;
    cw_status_t status = key_pager_count (self, &partitions);
    for (bool wanted = true; wanted && status == CW_OK && pager.partition < partitions;) {
        status = key_pager_next_ahead (&pager, self, &prefetch, partitions, &page);
        for (size_t i = 0; i < page.count && wanted; i++)
            wanted = visit (argument, page.keys[i].data, page.keys[i].size) == 0;
    }
    if (status == CW_OK)
        call_set_error (self, REASON_NONE, "");
    cw_page_clear (&page);
    key_prefetch_clear (&prefetch);
    bytes_clear (&pager.after);
    return call_report_end (report, status);
}
