/*  socket.h - creation, options and non-blocking I/O that all ZeroMQ sockets of a node share. */
#ifndef CARTWHEEL_SOCKET_H
#define CARTWHEEL_SOCKET_H

#include <czmq.h>

#include "address_set.h"
#include "core/user_table.h"
#include "input_hooks.h"

/*  A node's CURVE keys and ZeroMQ context. Each node has its own context, because a context has one
 *  ZAP handler (zap.h). It never changes, so all threads may read it. NULL: no encryption. */
typedef struct curve {
    void *context;
    uint8_t public_key[LIMIT_PUBLIC_KEY_BYTES];
    uint8_t secret_key[LIMIT_PUBLIC_KEY_BYTES];
    struct zap *zap;
    const char *folder; /* node/data, for secure_folder.h */
    bool shared;        /* the keys come from the cluster's secret, so all nodes have them */
    const struct curve *former; /* the keys before these; NULL: none, or no encryption */
} curve_t;

/*  Returns true if the certificates in the folders decide who may use sockets with these keys. */
static inline bool socket_takes_certificates (const curve_t *curve)
{
    return curve && !curve->shared;
}

/*  The first returns the keys of the newest secret. The second returns those that all ports but the
 *  spare one use now, which are the former keys early in a change. NULL means no encryption. */
const curve_t *socket_new_keys (const keyring_t *keyring);
const curve_t *socket_port_keys (const keyring_t *keyring);

/*  An endpoint to bind, with the name of its setting for error messages. */
typedef struct {
    const char *setting;  /* "listen/client" */
    const char *endpoint; /* NULL or empty: there is no such socket */
    const curve_t *curve;
    struct connection_limits *limits; /* of the node's sockets; NULL: this is its only one */
    const char *local;                /* a second endpoint, listen/local; NULL or empty: none */
    const address_set_t *addresses;   /* or NULL */
    input_t input;
    bool again; /* this process has just closed the port, which libzmq frees in the background */
    bool late;  /* The node has served, so an address that the machine has lost is no error. */
} listen_t;

/*  A socket between threads; closing discards its queue. It waits for a file descriptor
 *  (store/file_limit.h). Without one the process aborts, because the roles need each other. */
void *socket_new (int type);

/*  Works like socket_new, for a socket to other processes. All are plain libzmq sockets, which
 *  CZMQ's setters take too. Each needs socket_close, or the process waits for it at its exit. */
void *socket_open (const curve_t *curve, int type);
/*  Works like socket_open, but returns NULL at once if no file descriptor is free. */
void *socket_try (const curve_t *curve, int type);
void socket_close (void **self_p);

/*  Returns `bound`, scaled to the memory of the socket's node (core/memory_share.h). */
uint64_t socket_share (listen_t listen, uint32_t bound);

/*  With CURVE, `setting` is the ZAP domain. With `again` or `late`, a lost address is bound too,
 *  and serves when it returns. 0, or -1 with a sentence in `why` (LIMIT_SENTENCE_BYTES). */
int socket_bind (void *self, listen_t listen, char *why);

/*  With CURVE, before connecting: sets the key that the other side must have, as
 *  LIMIT_PUBLIC_KEY_BYTES bytes or as text. */
void socket_expect (void *self, const curve_t *curve, const void *key, size_t size);

/*  Sets a routing id that nobody can guess. Call it before the socket connects. */
constexpr uint64_t SOCKET_ID_BYTES = 16;
void socket_draw_id (void *self);

/*  A socket that gets libzmq's notices of these events at `self`; before it binds or connects. */
void *socket_watch (void *self, const curve_t *curve, int events);
/*  Ends the watch. To be called before `self` is closed, or libzmq would wait for a reader. */
void socket_unwatch (void *self, void **watch_p);
/*  The next notice, without waiting. Its event, or 0 when there is none; `value` may be NULL. */
int socket_notice (void *watch, uint32_t *value);

/*  Sets the limits of a TCP socket. A frame may have `frame_bytes`, not counting CURVE's overhead.
 *  Each connection queues `frames_out` frames to send, and about LIMIT_ARRIVED_BYTES of received
 *  ones. A connection that is dead, or does not read for long, is closed. */
void socket_limit (void *self, const curve_t *curve, uint64_t frame_bytes, uint32_t frames_out);

/*  Reads one frame without waiting. `frame` must be initialised. Its size, or -1 if there is
 *  none. */
int socket_receive (void *handle, zmq_msg_t *frame);

/*  The bytes of a frame, which the caller clears. A small frame gives a view. A large one gives its
 *  memory with shared ownership, and is empty afterwards. */
bytes_t socket_bytes (zmq_msg_t *frame);

/*  Reads the rest of a multi-part message and keeps none of it. */
void socket_skip (void *handle);

/*  Sends a frame without waiting. 0, or -1 with errno: EAGAIN if the queue is full, EHOSTUNREACH if
 *  there is no such connection. */
int socket_send (void *handle, const void *data, size_t size, bool more);

/*  Works like socket_send, with a frame of ZeroMQ's, which is taken in every case. */
int socket_send_frame (void *handle, zmq_msg_t *frame, bool more);

#endif
