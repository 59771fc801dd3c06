/*  beacon.h - the one descriptor of cw_fd, which stands for many sockets, a timer and a flag.
 *
 *  It is an epoll instance. The sockets are in a second one inside it, so that a single system call
 *  mutes them all while a blocking caller reads them, or while no started call is open.
 */
#ifndef CARTWHEEL_CLIENT_BEACON_H
#define CARTWHEEL_CLIENT_BEACON_H

#include <poll.h>
#include <stddef.h>
#include <stdint.h>

typedef struct beacon beacon_t;

typedef struct {
    struct pollfd item;
    uint64_t id; /* differs for each socket, also if two have the same descriptor */
} beacon_socket_t;

/*  Returns NULL with errno if there are too few descriptors. */
beacon_t *beacon_new (void);
/*  It only closes its descriptors, so in the child of a fork it changes nothing for the parent. */
void beacon_destroy (beacon_t **self_p);
int beacon_fd (const beacon_t *self);

/*  Replaces the sockets, and the time of clock.h that it waits for; UINT64_MAX: none. */
void beacon_watch (beacon_t *self, const beacon_socket_t *sockets, size_t count, uint64_t due_ms);
/*  Makes the descriptor readable while `is_lit`, or else if it `listens` and a socket is ready or
 *  the time has come. Only a change costs a system call. */
void beacon_set (beacon_t *self, bool is_lit, bool listens);
/*  If it is lit, wakes an edge-triggered epoll once more. */
void beacon_repeat (beacon_t *self);

#endif
