/*  node_settings.h - the configuration of a virtual node: its name, endpoints and seeds. */
#ifndef CARTWHEEL_SIM_NODE_SETTINGS_H
#define CARTWHEEL_SIM_NODE_SETTINGS_H

#include "sim_state.h"

/*  Both need the node's `index` and `standing`. A clone differs from its original in its endpoints
 *  and seeds alone. */
void node_settings_init (sim_t *sim, node_t *self);
void node_settings_clone (sim_t *sim, node_t *self, const node_t *original);

#endif
