/*  successors.h - says when a put may be missing because of later writes.
 *
 *  That a write had seen the put does not suffice, because that write may be missing too. A chain
 *  of writes, each of which had seen the one before, must end in a value that is shown, in a
 *  delete, or in a value that has expired or was lost with its disks.
 *
 *  A write's reply also covers values that its client has never seen (core/key/hearsay.h). The next
 *  write may remove those only in the cases that edge-cases.md names.
 */
#ifndef CARTWHEEL_SIM_SUCCESSORS_H
#define CARTWHEEL_SIM_SUCCESSORS_H

#include "simulator/sim_state.h"

/*  Returns the set of the key's puts that have such a chain, if `read` shows `values`. `read` is
 *  NULL at rest. The caller frees the set. */
uint64_t *successors_replaced (const sim_t *sim, uint32_t key, const call_t *read,
                               const uint64_t *values);

/*  Call before the replica's step with the message. Notes the values that a mint may remove
 *  unseen. */
void successors_arrive (sim_t *sim, const node_t *self, const message_t *message);

/*  Returns true if the exemption `unseen-value` explains why the put is missing: a write may have
 *  removed it unseen, or one of its successors. */
bool successors_excuse (sim_t *sim, uint32_t put);

#endif
