/*  key_pager.c - see key_pager.h. */
#include "key_pager.h"

#include <assert.h>
#include <stdlib.h>

#include "admin.h"
#include "answer.h"
#include "messages/memory.h"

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
    size_t size = self->prefix.size < LIMIT_KEY_BYTES ? self->prefix.size : LIMIT_KEY_BYTES;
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
    cw_reply_t reply = {0};
    const request_t request = key_pager_request (self);
    cw_status_t status = admin_ask (client, "keys", &request, &reply);
    if (status == CW_OK && key_pager_take (self, bytes_view (reply.data, reply.size), &next)) {
        status = call_fail (client, CW_INTERNAL, "the reply is malformed: it is no list of keys");
        cw_reply_clear (&reply);
    }
    cw_page_clear (page); /* This comes last, because the cursor may point into the page. */
    *page = next;
    page->reply = (cw_bytes_t){reply.data, reply.size};
    return status;
}

cw_status_t cw_keys_with_prefix (cw_client_t *self, uint32_t partition, cw_bytes_t prefix,
                                 cw_bytes_t after, unsigned limit, cw_page_t *page)
{
    assert (self && page);
    key_pager_t pager = {bytes_view (prefix.data, prefix.size), .limit = limit,
                         .partition = partition, .after = bytes_view (after.data, after.size)};
    cw_status_t status = key_pager_next (&pager, self, page);
    bytes_clear (&pager.after);
    return status;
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
    key_pager_t pager = {.prefix = bytes_view (prefix, prefix_size)};
    cw_page_t page = {0};
    uint32_t partitions = 0;
    cw_status_t status = key_pager_count (self, &partitions);
    for (bool wanted = true; wanted && status == CW_OK && pager.partition < partitions;) {
        status = key_pager_next (&pager, self, &page);
        for (size_t i = 0; i < page.count && wanted; i++)
            wanted = visit (argument, page.keys[i].data, page.keys[i].size) == 0;
    }
    cw_page_clear (&page);
    bytes_clear (&pager.after);
    return status;
}
