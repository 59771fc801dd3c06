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
    key_pace_t keys;    /* The pace from which searches take their keys. */
    uint32_t slices;    /* The slices of the last allowance, or 0 if no client waits. */
    bool disk_low_here; /* This node is short of space. */
    /* The purges since the start plus those that the records will need, by the last reply of a
     * search; 0 if that is not known yet. */
    uint64_t needed;
    uint64_t needed_us; /* When the reply with `needed` came. */
    uint64_t demand;    /* The recent rise of `needed`, in millionths of a key a second. */
    /* This node's share of an owner's rate. KEY_PACE_WHOLE_SHARE is the whole rate
     * (key_pace_set). */
    uint32_t share;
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
