/*  health_check.h - tells a frozen node from a slow one, and notices its return.
 *
 *  A node answers a `ping` without its disk or its peers. So if a try waits and its connection is
 *  quiet, the client pings the node. A node that sends nothing for `silent_ms` (try_limits.h) is
 *  unresponsive (node_health.h). The other nodes are pinged meanwhile, so that several frozen nodes
 *  cost one wait. An unresponsive node is pinged or connected once a second.
 *
 *  The fault may lie with the connection alone, behind a balancer or a NAT. So the client opens a
 *  *replacement*, and keeps the connection on which the node answers first. A slow link thus keeps
 *  its late replies.
 */
#ifndef CARTWHEEL_CLIENT_HEALTH_CHECK_H
#define CARTWHEEL_CLIENT_HEALTH_CHECK_H

#include "client/client.h"

/*  Returns true if most nodes behind the first `count` links of a service are unresponsive. A node
 *  counts once, with all its links: those to its spare port, and to the shards that the ring
 *  names. */
bool health_check_lacks_majority (const cw_client_t *client, size_t count);
/*  Records that the link's node is unresponsive. */
void health_check_take_silence (link_t *link, uint64_t now_ms);
/*  Records any message. It may have arrived long ago, between two calls. So it ends a
 *  silence only if no other client checks the node. */
void health_check_take_message (cw_client_t *client, link_t *link, uint64_t now_ms);
/*  Counts a handshake as a message, if the link has finished one since the last message. */
void health_check_take_handshake (cw_client_t *client, link_t *link, uint64_t now_ms);
/*  Call it when no whole message is left. Part of a large reply may have come, before any pong. */
void health_check_take_bytes (link_t *link, uint64_t now_ms);

/*  A link's oldest try. */
typedef struct {
    uint64_t began_ms;  /* when it began to wait for the node; UINT64_MAX: there is none */
    uint32_t silent_ms; /* of its try_limits.h. A service goes by the client's time-out. */
} health_wait_t;

#define HEALTH_CHECK_PING_SHARE 4u /* A quiet node is pinged after this share of its limit. */
/*  Returns when the link is due for health_check_watch. */
uint64_t health_check_due_ms (const cw_client_t *client, const link_t *link, health_wait_t wait);
/*  Pings the link's node, or finds it unresponsive, if that is due. The link must have been read
 *  since `now_ms`. Returns true if a ping has just stayed without an answer. */
bool health_check_watch (cw_client_t *client, link_t *link, health_wait_t wait, uint64_t now_ms);
/*  Pings the other nodes among the first `count` links, until each has answered a request after
 *  `id`, or is unresponsive too. The caller reads the links. Returns when to call this again. */
uint64_t health_check_compare (cw_client_t *client, const link_t *quiet, size_t count, uint64_t id,
                               health_wait_t wait, uint64_t now_ms);

/*  Advances the link's connection, but begins to connect once a second at most. Returns true if it
 *  is connected. */
bool health_check_connect (link_t *link, uint64_t now_ms);
/*  Checks an unresponsive node, and replaces a silent connection. Returns true while that work goes
 *  on, of which no descriptor tells. The caller reads the link. */
bool health_check_tend (cw_client_t *client, link_t *link, uint64_t now_ms);
/*  Returns true if the link's connection is about to be replaced, and takes no further try. */
bool health_check_is_replacing (const link_t *link);

#endif
