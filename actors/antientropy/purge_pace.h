/*  purge_pace.h - how many keys the purges of this node may change while clients wait.
 *
 *  A purge dirties a page at each owner of its key. After an outage or a mass expiry, purges at
 *  full speed would take the disks of all owners at once, so that no quorum could hide the delay.
 *  So they take their keys from a token bucket, whose rate is the sum of two parts:
 *
 *  - The floor is half as much again as the purges that recent writes will need. So purges keep up
 *    with any steady expiry, and a backlog always shrinks.
 *  - Each slice of the allowance (coordinator/load/throttle.h) adds to that. While the bucket is
 *    empty, purges count as background work. So the slices grow until clients notice them.
 *
 *  That rate is for the disk of one owner. All owners lead purges, so each gets its share of it.
 *  There is no limit in an idle cluster, or while a member is short of space.
 */
#ifndef CARTWHEEL_PURGE_PACE_H
#define CARTWHEEL_PURGE_PACE_H

#include "core/ring.h"

/*  Zeroed: there is no limit. */
typedef struct {
    uint32_t slices;    /* of the allowance; 0: no client waits */
    bool disk_low_here; /* This node is short of space. */
    bool limited;       /* Searches wait for tokens. */
    uint64_t needed;    /* of the last reply of a search */
    uint64_t needed_us; /* when that came */
    uint64_t demand;    /* The recent rise of `needed`, in tokens a second. */
    uint64_t rate;      /* keys a second, for the purges that this node leads */
    uint32_t share;     /* of an owner's rate, in 1024ths */
    int64_t tokens;     /* in millionths of a key; negative after a batch that was larger */
    uint64_t filled_us; /* when `tokens` was last brought up to date */
    uint64_t busy_us;   /* Purges count as background work until then. */
} purge_pace_t;

/*  Sets this node's share. It reads all partitions, so call it once in a pass. */
void purge_pace_follow (purge_pace_t *self, const ring_t *ring);
/*  These two set the rate: by the slices of an allowance, and by what the replica here reports in
 *  each reply of a search. */
void purge_pace_allow (purge_pace_t *self, const allowance_t *allowance, const ring_t *ring,
                       uint64_t now_us);
void purge_pace_hear (purge_pace_t *self, const list_tombstones_reply_t *reply, const ring_t *ring,
                      uint64_t now_us);

/*  Returns how many keys a search may find now, or UINT32_MAX without a limit. Its last reply
 *  may have more, which later searches then wait for. */
uint32_t purge_pace_keys (purge_pace_t *self, uint64_t now_us);
/*  Charges the keys with which a batch begins, and returns those that it will not change after all.
 *  So keys to which a member keeps objecting take nothing from the others. */
void purge_pace_charge (purge_pace_t *self, size_t keys, uint64_t now_us);
void purge_pace_refund (purge_pace_t *self, size_t keys);

/*  Returns true if purges could have used a larger allowance in the last seconds. */
bool purge_pace_is_busy (const purge_pace_t *self, uint64_t now_us);
/*  The time from which purge_pace_keys allows a key. It may be in the past. */
uint64_t purge_pace_ready_us (const purge_pace_t *self);

#endif
