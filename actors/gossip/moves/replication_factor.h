/*  replication_factor.h - an operator's `replicas`: records and spreads the factor
 *  (core/replication.h), and begins the steps that placement.h plans for it.
 */
#ifndef CARTWHEEL_GOSSIP_REPLICATION_FACTOR_H
#define CARTWHEEL_GOSSIP_REPLICATION_FACTOR_H

#include "core/effects.h"

typedef struct gossip gossip_t;

typedef struct {
    /* The Lamport time of a request that waits until it is recorded, or 0 if none waits. */
    uint64_t time;
    uint64_t request;
    /* The count of writes that a remote slot may miss, as this node's row has made it known. */
    uint64_t unsent;
    uint64_t unsent_us; /* When this node's row may make the next value of `unsent` known. */
} replication_factor_t;

/*  Refuses the request, or writes the factor into this node's row. The reply waits for the disk. */
void replication_factor_ask (gossip_t *self, const admin_t *admin);

/*  The node has founded or resumed its cluster. If that has one copy and no cause for it yet, this
 *  notes in the identity whether n was chosen. Several machines keep their ONE_COPY_INHERITED. */
void replication_factor_note_choice (gossip_t *self);
/*  Returns true if the cluster has one copy of each key, and no operator is known to want that. */
bool replication_factor_is_unchosen (const gossip_t *self);

/*  Rows have taken effect. Copies the newest factor into this node's row, and replies. If the
 *  cluster has its one copy by default, a chosen cluster/n = 1 acts as `replicas 1`. */
void replication_factor_follow (gossip_t *self);

/*  Writes the rows that begin these steps. A step leaves one replica less to spare, so it waits
 *  while it could not end: an owner is away or full, or transfers are paused. Returns false if one
 *  waits. */
bool replication_factor_step (gossip_t *self, const slot_list_t *steps);

/*  The coordinator's count of writes that a remote region may never get. If it has risen, this
 *  node's row gets a new version, upon which its replicas are compared (antientropy/schedule.h). */
void replication_factor_unsent (gossip_t *self, uint64_t unsent);

#endif
