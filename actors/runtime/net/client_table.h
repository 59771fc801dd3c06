/*  client_table.h - the clients of a client_socket: their unanswered requests, and replies on their
 *  way.
 *
 *  A client is the routing id of its connection. If it has no unanswered request and has read all
 *  replies, it is forgotten. So there are never more clients than requests in progress and waiting
 *  replies, however many connections come and go.
 */
#ifndef CARTWHEEL_CLIENT_TABLE_H
#define CARTWHEEL_CLIENT_TABLE_H

#include "send_window.h"

typedef struct {
    send_window_t *window; /* of replies that have not left yet */
    uint32_t unanswered;   /* requests */
} client_t;

typedef struct clients client_table_t;

/*  `replies_bytes` bounds the unsent replies of all clients. */
client_table_t *client_table_new (uint64_t replies_bytes);
void client_table_destroy (client_table_t **self_p);

/*  The client with this routing id; a new one if it is not known. Valid until the next call. */
client_t *client_table_get (client_table_t *self, bytes_t name);

#endif
