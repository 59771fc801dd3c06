/*  availability.h - which partitions can be read and written, as this node sees the cluster.
 *
 *  A read needs r reachable owners whose slots are READY; with fewer it cannot prove that a key is
 *  absent. A write needs w nodes with free disk space. Fallbacks count while they have room for
 *  hints (Dynamo 4.5, 4.6). Both use the cluster's r and w; a request with other quorums may have
 *  another outcome. Only the local region counts. A conditional write needs owners with free disk
 *  space, in the regions that vote_rule.h names.
 */
#ifndef CARTWHEEL_AVAILABILITY_H
#define CARTWHEEL_AVAILABILITY_H

#include "quorum_rule.h"

typedef struct {
    uint64_t unreadable; /* partitions with too few nodes for a read */
    uint64_t unwritable; /* partitions with too few nodes for a write */
    uint64_t sloppy;     /* unreadable partitions in which an owner and fallbacks find a value */
    uint64_t ownerless;  /* writeable partitions in which only fallbacks take the write */
    /* How many more nodes may fail, whichever they are, before a partition is unreadable. */
    uint64_t spare_reads;
    uint64_t spare_writes; /* as spare_reads, for writes */
    uint64_t undecidable;  /* partitions without a quorum for conditional writes */
    uint64_t spare_votes;  /* as spare_reads, for conditional writes */
} availability_t;

/*  Returns true if a member that gossip reaches should count as available. */
typedef bool availability_counts_fn (const void *argument, uint64_t node);

/*  `refuses` has the REFUSES_ bits of this node. If `ring` is NULL, all partitions are unreadable
 *  and unwritable. If `counts` is NULL, all reachable members count. */
availability_t availability_compute (const ring_t *ring, const settings_t *settings,
                                     uint8_t refuses, availability_counts_fn *counts,
                                     const void *argument);

/*  Returns for each partition the slots whose owners could vote, as bits. The caller frees it. */
uint16_t *availability_votes (const ring_t *ring, uint8_t refuses, availability_counts_fn *counts,
                              const void *argument);

#endif
