/*  join_merge.h - this node leaves its cluster for another one of the same name, and takes its data
 *  along.
 *
 *  An operator decides which node does that (the op `join` with `merge`). The node asks a member of
 *  the other cluster to join, under a new id, and serves its own cluster until it is admitted. Then
 *  one transaction replaces its cluster's rows by those of the other (metadata.h), so a crash
 *  leaves it in one of the two.
 *
 *  Its records stay on disk. In partitions of which it gets a slot, they are merged with those of
 *  the other owners. All others are deleted when their owners have them (cleanup.h). Both clusters'
 *  versions remain, as siblings.
 *
 *  A cluster of several nodes is given up one node at a time.
 */
#ifndef CARTWHEEL_JOIN_MERGE_H
#define CARTWHEEL_JOIN_MERGE_H

#include "core/effects.h"

typedef struct gossip gossip_t;

/*  The node's way from its own cluster into another one. */
typedef struct {
    uint64_t node;     /* This node's id in the other cluster, or 0 if it has none yet. */
    uint64_t since_us; /* When this node began to ask to join. */
    uint64_t next_us;  /* When this node asks again. */
    uint64_t until_us; /* When this node gives up, or 0 if no merger is under way. */
    bool heard;        /* a node of another cluster has answered */
    bytes_t seed;      /* the endpoint that the operator named, or empty */
} join_merge_t;

/*  An operator's request: joins the cluster of `seed`, or of the configured seeds if it is empty.
 *  Replies when it is done, or has failed. */
void join_merge_begin (gossip_t *self, bytes_t seed);
/*  Does what is due; `join_merge_wake` is when the next tick is due. */
void join_merge_tick (gossip_t *self);
uint64_t join_merge_wake (const gossip_t *self);

/*  A node of the other cluster greets this node, answers it, or refuses it. Each function returns
 *  whether the message was about the merger. */
bool join_merge_greeted (gossip_t *self, const hello_t *hello);
bool join_merge_greeting (gossip_t *self, const hello_t *hello);
bool join_merge_refused (gossip_t *self, const refusal_t *refusal);

/*  Whether the node waits for a welcome of the cluster bootstrap.cluster. */
bool join_merge_waits (const gossip_t *self);
/*  The node is admitted: it forgets its own cluster. */
void join_merge_switch (gossip_t *self);

void join_merge_clear (gossip_t *self);

#endif
