/*  ranks.c - cw_top and cw_rank. The node orders a key's fields, and sends only those asked for. */
#include <assert.h>
#include <locale.h>
#include <stdlib.h>

#include "call_report.h"
#include "member_name.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "messages/score.h"
#include "single.h"

static int s_highest_first (const void *one, const void *other)
{
    const field_values_t *a = one, *b = other;
    return (a->rank < b->rank) - (a->rank > b->rank);
}

/*  Fills `got` from the reply, with the highest field first, and turns the ranks so that the key's
 *  highest has 0. The caller clears it. A missing key has no fields, and is CW_OK. */
static cw_status_t s_read (cw_client_t *self, cw_call_t get, key_name_list_t names,
                           rank_span_list_t spans, cw_result_t *result, get_reply_t *got)
{
    cw_status_t status =
        single_read_fields (self, get, (cw_call_options_t){.newest = true}, names, &spans, result);
    if (status != CW_OK && status != CW_NOT_FOUND)
        return status;
    if (result->stale)
        return call_fail (self, CW_UNAVAILABLE, PRIOR_READ_NO_OWNER);
    bool is_whole =
        codec_decode (&get_reply_schema, bytes_view (result->reply.data, result->reply.size), got,
                      NULL) == 0;
    field_values_list_t *fields = &got->fields;
    if (is_whole && fields->count > 0)
        qsort (fields->items, fields->count, sizeof *fields->items, s_highest_first);
    int64_t omitted = got->omitted.count > 0 ? got->omitted.items->count : -1;
    for (size_t i = 0; is_whole && i < fields->count; i++) {
        field_values_t *field = &fields->items[i];
        uint64_t count = (uint64_t) omitted + fields->count;
        is_whole = omitted >= 0 && HAS (field_values, field, rank) && field->rank < count;
        field->rank = (uint32_t) (count - 1 - field->rank);
    }
    if (!is_whole)
        return call_fail (self, CW_INTERNAL,
                          "the reply has no valid ranks; check that the node runs 0.14.0 or later");
    call_set_error (self, REASON_NONE, "");
    return CW_OK;
}

/*  The program's locale may have a decimal comma, which stored numbers have not. */
static void s_fill (cw_top_t *top, const field_values_list_t *fields)
{
    locale_t plain = newlocale (LC_ALL_MASK, "C", (locale_t) 0), own = uselocale (plain);
    top->items = memory_new (fields->count, sizeof *top->items);
    for (; top->count < fields->count; top->count++) {
        const field_values_t *field = &fields->items[top->count];
        bytes_t name = member_name_plain (MEMBER_OF_SORTED_SET, field->name);
        bytes_t value = field->values.count > 0 ? field->values.items->bytes : (bytes_t){0};
        top->items[top->count] =
            (cw_scored_t){{name.data, name.size}, score_sum (value, field->count)};
    }
    uselocale (own);
    if (plain)
        freelocale (plain);
}

void cw_top_clear (cw_top_t *top)
{
    assert (top);
    free (top->items);
    cw_result_clear (&top->result);
    *top = (cw_top_t){0};
}

cw_status_t cw_top (cw_client_t *self, const void *key, size_t key_size, size_t count,
                    const cw_options_t *options, cw_top_t *top)
{
    assert (self && key && top);
    call_report_t *report = call_report_begin (self, "top", key, key_size);
    rank_span_t span = {};
    GIVE (rank_span, &span, first, -(int64_t) MIN_OF (count, LIMIT_RANK));
    GIVE (rank_span, &span, last, -1);
    cw_top_t read = {0};
    get_reply_t got = {0};
    cw_status_t status =
        s_read (self, single_call (CW_GET, key, key_size, options), (key_name_list_t){0},
                (rank_span_list_t){&span, count > 0}, &read.result, &got);
    if (status == CW_OK)
        s_fill (&read, &got.fields);
    codec_clear (&get_reply_schema, &got);
    cw_top_clear (top); /* This comes last, because the arguments may point into it. */
    *top = read;
    return call_report_end (report, status);
}

cw_status_t cw_rank (cw_client_t *self, const void *key, size_t key_size, const void *name,
                     size_t name_size, const cw_options_t *options, size_t *rank)
{
    assert (self && key && (name || name_size == 0) && rank);
    call_report_t *report = call_report_begin (self, "rank", key, key_size);
    member_spellings_t room;
    key_name_list_t names =
        member_name_spellings (MEMBER_OF_SORTED_SET, bytes_view (name, name_size), &room);
    cw_result_t result = {0};
    get_reply_t got = {0};
    cw_status_t status = s_read (self, single_call (CW_GET, key, key_size, options), names,
                                 (rank_span_list_t){0}, &result, &got);
    *rank = status == CW_OK && got.fields.count > 0 ? got.fields.items->rank : 0;
    if (status == CW_OK && got.fields.count == 0)
        status = call_fail (self, CW_NOT_FOUND, "the key has no field or member of that name");
    codec_clear (&get_reply_schema, &got);
    cw_result_clear (&result);
    return call_report_end (report, status);
}
