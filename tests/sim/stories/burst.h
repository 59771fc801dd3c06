/*  burst.h - a peak day, on nodes with service times (service_times.h).
 *
 *  Clients that wait for their replies measure the capacity. Then requests arrive as an open loop,
 *  whether or not earlier ones were answered. Checkers:
 *
 *  - `goodput`: under three to five times its capacity, the cluster completes 70 % of that capacity
 *    in time.
 *  - `names-shortage`: `status` names the overload.
 *  - `recovers`: after the burst, a light load is served without a failure. So is a pool of workers
 *    that was before, although it keeps the nodes busy.
 *  - `recovery-time`: that takes at most 5 s.
 *  - `no-overload`: nothing is refused beside one slow node, or while all flushes pause.
 *  - `sent-on`: a node with a silent replica, or without its peers, ends a conditional write
 *    within 0.8 s. By `decides-alone`, one without its peers answers neither `ok` nor `changed`.
 */
#ifndef CARTWHEEL_SIM_BURST_H
#define CARTWHEEL_SIM_BURST_H

#include "simulator/sim_state.h"

/*  Directs the story `burst`. */
bool burst_direct (scenario_t *plan);
/*  Gives a plan the nodes of that story, without its workload. Returns false if they do not suit
 *  it. */
bool burst_plan (scenario_t *plan);

/*  Runs a load of this size for a moment, and returns how many of its requests have failed. */
typedef uint32_t burst_load_fn (sim_t *sim, uint32_t size);
/*  Call 5 s after a burst. If the load fails, `recovery-time` is missed. If it goes on failing for
 *  a minute, `recovers` fails. `what` names its requests. */
void burst_check_recovery (sim_t *sim, const char *what, burst_load_fn *load, uint32_t size);

/*  Sends a node a request, on the connection with this number. */
void burst_send (sim_t *sim, const request_t *request, uint32_t number, size_t node);
/*  Sends a node a put of the key with this number. The caller's workload must own the connections
 *  of burst_has. */
void burst_send_put (sim_t *sim, uint32_t key, size_t node);

/*  Returns true if the connection belongs to one of these clients. */
bool burst_has (bytes_t connection);

#endif
