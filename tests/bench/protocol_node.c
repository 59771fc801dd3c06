/*  protocol_node.c - see protocol.h. A client is a DEALER that sends REQ's empty delimiter. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <zmq.h>

#include "messages/codec.h"
#include "messages/memory.h"
#include "protocol.h"

constexpr uint64_t REQUEST_BYTES = 4 * 1024 * 1024;

typedef struct {
    void *socket;
    buffer_t request;
    zmq_msg_t frame;
} line_t;

static void *s_open (const address_t *address)
{
    line_t *self = memory_new (1, sizeof *self);
    int linger = 0, silence_ms = PROTOCOL_SILENCE_MS;
    buffer_init (&self->request, REQUEST_BYTES);
    zmq_msg_init (&self->frame);
    self->socket = zmq_socket (address->context, ZMQ_DEALER);
    zmq_setsockopt (self->socket, ZMQ_LINGER, &linger, sizeof linger);
    zmq_setsockopt (self->socket, ZMQ_RCVTIMEO, &silence_ms, sizeof silence_ms);
    if (*address->public_key) {
        zmq_setsockopt (self->socket, ZMQ_CURVE_SERVERKEY, address->public_key, 41);
        zmq_setsockopt (self->socket, ZMQ_CURVE_PUBLICKEY, address->public_key, 41);
        zmq_setsockopt (self->socket, ZMQ_CURVE_SECRETKEY, address->secret_key, 41);
    }
    if (zmq_connect (self->socket, address->endpoint) != 0) {
        fprintf (stderr, "bench: %s: %s\n", address->endpoint, zmq_strerror (zmq_errno ()));
        exit (1);
    }
    return self;
}

static int s_fd (void *line)
{
    line_t *self = line;
    int fd = -1;
    size_t size = sizeof fd;
    zmq_getsockopt (self->socket, ZMQ_FD, &fd, &size);
    return fd;
}

static void s_ask (void *line, const question_t *question)
{
    line_t *self = line;
    uint8_t id[2 + 4] = {0xc4, 4}; /* a MessagePack bin */
    request_t request = {0};
    bool put = question->put && (!question->swaps || question->context.size > 0);
    bytes_write_number (id + 2, question->flight, 4);
    GIVE (request, &request, op, bytes_text (put ? "put" : question->expires ? "expire" : "get"));
    if (question->expires)
        GIVE (request, &request, ttl, 86400);
    GIVE (request, &request, id, bytes_view (id, sizeof id));
    GIVE (request, &request, key, question->key);
    if (put)
        GIVE (request, &request, value, question->value);
    if (question->swaps && put)
        GIVE (request, &request, if_unchanged, question->context);
    else if (question->swaps)
        GIVE (request, &request, decided, true);
    else if (put && question->context.size > 0)
        GIVE (request, &request, context, question->context);
    self->request.size = 0;
    (void) codec_encode (&request_schema, &request, &self->request);
    zmq_send (self->socket, "", 0, ZMQ_SNDMORE);
    zmq_send (self->socket, self->request.data, self->request.size, 0);
}

/*  Takes a message and leaves its last frame. */
static bool s_take (line_t *self, bool wait)
{
    do
        if (zmq_msg_recv (&self->frame, self->socket, wait ? 0 : ZMQ_DONTWAIT) < 0)
            return false;
    while (zmq_msg_more (&self->frame));
    return true;
}

static bool s_hear (void *line, bool wait, answer_t *answer)
{
    line_t *self = line;
    write_reply_t reply;
    if (!s_take (self, wait))
        return false;
    bytes_t bytes = bytes_view (zmq_msg_data (&self->frame), zmq_msg_size (&self->frame));
    bool whole = codec_decode (&write_reply_schema, bytes, &reply, NULL) == 0 && reply.id.size == 6;
    answer->good = whole && (bytes_equal (reply.status, bytes_text ("ok")) ||
                             bytes_equal (reply.status, bytes_text ("not_found")));
    answer->flight = whole ? (uint32_t) bytes_read_number (reply.id.data + 2, 4) : 0;
    answer->context = reply.tag.size > 0 ? reply.tag : reply.context;
    if (!answer->good)
        snprintf (answer->why, sizeof answer->why, "%.*s: %.*s", (int) reply.status.size,
                  (const char *) reply.status.data, (int) reply.message.size,
                  (const char *) reply.message.data);
    codec_clear (&write_reply_schema, &reply);
    return true;
}

/*  The reply is a copy of the request. */
static bool s_hear_echo (void *line, bool wait, answer_t *answer)
{
    line_t *self = line;
    request_t request;
    if (!s_take (self, wait))
        return false;
    bytes_t bytes = bytes_view (zmq_msg_data (&self->frame), zmq_msg_size (&self->frame));
    answer->good =
        codec_decode (&request_schema, bytes, &request, NULL) == 0 && request.id.size == 6;
    answer->flight = answer->good ? (uint32_t) bytes_read_number (request.id.data + 2, 4) : 0;
    answer->context = bytes_view (NULL, 0);
    if (!answer->good)
        snprintf (answer->why, sizeof answer->why, "the echo is not what was sent");
    codec_clear (&request_schema, &request);
    return true;
}

static void s_close (void *line)
{
    line_t *self = line;
    zmq_msg_close (&self->frame);
    zmq_close (self->socket);
    buffer_clear (&self->request);
    free (self);
}

const protocol_t protocol_node = {
    .open = s_open, .fd = s_fd, .ask = s_ask, .hear = s_hear, .close = s_close};
const protocol_t protocol_echo = {
    .open = s_open, .fd = s_fd, .ask = s_ask, .hear = s_hear_echo, .close = s_close};
