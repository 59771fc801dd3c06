/*  slot_table.h - look-ups in a run's table of slots, which slot_rows.c keeps. */
#ifndef CARTWHEEL_SIM_SLOT_TABLE_H
#define CARTWHEEL_SIM_SLOT_TABLE_H

#include "simulator/sim_state.h"

/*  The index of a slot's row in the tables of this run. */
size_t slot_table_place (const sim_t *sim, const slot_t *row);
size_t slot_table_places (const sim_t *sim);
/*  Whether a row's partition and slot are in range. */
bool slot_table_fit (const sim_t *sim, const slot_t *row);
/*  Whether a row replaces another. */
bool slot_table_newer (const slot_t *row, const slot_t *than);
/*  Whether a node that lost its disk has taken the slot back, in a newer row than this one. */
bool slot_table_reclaimed (const sim_t *sim, const slot_t *row);
/*  The node of an id in the cluster, or NULL. */
node_t *slot_table_node (sim_t *sim, uint64_t id);
/*  The owner of a slot of the complete cluster, or NULL where it is vacant. */
node_t *slot_table_owner (sim_t *sim, uint32_t partition, uint32_t slot);
/*  The owners of all slots of the partition, as a bit for each node. */
uint32_t slot_table_owners (sim_t *sim, uint32_t partition);
/*  Returns the partition of the key with that number. */
uint32_t slot_table_partition (const sim_t *sim, uint32_t key);

#endif
