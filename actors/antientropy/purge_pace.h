/*  purge_pace.h - sets the pace (core/key_pace.h) of the purges that this node leads.
 *
 *  A purge dirties a page at each owner of its key. After an outage or a mass expiry, purges at
 *  full speed would take the disks of all owners at once, so that no quorum could hide the delay.
 *
 *  The demand is the purges that recent writes will need. All owners lead purges, so each gets its
 *  share of a disk's rate. While the bucket is empty, purges count as background work. There is no
 *  limit in an idle cluster, or while a member is short of space.
 */
#ifndef CARTWHEEL_PURGE_PACE_H
#define CARTWHEEL_PURGE_PACE_H

#include "core/key_pace.h"
#include "core/ring.h"

/*  Zeroed: there is no limit. */
typedef struct {
    key_pace_t keys;    /* Searches take their keys from it. */
    uint32_t slices;    /* of the allowance; 0: no client waits */
    bool disk_low_here; /* This node is short of space. */
    uint64_t needed;    /* of the last reply of a search */
    uint64_t needed_us; /* when that came */
    uint64_t demand;    /* The recent rise of `needed`, in millionths of a key a second. */
    uint32_t share;     /* of an owner's rate, as in key_pace_set */
} purge_pace_t;

/*  Sets this node's share. It reads all partitions, so call it once in a pass. */
void purge_pace_follow (purge_pace_t *self, const ring_t *ring);
/*  These two set the rate: by the slices of an allowance, and by what the replica here reports in
 *  each reply of a search. */
void purge_pace_allow (purge_pace_t *self, const allowance_t *allowance, const ring_t *ring,
                       uint64_t now_us);
void purge_pace_hear (purge_pace_t *self, const list_tombstones_reply_t *reply, const ring_t *ring,
                      uint64_t now_us);

#endif
