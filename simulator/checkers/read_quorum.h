/*  read_quorum.h - checks that each read quorum of ready slots meets each write quorum.
 *
 *  Checker `rebuilt-too-early`: when a slot becomes ready, no strict read may be able to miss a
 *  strict write that is not forfeit. That applies if r + w exceeds the most slots that had owners
 *  at once since the write was sent.
 */
#ifndef CARTWHEEL_SIM_READ_QUORUM_H
#define CARTWHEEL_SIM_READ_QUORUM_H

#include "simulator/sim_state.h"

/*  A write is sent. */
void read_quorum_sent (sim_t *sim, uint32_t index);
/*  A slot of the partition that was vacant has got an owner. */
void read_quorum_filled (sim_t *sim, uint32_t partition);
/*  A slot of these partitions (a flag each) has become ready on the node. */
void read_quorum_check (sim_t *sim, const node_t *self, const bool *partitions);
/*  The node has acknowledged the write. Runs with `gaps` check its partition now too. */
void read_quorum_acknowledged (sim_t *sim, const node_t *self, const past_write_t *change);
/*  A write with w = 1 is exempt after a slot of its partition was reclaimed (slot_table.h). This
 *  ends the exemption of those whose key only owners hold. */
void read_quorum_watch (sim_t *sim);
/*  Whether the replica must refuse the read because the slot is not ready. */
bool read_quorum_too_early (const sim_t *sim, const node_t *self, const message_t *message);

/*  Whether the scopes of a read and a write have a region in common. A region without replicas
 *  uses another one, and of two others not always the same. */
bool read_quorum_meets (const sim_t *sim, locality_t read, locality_t write);
/*  Whether the quorums of a read and of an acknowledged write must have a slot in common. */
bool read_quorum_overlaps (const sim_t *sim, const call_t *read, const past_write_t *write);

#endif
