/*  client_socket.c - see client_socket.h. */
#include "client_socket.h"

#include <string.h>

#include "messages/bundle.h"
#include "messages/endpoint.h"
#include "messages/limits.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "client_table.h"
#include "zap.h"

/*  The time that closing waits for queued replies, so that clients get their acknowledgements. */
constexpr uint64_t LINGER_MS = 1'000;

constexpr uint64_t NUMBER_BYTES = 4; /* the request number of ZMQ_REQ_CORRELATE */
constexpr uint64_t IDENTITY_BYTES = 255;
#define SPARE_FLAG 0x80u  /* in the first byte of an address on the spare port */
#define BUNDLE_FLAG 0x40u /* likewise, if the request came in a bundle */
#define BUNDLES_COUNT 32u /* clients whose replies are collected at a time */

/*  The replies to one client that wait for client_socket_flush. */
typedef struct {
    uint8_t identity[IDENTITY_BYTES];
    size_t identity_size;
    bundle_t bundle;
} replies_t;

struct client_socket {
    void *socket;
    void *handle;
    drop_counters_t *drops;
    client_table_t *clients;
    connection_limit_t *limit;
    input_t input;
    bool has_curve;
    zmq_msg_t identity; /* of the current message */
    /* where the reply to the current message goes */
    uint8_t address[1 + NUMBER_BYTES + IDENTITY_BYTES];
    uint8_t flag; /* SPARE_FLAG, or 0 */
    zmq_msg_t body;
    event_t bundled; /* what the requests of a bundle in `body` have in common */
    size_t offset;   /* where the bundle's next request begins */
    size_t left;     /* how many of the bundle's requests are left */
    replies_t replies[BUNDLES_COUNT];
    size_t replies_count;
};

client_socket_t *client_socket_new (listen_t listen, uint64_t value_bytes, drop_counters_t *drops,
                                    char *why)
{
    client_socket_t *self = memory_new (1, sizeof *self);
    self->socket = socket_open (listen.curve, ZMQ_ROUTER);
    self->handle = zsock_resolve (self->socket);
    self->drops = drops;
    self->flag = streq (listen.setting, ZAP_SPARE) ? SPARE_FLAG : 0;
    self->input = listen.input;
    self->has_curve = listen.curve != NULL;
    self->clients = client_table_new (socket_share (listen, LIMIT_REPLIES_BYTES));
    uint64_t min = value_bytes + 1024 * 1024;
    socket_limit (self->socket, listen.curve, MAX_OF (2 * value_bytes, min), LIMIT_CLIENT_FRAMES);
    zsock_set_linger (self->socket, LINGER_MS);
    /* Else a reply to a closed connection counts as sent. */
    zsock_set_router_mandatory (self->socket, 1);
    /* Else a client that returns with its ZMQ_ROUTING_ID is ignored, until the node notices that
     * the old connection is broken. */
    zsock_set_router_handover (self->socket, 1);
    zmq_msg_init (&self->identity);
    zmq_msg_init (&self->body);
    self->limit = connection_limit_new (self->socket, CONNECTION_LIMIT_CLIENTS, listen);
    if (socket_bind (self->socket, listen, why) != 0)
        client_socket_destroy (&self);
    return self;
}

/*  Writes the endpoint with `ports` added to its port. Returns `text`, or NULL if invalid. */
static const char *s_shift (const char *endpoint, uint16_t ports, char text[ENDPOINT_TEXT_BYTES])
{
    return endpoint && endpoint_shift (bytes_text (endpoint), ports, text) ? text : NULL;
}

client_socket_t *client_socket_new_spare (listen_t listen, const keyring_t *keyring,
                                          uint64_t value_bytes, drop_counters_t *drops, char *why)
{
    char endpoint[ENDPOINT_TEXT_BYTES], local[ENDPOINT_TEXT_BYTES];
    const listen_t spare = {.setting = ZAP_SPARE,
                            .endpoint = s_shift (listen.endpoint, keyring->spare, endpoint),
                            .local = s_shift (listen.local, keyring->spare, local),
                            .addresses = listen.addresses,
                            .curve = socket_new_keys (keyring),
                            .limits = listen.limits,
                            .input = {.hooks = listen.input.hooks,
                                      .port = INPUT_SPARE,
                                      .memory_bytes = listen.input.memory_bytes},
                            .late = true};
    if (spare.endpoint)
        return client_socket_new (spare, value_bytes, drops, why);
    snprintf (why, LIMIT_SENTENCE_BYTES,
              ZAP_SPARE ": the port would be above 65535; choose a smaller number");
    return NULL;
}

bool client_socket_is_spare (bytes_t client)
{
    return (client.data[0] & SPARE_FLAG) != 0;
}

