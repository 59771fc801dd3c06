/*  count.c - POST /keys/KEY: adds to the count of a key or of a field.
 *
 *  The clients of the worker threads keep the tickets, so the gateway's own retries count once. A
 *  node issues each ticket, so none can be derived from an Idempotency-Key.
 */
#include <stdio.h>

#include "gateway.h"

/*  Runs in a worker thread. */
static void s_run (task_t *task, cw_client_t *client)
{
    exchange_t *self = (exchange_t *) task;
    int64_t count, amount = self->order.with.amount;
    const cw_add_options_t with = {
        .size = sizeof with, .field = self->order.with.field, .ttl = self->order.with.ttl};
    self->order.call.status = cw_add_with (client, self->key.data, self->key.size, amount,
                                           &self->order.call.options, &with, &count);
    multiplexer_keep_error (&self->order, client);
    if (self->order.call.status == CW_OK)
        exchange_write_json (self, json_pack ("{s:I}", "count", (json_int_t) count));
}

void count_begin (exchange_t *self)
{
    exchange_fill_order (self);
    self->order.call.op = CW_ADD;
    exchange_submit (self, self->gateway->workers,
                     (task_t){.run = s_run, .done = exchange_show_text});
}
