/*  machines.h - which members fail together.
 *
 *  A member's machine is the host of its peer endpoint, unless node/machine names it. A node may
 *  run as several members, its shards. The first shard has the node's name, and the others name it.
 *
 *  An upgrade moves no slot, and folders of 0.8.0 name no machines. So machines count only after
 *  the cluster has begun to spread its replicas over them (actors/gossip/moves/spread.h).
 *
 *  The shards of a node count once in each quorum, majority and median. The one exception is a
 *  *lone node*, whose shards are all members of its region, up or down. Each of them counts in a
 *  quorum. A rule that needs all members still needs each shard.
 */
#ifndef CARTWHEEL_MACHINES_H
#define CARTWHEEL_MACHINES_H

#include "ring.h"

/*  A view of the name of the member's machine. */
bytes_t machines_of (const member_t *row);
/*  A hash of that name and the region, never 0. Two regions may use the same addresses. */
uint64_t machines_id (const member_t *row);

/*  Returns true if the present members are on more than one computer. Unlike their ids, this
 *  ignores regions, and takes all names and addresses of loopback for one. */
bool machines_are_several (const member_list_t *members);
/*  A view of the name of the node that the member is, or is a shard of. */
bytes_t machines_node_name (const member_t *row);
/*  Returns true if an operator's `name` is that of the member, or of its node. If no member has
 *  such a name (`by_machine`), it may be that of a machine. */
bool machines_is_named (const member_t *row, bytes_t name, bool by_machine);

/*  Returns true if both are one member, or shards of one node. */
bool machines_share_node (const member_t *one, const member_t *other);
/*  Returns true if no other node has a member in the row's region. */
bool machines_is_lone (const member_list_t *members, const member_t *row);
/*  Returns true if these are *coshards*: two shards of a node that is not lone. Either may be
 *  NULL. */
bool machines_are_coshards (const member_list_t *members, const member_t *one,
                            const member_t *other);

/*  Returns true if the member *clears out*: it is leaving, and only has to hand over its data. So
 *  it owns none of these slots, and neither does a further shard that it has to wait for. Such a
 *  leave needs no slot to move, so moves and rebuilds may wait for its end. */
bool machines_clears_out (const member_list_t *members, const member_t *row, const slot_t *slots,
                          size_t count);

/*  Returns true if the member is a further shard that has not checked its ports yet. `refuses` has
 *  its REFUSES_ bits. Behind closed ports it could deliver no hint, so it must get none. */
bool machines_is_unchecked_shard (const member_t *row, uint8_t refuses);

/*  These return an id for each row, in an array that the caller frees. Members with equal ids count
 *  once. In a cluster without shards, the ids are the members' own. The first gives the ids of the
 *  nodes. The second gives the *units* of a quorum, which differ from those in a lone node. */
uint64_t *machines_nodes (const member_list_t *members);
uint64_t *machines_units (const member_list_t *members);
/*  A member's unit, which the ring keeps. A node that is no member is its own unit. */
uint64_t ring_unit (const ring_t *self, uint64_t node);
/*  Counts the different ids other than 0, and sorts the array for that. */
size_t machines_count_ids (uint64_t *ids, size_t count);

/*  For each slot of a partition, a bit for each lower slot that a coshard of its owner has. */
typedef struct {
    uint16_t below[LIMIT_N];
} coshards_t;

/*  `rows` are the `count` slots of one partition. */
coshards_t machines_find_coshards (const member_list_t *members, const slot_t *rows, uint8_t count);
/*  Counts these slots, which have a bit each. Those of coshards count once. */
unsigned machines_count_slots (const coshards_t *coshards, unsigned slots);

typedef struct {
    size_t nodes; /* Further shards do not count. */
    size_t machines;
} machines_count_t;

/*  Counts the members of a region that are joining or up. */
machines_count_t machines_count (const member_list_t *members, uint32_t region);

/*  The Lamport time from which replicas are spread over machines: the earliest that a row has.
 *  0: they are not. */
uint64_t machines_spread_time (const member_list_t *members);

#endif
