/*  multiplexer.c - see multiplexer.h. */
#include "multiplexer.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client/data.h"
#include "client/envelope.h"
#include "client/greeting.h"
#include "client/value_limit.h"
#include "client/node_order.h"
#include "messages/memory.h"
#include "tools/cli/connect.h"

/*  A try gets half of the time-out, and at most this. The rest is for retries. */
#define MULTIPLEXER_TRY_MS 1000u
/*  Between two scans for timed-out requests. */
#define MULTIPLEXER_LOOK_MS 20u

typedef struct {
    order_t *order; /* NULL: it is free */
    uint32_t turn;
    uint64_t until_ms;
    uint64_t connection;
} place_t;

struct multiplexer {
    workers_t *workers;
    cw_client_t *client; /* provides the links and their health; it makes no calls */
    buffer_t buffer;
    uint64_t looked_ms;
    size_t free_count;
    uint32_t free[LIMIT_HTTP_CONNECTIONS_COUNT]; /* places without an order */
    place_t places[LIMIT_HTTP_CONNECTIONS_COUNT];
};

multiplexer_t *multiplexer_new (const options_t *options, workers_t *workers)
{
    multiplexer_t *self = memory_new (1, sizeof *self);
    self->workers = workers;
    self->client = connect_cluster (options);
    assert (self->client); /* the worker pool has already created one */
    buffer_init (&self->buffer, LIMIT_PEER_FRAME_BYTES);
    self->free_count = LIMIT_HTTP_CONNECTIONS_COUNT;
    for (uint32_t i = 0; i < LIMIT_HTTP_CONNECTIONS_COUNT; i++)
        self->free[i] = LIMIT_HTTP_CONNECTIONS_COUNT - 1 - i;
    link_connected (&self->client->links[0]); /* begins to connect */
    return self;
}

void multiplexer_destroy (multiplexer_t **self_p)
{
    multiplexer_t *self = *self_p;
    if (!self)
        return;
    cw_destroy (&self->client);
    buffer_clear (&self->buffer);
    free (self);
    *self_p = NULL;
}

/* ---- fallback to a worker thread ---- */

static cw_status_t s_ask_get (cw_client_t *client, order_t *order)
{
    cw_call_t *call = &order->call;
    cw_fields_t fields = {0}; /* the reply has them too */
    const cw_get_options_t with = {
        .size = sizeof with, .field = order->field, .fields = order->fields ? &fields : NULL};
    cw_status_t status =
        cw_get_with (client, call->key.data, call->key.size, &call->options, &with, &call->result);
    cw_fields_clear (&fields);
    return status;
}

static cw_status_t s_ask (cw_client_t *client, order_t *order)
{
    cw_call_t *call = &order->call;
    const cw_put_options_t put = {.size = sizeof put, .ttl = order->ttl, .field = order->field};
    const cw_delete_options_t gone = {.size = sizeof gone, .field = order->field};
    const cw_bytes_t *key = &call->key, *value = &call->value;
    switch (call->op) {
    case CW_GET: return s_ask_get (client, order);
    case CW_PUT:
        return cw_put_with (client, key->data, key->size, value->size ? value->data : "",
                            value->size, &call->options, &put, &call->result);
    case CW_DELETE:
        return cw_delete_with (client, key->data, key->size, &call->options, &gone, &call->result);
    }
    return CW_BAD_REQUEST;
}

