/*  client_socket.h - the ROUTER that clients connect to, with the framing of protocol.md.
 *
 *  A request of a REQ socket arrives as [identity][empty][body]. With ZMQ_REQ_CORRELATE it is
 *  [identity][number][empty][body], and the reply repeats the number. Any other envelope, such as
 *  a ZeroMQ proxy's, is dropped. If there is no body, or more than one, the coordinator answers.
 *  A body may be a bundle of requests (messages/bundle.h). Each is checked and counted as if it had
 *  come alone. Their small replies leave in bundles, at the next client_socket_flush.
 *
 *  Nothing here waits. If a client is gone or does not read, its reply is dropped and counted.
 *
 *  The bytes that wait for a client are bounded (client_table.h), in three steps. From half of the
 *  bound on, its requests are marked `crowded`, and the coordinator refuses them. At the bound, a
 *  small reply replaces a large one. If not even a refusal has room, its requests are dropped. If a
 *  client reads nothing for some seconds, the kernel closes its connection.
 */
#ifndef CARTWHEEL_CLIENT_SOCKET_H
#define CARTWHEEL_CLIENT_SOCKET_H

#include "core/event.h"
#include "connection_limit.h"
#include "drop_counters.h"
#include "socket.h"

typedef struct client_socket client_socket_t;

/*  Binds the socket. `value_bytes` is limits/value. A message may have twice that, or 1 MiB more
 *  than that if this is larger. If it has more, ZeroMQ drops it and closes its connection. If the
 *  socket cannot be bound, the result is NULL, with the sentence in `why`. */
client_socket_t *client_socket_new (listen_t listen, uint64_t value_bytes, drop_counters_t *drops,
                                    char *why);
/*  Opens the spare port that belongs to `listen`, with the new secret's keys. It fails like
 *  client_socket_new. */
client_socket_t *client_socket_new_spare (listen_t listen, const keyring_t *keyring,
                                          uint64_t value_bytes, drop_counters_t *drops, char *why);
/*  Returns true if the client with this reply address is connected to the spare port. */
bool client_socket_is_spare (bytes_t client);
/*  Closes the socket. Replies that were sent have a second to leave. */
void client_socket_destroy (client_socket_t **self_p);
/*  The ZeroMQ socket, for a poll. */
void *client_socket_handle (client_socket_t *self);
connection_limit_t *client_socket_limit (client_socket_t *self);
const input_t *client_socket_input (const client_socket_t *self);

typedef enum {
    CLIENT_SOCKET_EMPTY,
    CLIENT_SOCKET_DROPPED,
    CLIENT_SOCKET_EVENT
} client_socket_outcome_t;
/*  Reads one request. After CLIENT_SOCKET_EVENT, `event` is a REQUEST or GARBAGE. The caller clears
 *  its frame. Its other views end with the next call. */
client_socket_outcome_t client_socket_next (client_socket_t *self, event_t *event);
/*  Returns true if a bundle has unread requests. A poll does not report those. */
bool client_socket_has_rest (const client_socket_t *self);

/*  Sends `frame` to a client, or `instead` if there is no room for `frame`. Takes both. */
void client_socket_reply (client_socket_t *self, bytes_t client, bytes_t *frame, bytes_t *instead);
/*  Sends the replies that wait in bundles. Returns whether there were any. `self` may be NULL. */
bool client_socket_flush (client_socket_t *self);

#endif
