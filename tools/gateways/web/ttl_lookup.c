/*  ttl_lookup.c - see ttl_lookup.h. */
#include "ttl_lookup.h"

#include <stdlib.h>

#include "client/blocking.h"
#include "client/data.h"
#include "core/key/key_expiry.h"
#include "core/key/view.h"
#include "tools/common/print.h"

static json_t *s_list (const object_t *object, uint64_t now_ms)
{
    json_t *list = json_array ();
    if (object_ends (object) == UINT64_MAX && key_expiry_first (object) == UINT64_MAX)
        return list;
    view_items_t all = view_items (object, now_ms);
    for (const view_item_t *item = all.items; item < all.items + all.count; item++) {
        uint64_t until_ms = view_item_until (item);
        if (item->is_counter)
            continue;
        uint8_t room[NUMBER_TEXT_BYTES];
        bytes_t value = view_item_show (view_items_of (all, item->field), item, room);
        json_t *ttl = until_ms < UINT64_MAX
                          ? json_integer ((json_int_t) ((until_ms - now_ms + 999) / 1000))
                          : NULL;
        json_array_append_new (list,
                               json_pack ("{s:o,s:o,s:o?}", "field", print_json_bytes (item->field),
                                          "value", print_json_bytes (value), "ttl", ttl));
    }
    free (all.items);
    return list;
}

static json_t *s_lifetime (const object_t *object, uint64_t now_ms)
{
    uint64_t ends_ms = key_expiry_time (object);
    bool ends = ends_ms > now_ms && ends_ms < UINT64_MAX;
    return json_pack ("{s:o?}", "ends", ends ? json_integer ((json_int_t) ends_ms) : NULL);
}

/*  Reads the key's state, and responds with its description. It runs in a worker thread. */
static void s_run (task_t *task, cw_client_t *client,
                   json_t *(*describe) (const object_t *object, uint64_t now_ms))
{
    exchange_t *exchange = (exchange_t *) task;
    cw_call_t *call = &exchange->order.call;
    data_request_t prepared;
    data_request_init (&prepared, call);
    GIVE (request, &prepared.call.request, whole, true);
    prepared.call.check = NULL; /* the reply has no values */
    call->status = blocking_call (client, &prepared.call);
    if (call->status == CW_OK || call->status == CW_NOT_FOUND) {
        object_t object;
        if (object_decode (prepared.reply.got.object, &object))
            call->status = call_fail (client, CW_INTERNAL, "the key's state is malformed");
        else {
            call->status = CW_OK;
            exchange_write_json (exchange, describe (&object, prepared.reply.got.now));
            object_clear (&object);
        }
        data_conclude (&prepared, NULL, NULL);
    }
    multiplexer_keep_error (&exchange->order, client);
}

static void s_run_list (task_t *task, cw_client_t *client)
{
    s_run (task, client, s_list);
}

static void s_run_lifetime (task_t *task, cw_client_t *client)
{
    s_run (task, client, s_lifetime);
}

static void s_begin (exchange_t *exchange, task_t task)
{
    exchange_fill_order (exchange);
    exchange->order.call.op = CW_GET;
    exchange->order.task = task;
    workers_submit (exchange->gateway->workers, &exchange->order.task);
}

void expiry_begin (exchange_t *exchange)
{
    s_begin (exchange, (task_t){.run = s_run_list, .done = exchange_show_text});
}

void lifetime_lookup_begin (exchange_t *exchange)
{
    s_begin (exchange, (task_t){.run = s_run_lifetime, .done = exchange_show_text});
}
