/*  stream.h - a subscription to a node's monitor stream.
 *
 *  A node's `status` reports the endpoint that it binds, which may be a wildcard. So the port comes
 *  from there, and the host from the client endpoint. If the node reports none, the port is the
 *  client port plus three, as in the sample configurations.
 *
 *  A subscriber sends no requests, so no time-out reveals a vanished machine. The stream therefore
 *  uses client/transport/channel.h, with its keepalives, time-outs and name resolution, and not
 *  libzmq.
 */
#ifndef CARTWHEEL_STREAM_H
#define CARTWHEEL_STREAM_H

#include "client/transport/zmtp.h"

typedef struct {
    char *endpoint;
    zmtp_t *zmtp;
    uint8_t key[CW_KEY_BYTES]; /* the node's, with CURVE */
    const char *const *topics; /* borrowed; with no topics, all events arrive */
    size_t topics_count;
    uint64_t connection_number; /* of the connection that has the subscriptions */
} stream_t;

/*  Derives the monitor endpoint from a client endpoint, `tcp://HOST:PORT`. `told` is the endpoint
 *  in the node's status, or empty. Returns a string that the caller frees, or NULL if `client` is
 *  invalid. */
char *stream_endpoint (const char *client, bytes_t told);

/*  Does not connect yet. `own` and `node` are as in zmtp_new. Returns -1 for an invalid endpoint,
 *  and leaves nothing to clear. */
int stream_begin (stream_t *self, const char *endpoint, const cw_certificate_t *own,
                  const uint8_t *node);
void stream_end (stream_t *self);

/*  Advances connecting or reconnecting. Returns whether the stream is connected. */
bool stream_open (stream_t *self);
/*  The descriptor and events to poll. While disconnected, wait at most STREAM_TICK_MS: no socket
 *  signals the next attempt. */
struct pollfd stream_pollfd (const stream_t *self);
constexpr int STREAM_TICK_MS = 100;

/*  Gets the next event, if any; the bytes are valid until the next call. Drops other messages. */
bool stream_receive (stream_t *self, bytes_t *topic, bytes_t *body);

#endif
