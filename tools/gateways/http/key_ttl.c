/*  key_ttl.c - /ttl/KEY: the end of a key. GET is `ttl`, PUT `expire`, and DELETE `persist`. */
#include "gateway.h"

static json_t *s_describe (const cw_result_t *result)
{
    cw_times_t times = {0};
    cw_times (result, &times);
    json_t *json = times.ends
                       ? json_pack ("{s:I,s:I}", "ttl", (json_int_t) ((times.ttl_ms + 999) / 1000),
                                    "ends", (json_int_t) times.ends)
                       : json_pack ("{s:n,s:n}", "ttl", "ends");
    cw_times_clear (&times);
    return json;
}

static void s_done (order_t *order)
{
    exchange_t *self = (exchange_t *) order;
    if (order->call.result.stale)
        exchange_fail (self, CW_UNAVAILABLE, EXCHANGE_STALE);
    else if (order->call.status != CW_OK)
        exchange_fail (self, order->call.status, order->why);
    else if (self->writes)
        exchange_answer (self, MHD_HTTP_NO_CONTENT, NULL, "", 0);
    else
        exchange_answer_json (self, MHD_HTTP_OK, s_describe (&order->call.result));
}

void ttl_begin (exchange_t *self)
{
    cw_call_t *call = &self->order.call;
    exchange_fill_order (self);
    call->op = self->removes ? CW_PERSIST : self->writes ? CW_EXPIRE : CW_TTL;
    if (call->op == CW_EXPIRE && !self->order.with.ttl)
        input_refuse (&self->input, "the parameter ttl is missing; give seconds, as in ?ttl=1800");
    if (exchange_is_refused (self))
        return;
    cw_put_id (self->put_id);
    call->options.put_id = self->put_id;
    self->order.done = s_done;
    multiplexer_start (self->gateway->multiplexer, &self->order);
}
