/*  hint_deletion.h - checks the deletion of hints that handoff reports as delivered.
 *
 *  Checker `hint-kept`: a hint is deleted only if the disk of its slot's owner has all its content.
 *  The hint may have grown during its delivery.
 */
#ifndef CARTWHEEL_SIM_HINT_DELETION_H
#define CARTWHEEL_SIM_HINT_DELETION_H

#include "simulator/sim_state.h"

/*  Call before a replica's step with a hint_drop. */
void hint_deletion_before (sim_t *sim, const node_t *self, const hint_drop_t *drop);
/*  Call after that step. */
void hint_deletion_after (sim_t *sim, const node_t *self, const hint_drop_t *drop);

#endif
