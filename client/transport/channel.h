/*  channel.h - a TCP connection to one endpoint, which reconnects when it breaks.
 *
 *  A channel runs in the caller's thread. Only channel_loan_wait blocks; the other calls advance
 *  connecting, writing and reading. Bytes that the kernel does not accept are queued.
 *
 *  All channels of a process share one resolver, so a host name keeps its last good addresses. A
 *  new channel waits briefly for a fresh lookup.
 */
#ifndef CARTWHEEL_CHANNEL_H
#define CARTWHEEL_CHANNEL_H

#include <poll.h>
#include <sys/types.h>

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
/*  Works like channel_connection_id, but has the number already while the socket connects. */
uint64_t channel_socket_id (const channel_t *self);
/*  Closes the connection. `why` must outlive the channel; channel_status returns it. The pause
 *  before reconnecting grows until channel_reset_backoff reports a working connection. */
void channel_close (channel_t *self, const char *why);
void channel_reset_backoff (channel_t *self);
channel_status_t channel_status (const channel_t *self);

/*  The descriptor and events for the caller's own poll. Call channel_flush after the poll. */
struct pollfd channel_pollfd (const channel_t *self);
/*  Sends as many queued bytes as the kernel accepts. */
void channel_flush (channel_t *self);

/*  A wait in recv saves the system call of a poll. So that the waiting thread need hold no lock,
 *  the channel *lends* it the reading side of its socket, and reads nothing meanwhile. The channel
 *  can still write, close, or be destroyed. */
typedef struct {
    channel_t *channel; /* NULL: it has closed the connection */
    int fd;
    uint8_t *room; /* NULL: there is no loan */
    size_t capacity;
    ssize_t got; /* as from recv, with `error` */
    int error;
} channel_loan_t;

/*  Whether a loan can be the wait of a caller that has `max_ms` for it. */
bool channel_may_lend (const channel_t *self, uint64_t max_ms);
void channel_lend (channel_t *self, channel_loan_t *loan);
/*  Waits some ms for bytes. It is the only step that may run beside other calls of the channel. */
void channel_loan_wait (channel_loan_t *loan);
/*  Ends the loan, and gives the channel what has arrived. */
void channel_loan_end (channel_loan_t *loan);
/*  Ends a loan whose thread is gone, in the child of a fork. It leaves the connection alone. */
void channel_loan_drop (channel_loan_t *loan);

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
/*  Returns what the last channel_peek has wanted beyond those: the rest of a message under way. */
size_t channel_awaited (const channel_t *self);

#endif
