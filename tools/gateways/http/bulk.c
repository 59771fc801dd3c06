/*  bulk.c - POST /keys: many gets, puts, deletes and adds in one request, answered in order.
 *
 *  The calls go to the store in slices, which bounds a request's memory.
 */
#include <stdlib.h>
#include <string.h>

#include "tagged_call.h"
#include "gateway.h"
#include "siblings_body.h"

/* ---- the calls ---- */

static cw_bytes_t s_member (const tagged_call_t *item, const char *name)
{
    bytes_t run = input_bytes (&item->input, name);
    return (cw_bytes_t){run.data, run.size};
}

static void s_read_item (tagged_call_t *item, json_t *json, const exchange_t *request)
{
    input_t *input = &item->input;
    cw_op_t op = input_take_call (input, json);
    bool fields = input_number (input, "fields", 0);
    const char *tag = input_text (input, "etag");
    if (!input_has (input, "key"))
        input_refuse (input, "the call has no key");
    if (op == CW_ADD && input_idempotency_key (&request->input).size > 0)
        input_refuse (input, "a resent add would count again; send it without an Idempotency-Key");
    if (fields && input_has (input, "field"))
        input_refuse (input, "field and fields cannot be used together");
    if (tag && (strlen (tag) != s_member (item, "etag").size || tag_read (&item->tag, tag) ||
                item->tag.kind == TAG_ANY))
        input_refuse (input, "etag must come from a response for this key, with its quotes");
    item->call = (cw_call_t){.op = op,
                             .key = s_member (item, "key"),
                             .value = s_member (item, "value"),
                             .options = request->order.call.options};
    item->with = input_options (input);
    item->with.fields = fields ? &item->fields : NULL;
}

/* ---- the results ---- */

static json_t *s_describe (const tagged_call_t *item, cw_client_t *client)
{
    const cw_call_t *call = &item->call;
    const cw_result_t *result = &call->result;
    if (item->input.refusal)
        return exchange_describe_refusal ("bad_request", REASON_NONE, item->input.refusal);
    if (item->changed)
        return exchange_describe_refusal ("precondition_failed", REASON_NONE, TAG_CHANGED);
    if (call->status != CW_OK) {
        char *sentence =
            exchange_explain (call->status, item->why ? item->why : "", call, &item->with);
        json_t *refusal =
            exchange_describe_refusal (cw_status_name (call->status), item->reason, sentence);
        free (sentence);
        return refusal;
    }
    json_t *answer = json_pack ("{s:s}", "status", "ok");
    int64_t count;
    if (call->op == CW_ADD && cw_count (result, &count))
        json_object_set_new (answer, "count", json_integer (count));
    if (call->op == CW_DELETE || call->op == CW_ADD)
        return answer;
    json_t *shown = call->op == CW_GET ? siblings_body_json (result) : NULL;
    char *tag = tagged_call_tag (client, item, shown);
    json_object_set_new (answer, "etag", json_string (tag));
    free (tag);
    if (shown)
        json_object_update_new (answer, shown);
    return answer;
}

/*  Runs a slice of calls from `first`, and appends the results. Returns the size of their
 *  values. */
static size_t s_do_slice (exchange_t *self, cw_client_t *client, const json_t *calls, size_t first,
                          json_t *answers)
{
    tagged_call_t items[TAGGED_CALL_COUNT] = {0};
    size_t count = json_array_size (calls) - first, bytes = 0;
    if (count > TAGGED_CALL_COUNT)
        count = TAGGED_CALL_COUNT;
    for (size_t i = 0; i < count; i++)
        s_read_item (&items[i], json_array_get (calls, first + i), self);
    tagged_call_run (client, items, count);
    for (size_t i = 0; i < count; i++) {
        bytes += items[i].call.result.reply.size;
        json_array_append_new (answers, s_describe (&items[i], client));
        tagged_call_clear (&items[i]);
    }
    return bytes;
}

static void s_run (task_t *task, cw_client_t *client)
{
    exchange_t *self = (exchange_t *) task;
    if (exchange_is_abandoned (self)) {
        exchange_note_late (self);
        return;
    }
    json_t *calls = exchange_take_array (self, 1, LIMIT_HTTP_BULK_COUNT, "calls");
    size_t count = json_array_size (calls), bytes = 0;
    if (!calls)
        return;
    json_t *answers = json_array ();
    for (size_t i = 0; i < count; i = json_array_size (answers))
        if (bytes < LIMIT_HTTP_BULK_BYTES)
            bytes += s_do_slice (self, client, calls, i, answers);
        else
            json_array_append_new (answers, exchange_describe_refusal (
                                                "too_large", REASON_NONE,
                                                "the response is full, so this call was not run; "
                                                "send it again in a smaller batch"));
    json_decref (calls);
    self->order.call.status = CW_OK;
    exchange_write_json (self, answers);
}

void bulk_begin (exchange_t *self)
{
    if (!exchange_has_json (self))
        return;
    exchange_fill_order (self);
    exchange_submit (self, self->gateway->slow_workers,
                     (task_t){.run = s_run, .done = exchange_show_text});
}
