/*  slot_rows.h - the rows of slots, as those wrote them who may: a slot's history, and who has its content now.
 *
 *  A row comes into the world when a node's gossip tells its replica to persist it. That node is its writer. When the replica
 *  says that it is on disk the row is kept, and only then may others hear of it. What was not kept when its writer died may
 *  never have been. The newest kept row says who owns the slot.
 *
 *  Checkers: `one-owner` (a version of a slot has one owner, whoever speaks of it). `deed` (a slot's rows are written by its
 *  owner alone, or by an owner of its partition where it is vacant or its owner is removed, then with a higher force; it gets
 *  another owner only after it was pending to it, or while it is empty; and no row that changes who owns it or is to is told
 *  to another node before it is on its writer's disk).
 */
#ifndef CARTWHEEL_SIM_SLOT_ROWS_H
#define CARTWHEEL_SIM_SLOT_ROWS_H

#include "simulator/run.h"

void deeds_start (sim_t *sim);
void deeds_clear (sim_t *sim);

/*  The node's replica is told to persist the rows, for that cluster. */
void deeds_told (sim_t *sim, const node_t *self, uint64_t cluster, const slot_list_t *rows);
/*  Some replica says that it has. */
void deeds_kept (sim_t *sim, uint64_t cluster, const slot_list_t *rows);
/*  It says which it finds in its folder, at its start. Those that its last process committed and did not flush are found
 *  after a kill, and power still takes them... */
void deeds_recalled (sim_t *sim, const node_t *self, uint64_t cluster, const slot_list_t *rows);
/*  ... until the replica has flushed again. */
void deeds_flushed (sim_t *sim, const node_t *self);
/*  Its folder is not what it was. */
void deeds_lost (sim_t *sim, const node_t *self);
/*  It says that this is a row. */
void deeds_heard (sim_t *sim, const node_t *self, uint64_t cluster, const slot_t *row);
/*  It sends a message to another node, maybe with rows. */
void deeds_sent (sim_t *sim, const node_t *self, const message_t *message);

/*  The table of the complete cluster, with which the load begins. */
void deeds_found (sim_t *sim, const slot_t *table);
/*  Likewise after two sides went by tables of their own: what one of them wrote and nobody has any more is void. */
void deeds_agree (sim_t *sim, const slot_t *table);
/*  The newest version of a slot that any other node than this one was told of. */
uint64_t deeds_newest (const sim_t *sim, const node_t *self, uint32_t partition, uint32_t slot);
/*  Whether the slot was ever pending to the node. */
bool deeds_await (const sim_t *sim, const slot_t *place, uint64_t id);

#endif
