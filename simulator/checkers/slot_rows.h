/*  slot_rows.h - the history of each slot's row.
 *
 *  A row's writer is the node whose gossip first asks its replica to persist it. The row is kept
 *  when the replica confirms that. If the writer dies before, the row may be lost. The newest
 *  kept row names the slot's owner.
 *
 *  Checkers: `one-owner`: a version of a slot has one owner. `row-writer`: only its owner writes a
 *  slot's row. If the slot is vacant or its owner removed, another owner of the partition does,
 *  with a higher force. A slot changes owners only if it was pending or empty. A change of the
 *  present or next owner is on disk before it is sent.
 */
#ifndef CARTWHEEL_SIM_SLOT_ROWS_H
#define CARTWHEEL_SIM_SLOT_ROWS_H

#include "simulator/sim_state.h"

void slot_rows_start (sim_t *sim);
void slot_rows_clear (sim_t *sim);

/*  The node's replica is told to persist the rows, for that cluster. */
void slot_rows_told (sim_t *sim, const node_t *self, uint64_t cluster, const slot_list_t *rows);
/*  A replica confirms that it has persisted the rows. */
void slot_rows_kept (sim_t *sim, uint64_t cluster, const slot_list_t *rows);
/*  A replica reports the rows that it finds at its start. After a kill they may include unflushed
 *  rows, which a power cut can still take. */
void slot_rows_loaded (sim_t *sim, const node_t *self, uint64_t cluster, const slot_list_t *rows);
/*  The replica has flushed, so those rows are safe. */
void slot_rows_flushed (sim_t *sim, const node_t *self);
/*  The node's folder was replaced. */
void slot_rows_lost (sim_t *sim, const node_t *self);
/*  The node has this row in a snapshot. */
void slot_rows_seen (sim_t *sim, const node_t *self, uint64_t cluster, const slot_t *row);
/*  The node sends a message to another node, perhaps with rows. */
void slot_rows_sent (sim_t *sim, const node_t *self, const message_t *message);

/*  Records the table of the complete cluster, with which the load begins. */
void slot_rows_found (sim_t *sim, const slot_t *table);
/*  Works as slot_rows_found after a split brain. Rows that are newer than the agreed table count as
 *  lost. */
void slot_rows_agree (sim_t *sim, const slot_t *table);
/*  The newest version of a slot that any node other than this one was told to persist. */
uint64_t slot_rows_newest (const sim_t *sim, const node_t *self, uint32_t partition, uint32_t slot);
/*  Returns true if node `id` is the slot's next owner, in the row `place` or a newer one. */
bool slot_rows_await (const sim_t *sim, const slot_t *place, uint64_t id);

/*  Returns true if the node serves unconfirmed from an older copy. Its rows may be set aside with
 *  the folder, so they are not recorded. If another node gets one, it counts as the writer. */
bool slot_rows_are_void (const node_t *self);
/*  No member has noticed the older copy, so the rows on its disk are void no longer. Checks and
 *  records those that the node has written meanwhile. */
void slot_rows_confirmed (sim_t *sim, const node_t *self);

#endif
