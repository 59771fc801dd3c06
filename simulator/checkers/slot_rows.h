/*  slot_rows.h - the history of each slot's row.
 *
 *  A row's writer is the node whose gossip first asks its replica to persist it. The row is kept
 *  when the replica confirms that. If the writer dies before, the row may be lost. The newest
 *  kept row names the slot's owner.
 *
 *  Checkers: `one-owner`: a version of a slot has one owner. `deed`: only its owner writes a
 *  slot's row. If the slot is vacant or its owner removed, another owner of the partition does,
 *  with a higher force. A slot changes owners only if it was pending or empty. A change of the
 *  present or next owner is on disk before it is sent.
 */
#ifndef CARTWHEEL_SIM_SLOT_ROWS_H
#define CARTWHEEL_SIM_SLOT_ROWS_H

#include "simulator/run.h"

void slot_rows_start (sim_t *sim);
void slot_rows_clear (sim_t *sim);

/*  The node's replica is told to persist the rows, for that cluster. */
void slot_rows_told (sim_t *sim, const node_t *self, uint64_t cluster, const slot_list_t *rows);
/*  Some replica says that it has. */
void slot_rows_kept (sim_t *sim, uint64_t cluster, const slot_list_t *rows);
/*  It says which it finds in its folder, at its start. Those that its last process committed and did not flush are found
 *  after a kill, and power still takes them... */
void slot_rows_recalled (sim_t *sim, const node_t *self, uint64_t cluster, const slot_list_t *rows);
/*  ... until the replica has flushed again. */
void slot_rows_flushed (sim_t *sim, const node_t *self);
/*  Its folder is not what it was. */
void slot_rows_lost (sim_t *sim, const node_t *self);
/*  It says that this is a row. */
void slot_rows_seen (sim_t *sim, const node_t *self, uint64_t cluster, const slot_t *row);
/*  It sends a message to another node, maybe with rows. */
void slot_rows_sent (sim_t *sim, const node_t *self, const message_t *message);

/*  The table of the complete cluster, with which the load begins. */
void slot_rows_found (sim_t *sim, const slot_t *table);
/*  Likewise after two sides went by tables of their own: what one of them wrote and nobody has any more is void. */
void slot_rows_agree (sim_t *sim, const slot_t *table);
/*  The newest version of a slot that any other node than this one was told of. */
uint64_t slot_rows_newest (const sim_t *sim, const node_t *self, uint32_t partition, uint32_t slot);
/*  Whether the slot was ever pending to the node. */
bool slot_rows_await (const sim_t *sim, const slot_t *place, uint64_t id);

#endif