static void s_run (task_t *task, cw_client_t *client)
{
    order_t *self = (order_t *) task;
    cw_call_t *call = &self->call;
    int timeout_ms = call->options.timeout_ms;
    uint64_t now_ms = clock_now_ms (), until_ms = self->began_ms + (uint64_t) timeout_ms;
    if (now_ms < until_ms) {
        call->options.timeout_ms = (int) (until_ms - now_ms);
        call->status = s_ask (client, self);
        call->options.timeout_ms = timeout_ms;
        snprintf (self->why, sizeof self->why, "%s", cw_error (client));
    } else if (self->silent) {
        call->status = CW_TIMEOUT;
        snprintf (self->why, sizeof self->why, "no node answered within %d ms", timeout_ms);
    } else {
        call->status = CW_OVERLOADED;
        snprintf (self->why, sizeof self->why,
                  "too many requests wait here for nodes that are slow or away");
    }
    if (self->doubtful && call_leaves_doubt (call->status)) {
        call->status = CW_UNKNOWN;
        snprintf (self->why, sizeof self->why, "it was sent, and no node has said what came of it");
    }
}

static void s_done (task_t *task)
{
    order_t *self = (order_t *) task;
    self->done (self);
}

static void s_pass_on (multiplexer_t *self, order_t *order)
{
    order->task = (task_t){.run = s_run, .done = s_done};
    workers_submit (self->workers, &order->task);
}

/* ---- sending ---- */

/*  Returns -1 if a worker thread must send it. */
static int s_send (multiplexer_t *self, order_t *order)
{
    cw_client_t *client = self->client;
    uint64_t now_ms = clock_now_ms ();
    order->began_ms = order->sent_ms = now_ms;
    order->node = node_order_first (client, now_ms);
    link_t *link = &client->links[order->node];
    if (!self->free_count || order->call.value.size >= VALUE_LIMIT_LEAST_BYTES ||
        !link_connected (link) || data_check (client, &order->call) != CW_OK)
        return -1;
    if (order->call.op != CW_GET && greeting_is_due (link)) {
        greeting_send (link);
        return -1;
    }
    uint32_t number = self->free[self->free_count - 1];
    place_t *place = &self->places[number];
    uint64_t try_ms = 1 + (uint64_t) order->call.options.timeout_ms / 2;
    place->until_ms = now_ms + (try_ms < MULTIPLEXER_TRY_MS ? try_ms : MULTIPLEXER_TRY_MS);
    place->connection = link_number (link);
    data_request_t prepared;
    uint8_t id[LINK_ID_BYTES] = {0xc4, 8}; /* a MessagePack bin */
    bytes_write_number (id + 2, ++place->turn, 4);
    bytes_write_number (id + 6, number, 4);
    data_request_init (&prepared, &order->call);
    request_t *request = &prepared.call.request;
    GIVE (request, request, id, bytes_view (id, sizeof id));
    if (order->call.op == CW_PUT && order->ttl > 0)
        GIVE (request, request, ttl, order->ttl);
    if (order->field.size > 0)
        GIVE (request, request, field, bytes_view (order->field.data, order->field.size));
    if (order->call.op == CW_GET && order->fields)
        GIVE (request, request, fields, true);
    envelope_limit (request, prepared.call.write, link, now_ms, place->until_ms);
    buffer_trim (&self->buffer);
    if (codec_encode (&request_schema, request, &self->buffer) ||
        link_send (link, buffer_view (&self->buffer)))
        return -1;
    place->order = order;
    self->free_count--;
    return 0;
}

void multiplexer_start (multiplexer_t *self, order_t *order)
{
    order->silent = order->doubtful = false;
    order->why[0] = 0;
    if (s_send (self, order))
        s_pass_on (self, order);
}

/* ---- receiving ---- */

static order_t *s_land (multiplexer_t *self, place_t *place)
{
    order_t *order = place->order;
    place->order = NULL;
    self->free[self->free_count++] = (uint32_t) (place - self->places);
    return order;
}

/*  The place whose current order this reply belongs to, or NULL. */
static place_t *s_find (multiplexer_t *self, bytes_t frame)
{
    error_reply_t head;
    if (codec_decode (&error_reply_schema, frame, &head, NULL))
        return NULL;
    place_t *place = NULL;
    if (head.id.size == LINK_ID_BYTES && head.id.data[0] == 0xc4) {
        uint64_t number = bytes_read_number (head.id.data + 6, 4);
        if (number < LIMIT_HTTP_CONNECTIONS_COUNT && self->places[number].order &&
            self->places[number].turn == bytes_read_number (head.id.data + 2, 4))
            place = &self->places[number];
    }
    codec_clear (&error_reply_schema, &head);
    return place;
}

