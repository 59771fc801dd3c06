/*  push.h - rows of members and slots that this node sends (Dynamo 4.8.1). row_merge.h has the
 *  other direction.
 *
 *  Changes are pushed to three random members at once. A digest finds what got lost: it has the
 *  version of each member's row, and a hash for each of up to 64 groups of partitions. The receiver
 *  sends the rows that the sender lacks, and its own digest, so both tables end equal.
 *
 *  All rows of a partition travel together. So a node that gets slot 0 learns from the same message
 *  which other slots are taken.
 */
#ifndef CARTWHEEL_PUSH_H
#define CARTWHEEL_PUSH_H

#include "gossip_state.h"

/*  Each second: sends a digest to a random member, and to some that have not shown their tables. At
 *  times it also greets members that are down or removed, and a seed. */
void push_beat (gossip_t *self);
/*  Sends this node's digest to a member: to `endpoint`, or to that of the member's row if it is
 *  empty. */
void push_digest (gossip_t *self, uint64_t node, bytes_t endpoint, bool answer);
/*  Sends a digest that the member answers even if the tables are equal. */
void push_ask_table (gossip_t *self, uint64_t node);
/*  Sends the rows of these members, and all rows of the partitions with changed slots, to three
 *  random members. */
void push_changes (gossip_t *self, const member_list_t *members, const slot_list_t *slots,
                   const slot_list_t *empty_moves);

/*  Sends the rows that the sender of a digest lacks, and this node's digest if it lacks some. */
void push_missing (gossip_t *self, const message_t *message);

/*  All rows of a partition, for one member. */
typedef struct {
    uint64_t node;
    uint32_t partition;
} push_t;

/*  Sorts the list, and sends each member its rows in as few messages as possible. */
void push_partitions (gossip_t *self, push_t *pushes, size_t count);

#endif
