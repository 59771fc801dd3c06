/*  many.c - cw_many: a batch of calls, pipelined to one node at a time.
 *
 *  The calls wait in a queue. In its turn, a node gets a window of calls and replies in any order.
 *  Calls without a final reply return to the end of the queue. The turn ends when the node has
 *  refused all remaining calls, stops replying, or disconnects. The nodes take turns until the
 *  time-out, which restarts with each completed call. A write keeps its put_id, so retries add no
 *  siblings.
 */
#include <assert.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "data.h"
#include "value_limit.h"
#include "envelope.h"
#include "greeting.h"
#include "messages/memory.h"
#include "node_order.h"

#define MANY_IN_FLIGHT 256u
#define MANY_IN_FLIGHT_BYTES (4u << 20) /* may be exceeded by one call */
#define MANY_ANSWER_BYTES (1u << 20)    /* assumed size of a get's reply, at first */
/*  Pause after a round of all nodes that completed no call; it doubles. */
#define MANY_PAUSE_MS 20u
#define MANY_PAUSE_MS_MOST 500u

typedef struct {
    uint8_t put_id[CW_PUT_ID_BYTES];
    uint8_t id[LINK_ID_BYTES]; /* of the last try */
    unsigned turn;             /* turn of the last try */
    uint64_t sent_ms;          /* time of the last try */
    uint64_t bytes;            /* size of the request and its expected reply */
    bool settled;
    bool sent;
    bool doubtful; /* a try of this write has an unknown outcome */
} state_t;

typedef struct {
    cw_client_t *client;
    cw_call_t *calls;
    const cw_call_options_t *with; /* NULL, or one for each call: see s_more */
    state_t *states;               /* of each call */
    size_t count;
    size_t left;                   /* not settled */
    size_t *waiting;               /* circular queue of `count` places: indexes of calls to send */
    size_t first, waiting_count;   /* its occupied part */
    size_t flying[MANY_IN_FLIGHT]; /* indexes of the calls in flight */
    size_t flying_count;
    uint64_t flying_bytes;
    uint64_t answer_bytes; /* expected size of a get's reply, from recent replies */
    size_t window;         /* limit of calls in flight; shrinks on overload or disconnection */
    unsigned turn;
    bool slow;         /* a node timed out in this round, so the next round allows more time */
    bool doubt;        /* a write's outcome became unknown in this round */
    bool large;        /* some values are so large that a node may disconnect */
    uint64_t until_ms; /* deadline; each completed call extends it */
    uint64_t reply_timeout_ms;        /* time-out for the next reply */
    char message[CALL_MESSAGE_CHARS]; /* the reason of the last refusal */
} many_t;

/*  The size of cw_call_options_t in the first release that has it. */
#define MANY_OPTIONS_BYTES (offsetof (cw_call_options_t, fields) + sizeof (cw_fields_t *))

/*  The further options of a call. The caller's elements may have the size of another release. */
static cw_call_options_t s_more (const many_t *self, size_t index)
{
    cw_call_options_t more = {0};
    size_t size = self->with ? self->with->size : 0;
    if (size >= MANY_OPTIONS_BYTES)
        memcpy (&more, (const char *) self->with + index * size,
                size < sizeof more ? size : sizeof more);
    return more;
}

static void s_settle (many_t *self, size_t index, cw_status_t status)
{
    bool doubt = self->states[index].doubtful && call_leaves_doubt (status);
    self->calls[index].status = doubt ? CW_UNKNOWN : status;
    self->states[index].settled = true;
    self->left--;
    self->until_ms = clock_now_ms () + (uint64_t) self->client->timeout_ms;
}

/*  The time `ms` from now, capped at the deadline. */
static uint64_t s_until (const many_t *self, uint64_t ms)
{
    uint64_t then_ms = clock_now_ms () + ms;
    return then_ms < self->until_ms ? then_ms : self->until_ms;
}

static void s_enqueue (many_t *self, size_t index)
{
    self->waiting[(self->first + self->waiting_count++) % self->count] = index;
}

