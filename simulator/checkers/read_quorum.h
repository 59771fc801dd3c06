/*  read_quorum.h - whether each read quorum of ready slots meets each write quorum.
 *
 *  Checker: `rebuilt-too-early` (a slot answers reads only when no strict read with r + w above the slots that had owners,
 *  at any one time since the write was sent, could miss what that put there and what not too many disks have lost).
 */
#ifndef CARTWHEEL_SIM_READ_QUORUM_H
#define CARTWHEEL_SIM_READ_QUORUM_H

#include "simulator/run.h"

/*  A write is sent. */
void read_quorum_sent (sim_t *sim, uint32_t index);
/*  A slot of the partition that was vacant has got an owner. */
void read_quorum_filled (sim_t *sim, uint32_t partition);
/*  A slot of these partitions (a flag each) has become ready on the node. */
void read_quorum_check (sim_t *sim, const node_t *self, const bool *partitions);
/*  Whether the read, which a replica is about to take, must be refused because the slot is not ready. */
bool read_quorum_too_early (const sim_t *sim, const node_t *self, const message_t *message);

#endif
