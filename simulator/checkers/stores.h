/*  stores.h - checkers that look into the stores themselves: what a coordinator says of them is not evidence.
 *
 *  `equal-replicas`: at rest, each owner of a key holds the same state, whole and sound. `converge`: and it comes to
 *  that without any read, where anti-entropy comes round. `twins`: where a key has one
 *  minter, no two of its siblings come from one put_id. `durable`: when a put is answered `ok`, the disks of w nodes have
 *  it. `no-double-count`: and each of these for another slot, as owner, or, where that is not `strict`, with a hint.
 *  `delivered`: where no process died and no disk or mailbox was full, hints alone bring an acknowledged put to its owners.
 */
#ifndef CARTWHEEL_SIM_STORES_H
#define CARTWHEEL_SIM_STORES_H

#include "simulator/run.h"

/*  At rest, before anybody has read: lets anti-entropy make them equal, and says which are not. */
void stores_await_equal (sim_t *sim);

/*  Where the seed has purges: all tombstones go within their grace and four minutes. */
void stores_await_purged (sim_t *sim);

/*  At rest. */
void stores_check (sim_t *sim);

/*  All hints are delivered, and nothing was read since. */
void stores_check_delivered (sim_t *sim);

/*  The put was answered `ok` just now. */
void stores_check_durable (sim_t *sim, uint32_t change);

#endif
