/*  disk_damage.h - disk damage that the node detects itself: a changed byte, and a power cut.
 *
 *  Checker `damage`: a node deletes or overwrites a damaged record only after it has begun to
 *  rebuild the slot because of that record.
 */
#ifndef CARTWHEEL_SIM_DISK_DAMAGE_H
#define CARTWHEEL_SIM_DISK_DAMAGE_H

#include "sim_state.h"

/*  Changes a byte of a record or a hint, if the guarantees cover that loss. */
void disk_damage_strike (sim_t *sim, node_t *self);
/*  Drops all writes that were not flushed. The process has been killed already. */
void disk_damage_cut (sim_t *sim, node_t *self);

/*  A replica reports that a record of that slot is damaged. */
void disk_damage_doubted (sim_t *sim, const node_t *self, const slot_damaged_t *doubt);
/*  Call after each step of a replica: the damaged record may be gone. */
void disk_damage_watch (sim_t *sim, const node_t *self);

#endif
