/*  pipeline.c - see pipeline.h. */
#include "pipeline.h"

#include <assert.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client/envelope.h"
#include "client/greeting.h"
#include "command.h"
#include "messages/memory.h"

#define REQUEST_BYTES (LIMIT_VALUE_BYTES + LIMIT_CONTEXT_BYTES + 65536u)
#define LOOK_US 20000u    /* between two scans for overdue requests */
#define AGAIN_US 100000u  /* until a refused request is sent again */
#define AVOID_US 1000000u /* a failed connection is avoided this long */
#define GRACE_US 100000u  /* added to the node's time-out before a try is abandoned */
#define READ_COUNT 64u    /* replies read from one connection before the next one's turn */

typedef enum {
    PLACE_FREE,
    PLACE_DUE,
    PLACE_HELD, /* a write waits for the answer to its connection's greeting */
    PLACE_FLYING
} phase_t;

typedef struct {
    phase_t phase;
    uint32_t turn;     /* number of the request; replies to earlier ones are late */
    size_t connection; /* index of the connection that carried it */
    uint64_t number;   /* its link_number at that time */
    unsigned tries;    /* failed tries */
    uint64_t began_us;
    uint64_t sent_us;  /* when the last try was sent */
    uint64_t due_us;   /* when it is to be sent, or times out */
    request_t request; /* owned; each try sets its time limits */
} place_t;

/*  A connection. */
typedef struct {
    link_t link;
    bool readable; /* may be readable */
    bool up;
    uint64_t avoided_until_us;
} connection_t;

struct pipeline {
    size_t depth;
    uint64_t try_us;
    uint64_t patience_us;
    connection_t *connections;
    size_t connections_count;
    struct pollfd *polled;
    place_t *places;
    size_t places_count;
    buffer_t buffer;  /* the request that is being sent */
    size_t visited;   /* the connection that is being read */
    size_t taken;     /* replies read from it */
    uint64_t look_us; /* time of the next scan for overdue requests */
    size_t looked;    /* places that the current scan has visited */
};

uint64_t pipeline_now_us (void)
{
    return clock_now_us ();
}

size_t pipeline_places (const pipeline_t *self)
{
    return self->places_count;
}

/* ---- connections ---- */

/*  Advances connecting, and notes which connections are up. */
static void s_update_connections (pipeline_t *self)
{
    for (size_t i = 0; i < self->connections_count; i++) {
        zmtp_process (self->connections[i].link.zmtp);
        self->connections[i].up = zmtp_ready (self->connections[i].link.zmtp);
        self->connections[i].readable = true;
    }
}

/*  Sleeps until a connection is readable. The time-out is in microseconds, because a coarser one
 *  would delay an open loop. */
static void s_sleep (pipeline_t *self, uint64_t now_us, uint64_t until_us)
{
    uint64_t wait_us = until_us > now_us ? until_us - now_us : 0;
    struct timespec wait = {.tv_sec = (time_t) (wait_us / 1000000),
                            .tv_nsec = (long) (wait_us % 1000000) * 1000};
    for (size_t i = 0; i < self->connections_count; i++)
        self->polled[i] = zmtp_pollfd (self->connections[i].link.zmtp);
    if (ppoll (self->polled, self->connections_count, &wait, NULL) <= 0)
        return;
    for (size_t i = 0; i < self->connections_count; i++)
        if (self->polled[i].revents != 0) {
            zmtp_process (self->connections[i].link.zmtp);
            self->connections[i].readable = true;
        }
}

/*  Opens at least one connection for each endpoint, so that a request can fail over. */
static int s_open_all (pipeline_t *self, const options_t *options, size_t connections)
{
    char *list = memory_string (options->endpoints);
    char **endpoints = memory_new (strlen (list) + 1, sizeof *endpoints);
    size_t count = 0;
    char *state = NULL;
    for (char *word = strtok_r (list, " ", &state); word; word = strtok_r (NULL, " ", &state))
        endpoints[count++] = word;
    size_t total = connections > count ? connections : count;
    self->connections = memory_new (total, sizeof *self->connections);
    self->polled = memory_new (total, sizeof *self->polled);
    int rc = count ? 0 : -1;
    while (rc == 0 && self->connections_count < total) {
        size_t i = self->connections_count++;
        bool curve = i % count < options->server_keys_count;
        link_t *link = &self->connections[i].link;
        link_init (link, endpoints[i % count], curve ? options->certificate : NULL,
                   curve ? options->server_keys[i % count].public_key : NULL);
        rc = link_open (link);
    }
    free (endpoints);
    free (list);
    return rc;
}

