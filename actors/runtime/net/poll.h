/*  poll.h - a zmq_poll that asks only those sockets for their state that the thread has used.
 *
 *  zmq_poll asks each socket twice a call, with two system calls each. For five sockets, this costs
 *  more than everything else that a request costs a thread.
 *
 *  The file descriptor of a ZeroMQ socket reports an event only once, and any call on the socket
 *  may take the report. A used socket is therefore asked before the thread may sleep. For the
 *  others, the descriptor is enough.
 */
#ifndef CARTWHEEL_POLL_H
#define CARTWHEEL_POLL_H

#include <czmq.h>

/*  Waits until a socket is ready, or `timeout_us` are over (-1: never). An item without a socket
 *  waits until its `fd` is readable; it is passed over unless that is above 0. An item with a
 *  socket keeps the socket's descriptor in `fd`, which must be 0 or less if the socket is new.
 *
 *  On entry, `revents` of an item must not be 0 if its socket is new, or was used since the last
 *  call. Afterwards it says what the socket is ready for. If the socket was ready, `revents` may
 *  stay as it is: the next call asks again. If a signal ends the wait, the result is -1, and the
 *  same items can be polled again. */
int poll_sockets (zmq_pollitem_t *items, size_t count, int64_t timeout_us);

/*  Notes that the item's socket was used. */
void poll_used (zmq_pollitem_t *item);
/*  Notes that the last call on the socket was a read that found nothing. Its descriptor will report
 *  the next frame. */
void poll_drained (zmq_pollitem_t *item);

#endif
