/*  departure.h - waits for the last slot rows of a member that has left or was removed.
 *
 *  A member leaves when it owns no slot, and one other member has its table (transfers.c). Rows
 *  travel separately, so LEFT can reach this node before the rows that name the new owners. The
 *  slots then look vacant, and a row by force would take them from their owners.
 *
 *  So a partition with such a slot gets no new owner until each member has shown its table anew. A
 *  slot that still names the member then was given to it as it left, and is vacant. If a member
 *  does not answer, the wait ends after a minute.
 *
 *  A removed member may have given slots to a node that joined while this one was cut off. So its
 *  partitions wait for each living member that is not `heard`, until 10 s after the last change of
 *  the members. A removal does not ask for the tables anew. If a late row is missed, its slot is
 *  rebuilt elsewhere, and its last owner hands over its records (cleanup.h).
 */
#ifndef CARTWHEEL_GOSSIP_DEPARTURE_H
#define CARTWHEEL_GOSSIP_DEPARTURE_H

#include "core/effects.h"

typedef struct gossip gossip_t;

typedef struct {
    uint64_t left_us;    /* until when the rows of a member that left are awaited */
    uint64_t removed_us; /* until when the rows of a removed member are awaited */
} departure_t;

/*  These rows have taken effect; `first`: with them the whole table of this process. Begins the
 *  waits that they call for. */
void departure_persisted (gossip_t *self, const persist_rows_t *persist, bool first);
/*  Takes the rows of partitions that have to wait out of `assigned`. Returns whether there were
 *  any. */
bool departure_withhold (gossip_t *self, slot_list_t *assigned);

#endif