static size_t s_count_up (pipeline_t *self)
{
    size_t up = 0;
    s_update_connections (self);
    for (size_t i = 0; i < self->connections_count; i++)
        up += self->connections[i].up;
    return up;
}

/*  Waits until all connections are up. Once one is up, the others get only a short time. */
static bool s_connect (pipeline_t *self, int timeout_ms)
{
    uint64_t now_us = pipeline_now_us ();
    uint64_t until_us = now_us + (uint64_t) timeout_ms * 1000;
    uint64_t others_us = 0;
    size_t up;
    while ((up = s_count_up (self)) < self->connections_count && now_us < until_us) {
        if (up && !others_us)
            others_us = now_us + AGAIN_US;
        if (others_us && now_us >= others_us)
            break;
        s_sleep (self, now_us, now_us + LOOK_US);
        now_us = pipeline_now_us ();
    }
    return up > 0;
}

pipeline_t *pipeline_new (const options_t *options, size_t connections, size_t depth,
                          unsigned patience_ms)
{
    assert (connections && depth);
    pipeline_t *self = memory_new (1, sizeof *self);
    self->depth = depth;
    self->try_us = ((uint64_t) options->timeout_ms + 2) / 3 * 1000;
    self->patience_us = patience_ms * 1000ull;
    self->places_count = connections * depth;
    self->places = memory_new (self->places_count, sizeof *self->places);
    buffer_init (&self->buffer, REQUEST_BYTES);
    if (s_open_all (self, options, connections) != 0) {
        command_say ("\"%s\" is no list of endpoints: one looks like " OPTIONS_NODE,
                     options->endpoints);
        pipeline_destroy (&self);
    } else if (!s_connect (self, options->timeout_ms)) {
        const char *why = zmtp_failure (self->connections[0].link.zmtp);
        command_say ("no_node: none of %s could be reached within %d ms%s%s", options->endpoints,
                     options->timeout_ms, why[0] ? ": " : "", why);
        pipeline_destroy (&self);
    }
    return self;
}

static bool s_is (const place_t *place, const char *op)
{
    return bytes_equal (place->request.op, bytes_text (op));
}

static bool s_writes (const place_t *place)
{
    return s_is (place, "put") || s_is (place, "delete") || s_is (place, "add") ||
           s_is (place, "restore");
}

/*  Gives up all requests. Waits for the writes in flight, which a node may still carry out. */
static void s_drain (pipeline_t *self)
{
    size_t flying = 0;
    self->patience_us = 0;
    for (place_t *place = self->places; place < self->places + self->places_count; place++)
        if (place->phase == PLACE_FLYING && s_writes (place))
            flying++;
        else
            place->phase = PLACE_FREE;
    completion_t completion;
    while (flying > 0 && pipeline_next (self, &completion, UINT64_MAX))
        flying--;
}

void pipeline_destroy (pipeline_t **self_p)
{
    pipeline_t *self = *self_p;
    if (!self)
        return;
    s_drain (self);
    for (size_t i = 0; i < self->connections_count; i++)
        link_clear (&self->connections[i].link);
    for (size_t i = 0; i < self->places_count; i++)
        codec_clear (&request_schema, &self->places[i].request);
    buffer_clear (&self->buffer);
    free (self->places);
    free (self->polled);
    free (self->connections);
    free (self);
    *self_p = NULL;
}

/* ---- sending ---- */

/*  Chooses the place's own connection, or a later one if that is unhealthy or has failed this
 *  request. */
static size_t s_choose (const pipeline_t *self, const place_t *place, uint64_t now_us)
{
    assert (self->connections_count > 0 && self->depth > 0);
    size_t own = (size_t) (place - self->places) / self->depth + place->tries;
    const connection_t *spare = NULL;
    for (size_t i = 0; i < self->connections_count; i++) {
        const connection_t *connection = &self->connections[(own + i) % self->connections_count];
        if (connection->up && connection->avoided_until_us <= now_us)
            return (size_t) (connection - self->connections);
        if (connection->up && !spare)
            spare = connection;
    }
    return spare ? (size_t) (spare - self->connections) : own % self->connections_count;
}

