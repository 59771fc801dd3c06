/*  join.h - other nodes join the cluster of this one, or are refused; and two clusters of one name
 *  meet.
 */
#ifndef CARTWHEEL_JOIN_H
#define CARTWHEEL_JOIN_H

#include "core/effects.h"

typedef struct gossip gossip_t;

#define JOIN_REQUESTS 16 /* in each list of join_t */

/*  A node that asks to join under the name of a member. */
typedef struct {
    uint64_t node;
    uint64_t since_us; /* When the node began to ask to join. */
    uint64_t asked_us; /* When the node last asked to join. */
} name_conflict_t;

/*  Other nodes' requests to join, in the order of their stages. */
typedef struct {
    /* The requests to join whose senders are not known yet, in a ring buffer. */
    message_t *awaiting_greeting[JOIN_REQUESTS];
    size_t awaiting_greeting_count;
    /* The requests to join that wait for store_stats of the replica here. */
    message_t *awaiting_stats[JOIN_REQUESTS];
    size_t awaiting_stats_count;
    uint64_t awaiting_welcome[JOIN_REQUESTS]; /* admitted nodes, until their rows are in effect */
    size_t awaiting_welcome_count;
    /* The newest conflicts of names, in a ring buffer. */
    name_conflict_t name_conflicts[JOIN_REQUESTS];
    size_t name_conflicts_count;
} join_t;

/*  Another node asks whether there is a cluster, or answers that there is one. `hello` is that
 *  of the message, a `greet` or `digest`. */
void join_greet (gossip_t *self, const hello_t *hello, const message_t *message);
void join_greeting (gossip_t *self, const message_t *message);

/*  A node asks to join. An unknown node is admitted when it has answered a greeting.
 *
 *  The decision waits for fresh store_stats of the replica. The periodic ones may be a second old,
 *  and miss the cluster's first writes. The new node would then get its slots as READY without
 *  their data (placement_apply.c). The test bootstrap/a_cluster_with_data_takes_who_asks shows
 *  it. */
void join_ask (gossip_t *self, const message_t *message);
void join_decide (gossip_t *self);
/*  Welcomes the admitted nodes whose rows are in effect. */
void join_welcome (gossip_t *self);

/*  Returns true if the message is a probe, a probe's reply or has a hello, and its sender's release
 *  is too old. Gossip must then ignore it, so that the sender counts as down and joins nothing.
 *  After a hello, the logs of both nodes say why. */
bool join_refuses_old_release (gossip_t *self, const message_t *message);

#endif
