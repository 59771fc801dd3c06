/*  turn.h - chooses the node that a call tries first, and the node that it tries next.
 *
 *  Nodes that the call has not tried come first, and among them nodes without a recent failure.
 *  Ties go to the key's homes (homes.h), then the nodes of cw_new, then the rest of the ring.
 *
 *  A failed node is avoided for half a second, doubling with each failure up to 16 s. A reply ends
 *  the backoff. If no other node is left, an avoided node is still tried.
 */
#ifndef CARTWHEEL_TURN_H
#define CARTWHEEL_TURN_H

#include "call.h"

/*  Returns the node of cw_new that replied last, unless it is avoided. */
size_t turn_first (const cw_client_t *client, uint64_t now_ms);
/*  Returns the node to try after `from`, or `from` itself if the call may use no other. */
size_t turn_next (const cw_client_t *client, size_t from, uint64_t now_ms);

/*  Whether the node has failed recently. */
bool turn_avoided (const cw_client_t *client, size_t node, uint64_t now_ms);

/*  Records that the current call tries the node. */
void turn_asked (cw_client_t *client, size_t node);
/*  Records a failure: no connection, no reply, or a reply that sends the client elsewhere. */
void turn_failed (cw_client_t *client, size_t node, uint64_t now_ms);
/*  Reports a node's failure to the program's log callback. */
void turn_tell (const cw_client_t *client, size_t node, const char *reason);
void turn_served (cw_client_t *client, size_t node);

#endif
