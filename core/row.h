/*  row.h - the rows of members and slots: their checks, and the stages of a slot. */
#ifndef CARTWHEEL_ROW_H
#define CARTWHEEL_ROW_H

#include "messages/message.h"

#define ROW_VERSION_MAX ((uint64_t) 1 << 62) /* so that adding to one never wraps around */

typedef enum member_state : uint8_t {
    MEMBER_JOINING,
    MEMBER_UP,
    MEMBER_LEAVING,
    MEMBER_LEFT,
    MEMBER_REMOVED,
    MEMBER_FORGOTTEN /* only sent to the store: the row is deleted (horizon.h) */
} member_state_t;

/*  Whether a slot is one of its partition's n. A CLOSING slot serves no request, and hands its data
 *  to the other owners. An OPENING slot takes writes, and is rebuilt. A CLOSED one has no owner. */
typedef enum { STAGE_OPEN, STAGE_CLOSING, STAGE_CLOSED, STAGE_OPENING, STAGE_COUNT } slot_stage_t;

static inline slot_stage_t row_stage (const slot_t *row)
{
    return (slot_stage_t) (row->stage % STAGE_COUNT);
}

/*  Whether the slot opens or closes. */
static inline bool row_changes (const slot_t *row)
{
    return row_stage (row) == STAGE_OPENING || row_stage (row) == STAGE_CLOSING;
}

/*  Whether the slot takes writes, or would if it had an owner. */
static inline bool row_serves (const slot_t *row)
{
    return row_stage (row) == STAGE_OPEN || row_stage (row) == STAGE_OPENING;
}

/*  The node that takes the slot's requests; 0: none. */
static inline uint64_t row_server (const slot_t *row)
{
    return row_serves (row) ? row->owner : 0;
}

/*  The n with which the cluster was founded. */
uint8_t row_first_n (const identity_t *identity);
/*  A slot that has no row yet: vacant, and open if it is below the founder's n. */
slot_t row_blank (const identity_t *identity, uint32_t partition, uint8_t slot);
/*  Raises the identity's n, so that its table has a place for the slot. */
void row_widen (identity_t *identity, uint8_t slot);

/*  Whether the texts are printable, the numbers are in range, and the row has a version. */
bool row_member_valid (const member_t *row);
/*  A row with a stage may lie beyond the identity's n. */
bool row_slot_valid (const identity_t *identity, const slot_t *row);

/*  Whether a slot has its data. A slot that is not READY takes writes, but answers no read until it
 *  has merged from other owners. REBUILD needs the owners of all other filled slots. DOUBT needs
 *  only the reachable ones: it can lack only the last unsynced writes before a machine stopped. */
typedef enum slot_phase : uint8_t { SLOT_READY, SLOT_REBUILD, SLOT_DOUBT } slot_phase_t;

/*  Returns true if the slot is READY and not `copied`. A copied slot came from a backup, and may
 *  have forgotten promises. It serves plain requests, but does not vote or move until it has merged
 *  like one in REBUILD. */
static inline bool slot_is_whole (const slot_t *row)
{
    return row->phase == SLOT_READY && !row->copied;
}

#endif