void client_socket_destroy (client_socket_t **self_p)
{
    client_socket_t *self = *self_p;
    if (!self)
        return;
    client_socket_flush (self);
    for (size_t i = 0; i < BUNDLES_COUNT; i++)
        bundle_clear (&self->replies[i].bundle);
    zmq_msg_close (&self->identity);
    zmq_msg_close (&self->body);
    connection_limit_destroy (&self->limit);
    socket_close (&self->socket);
    client_table_destroy (&self->clients);
    free (self);
    *self_p = NULL;
}

void *client_socket_handle (client_socket_t *self)
{
    return self->handle;
}

connection_limit_t *client_socket_limit (client_socket_t *self)
{
    return self->limit;
}

const input_t *client_socket_input (const client_socket_t *self)
{
    return &self->input;
}

static bytes_t s_view (zmq_msg_t *frame)
{
    return bytes_view (zmq_msg_data (frame), zmq_msg_size (frame));
}

/*  The public key of the client's connection, from the ZAP handler; empty without CURVE. */
static bytes_t s_key (const client_socket_t *self, zmq_msg_t *frame)
{
    const char *key = self->has_curve ? zmq_msg_gets (frame, "User-Id") : NULL;
    return key ? bytes_text (key) : bytes_view (NULL, 0);
}

/*  Reads up to the empty frame, past the number of a REQ socket. Returns the reply's address, [size
 *  of the number][number][identity]. Without an empty frame, the result is empty. */
static bytes_t s_delimited (client_socket_t *self)
{
    bytes_t identity = s_view (&self->identity);
    uint8_t *number = &self->address[0];
    *number = 0;
    if (!zmq_msg_more (&self->identity) || socket_receive (self->handle, &self->body) < 0)
        return bytes_view (NULL, 0);
    if (zmq_msg_size (&self->body) == NUMBER_BYTES && zmq_msg_more (&self->body)) {
        *number = NUMBER_BYTES;
        memcpy (number + 1, zmq_msg_data (&self->body), NUMBER_BYTES);
        socket_receive (self->handle, &self->body);
    }
    if (zmq_msg_size (&self->body) != 0 || identity.size > IDENTITY_BYTES)
        return bytes_view (NULL, 0);
    memcpy (number + 1 + *number, identity.data, identity.size);
    size_t size = 1 + *number + identity.size;
    *number |= self->flag;
    return bytes_view (self->address, size);
}

/*  Reads the rest of a message that has no reply address, and returns why it is dropped. A proxy
 *  puts its client's identity before the empty frame, so that frame comes later. */
static drop_t s_skip_undelimited (client_socket_t *self)
{
    drop_t drop = DROP_UNDELIMITED;
    while (zmq_msg_more (&self->body) && socket_receive (self->handle, &self->body) >= 0)
        if (zmq_msg_size (&self->body) == 0 && zmq_msg_more (&self->body))
            drop = DROP_PROXIED;
    return drop;
}

/*  Returns true if the client has so many unread replies that not even a refusal has room.
 *  Otherwise it counts the request. Sets `crowded` and `asked` in the event. */
static bool s_is_backed_up (client_socket_t *self, event_t *event)
{
    client_t *client = client_table_get (self->clients, s_view (&self->identity));
    event->has_unread_replies = send_window_crowded (client->window);
    event->unanswered = client->unanswered;
    if (!send_window_has_room (client->window, 0)) {
        drop_counters_add (self->drops, DROP_UNREAD, 1, NULL);
        return true;
    }
    client->unanswered++;
    return false;
}

/*  Turns the event into the first request of its bundle, or refuses the whole bundle. */
static void s_open_bundle (client_socket_t *self, event_t *event)
{
    static_assert (BUNDLE_REQUESTS_COUNT == 64, "the sentence names the limit");
    size_t count = bundle_count (s_view (&self->body));
    if (count == 0 || count > BUNDLE_REQUESTS_COUNT) {
        event->kind = EVENT_GARBAGE;
        event->text = "a request must be a map, or a bundle of 1 to 64 maps, each after its size";
        return;
    }
    self->address[0] |= BUNDLE_FLAG;
    self->bundled = *event;
    self->offset = 0;
    self->left = count - 1;
    event->frame = bundle_next (s_view (&self->body), &self->offset);
}

bool client_socket_has_rest (const client_socket_t *self)
{
    return self->left > 0;
}

