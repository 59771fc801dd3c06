/*  lost_disks.h - which writes may be gone after disks have lost data (Dynamo 4.7).
 *
 *  A write that was acknowledged at w survives the loss of w - 1 of its disks, until all slots are
 *  ready again. So each loss is counted against the writes that the disk had. The count is exact if
 *  the write's value was there and is gone. For deletes and replaced puts it goes by the key. After
 *  w losses a write is forfeit: it may be there or not, like an unanswered one. When all slots are
 *  ready, the counts of a key with equal replicas are reset.
 *
 *  By design, a node may answer reads before it has noticed two kinds of loss, so a strict read may
 *  miss those writes. One is a restored copy whose node reaches no node that could detect it. The
 *  other is a power cut with a durability other than `batch`: then a slot waits only for reachable
 *  owners.
 */
#ifndef CARTWHEEL_SIM_LOST_DISKS_H
#define CARTWHEEL_SIM_LOST_DISKS_H

#include "simulator/sim_state.h"
#include "hooks.h"

#define LOSS_UNNOTICED 1u /* the node may answer reads before it notices the loss */
#define LOSS_UNCLEAN 2u   /* it may answer reads before it has asked all other owners */
#define LOSS_RECORD 4u    /* one record is lost; the rest of the disk is sound */
#define LOSS_AGAIN 8u     /* the loss of all its keys is counted already */

void lost_disks_start (sim_t *sim);
void lost_disks_clear (sim_t *sim);

/*  Counts a loss: the difference between `before`, which this takes, and the node's current store.
 *  `how` has LOSS_ bits. */
void lost_disks_count (sim_t *sim, node_t *node, inventory_t **before_p, unsigned how);

/*  Returns true if the loss took something of the key. */
bool lost_disks_took_key (const disk_loss_t *loss, uint32_t key);

/*  Call when the sides of a split brain agree again. The owners that stay may lack the writes of
 *  the other side, until their keys are repaired. */
void lost_disks_reunite (sim_t *sim);

/*  Resets the counts of losses that have been rebuilt. */
void lost_disks_settle (sim_t *sim);
/*  Whether no disk was lost since all slots were ready. */
bool lost_disks_whole (const sim_t *sim);
/*  The number of members that have lost nothing since then. */
size_t lost_disks_intact (const sim_t *sim);

#endif