/*  Sends the request with the time limits of this try. Returns false without a connection. */
static bool s_transmit (pipeline_t *self, place_t *place, link_t *link, uint64_t now_us)
{
    bool timed = s_is (place, "restore") ? link->times_restores : s_writes (place);
    envelope_limit (&place->request, timed, link, now_us / 1000, (now_us + self->try_us) / 1000);
    buffer_trim (&self->buffer);
    int rc = codec_encode (&request_schema, &place->request, &self->buffer);
    assert (rc == 0); /* callers hold keys and values to their limits */
    return zmtp_send (link->zmtp, buffer_view (&self->buffer)) == 0;
}

static void s_send (pipeline_t *self, place_t *place, uint64_t now_us)
{
    place->connection = s_choose (self, place, now_us);
    link_t *link = &self->connections[place->connection].link;
    place->number = link_number (link);
    place->sent_us = now_us;
    bool held = s_is (place, "restore") ? !greeting_is_answered (link)
                                        : s_writes (place) && greeting_is_due (link);
    if (held && place->number != 0) {
        greeting_send (link);
        place->phase = PLACE_HELD;
    } else
        place->phase = !held && s_transmit (self, place, link, now_us) ? PLACE_FLYING : PLACE_DUE;
    place->due_us = now_us + (place->phase != PLACE_DUE ? self->try_us + GRACE_US : LOOK_US);
}

void pipeline_start (pipeline_t *self, size_t number, request_t *request)
{
    place_t *place = &self->places[number];
    assert (place->phase == PLACE_FREE);
    uint8_t id[LINK_ID_BYTES] = {0xc4, 8}; /* a MessagePack bin */
    bytes_write_number (id + 2, ++place->turn, 4);
    bytes_write_number (id + 6, number, 4);
    GIVE (request, request, id, bytes_view (id, sizeof id));
    codec_clear (&request_schema, &place->request);
    codec_copy (&request_schema, request, &place->request);
    if ((s_is (place, "put") || s_is (place, "delete")) && !HAS (request, request, put_id)) {
        uint8_t put_id[CW_PUT_ID_BYTES];
        cw_put_id (put_id);
        GIVE (request, &place->request, put_id, bytes_copy (put_id, sizeof put_id));
    }
    place->tries = 0;
    place->began_us = pipeline_now_us ();
    s_send (self, place, place->began_us);
}

/* ---- completion ---- */

/*  Whether the error is transient, so that a retry may succeed. */
static bool s_is_transient (status_t status)
{
    return status == STATUS_UNAVAILABLE || status == STATUS_TIMEOUT || status == STATUS_UNKNOWN ||
           status == STATUS_OVERLOADED || status == STATUS_READ_ONLY || status == STATUS_INTERNAL;
}

/*  Whether all connections have reported the key as damaged, which is permanent. */
static bool s_is_permanent (const pipeline_t *self, const place_t *place, status_t status)
{
    return status == STATUS_INTERNAL && s_is (place, "get") &&
           place->tries + 1 >= self->connections_count;
}

/*  Completes a place's request, or schedules a retry: at once if another connection is available.
 *  Returns whether the request is complete. */
static bool s_complete (pipeline_t *self, place_t *place, completion_t *completion)
{
    uint64_t now_us = pipeline_now_us ();
    completion->place = (size_t) (place - self->places);
    completion->sent_us = place->began_us;
    completion->ended_us = now_us;
    if (completion->status == STATUS_UNAVAILABLE || !completion->reply.data)
        self->connections[place->connection].avoided_until_us = now_us + AVOID_US;
    if (!s_is_transient (completion->status) || s_is_permanent (self, place, completion->status) ||
        now_us + AGAIN_US >= place->began_us + self->patience_us) {
        place->phase = PLACE_FREE;
        return true;
    }
    place->phase = PLACE_DUE;
    place->due_us = now_us + AGAIN_US;
    if (++place->tries < self->connections_count && completion->status != STATUS_OVERLOADED)
        s_send (self, place, now_us);
    return false;
}

/*  The place whose current request has this id, or NULL. */
static place_t *s_find (pipeline_t *self, bytes_t id)
{
    if (id.size != 10 || id.data[0] != 0xc4)
        return NULL;
    uint64_t number = bytes_read_number (id.data + 6, 4);
    place_t *place = number < self->places_count ? &self->places[number] : NULL;
    bool present =
        place && place->phase != PLACE_FREE && place->turn == bytes_read_number (id.data + 2, 4);
    return present ? place : NULL;
}