/*  Whether a retry may get another status. After an immediate refusal, only another node can
 *  help. */
static bool s_goes_on (const multiplexer_t *self, cw_status_t status, bool write)
{
    bool others = self->client->given > 1;
    return !call_settles (status, write) &&
           (others || status == CW_TIMEOUT || status == CW_UNKNOWN);
}

static void s_take (multiplexer_t *self, size_t node, bytes_t frame)
{
    place_t *place = s_find (self, frame);
    if (!place) { /* the reply to a greeting, or to an abandoned try */
        greeting_take (&self->client->links[node], frame);
        return;
    }
    order_t *order = s_land (self, place);
    cw_call_t *call = &order->call;
    char message[CALL_MESSAGE_CHARS] = "";
    data_request_t prepared;
    data_request_init (&prepared, call);
    prepared.call.frame = bytes_copy (frame.data, frame.size);
    call->status = call_read (&prepared.call, message, prepared.check);
    if (prepared.call.clock_ms > 0)
        link_set_clock (&self->client->links[node], prepared.call.clock_ms, order->sent_ms);
    if (call->status == CW_OK || call->status == CW_NOT_FOUND) {
        node_order_served (self->client, node);
        cw_result_clear (&call->result); /* not earlier: the options may point into it */
        data_deliver (&prepared, &call->result);
        order->done (order);
        return;
    }
    bytes_clear (&prepared.call.frame);
    snprintf (order->why, sizeof order->why, "%.*s", (int) sizeof order->why - 1, message);
    if (!s_goes_on (self, call->status, prepared.call.write)) {
        data_fail (&call->result);
        order->done (order);
        return;
    }
    order->doubtful =
        prepared.call.write && (call->status == CW_UNKNOWN || call->status == CW_INTERNAL);
    node_order_failed (self->client, node, clock_now_ms ());
    s_pass_on (self, order);
}

/*  Handles the orders that timed out or lost their connection. */
static void s_look (multiplexer_t *self, uint64_t now_ms)
{
    self->looked_ms = now_ms;
    for (size_t i = 0; i < LIMIT_HTTP_CONNECTIONS_COUNT; i++) {
        place_t *place = &self->places[i];
        if (!place->order)
            continue;
        size_t node = place->order->node;
        if (now_ms < place->until_ms &&
            link_number (&self->client->links[node]) == place->connection)
            continue;
        if (!node_order_is_avoided (self->client, node, now_ms)) /* count one failure */
            node_order_failed (self->client, node, now_ms);
        order_t *order = s_land (self, place);
        order->silent = true;
        order->doubtful = order->call.op != CW_GET;
        s_pass_on (self, order);
    }
}

size_t multiplexer_poll (const multiplexer_t *self, struct pollfd *items)
{
    for (size_t i = 0; i < self->client->given; i++)
        items[i] = link_pollfd (&self->client->links[i]);
    return self->client->given;
}

void multiplexer_work (multiplexer_t *self)
{
    cw_client_t *client = self->client;
    bytes_t frame;
    for (size_t i = 0; i < client->given; i++) {
        link_t *link = &client->links[i];
        if (link_pollfd (link).fd < 0)
            continue;
        zmtp_process (link->zmtp);
        int got;
        while ((got = zmtp_receive (link->zmtp, &frame)) != 0)
            if (got > 0)
                s_take (self, i, frame);
    }
    uint64_t now_ms = clock_now_ms ();
    if (now_ms < self->looked_ms + MULTIPLEXER_LOOK_MS)
        return;
    link_connected (&client->links[node_order_first (client, now_ms)]); /* advances connecting */
    s_look (self, now_ms);
}
