/*  chosen_writes.h - checks the regions that vote on the keys of lock_clients.h (core/voters.h).
 *
 *      chosen-kept  The owners that lack a key's last reported revision are no quorum. This finds a
 *                   wrong change of voters at once, also if no client reads in the wrong region.
 *      all-regions  While no fault has struck, a majority in each region has that revision.
 *      outlives     If only links between regions fail, a decided get is not `unavailable` at a
 *                   node that reaches two of three regions, or the deciding one of two.
 */
#ifndef CARTWHEEL_SIM_CHOSEN_WRITES_H
#define CARTWHEEL_SIM_CHOSEN_WRITES_H

#include "linearizable.h"

/*  Call after each reply with a revision, and when a node has stored rows of slots. */
void chosen_writes_check (sim_t *sim, const lock_history_t *locks);

/*  Call when the node answers a decided get from `sent_us` with `unavailable`. */
void chosen_writes_unavailable (sim_t *sim, const node_t *node, unsigned key, uint64_t sent_us);

/*  Returns true if the loss of these nodes (bits) may take decided writes with it. That is so if
 *  they have all copies in a region that may have decided alone. */
bool chosen_writes_may_lose (sim_t *sim, unsigned nodes);
/*  Returns the removed nodes, as bits, that were lost after `since_us`, and still have a vacant
 *  slot. The cluster lacks their earlier votes, although all other slots are ready. */
unsigned chosen_writes_vacated (const sim_t *sim, uint64_t since_us);

#endif
