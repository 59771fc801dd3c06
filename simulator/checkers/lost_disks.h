/*  lost_disks.h - disks that lose what they held, and which promises end with them (Dynamo 4.7).
 *
 *  A write that was acknowledged at w survives the loss of w-1 of the disks that held it, until all slots are ready again.
 *  So each loss is counted against the writes that the disk had: exactly, where the write's own value was there and is
 *  gone; by the key, where it can no longer be seen (a delete, or a put that was replaced). At w it is forfeit: it may be
 *  there or not, as if it had never been answered. When all slots are ready, a key whose owners are equal starts anew.
 *
 *  Two losses are not noticed before reads are answered, by design, and a strict read may miss what they took until then:
 *  a restored copy whose node reached nobody that could have told it, and power that went in another durability than
 *  `batch`, after which a slot waits only for owners that can be reached.
 */
#ifndef CARTWHEEL_SIM_LOST_DISKS_H
#define CARTWHEEL_SIM_LOST_DISKS_H

#include "simulator/run.h"
#include "inventory.h"

#define LOSS_UNNOTICED 1u /* it may answer reads before it knows */
#define LOSS_UNCLEAN 2u   /* it may answer reads before it has asked all others */
#define LOSS_RECORD 4u    /* one record: the rest of the disk is sound */
#define LOSS_AGAIN 8u     /* its keys were counted before, all of them */

void lost_disks_start (sim_t *sim);
void lost_disks_clear (sim_t *sim);

/*  The node's store held `before`, which is taken, and now holds what it holds. `how`: LOSS_ bits. */
void lost_disks_count (sim_t *sim, node_t *node, inventory_t **before_p, unsigned how);

/*  Looks whether what was lost is rebuilt. */
void lost_disks_settle (sim_t *sim);
/*  Whether no disk was lost since all slots were ready. */
bool lost_disks_whole (const sim_t *sim);
/*  Nodes that have lost nothing since then. */
size_t lost_disks_intact (const sim_t *sim);

#endif