static uint64_t s_bytes (const many_t *self, const cw_call_t *call)
{
    uint64_t answer_bytes = call->op == CW_GET ? self->answer_bytes : 0;
    return call->value.size + call->options.context.size + answer_bytes;
}

/*  Sends the call's request; false when there is no connection. */
static bool s_send (many_t *self, link_t *link, size_t index)
{
    state_t *state = &self->states[index];
    data_request_t prepared;
    buffer_t buffer;
    const cw_call_options_t more = s_more (self, index);
    data_request_init (&prepared, &self->calls[index]);
    data_request_add_options (&prepared, &more);
    request_t *request = &prepared.call.request;
    envelope_id (self->client, request, state->id);
    state->sent_ms = clock_now_ms ();
    envelope_limit (request, prepared.call.write, link, state->sent_ms,
                    state->sent_ms + self->reply_timeout_ms);
    buffer_init (&buffer, LIMIT_PEER_FRAME_BYTES);
    bool gone =
        codec_encode (&request_schema, request, &buffer) || link_send (link, buffer_view (&buffer));
    buffer_clear (&buffer);
    if (gone)
        return false;
    self->client->traffic.resends += state->sent;
    state->sent = true;
    state->turn = self->turn;
    self->flying[self->flying_count++] = index;
    state->bytes = s_bytes (self, &self->calls[index]);
    self->flying_bytes += state->bytes;
    return true;
}

/*  Fills the window with calls not yet sent in this turn. Returns false without a connection. */
static bool s_fill (many_t *self, link_t *link, uint64_t most_bytes)
{
    while (self->waiting_count > 0 && self->flying_count < self->window &&
           self->flying_bytes < MANY_IN_FLIGHT_BYTES) {
        size_t index = self->waiting[self->first];
        if (self->states[index].turn == self->turn)
            return true;
        if (self->calls[index].value.size > most_bytes) {
            value_limit_explain (self->message, self->calls[index].value.size, most_bytes);
            s_settle (self, index, CW_TOO_LARGE);
        } else if (!s_send (self, link, index))
            return false;
        self->first = (self->first + 1) % self->count;
        self->waiting_count--;
    }
    return true;
}

/*  Removes a call from those in flight, and returns its index. */
static size_t s_remove_in_flight (many_t *self, size_t place)
{
    size_t index = self->flying[place];
    self->flying[place] = self->flying[--self->flying_count];
    self->flying_bytes -= self->states[index].bytes;
    return index;
}

/*  Finds a reply's call among those in flight. Returns flying_count for an abandoned try. */
static size_t s_find (const many_t *self, bytes_t frame)
{
    error_reply_t head;
    size_t place = 0;
    if (codec_decode (&error_reply_schema, frame, &head, NULL))
        return self->flying_count;
    while (place < self->flying_count &&
           !bytes_equal (head.id, bytes_view (self->states[self->flying[place]].id, LINK_ID_BYTES)))
        place++;
    codec_clear (&error_reply_schema, &head);
    return place;
}

/*  Handles the reply to a call in flight. */
static void s_take (many_t *self, link_t *link, size_t place, bytes_t frame)
{
    size_t index = s_remove_in_flight (self, place);
    cw_call_t *call = &self->calls[index];
    char message[CALL_MESSAGE_CHARS];
    data_request_t prepared;
    data_request_init (&prepared, call);
    prepared.call.frame = frame;
    call->status = call_read (&prepared.call, message, prepared.check);
    if (prepared.call.clock_ms > 0)
        link_set_clock (link, prepared.call.clock_ms, self->states[index].sent_ms);
    if (call->status == CW_OK || call->status == CW_NOT_FOUND) {
        if (call->op == CW_GET)
            self->answer_bytes = (3 * self->answer_bytes + frame.size) / 4;
        cw_result_clear (&call->result); /* not earlier: the options may point into it */
        cw_fields_t *fields = s_more (self, index).fields;
        if (fields)
            data_deliver_fields (&prepared, fields);
        data_deliver (&prepared, &call->result);
        self->window += self->window < MANY_IN_FLIGHT;
    } else {
        bytes_clear (&prepared.call.frame);
        memcpy (self->message, message, sizeof message);
    }
    if (call->status == CW_OVERLOADED && self->window > 1)
        self->window /= 2;
    self->states[index].doubtful |= call->status == CW_UNKNOWN;
    self->slow |= call->status == CW_UNKNOWN || call->status == CW_TIMEOUT;
    if (call_settles (call->status, prepared.call.write))
        s_settle (self, index, call->status);
    else
        s_enqueue (self, index);
}

