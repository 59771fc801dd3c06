/*  channel.h - a TCP connection to one endpoint, which reconnects when it breaks.
 *
 *  A channel runs in the caller's thread. Only channel_wait blocks; the other
 *  calls advance connecting, writing and reading. Bytes that the kernel does not accept are queued
 *  for later calls.
 *
 *  All channels of a process share one resolver, so a host name keeps its last good addresses. A
 *  new channel waits briefly for a fresh lookup.
 */
#ifndef CARTWHEEL_CHANNEL_H
#define CARTWHEEL_CHANNEL_H

#include <poll.h>

#include "messages/bytes.h"

typedef struct channel channel_t;

typedef struct {
    const char *failure; /* of the last connection; empty while the channel is connected */
    bool is_refused;     /* Nothing has listened at the last attempt, at any address of the host. */
    bool has_name;       /* The host is a name. That is known once its first lookup has begun. */
} channel_status_t;

/*  Returns NULL with EINVAL unless the endpoint is tcp://HOST:PORT. Connects on first use. */
channel_t *channel_new (const char *endpoint);
void channel_destroy (channel_t **self_p);
/*  Begins a lookup of the host's name, if its addresses are unknown or old. */
void channel_look_up (channel_t *self);
/*  Makes a new channel try this address of its host first, modulo their number. */
void channel_begin_at (channel_t *self, size_t address);
/*  Returns true if the connection's address is numeric, or a fresh lookup has it. Otherwise a
 *  lookup begins. If the name has other addresses now, the connection is closed. */
bool channel_is_confirmed (channel_t *self);

/*  Advances connecting. Returns whether the channel is connected. */
bool channel_open (channel_t *self);
/*  Returns a number that differs for each connection of the process; 0 while there is none. */
uint64_t channel_connection_id (const channel_t *self);
/*  Closes the connection. `why` must outlive the channel; channel_status returns it. The pause
 *  before reconnecting grows until channel_reset_backoff reports a working connection. */
void channel_close (channel_t *self, const char *why);
void channel_reset_backoff (channel_t *self);
channel_status_t channel_status (const channel_t *self);

/*  The descriptor and events for the caller's own poll. Call channel_flush after the poll. */
struct pollfd channel_pollfd (const channel_t *self);
/*  Sends as many queued bytes as the kernel accepts. */
void channel_flush (channel_t *self);
/*  Waits at most `max_ms` for bytes, a connection, or the next attempt to connect. It may read
 *  the bytes too, which saves a system call. */
void channel_wait (channel_t *self, uint64_t max_ms);

/*  Sends `head`, then `body`. Returns -1 if the connection is absent or breaks. */
int channel_write (channel_t *self, bytes_t head, bytes_t body);

/*  While the channel is corked, small writes are collected for one system call. Uncork it before
 *  any wait. */
void channel_cork (channel_t *self, bool corked);

/*  Returns the received bytes that are not taken yet; reads more if they are fewer than `wanted`.
 *  The caller may modify them. They are valid until the next channel_peek. */
bytes_t channel_peek (channel_t *self, size_t wanted);
void channel_take (channel_t *self, size_t size);

/*  These return the bytes that the peer has yet to acknowledge, and those that are not taken. */
size_t channel_unsent (const channel_t *self);
size_t channel_unread (const channel_t *self);

#endif
