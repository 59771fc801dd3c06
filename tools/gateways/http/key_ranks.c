/*  key_ranks.c - GET /top/KEY and GET /rank/KEY: cw_top and cw_rank, in a worker thread. */
#include "gateway.h"
#include "tools/common/top_json.h"

#define TOP_COUNT 10 /* without `limit` */

static cw_status_t s_read_top (exchange_t *self, cw_client_t *client)
{
    cw_top_t top = {0};
    size_t count = (size_t) input_number (&self->input, "limit", TOP_COUNT);
    cw_status_t status =
        cw_top (client, self->key.data, self->key.size, count, &self->order.call.options, &top);
    exchange_write_json (self, top_json_new (&top));
    cw_top_clear (&top);
    return status;
}

static cw_status_t s_read_rank (exchange_t *self, cw_client_t *client)
{
    size_t rank;
    bytes_t name = input_bytes (&self->input, "name");
    cw_status_t status = cw_rank (client, self->key.data, self->key.size, name.data, name.size,
                                  &self->order.call.options, &rank);
    exchange_write_json (self, json_pack ("{s:I}", "rank", (json_int_t) rank));
    return status;
}

static void s_run (task_t *task, cw_client_t *client)
{
    exchange_t *self = (exchange_t *) task;
    if (exchange_is_abandoned (self)) {
        exchange_note_late (self);
        return;
    }
    self->order.call.status = (self->input.on & ON_TOP ? s_read_top : s_read_rank) (self, client);
    multiplexer_keep_error (&self->order, client);
}

void ranks_begin (exchange_t *self)
{
    if ((self->input.on & ON_RANK) && !input_has (&self->input, "name"))
        input_refuse (&self->input,
                      "the parameter name is missing; give a field or a member, as in ?name=Emma");
    if (exchange_is_refused (self))
        return;
    exchange_fill_order (self);
    exchange_submit (self, self->gateway->workers,
                     (task_t){.run = s_run, .done = exchange_show_text});
}