/*  Waits for a reply to a call in flight. Returns false if none arrives. */
static bool s_listen (many_t *self, link_t *link)
{
    cw_traffic_t *traffic = &self->client->traffic;
    uint64_t deadline_ms = s_until (self, self->reply_timeout_ms);
    bytes_t frame;
    while (link_next (link, deadline_ms, &frame, &traffic->late, &traffic->refused) ==
           LINK_ANSWERED) {
        size_t place = s_find (self, frame);
        if (place < self->flying_count) {
            s_take (self, link, place, frame);
            return true;
        }
        traffic->late++;
        bytes_clear (&frame);
        if (clock_now_ms () >= deadline_ms) /* a flood of other messages must not extend the wait */
            return false;
    }
    return false;
}

/*  Sends the queued calls to one node, and handles the replies. */
static void s_turn (many_t *self, size_t node)
{
    link_t *link = &self->client->links[node];
    uint64_t connect_ms =
        self->client->given < 2 ? self->until_ms : s_until (self, CALL_CONNECT_MS);
    self->turn++;
    self->doubt = false;
    node_order_tried (self->client, node);
    if (link_wait_connected (link, connect_ms))
        return;
    uint64_t reply_ms = s_until (self, self->reply_timeout_ms);
    if (self->client->greets && greeting_is_due (link) &&
        !greeting_exchange (self->client, link, reply_ms)) {
        self->slow = true;
        return;
    }
    uint64_t most_bytes = self->large ? value_limit_get (self->client, node, reply_ms) : UINT64_MAX;
    bool there = s_fill (self, link, most_bytes);
    while (there && self->flying_count > 0)
        there = s_listen (self, link) && s_fill (self, link, most_bytes);
    if (link_number (link) != 0)
        self->slow |= self->flying_count > 0;
    else if (self->flying_count > 0) /* the same window could overload the node again */
        self->window = (self->flying_count + 1) / 2;
    while (self->flying_count > 0) { /* they had no answer */
        size_t index = s_remove_in_flight (self, 0);
        if (self->calls[index].op != CW_GET)
            self->doubt = self->states[index].doubtful = true;
        s_enqueue (self, index);
    }
}

/*  Clears the call's fields, and validates the call. */
static cw_status_t s_prepare (many_t *self, size_t index)
{
    const cw_call_options_t more = s_more (self, index);
    if (more.fields)
        cw_fields_clear (more.fields);
    if (self->with && self->with->size < MANY_OPTIONS_BYTES)
        return call_fail (self->client, CW_BAD_REQUEST,
                          "set with[0].size to sizeof (cw_call_options_t)");
    cw_status_t status = data_check (self->client, &self->calls[index]);
    return status != CW_OK ? status
                           : data_check_options (self->client, self->calls[index].op, &more);
}

/*  Prepares the calls. Invalid calls fail at once. */
static void s_begin (many_t *self)
{
    for (size_t i = 0; i < self->count; i++) {
        cw_call_t *call = &self->calls[i];
        cw_status_t status = s_prepare (self, i);
        call->status = CW_NO_NODE;
        if (status != CW_OK) {
            snprintf (self->message, sizeof self->message, "%.*s", (int) sizeof self->message - 1,
                      self->client->error);
            s_settle (self, i, status);
        } else
            s_enqueue (self, i);
        self->large |= call->op == CW_PUT && call->value.size >= VALUE_LIMIT_LEAST_BYTES;
        if (call->op != CW_GET && !call->options.put_id) {
            cw_put_id (self->states[i].put_id);
            call->options.put_id = self->states[i].put_id;
        }
    }
}

