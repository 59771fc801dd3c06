/*  checked_delete.c - see checked_delete.h. */
#include "checked_delete.h"

#include <inttypes.h>

/*  Adds the line of a field, unless the delete is of another one. */
static void s_add_line (buffer_t *lines, cw_bytes_t only, bytes_t name,
                        const value_times_list_t *times)
{
    if (only.size > 0 && !bytes_equal (name, bytes_view (only.data, only.size)))
        return;
    for (size_t i = 0; i < name.size; i++)
        buffer_print (lines, "%%%02x", name.data[i]);
    for (size_t i = 0; i < times->count; i++)
        buffer_print (lines, " %" PRIu64, times->items[i].written);
    buffer_append (lines, "\n", 1);
}

/*  Returns true if the get has found just the fields and values that the request names. */
static bool s_is_as_seen (const exchange_t *exchange, const cw_result_t *result)
{
    get_reply_t got;
    if (codec_decode (&get_reply_schema, bytes_view (result->reply.data, result->reply.size), &got,
                      NULL))
        return false;
    buffer_t lines;
    buffer_init (&lines, SIZE_MAX / 2);
    const cw_bytes_t only = exchange->order.with.field;
    if (got.values.count > 0 || HAS (get_reply, &got, count))
        s_add_line (&lines, only, bytes_text (""), &got.times);
    for (size_t i = 0; i < got.fields.count; i++)
        s_add_line (&lines, only, got.fields.items[i].name, &got.fields.items[i].times);
    bool same = bytes_equal (buffer_view (&lines), buffer_view (&exchange->body));
    buffer_clear (&lines);
    codec_clear (&get_reply_schema, &got);
    return same;
}

/*  Runs in a worker thread. */
static void s_run (task_t *task, cw_client_t *client)
{
    exchange_t *exchange = (exchange_t *) task;
    if (exchange_is_abandoned (exchange)) {
        exchange_note_late (exchange);
        return;
    }
    cw_call_t *call = &exchange->order.call;
    cw_call_t read = {.op = CW_GET, .key = call->key, .options = call->options};
    cw_fields_t fields = {0};
    cw_many_with (
        client, &read,
        &(cw_call_options_t){.size = sizeof (cw_call_options_t), .fields = &fields, .times = true},
        1);
    if (read.status == CW_OK && s_is_as_seen (exchange, &read.result)) {
        call->op = CW_DELETE;
        call->options.context = read.result.context;
        cw_many_with (client, call,
                      &(cw_call_options_t){.size = sizeof (cw_call_options_t),
                                           .field = exchange->order.with.field},
                      1);
        call->options.context = (cw_bytes_t){0};
    } else
        call->status =
            read.status == CW_OK || read.status == CW_NOT_FOUND ? CW_CHANGED : read.status;
    multiplexer_keep_error (&exchange->order, client);
    cw_fields_clear (&fields);
    cw_result_clear (&read.result);
}

static void s_done (task_t *task)
{
    exchange_t *exchange = (exchange_t *) task;
    const order_t *order = &exchange->order;
    if (order->call.status == CW_OK)
        exchange_answer (exchange, MHD_HTTP_NO_CONTENT, NULL, "", 0);
    else if (order->call.status == CW_CHANGED)
        exchange_refuse_condition (exchange, "the key has other values now; read it again");
    else
        exchange_fail (exchange, order->call.status, order->why);
}

void checked_delete_begin (exchange_t *exchange)
{
    exchange_fill_order (exchange);
    exchange_submit (exchange, exchange->gateway->workers, (task_t){.run = s_run, .done = s_done});
}
