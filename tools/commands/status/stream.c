/*  stream.c - see stream.h. */
#include "stream.h"

#include <stdlib.h>
#include <string.h>

#include "messages/endpoint.h"
#include "messages/memory.h"

#define STREAM_PORT_STEP 3

char *stream_endpoint (const char *client, bytes_t told)
{
    bytes_t host, bound;
    uint16_t beside, port;
    char text[ENDPOINT_TEXT_BYTES];
    if (endpoint_split (bytes_text (client), &host, &beside))
        return NULL;
    if (endpoint_split (told, &bound, &port)) {
        if (beside > UINT16_MAX - STREAM_PORT_STEP)
            return NULL;
        port = (uint16_t) (beside + STREAM_PORT_STEP);
    }
    endpoint_write (text, host, port);
    return memory_string (text);
}

int stream_begin (stream_t *self, const char *endpoint, const cw_certificate_t *own,
                  const uint8_t *node)
{
    *self = (stream_t){.zmtp = zmtp_new_sub (endpoint, own, node)};
    if (!self->zmtp)
        return -1;
    if (own && node)
        memcpy (self->key, node, CW_KEY_BYTES);
    self->endpoint = memory_string (endpoint);
    return 0;
}

void stream_end (stream_t *self)
{
    zmtp_destroy (&self->zmtp);
    free (self->endpoint);
    *self = (stream_t){0};
}

bool stream_open (stream_t *self)
{
    zmtp_process (self->zmtp);
    if (!zmtp_ready (self->zmtp))
        return false;
    if (self->connection_number == zmtp_connection_id (self->zmtp))
        return true;
    self->connection_number = zmtp_connection_id (self->zmtp);
    if (self->topics_count == 0)
        zmtp_subscribe (self->zmtp, (bytes_t){0});
    for (size_t i = 0; i < self->topics_count; i++)
        zmtp_subscribe (self->zmtp, bytes_text (self->topics[i]));
    return zmtp_connection_id (self->zmtp) != 0;
}

struct pollfd stream_pollfd (const stream_t *self)
{
    return zmtp_pollfd (self->zmtp);
}

bool stream_receive (stream_t *self, bytes_t *topic, bytes_t *body)
{
    int got;
    do
        got = zmtp_receive (self->zmtp, body);
    while (got < 0);
    *topic = zmtp_topic (self->zmtp);
    return got > 0;
}
