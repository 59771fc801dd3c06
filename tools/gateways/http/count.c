/*  count.c - POST /keys/KEY: adds to the count of a key or of a field.
 *
 *  The dispatcher keeps the tickets, so the gateway's own retries count once. A node issues each
 *  ticket, so none can be derived from an Idempotency-Key.
 */
#include "gateway.h"

static void s_counted (order_t *order)
{
    int64_t count = 0;
    cw_count (&order->call.result, &count);
    if (order->call.status == CW_OK)
        exchange_write_json ((exchange_t *) order,
                             json_pack ("{s:I}", "count", (json_int_t) count));
    exchange_show_text (&order->task);
}

void count_begin (exchange_t *self)
{
    exchange_fill_order (self);
    self->order.call.op = CW_ADD;
    self->order.done = s_counted;
    multiplexer_start (self->gateway->multiplexer, &self->order);
}
