/*  multiplexer.c - see multiplexer.h. */
#include "multiplexer.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

#include "client/value_limit.h"
#include "messages/memory.h"
#include "tools/cli/connect.h"

enum { SMALL, LARGE, SIZES };

struct multiplexer {
    cw_client_t *clients[SIZES];
    dispatcher_t *dispatchers[SIZES];
};

static order_t *s_order (dispatch_t *job)
{
    return (order_t *) (void *) ((char *) job - offsetof (order_t, job));
}

static void s_prepare (void *argument, dispatch_t *job, data_request_t *prepared)
{
    (void) argument;
    const order_t *order = s_order (job);
    cw_call_options_t more = order->with;
    bool reads = order->call.op == CW_GET;
    if (reads)
        more = (cw_call_options_t){.field = order->fields ? (cw_bytes_t){0} : more.field,
                                   .times = more.times || more.keep_ttl,
                                   .newest = more.newest,
                                   .decided = more.decided};
    data_request_init (prepared, &order->call);
    if (order->request)
        prepared->call.request = *order->request;
    if (order->quorum)
        GIVE (request, &prepared->call.request, quorum, bytes_text (order->quorum));
    if (reads && order->whole) {
        GIVE (request, &prepared->call.request, whole, true);
        prepared->call.check = NULL; /* the reply has no values */
        return;
    }
    if (reads && order->fields)
        GIVE (request, &prepared->call.request, fields, true);
    data_request_add_options (prepared, &more);
}

multiplexer_t *multiplexer_new (const options_t *options)
{
    multiplexer_t *self = memory_new (1, sizeof *self);
    for (int i = 0; i < SIZES; i++) {
        self->clients[i] = connect_cluster (options);
        assert (self->clients[i]); /* the worker pool has already created one */
        self->dispatchers[i] =
            dispatcher_new (self->clients[i], &(dispatcher_options_t){.prepare = s_prepare});
    }
    return self;
}

void multiplexer_destroy (multiplexer_t **self_p)
{
    multiplexer_t *self = *self_p;
    for (int i = 0; self && i < SIZES; i++) {
        dispatcher_destroy (&self->dispatchers[i]);
        cw_destroy (&self->clients[i]);
    }
    free (self);
    *self_p = NULL;
}

void multiplexer_start (multiplexer_t *self, order_t *order)
{
    order->job = (dispatch_t){.timeout_ms = (uint32_t) order->call.options.timeout_ms,
                              .replace = order->call.op == CW_GET ? NULL : order->replace};
    uint64_t bytes = order->request ? value_limit_bytes (order->request) : order->call.value.size;
    int size = bytes < VALUE_LIMIT_LEAST_BYTES ? SMALL : LARGE;
    dispatcher_start (self->dispatchers[size], &order->job);
}

size_t multiplexer_poll (const multiplexer_t *self, struct pollfd *items)
{
    size_t count = dispatcher_poll (self->dispatchers[SMALL], items);
    return count + dispatcher_poll (self->dispatchers[LARGE], items + count);
}

uint64_t multiplexer_connection (const multiplexer_t *self, size_t item)
{
    size_t nodes = call_count_links (self->clients[SMALL]);
    return call_connection (self->clients[item / nodes], item % nodes);
}

void multiplexer_cork (multiplexer_t *self, bool corked)
{
    dispatcher_cork (self->dispatchers[SMALL], corked);
}

long multiplexer_wait_ms (const multiplexer_t *self, long most_ms)
{
    uint64_t now_ms = clock_now_ms ();
    for (int i = 0; self && i < SIZES; i++) {
        uint64_t due_ms = dispatcher_due_ms (self->dispatchers[i]);
        if (due_ms < now_ms + (uint64_t) most_ms)
            most_ms = due_ms > now_ms ? (long) (due_ms - now_ms) : 0;
    }
    return most_ms;
}

void multiplexer_work (multiplexer_t *self, const struct pollfd *items)
{
    dispatch_outcome_t outcome;
    for (int i = 0; i < SIZES; items += call_count_links (self->clients[i++])) {
        dispatcher_wake (self->dispatchers[i], items);
        for (dispatch_t *job; (job = dispatcher_next (self->dispatchers[i], &outcome));) {
            order_t *order = s_order (job);
            order->call.status = outcome.status;
            order->why[0] = 0;
            if (outcome.message[0])
                snprintf (order->why, sizeof order->why, "%s", outcome.message);
            order->decoded = outcome.decoded;
            if (!order->request)
                data_conclude (outcome.decoded, &order->call.result, NULL);
            order->done (order);
        }
    }
}