/*  Sends the writes that have waited for this connection's greeting. */
static void s_release (pipeline_t *self, const connection_t *connection)
{
    for (place_t *place = self->places; place < self->places + self->places_count; place++)
        if (place->phase == PLACE_HELD && connection == &self->connections[place->connection])
            s_send (self, place, pipeline_now_us ());
}

/*  Receives one message, and returns whether there was one. `completion->reply` is empty unless it
 *  completed a request. */
static bool s_receive (pipeline_t *self, connection_t *connection, completion_t *completion)
{
    *completion = (completion_t){0};
    bytes_t body;
    write_reply_t head; /* has all fields that replies share */
    int got = zmtp_receive (connection->link.zmtp, &body);
    if (got <= 0 || codec_decode (&write_reply_schema, body, &head, NULL) != 0)
        return got != 0;
    place_t *place = s_find (self, head.id);
    if (!place && greeting_take (&connection->link, body))
        s_release (self, connection);
    else if (place && head.clock > 0 && connection == &self->connections[place->connection])
        link_set_clock (&connection->link, head.clock, place->sent_us / 1000);
    char status[LIMIT_NAME_BYTES + 1];
    snprintf (status, sizeof status, "%.*s", (int) head.status.size,
              (const char *) head.status.data);
    completion->status = status_find (status);
    if (completion->status == STATUS_COUNT)
        completion->status = STATUS_INTERNAL;
    completion->message = head.message;
    completion->context = head.context;
    codec_clear (&write_reply_schema, &head);
    completion->reply = body;
    if (!place || !s_complete (self, place, completion))
        completion->reply = bytes_view (NULL, 0);
    return true;
}

/*  Continues the scan of all places. Sends due requests, and fails tries that timed out or lost
 *  their connection. Returns whether a request completed. */
static bool s_scan_places (pipeline_t *self, completion_t *completion, uint64_t now_us)
{
    while (self->looked < self->places_count) {
        place_t *place = &self->places[self->looked++];
        connection_t *connection = &self->connections[place->connection];
        bool lost = place->phase >= PLACE_HELD && link_number (&connection->link) != place->number;
        if (place->phase == PLACE_FREE || (place->due_us > now_us && !lost))
            continue;
        /* Allows the time of one more try, in case this process was delayed. The final status
         * should come from a node. */
        uint64_t last_us = place->began_us + self->patience_us + self->try_us;
        if (place->phase == PLACE_DUE && now_us < last_us) {
            s_send (self, place, now_us);
            continue;
        }
        const char *why = place->phase == PLACE_DUE ? "there is no connection to a node"
                          : lost                    ? "the connection broke"
                                                    : "the node did not answer in time";
        *completion = (completion_t){.status = STATUS_TIMEOUT, .message = bytes_text (why)};
        if (s_complete (self, place, completion))
            return true;
    }
    self->looked = 0;
    self->look_us = now_us + LOOK_US;
    return false;
}

/*  Reads the connections in turn. Returns whether a request completed. */
static bool s_read_connections (pipeline_t *self, completion_t *completion)
{
    while (self->visited < self->connections_count) {
        connection_t *connection = &self->connections[self->visited];
        if (!connection->readable || self->taken == READ_COUNT) {
            self->taken = 0;
            self->visited++;
            continue;
        }
        self->taken++;
        connection->readable = s_receive (self, connection, completion);
        if (completion->reply.data)
            return true;
    }
    self->visited = 0;
    return false;
}

static bool s_quiet (const pipeline_t *self)
{
    for (size_t i = 0; i < self->connections_count; i++)
        if (self->connections[i].readable)
            return false;
    return true;
}

bool pipeline_next (pipeline_t *self, completion_t *completion, uint64_t until_us)
{
    for (;;) {
        if (s_read_connections (self, completion))
            return true;
        uint64_t now_us = pipeline_now_us ();
        if (now_us >= self->look_us) {
            s_update_connections (self);
            if (s_scan_places (self, completion, now_us))
                return true;
        }
        if (now_us >= until_us)
            return false;
        if (s_quiet (self))
            s_sleep (self, now_us, until_us < self->look_us ? until_us : self->look_us);
    }
}
