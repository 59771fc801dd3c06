/*  client_socket.c - see client_socket.h. */
#include "client_socket.h"

#include <string.h>

#include "messages/endpoint.h"
#include "messages/limits.h"
#include "messages/memory.h"
#include "clients.h"
#include "zap.h"

/*  The time that closing waits for queued replies, so that clients get their acknowledgements. */
#define LINGER_MS 1000

#define NUMBER_BYTES 4u /* the request number of ZMQ_REQ_CORRELATE */
#define IDENTITY_BYTES 255u
#define SPARE_MARK 0x80u /* in the first byte of an address on the spare port */

struct client_socket {
    void *socket;
    void *handle;
    drop_counters_t *drops;
    clients_t *clients;
    connection_limit_t *limit;
    input_hooks_t input;
    bool guarded;                                       /* with CURVE */
    zmq_msg_t identity;                                 /* of the current message */
    uint8_t address[1 + NUMBER_BYTES + IDENTITY_BYTES]; /* likewise: where its reply goes */
    uint8_t mark;                                       /* SPARE_MARK, or 0 */
    zmq_msg_t body;
};

client_socket_t *client_socket_new (listen_t listen, uint64_t value_bytes, drop_counters_t *drops,
                                    char *why)
{
    client_socket_t *self = memory_new (1, sizeof *self);
    self->socket = socket_open (listen.curve, ZMQ_ROUTER);
    self->handle = zsock_resolve (self->socket);
    self->drops = drops;
    self->mark = streq (listen.setting, ZAP_SPARE) ? SPARE_MARK : 0;
    self->input = listen.limits ? listen.limits->input : (input_hooks_t){0};
    self->guarded = listen.curve != NULL;
    self->clients = clients_new (socket_share (listen, LIMIT_REPLIES_BYTES));
    uint64_t least = value_bytes + 1024 * 1024;
    socket_limit (self->socket, listen.curve, 2 * value_bytes > least ? 2 * value_bytes : least,
                  LIMIT_CLIENT_FRAMES);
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

/*  Writes the endpoint so many ports higher. Returns it, or NULL if there is none. */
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
                            .curve = socket_new_keys (keyring),
                            .limits = listen.limits};
    if (spare.endpoint)
        return client_socket_new (spare, value_bytes, drops, why);
    snprintf (why, LIMIT_SENTENCE_BYTES,
              ZAP_SPARE ": the port would be above 65535; choose a smaller number");
    return NULL;
}

bool client_socket_is_spare (bytes_t client)
{
    return (client.data[0] & SPARE_MARK) != 0;
}

void client_socket_destroy (client_socket_t **self_p)
{
    client_socket_t *self = *self_p;
    if (!self)
        return;
    zmq_msg_close (&self->identity);
    zmq_msg_close (&self->body);
    connection_limit_destroy (&self->limit);
    socket_close (&self->socket);
    clients_destroy (&self->clients);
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

static bytes_t s_view (zmq_msg_t *frame)
{
    return bytes_view (zmq_msg_data (frame), zmq_msg_size (frame));
}

/*  The public key of the client's connection, from the ZAP handler; empty without CURVE. */
static bytes_t s_key (const client_socket_t *self, zmq_msg_t *frame)
{
    const char *key = self->guarded ? zmq_msg_gets (frame, "User-Id") : NULL;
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
    *number |= self->mark;
    return bytes_view (self->address, size);
}

/*  Whether the client has so many unread replies that not even a refusal has room. If not, the
 *  request is counted. Sets `crowded` and `asked` in the event. */
static bool s_is_backed_up (client_socket_t *self, event_t *event)
{
    client_t *client = clients_get (self->clients, s_view (&self->identity));
    event->crowded = send_window_crowded (client->window);
    event->asked = client->asked;
    if (!send_window_has_room (client->window, 0)) {
        drop_counters_add (self->drops, DROP_UNREAD, 1, NULL);
        return true;
    }
    client->asked++;
    return false;
}

client_socket_outcome_t client_socket_next (client_socket_t *self, event_t *event)
{
    if (socket_receive (self->handle, &self->identity) < 0) {
        if (self->input.taken)
            self->input.taken (SIZE_MAX);
        return CLIENT_SOCKET_EMPTY;
    }
    /* The parts of one message arrive together, so the rest can be read at once. */
    event->client = s_delimited (self);
    if (event->client.size == 0) {
        socket_skip (self->handle);
        drop_counters_add (self->drops, DROP_UNDELIMITED, 1, NULL);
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
    if (self->input.taken)
        self->input.taken (zmq_msg_size (&self->body));
    event->kind = EVENT_REQUEST;
    event->key = s_key (self, &self->body); /* goes with the frame */
    event->guessable = zmq_msg_size (&self->identity) < SOCKET_ID_BYTES;
    event->frame = socket_bytes (&self->body);
    return CLIENT_SOCKET_EVENT;
}

void client_socket_reply (client_socket_t *self, bytes_t client, bytes_t *frame, bytes_t *instead)
{
    uint8_t number = client.data[0] & (SPARE_MARK - 1);
    bytes_t identity = bytes_view (client.data + 1 + number, client.size - 1 - number);
    client_t *known = clients_get (self->clients, identity);
    send_window_t *window = known->window;
    known->asked -= known->asked > 0;
    bytes_t *fitting =
        send_window_has_room (window, frame->size) || instead->size == 0 ? frame : instead;
    /* The first part finds the client and its room; the others then cannot fail. */
    bool sent = send_window_has_room (window, fitting->size) &&
                socket_send (self->handle, identity.data, identity.size, true) == 0 &&
                (number == 0 || socket_send (self->handle, client.data + 1, number, true) == 0) &&
                socket_send (self->handle, NULL, 0, true) == 0 &&
                send_window_send_own (window, self->handle, fitting) == 0;
    bytes_clear (frame);
    bytes_clear (instead);
    if (!sent)
        drop_counters_add (self->drops, DROP_REPLIES, 1, NULL);
}
