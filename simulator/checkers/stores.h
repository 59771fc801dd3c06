/*  stores.h - checkers that read the stores directly, and do not rely on coordinators:
 *
 *  - `equal-replicas`: at rest, all owners of a key hold the same valid state.
 *  - `converge`: if anti-entropy runs, they reach that state without any read.
 *  - `twins`: if a put has one minter, no two siblings have its put_id.
 *  - `durable`: when a put is answered `ok`, the disks of w nodes have it.
 *  - `no-double-count`: each of these has it for another slot; a hint counts only without `strict`.
 */
#ifndef CARTWHEEL_SIM_STORES_H
#define CARTWHEEL_SIM_STORES_H

#include "simulator/sim_state.h"

/*  At rest, before any read: waits for anti-entropy, and reports replicas that still differ. */
void stores_await_equal (sim_t *sim);

/*  In runs with purges: all tombstones must go within two grace periods and four minutes. With
 *  `short_lived`, expired keys and their tombstones must go within four minutes. */
void stores_await_purged (sim_t *sim);

/*  At rest: compares all replicas. */
void stores_check (sim_t *sim);

/*  Call at the moment when the put is answered `ok`. */
void stores_check_durable (sim_t *sim, const call_t *attempt);

#endif
