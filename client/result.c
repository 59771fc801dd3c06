/*  result.c - the parts of a reply that cw_result_t has no member for, since it cannot grow. */
#include <assert.h>
#include <stdlib.h>

#include "data.h"
#include "messages/memory.h"

void cw_result_clear (cw_result_t *result)
{
    assert (result);
    free (result->values);
    free ((void *) result->reply.data);
    *result = (cw_result_t){0};
}

void cw_fields_clear (cw_fields_t *fields)
{
    assert (fields);
    for (size_t i = 0; i < fields->count; i++)
        free (fields->items[i].values);
    free (fields->items);
    *fields = (cw_fields_t){0};
}

void cw_times_clear (cw_times_t *times)
{
    assert (times);
    for (size_t i = 0; i < times->fields_count; i++)
        free (times->fields[i]);
    free ((void *) times->fields);
    free (times->values);
    *times = (cw_times_t){0};
}

/*  False: there is no such reply, and nothing to clear. */
static bool s_decode (const cw_result_t *result, const schema_t *schema, void *reply)
{
    assert (result);
    bytes_t frame = bytes_view (result->reply.data, result->reply.size);
    return frame.size > 0 && codec_decode (schema, frame, reply, NULL) == 0;
}

get_reply_t data_read_got (const cw_result_t *result)
{
    get_reply_t got = {0};
    s_decode (result, &get_reply_schema, &got);
    get_reply_t head = got;
    codec_clear (&get_reply_schema, &got);
    return head;
}

bool cw_count (const cw_result_t *result, int64_t *count)
{
    assert (count);
    const get_reply_t got = data_read_got (result);
    *count = got.count;
    return HAS (get_reply, &got, count);
}

size_t cw_counts (const cw_result_t *result, int64_t *counts, size_t room)
{
    write_reply_t written;
    size_t copied = 0;
    assert (counts || room == 0);
    if (!s_decode (result, &write_reply_schema, &written))
        return 0;
    for (; copied < room && copied < written.counts.count; copied++)
        counts[copied] = written.counts.items[copied].count;
    codec_clear (&write_reply_schema, &written);
    return copied;
}

/*  An empty tag is not NULL, so that a write refuses it instead of becoming unconditional. */
cw_bytes_t cw_tag (const cw_result_t *result)
{
    bytes_t tag = data_read_got (result).tag;
    return tag.size > 0 ? (cw_bytes_t){tag.data, tag.size} : (cw_bytes_t){"", 0};
}

uint64_t cw_revision (const cw_result_t *result)
{
    return data_read_got (result).revision;
}

bool cw_has_revision (const cw_result_t *result)
{
    return data_read_got (result).has_revision;
}

bool cw_has_fields (const cw_result_t *result)
{
    return data_read_got (result).has_fields;
}

bool cw_is_catching_up (const cw_result_t *result)
{
    return data_read_got (result).catching_up;
}

/*  One for each of `count` values, however many the node has sent. */
static cw_time_t *s_times (const value_times_list_t *list, size_t count)
{
    cw_time_t *times = memory_new (count, sizeof *times);
    for (size_t i = 0; i < count && i < list->count; i++)
        times[i] = (cw_time_t){list->items[i].written, list->items[i].ends};
    return times;
}

void cw_times (const cw_result_t *result, cw_times_t *times)
{
    get_reply_t got;
    cw_times_clear (times);
    if (!s_decode (result, &get_reply_schema, &got))
        return;
    times->values = s_times (&got.times, got.values.count);
    times->fields = (cw_time_t **) memory_new (got.fields.count, sizeof (cw_time_t *));
    times->fields_count = got.fields.count;
    times->ends = got.ends;
    times->ttl_ms = got.ttl_ms;
    for (size_t i = 0; i < got.fields.count; i++)
        times->fields[i] = s_times (&got.fields.items[i].times, got.fields.items[i].values.count);
    codec_clear (&get_reply_schema, &got);
}
