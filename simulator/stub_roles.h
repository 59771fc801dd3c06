/*  stub_roles.h - stubs for the two actors without a protocol: the syncer and the monitor. */
#ifndef CARTWHEEL_SIM_STUB_ROLES_H
#define CARTWHEEL_SIM_STUB_ROLES_H

#include "sim_state.h"

/*  Calls stub_roles_host, and schedules the next call. */
void stub_roles_beat (sim_t *sim, node_t *self);
/*  Handles a letter to a stub. The caller keeps the letter. */
void stub_roles_take (sim_t *sim, node_t *self, letter_t *letter);
/*  Ends the running flush. */
void stub_roles_flushed (sim_t *sim, node_t *self);

/*  Reports the machine's memory and disk space to the coordinator and the replica. */
void stub_roles_host (sim_t *sim, node_t *self);

#endif
