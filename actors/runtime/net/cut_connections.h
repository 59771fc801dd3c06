/*  cut_connections.h - resets the connections between nodes that the network has cut.
 *
 *  TCP doubles its pause after each retransmission. After a cut of 14 s, a connection would stay
 *  silent for another 6 s. After a reset, ZeroMQ tries to connect every second or two.
 *
 *  A connection counts as cut after four time-outs in a row without an acknowledgement. That takes
 *  3 s in a LAN, and longer on a slow link, because the kernel's time-out follows the round trip.
 *  It is kept if another one to that host shows that the link is only congested. A receiver sees
 *  that late, so it waits for a fifth time-out while data still comes from that host. The kernel of
 *  a paused peer still acknowledges, so that peer loses nothing. A short TCP_USER_TIMEOUT would end
 *  all these connections, and TCP_RTO_MAX_MS needs Linux 6.15.
 *
 *  libzmq does not tell its descriptors, so the check asks each descriptor of the process.
 */
#ifndef CARTWHEEL_CUT_CONNECTIONS_H
#define CARTWHEEL_CUT_CONNECTIONS_H

#include <stdint.h>

/*  Marks the connections of a ZeroMQ socket as those between nodes. Call it after socket_limit. */
void cut_connections_mark (void *socket);

/*  Resets each marked connection that is cut. Any thread may call it, about once a second.
 *  Returns for how many microseconds no further call is needed. */
uint64_t cut_connections_reset (void);

#endif
