/*  hint_tally.h - tells gossip for which owners this node holds hints, and in which partitions.
 *
 *  Gossip passes that on to those owners (gossip/detector/hint_news.h). A report follows soon after
 *  a slot's first hint is stored, or its last one is deleted. An outbox counts for each owner of
 *  its region.
 *
 *  An outbox behind a full link may never be empty. So the *early* hints are counted too: those
 *  that were stored before the last return of any member. That count only falls.
 */
#ifndef CARTWHEEL_HINT_TALLY_H
#define CARTWHEEL_HINT_TALLY_H

#include "core/ring.h"

typedef struct {
    uint32_t all, early;
} slot_hints_t;

/*  It begins zeroed. */
typedef struct {
    slot_hints_t *slots; /* The tally of each slot, at partition * LIMIT_N + slot. */
    size_t count;        /* The length of `slots`, which grows on demand. */
    /* The wall clock at the last return of any member. If it is 0, all hints are early. */
    uint64_t return_ms;
    bool report_due;
    uint64_t next_us; /* Gossip gets no report before this time. */
} hint_tally_t;

/*  Forgets all hints, and frees the counts. */
void hint_tally_clear (hint_tally_t *self);

/*  These count a new hint and a deleted one. `seen_ms` is when it was first stored. */
void hint_tally_add (hint_tally_t *self, slot_id_t id, uint64_t seen_ms);
void hint_tally_remove (hint_tally_t *self, slot_id_t id, uint64_t seen_ms);

/*  Makes all present hints early. */
void hint_tally_note_return (hint_tally_t *self, uint64_t wall_ms);

/*  If a report is due, sends it or asks for a tick. Call it only when all hints are counted. */
void hint_tally_report (hint_tally_t *self, const ring_t *ring, uint64_t now_us,
                        effects_t *effects);

#endif
