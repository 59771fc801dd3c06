/*  clients.h - the clients of a client_socket: their unanswered requests, and replies on their way.
 *
 *  A client is the routing id of its connection. If it has no unanswered request and has read all
 *  replies, it is forgotten. So there are never more clients than requests in progress and waiting
 *  replies, however many connections come and go.
 */
#ifndef CARTWHEEL_CLIENTS_H
#define CARTWHEEL_CLIENTS_H

#include "send_window.h"

typedef struct {
    send_window_t *window; /* of replies that have not left yet */
    uint32_t asked;        /* requests that are not answered */
} client_t;

typedef struct clients clients_t;

/*  `replies_bytes` bounds the unsent replies of all clients. */
clients_t *clients_new (uint64_t replies_bytes);
void clients_destroy (clients_t **self_p);

/*  The client with this routing id; a new one if it is not known. Valid until the next call. */
client_t *clients_get (clients_t *self, bytes_t name);

/*  The number of known clients, and the bytes that are out to all of them. */
size_t clients_count (const clients_t *self);
uint64_t clients_held (const clients_t *self);

#endif
