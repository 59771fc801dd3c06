/*  slot_phase.h - whether this node's slots have their data: READY, REBUILD or DOUBT (core/ring.h).
 *
 *  Only a slot's owner writes its phase. If another node has a row that contradicts it, another
 *  process of this node wrote that row, and this folder lacks its data: the slot is rebuilt.
 */
#ifndef CARTWHEEL_GOSSIP_SLOT_PHASE_H
#define CARTWHEEL_GOSSIP_SLOT_PHASE_H

#include "core/effects.h"
#include "core/ring.h"

typedef struct gossip gossip_t;

typedef struct {
    bool unclean; /* some writes of the folder's last process may be missing */
    /* The folder was restored from a backup, and has not merged since (setup_t). */
    bool copy;
    bool rebuild_if_move_fails; /* own slots are in doubt, should their empty move fail */
} slot_doubt_t;

/*  The row to enter in place of a slot's row that came. If that row names this node as owner, and
 *  this node has not written it, the result is a slot to be rebuilt. */
slot_t slot_phase_row (const gossip_t *self, const slot_t *row);
/*  All own slots get this phase under a new version. */
void slot_phase_set_all (gossip_t *self, slot_phase_t phase);
/*  The folder is a backup: each own slot that has other owners becomes `copied` (core/ring.h). */
void slot_phase_copy (gossip_t *self);
/*  Each second: tells the runtime when such a folder has merged, and knows all its slots. */
void slot_phase_beat (gossip_t *self);
/*  Anti-entropy has merged an own slot with all other replicas, has handed a closing one to them,
 *  or has ended the passes of a change of voters. */
void slot_phase_rebuilt (gossip_t *self, const slot_rebuilt_t *rebuilt);
/*  The replica found a damaged record in an own slot. */
void slot_phase_doubt (gossip_t *self, const slot_damaged_t *doubt);
/*  The replica has answered a `persist_rows` with empty moves. `all`: it made each of them. */
void slot_phase_given (gossip_t *self, bool all);

#endif
