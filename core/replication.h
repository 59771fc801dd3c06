/*  replication.h - the number of replicas that each region of a cluster is to have.
 *
 *  An operator's `replicas` is a tail of the row of the member that took it, with a Lamport time.
 *  Each member copies the newest into its own row. So of two operators one wins, without a vote.
 *  The factor only steers, as the claim does. Quorums follow the slots' rows (quorum_rule.h).
 */
#ifndef CARTWHEEL_REPLICATION_H
#define CARTWHEEL_REPLICATION_H

#include "claim.h"
#include "ring.h"

typedef struct {
    uint64_t time; /* 0: it is the founder's */
    uint8_t n;     /* of all regions together */
    uint8_t count;
    factor_t regions[LIMIT_REGIONS]; /* those with replicas, sorted */
} replication_t;

/*  Why a cluster was founded with one copy of each key. The numbers are stored in the identity. */
typedef enum one_copy : uint8_t {
    ONE_COPY_INHERITED, /* The cluster has run on several machines with a release before 0.15.0. */
    ONE_COPY_DEFAULT,   /* It began as a trial, and nobody has chosen n. */
    ONE_COPY_CHOSEN     /* An operator has chosen n, which may also be larger. */
} one_copy_t;

/*  Returns that cause. `self` is the newest factor: any `replicas` is a choice. */
one_copy_t replication_one_copy (const replication_t *self, const identity_t *identity);

/*  The founder's. */
replication_t replication_first (const identity_t *identity);

/*  Orders by time, then by the number of replicas, as strcmp does. */
int replication_compare (const replication_t *one, const replication_t *other);
/*  Takes the factor of the member's row, if that comes later in this order. */
void replication_merge (replication_t *self, const member_t *row);

/*  The replicas of a region. */
uint8_t replication_in (const replication_t *self, uint32_t region);
/*  The factor of the region that an operator has chosen to decide (voters.h), or NULL. */
const factor_t *replication_deciding (const replication_t *self);

/*  Applies a request: `n` for each region that has replicas, or else the named regions' numbers.
 *  Returns NULL, or why these members can never have that. The time stays. */
const char *replication_change (replication_t *self, uint8_t n, const region_replicas_list_t *named,
                                const member_list_t *members);
/*  Works as replication_change for the name of the deciding region. An empty name changes
 *  nothing. */
const char *replication_choose (replication_t *self, bytes_t deciding);

/*  Runs the claim for each region, over its members. Returns the owners, for the caller to free:
 *  `n` for each partition, region after region. `claims` are kept for the next call with the same
 *  factors. They begin as NULL, and end with replication_forget. */
uint64_t *replication_target (const replication_t *self, uint32_t partitions,
                              const member_list_t *members, claim_t *claims[LIMIT_REGIONS]);
void replication_forget (claim_t *claims[LIMIT_REGIONS]);

/*  The newest factor that the ring has. */
replication_t replication_of (const ring_t *ring);

/*  How many slots have yet to open or to close, until each partition has that factor. */
uint64_t replication_steps (const ring_t *ring);

#endif
