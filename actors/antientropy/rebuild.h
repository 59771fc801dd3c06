/*  rebuild.h - fills own slots that are not READY, and slots that move here (consistency.md).
 *
 *  A moving slot is copied from its owner alone, which forwards later writes (dual_writes.h).
 *
 *  A slot in REBUILD merges from all other filled slots of its partition: each may have data that
 *  no other has. Slots in REBUILD count too, so rebuilds never wait for each other. A slot counts
 *  as vacant only after each member has shown its table. A leaving member hands the data of a
 *  vacated slot to the other owners. The rebuild waits until it has left, and then merges again.
 *  The nearest owner is merged first, so that little data comes from the distant ones.
 *
 *  A slot in DOUBT lacks at most the last writes before a crash. It skips unreachable owners.
 *
 *  Gossip gets `slot_rebuilt` each second until the slot is READY. If the slot's row gets another
 *  version first, or any slot another stage, the rebuild begins anew.
 */
#ifndef CARTWHEEL_REBUILD_H
#define CARTWHEEL_REBUILD_H

#include "key_repair.h"

/*  Owners of other regions come last, and only if this region's other slots are not all READY. The
 *  slot waits for them only if none is.
 *
 *  A `copied` slot merges like one in REBUILD (core/ring.h).
 *
 *  A closing slot that is READY does the reverse: it hands its data to all other owners.
 *
 *  The author of a change of voters (core/voters.h) does both. It merges from all owners, and then
 *  hands the result to those of the voters. No event reports that. */

/*  Bits for the kinds of comparison that may begin. Few large copies run at once. A slot that
 *  answers no reads need not wait for them to learn what it lacks: it is compared as a trial. If no
 *  leaf differs, that is all. If few do, the copy is small, and goes on beside the large ones.
 *  Otherwise the slot is put off until a large copy may begin. */
enum { ROOM_TRIAL = 1, ROOM_SMALL = 2, ROOM_LARGE = 4 };

/*  A slot of ours that is being rebuilt, that closes, that comes to us, or that settles voters. */
typedef struct {
    uint32_t partition;
    uint8_t here;
    slot_phase_t phase; /* The phase of the slot. */
    bool incoming;      /* The slot moves to this node, and another node still owns it. */
    uint16_t merged;    /* a bit for each slot whose content is in ours */
    /* The slot is handed over, so `merged` has the slots that have its content. */
    bool closes;
    bool settles; /* The slot is READY, and makes the passes of a change of voters. */
    /* The slot is in the second pass, so `merged` has the slots that have its content. */
    bool hands_over;
    bool awaits_leaver; /* a leaving member may hold data that the owners lack */
    bool running;       /* a comparison is under way */
    bool begun;         /* The slot's first `transfer` event is published. */
    /* The slot was put off until there is one of these ROOM_ bits. It is 0 if it was not put
     * off. */
    uint8_t needs;
    uint32_t stages; /* The partition's ring_stages when the recovery began. */
    uint64_t version;
    uint64_t since_us;
    uint64_t due_us; /* when the slot is examined next */
    /* The other node of the present or last comparison, or 0 if there was none yet. */
    uint64_t source;
    uint64_t awaited_member; /* a needed member that is unreachable; 0: none */
    uint64_t done_keys;      /* The number of keys that finished comparisons have merged. */
    uint64_t running_keys;   /* The number of keys that the present comparison has merged. */
    uint64_t left_keys;      /* The number of keys that differ, and are not merged yet. */
} recovery_t;

typedef struct {
    recovery_t *slots; /* The slots under recovery, sorted by partition. The array is owned. */
    size_t count;
    size_t running; /* The number of comparisons that are under way. */
    size_t cursor;
    unsigned room;    /* The ROOM_ bits that the last call of rebuild_next was given. */
    uint64_t next_us; /* No slot is due before this time. UINT64_MAX means never. */
} rebuild_t;

void rebuild_init (rebuild_t *self);
void rebuild_clear (rebuild_t *self);

/*  How many slots of ours are not READY. */
size_t rebuild_lacking (const rebuild_t *self);

/*  After a new ring. Publishes `transfer` (done) for slots that have become READY. */
void rebuild_follow (rebuild_t *self, antientropy_t *actor);

/*  Finds the next pair to compare one way; its slot is skipped until rebuild_ended. Returns false
 *  if there is none: `next_us` tells when to call again. Reports complete slots to gossip.
 *  `room` has ROOM_ bits. With neither ROOM_TRIAL nor ROOM_LARGE, `next_us` does not count. */
bool rebuild_next (rebuild_t *self, unsigned room, pair_t *pair, antientropy_t *actor);
/*  The direction in which to compare such a pair. */
direction_t rebuild_direction (rebuild_t *self, const pair_t *pair);

/*  A trial has found differences, and ends. The slot waits for one of the ROOM_ bits `needs`. */
void rebuild_put_off (rebuild_t *self, const pair_t *pair, unsigned needs);
/*  The comparison has ended. Unless `merged`, it is repeated. It began under that
 *  pair_version. */
void rebuild_ended (rebuild_t *self, const pair_t *pair, uint64_t version, uint64_t keys,
                    bool merged, uint64_t now_us);
/*  How far the comparison has come. */
void rebuild_moved (rebuild_t *self, const pair_t *pair, uint64_t keys, uint64_t left);

/*  Whether a comparison may go on: it has that pair_version, and the peer still owns its
 *  slot. */
bool rebuild_holds (const ring_t *ring, const pair_t *pair, uint64_t version);

/*  Publishes `transfer` for each slot that is being compared. */
void rebuild_publish (rebuild_t *self, antientropy_t *actor);
/*  Fills a list, which owns its items. */
void rebuild_report (const rebuild_t *self, rebuilding_list_t *slots);

#endif