/*  Gives each node a turn, until all calls are complete or the time-out passes without progress. */
static void s_go_round (many_t *self)
{
    cw_client_t *client = self->client;
    uint64_t pause_ms = MANY_PAUSE_MS;
    size_t node = node_order_first (client, clock_now_ms ()), idle = 0;
    while (self->left > 0 && clock_now_ms () < self->until_ms) {
        size_t left = self->left;
        s_turn (self, node);
        if (self->doubt) /* retry at the same node, which knows the put_ids */
            s_turn (self, node);
        if (self->left == 0) {
            node_order_served (client, node);
            return;
        }
        idle = self->left < left ? 0 : idle + 1;
        if (idle == 0)
            pause_ms = MANY_PAUSE_MS;
        else if (idle % client->given == 0) {
            if (self->slow && self->reply_timeout_ms < (uint64_t) client->timeout_ms)
                self->reply_timeout_ms *= 2;
            self->slow = false;
            uint64_t now_ms = clock_now_ms (), then_ms = s_until (self, pause_ms);
            poll (NULL, 0, then_ms > now_ms ? (int) (then_ms - now_ms) : 0);
            pause_ms = pause_ms < MANY_PAUSE_MS_MOST ? 2 * pause_ms : pause_ms;
        }
        node_order_failed (client, node, clock_now_ms ());
        if (client->given > 1)
            node_order_log (client, node, "it has not settled all calls");
        node = node_order_next (client, node, clock_now_ms ());
        client->traffic.failovers++;
    }
}

/*  Sets each call's final status, and returns the number of failures. */
static size_t s_end (many_t *self)
{
    size_t failed = 0;
    cw_status_t last = CW_OK;
    for (size_t i = 0; i < self->count; i++) {
        cw_call_t *call = &self->calls[i];
        const state_t *state = &self->states[i];
        if (call->options.put_id == state->put_id)
            call->options.put_id = NULL;
        if (!state->settled && state->doubtful)
            call->status = CW_UNKNOWN;
        else if (!state->settled && state->sent && call->status == CW_NO_NODE)
            call->status = CW_TIMEOUT;
        if (call->status == CW_OK || call->status == CW_NOT_FOUND)
            continue;
        data_fail (&call->result);
        last = call->status;
        failed++;
    }
    self->client->error[0] = 0;
    if (failed)
        call_fail (self->client, last, "%zu of %zu calls failed, the last one as %s%s%s", failed,
                   self->count, cw_status_name (last),
                   self->message[0] ? "; the last refusal: " : "", self->message);
    return failed;
}

size_t cw_many (cw_client_t *self, cw_call_t *calls, size_t count)
{
    return cw_many_with (self, calls, NULL, count);
}

size_t cw_many_with (cw_client_t *self, cw_call_t *calls, const cw_call_options_t *with,
                     size_t count)
{
    assert (self && (calls || count == 0));
    call_begin (self);
    size_t shares = 1 + (self->given < CALL_SHARES ? self->given : CALL_SHARES);
    many_t many = {.client = self,
                   .calls = calls,
                   .with = with,
                   .count = count,
                   .left = count,
                   .window = MANY_IN_FLIGHT,
                   .answer_bytes = MANY_ANSWER_BYTES};
    many.states = memory_new (count, sizeof *many.states);
    many.waiting = memory_new (count, sizeof *many.waiting);
    many.reply_timeout_ms = 1 + (uint64_t) self->timeout_ms / shares;
    if (self->given > 1 && many.reply_timeout_ms > CALL_TRY_MS)
        many.reply_timeout_ms = CALL_TRY_MS;
    self->traffic.requests += count;
    self->reach = self->given;
    s_begin (&many);
    /* The time-out starts here: preparing a million calls takes long on a busy machine. */
    many.until_ms = clock_now_ms () + (uint64_t) self->timeout_ms;
    s_go_round (&many);
    size_t failed = s_end (&many);
    free (many.waiting);
    free (many.states);
    return failed;
}
