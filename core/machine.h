/*  machine.h - which members fail together.
 *
 *  A member's machine is the host of its peer endpoint, unless node/machine names it. A node may
 *  run as several members, its shards. The first shard has the node's name, and the others name it.
 *
 *  Nodes of 0.8.0 know no machines, and each node computes the claim by itself. So machines count
 *  only after the cluster has begun to spread its replicas over them (actors/gossip/spread.h).
 */
#ifndef CARTWHEEL_MACHINE_H
#define CARTWHEEL_MACHINE_H

#include "messages/codec.h"

/*  A view of the name of the member's machine. */
bytes_t machine_of (const member_t *row);
/*  A hash of that name and the region, never 0. Two regions may use the same addresses. */
uint64_t machine_id (const member_t *row);

/*  A view of the name of the node that the member is, or is a shard of. */
bytes_t machine_node_name (const member_t *row);

/*  The Lamport time from which replicas are spread over machines: the earliest that a row has.
 *  0: they are not. */
uint64_t machine_spread_time (const member_list_t *members);

#endif
