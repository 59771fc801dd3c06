/*  transfers.h - moves a slot from its owner to another node while both serve (algorithms.md).
 *
 *  OFFER   the owner asks the other node, which promises to take the slot, or declines.
 *  DUAL    the owner's row names the next owner, which gets each later change (dual_writes.h).
 *  STREAM  the next owner copies all older data by a comparison (rebuild.h), and reports that.
 *  RETIRE  the owner's row names the other node as owner. It refuses requests from then on.
 *  DROP    the records of the former owner are compared once more, and deleted (cleanup.h).
 *
 *  Only the owner writes the row, and it is on disk before another node gets it: after a crash the
 *  move goes on where it was. The owner can give the move up before RETIRE. A slot that comes to
 *  this node is READY only if this process reported the copy as complete; otherwise it is rebuilt.
 */
#ifndef CARTWHEEL_TRANSFERS_H
#define CARTWHEEL_TRANSFERS_H

#include "core/effects.h"

typedef struct gossip gossip_t;

/*  The window is the number of own slots that are offered or on their way at once. Each step of a
 *  move waits for a flush, which serves the whole window. So small slots get a wide one: as many as
 *  have TRANSFERS_WINDOW_BYTES, by the mean size of this node's slots. While clients wait, it is
 *  narrower (backpressure.h). */
constexpr uint64_t TRANSFERS_WINDOW_BYTES = 4 * 1024 * 1024;
#define TRANSFERS_WINDOW_MIN 8u
/* A queue is sure to take half its frames, and a slot has two messages in it at most. */
#define TRANSFERS_WINDOW_MAX (LIMIT_GOSSIP_FRAMES / 4)
#define TRANSFERS_IN_WINDOWS 4u /* of slots that are promised to owners, or on their way here */
#define TRANSFERS_NOTES (4u * TRANSFERS_WINDOW_MAX) /* remembered offers, with declined ones */

/*  An own slot that was offered. */
typedef struct {
    slot_id_t id;
    uint64_t version; /* The version of the slot's row when the offer was made. */
    uint64_t node;
    uint64_t due_us; /* when the offer is forgotten, and may be repeated */
    bool declined;
} proposal_t;

/*  A slot that this node has promised to take. */
typedef struct {
    slot_id_t id;
    uint64_t due_us; /* when the promise is forgotten */
} promise_t;

/*  A slot of which this node has all data of the owner. It gets each change since. */
typedef struct {
    slot_id_t id;
    uint64_t version; /* The version of the row in which this node is the next owner. */
} merged_t;

/*  Zeroed: none. */
typedef struct {
    proposal_t proposals[TRANSFERS_NOTES];
    size_t proposals_count;
    promise_t promises[TRANSFERS_IN_WINDOWS * TRANSFERS_WINDOW_MAX];
    size_t promises_count;
    /* The incoming slots whose data this node has copied. The array is owned. */
    merged_t *merged;
    size_t merged_count;
    uint64_t bytes; /* The size of this node's records, by the last store_stats. */
    size_t owned;   /* The number of this node's slots at the last beat. */
    /* The sequence of a snapshot in which no slot moves, or 0 if none is known. */
    uint64_t still_sequence;
    /* How many store_stats in a row have shown no record, since this node's last slot went. */
    unsigned empty_stats;
    unsigned extra_stats;    /* store_stats that are still to be asked for ahead of time */
    uint64_t extra_stats_us; /* when the next of `extra_stats` is due */
    bool wanted;             /* the last plan had moves that did not begin */
    bool paused;             /* An operator has paused transfers, so no slot of this node moves. */
    uint64_t offer_us;       /* when offers may be made again */
} transfers_t;

void transfers_clear (transfers_t *self);

/*  The membership has changed. Slots with data wait before they move. */
void transfers_disturb (gossip_t *self);
/*  An operator pauses transfers here, or resumes them. A pause gives up the moves of own slots;
 *  they are offered again later. */
void transfers_pause (gossip_t *self, bool paused);
/*  Offers some of the slots that should move (placement_t's `moves`). `moving` of them are on their
 *  way. */
void transfers_consider (gossip_t *self, const slot_list_t *moves, size_t moving);
/*  Messages of the other node of a move. */
void transfers_offered (gossip_t *self, const message_t *message);
void transfers_answered (gossip_t *self, const message_t *message);
void transfers_done (gossip_t *self, const message_t *message);
/*  Anti-entropy here has all of a slot that moves to this node. */
void transfers_merged (gossip_t *self, const slot_rebuilt_t *merged);
/*  Own rows are in effect: the nodes that they name get them at once. `before` are the former
 *  rows. */
void transfers_persisted (gossip_t *self, const slot_list_t *rows, const slot_t *before);
/*  Each second: gives up moves that cannot go on. */
void transfers_beat (gossip_t *self);

/*  The replica has reported its records and their bytes. A leaving node without any ends its
 *  membership. */
void transfers_store_stats (gossip_t *self, uint64_t bytes);
/*  After its last slot, a leaving node needs several store_stats and one member's digest. This asks
 *  for them ten times a second. transfers_wake tells when it is due; UINT64_MAX: never. */
void transfers_tick (gossip_t *self);
uint64_t transfers_wake (const gossip_t *self);

/*  Whether this process has reported that it has all of the slot as of that version. */
bool transfers_has (const transfers_t *self, slot_id_t id, uint64_t version);
/*  Whether an own slot is being given away. The empty move has its next version, so no other row
 *  may get it. */
bool transfers_gives (const gossip_t *self, slot_id_t id);

#endif