client_socket_outcome_t client_socket_next (client_socket_t *self, event_t *event)
{
    if (self->left > 0) {
        self->left--;
        *event = self->bundled;
        event->frame = bundle_next (s_view (&self->body), &self->offset);
        return s_is_backed_up (self, event) ? CLIENT_SOCKET_DROPPED : CLIENT_SOCKET_EVENT;
    }
    if (socket_receive (self->handle, &self->identity) < 0) {
        input_drained (&self->input);
        return CLIENT_SOCKET_EMPTY;
    }
    /* The parts of one message arrive together, so the rest can be read at once. */
    event->client = s_delimited (self);
    if (event->client.size == 0) {
        drop_counters_add (self->drops, s_skip_undelimited (self), 1, NULL);
        return CLIENT_SOCKET_DROPPED;
    }
    if (s_is_backed_up (self, event)) {
        socket_skip (self->handle);
        return CLIENT_SOCKET_DROPPED;
    }
    event->kind = EVENT_GARBAGE;
    if (!zmq_msg_more (&self->body)) {
        event->text =
            "a request must be one frame after the empty delimiter; this message has none";
        return CLIENT_SOCKET_EVENT;
    }
    socket_receive (self->handle, &self->body);
    if (zmq_msg_more (&self->body)) {
        socket_skip (self->handle);
        event->text =
            "a request must be one frame after the empty delimiter; this message has more";
        return CLIENT_SOCKET_EVENT;
    }
    event->kind = EVENT_REQUEST;
    event->key = s_key (self, &self->body); /* goes with the frame */
    event->has_guessable_id = zmq_msg_size (&self->identity) < SOCKET_ID_BYTES;
    bool numbered = (self->address[0] & NUMBER_BYTES) != 0;
    if (!numbered && bundle_is_bundle (s_view (&self->body)))
        s_open_bundle (self, event);
    else
        event->frame = socket_bytes (&self->body);
    return CLIENT_SOCKET_EVENT;
}

/*  Sends the parts before a reply. The first finds the client and its room; the others then cannot
 *  fail. */
static bool s_send_envelope (client_socket_t *self, bytes_t identity, bytes_t number)
{
    return socket_send (self->handle, identity.data, identity.size, true) == 0 &&
           (number.size == 0 || socket_send (self->handle, number.data, number.size, true) == 0) &&
           socket_send (self->handle, NULL, 0, true) == 0;
}

static bytes_t s_identity (const replies_t *replies)
{
    return bytes_view (replies->identity, replies->identity_size);
}

static void s_send_bundle (client_socket_t *self, replies_t *replies)
{
    send_window_t *window = client_table_get (self->clients, s_identity (replies))->window;
    if (!s_send_envelope (self, s_identity (replies), bytes_view (NULL, 0)) ||
        send_window_send (window, self->handle, bundle_message (&replies->bundle)) != 0)
        drop_counters_add (self->drops, DROP_REPLIES, replies->bundle.count, NULL);
    bundle_reset (&replies->bundle);
}

bool client_socket_flush (client_socket_t *self)
{
    if (!self || self->replies_count == 0)
        return false;
    for (size_t i = 0; i < self->replies_count; i++)
        s_send_bundle (self, &self->replies[i]);
    self->replies_count = 0;
    return true;
}

/*  Copies a small reply into its client's bundle. */
static void s_collect (client_socket_t *self, bytes_t identity, bytes_t frame)
{
    size_t i = 0;
    while (i < self->replies_count && !bytes_equal (s_identity (&self->replies[i]), identity))
        i++;
    if (i == BUNDLES_COUNT) {
        client_socket_flush (self);
        i = 0;
    }
    replies_t *replies = &self->replies[i];
    if (i == self->replies_count) {
        self->replies_count++;
        memcpy (replies->identity, identity.data, identity.size);
        replies->identity_size = identity.size;
    }
    while (!bundle_add (&replies->bundle, frame))
        s_send_bundle (self, replies);
}

void client_socket_reply (client_socket_t *self, bytes_t client, bytes_t *frame, bytes_t *instead)
{
    uint8_t number = client.data[0] & NUMBER_BYTES;
    bytes_t identity = bytes_view (client.data + 1 + number, client.size - 1 - number);
    client_t *known = client_table_get (self->clients, identity);
    send_window_t *window = known->window;
    known->unanswered -= known->unanswered > 0;
    bytes_t *fitting =
        send_window_has_room (window, frame->size) || instead->size == 0 ? frame : instead;
    bool sent = send_window_has_room (window, fitting->size);
    if (sent && (client.data[0] & BUNDLE_FLAG) && fitting->size <= LIMIT_BUNDLED_BYTES)
        s_collect (self, identity, *fitting);
    else if (sent)
        sent = s_send_envelope (self, identity, bytes_view (client.data + 1, number)) &&
               send_window_send_own (window, self->handle, fitting) == 0;
    bytes_clear (frame);
    bytes_clear (instead);
    if (!sent)
        drop_counters_add (self->drops, DROP_REPLIES, 1, NULL);
}
