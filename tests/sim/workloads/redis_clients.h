/*  redis_clients.h - clients that race in bursts through two to four gateways (gateways.h), beside
 *  the clients of any story. checkers/one_redis.h judges them. One key is a tally, which only gets
 *  increments.
 *
 *  Without REDIS_ALL_TYPES they send single commands on strings, and native clients add to the
 *  tally too. With it they use all types, expiry times, MULTI and pipelines, and some hang up.
 *
 *  A seed draws the gateways' options. If it kills or pauses nodes, it does so to gateways too.
 *  With REDIS_ALL_TYPES it also pauses all nodes at once, so that commands wait. Checkers:
 *
 *  - `needless-merge`: without faults, no command merges.
 *  - `abandoned`: no write begins long after its client has hung up.
 *  - `answered`: after the faults, each command gets its reply.
 */
#ifndef CARTWHEEL_SIM_REDIS_CLIENTS_H
#define CARTWHEEL_SIM_REDIS_CLIENTS_H

#include "simulator/workload.h"

#define REDIS_CLIENTS_COUNT 4u

/*  The options of the workload. With the second one, the nodes' clocks differ by some ms. */
#define REDIS_ALL_TYPES 1u
#define REDIS_CLOCKS_DIFFER 2u

/*  The gateways and the clients run until the main clients are done. After the faults, the gateways
 *  stop, each key is read, and the history is checked. */
extern const workload_t redis_clients_workload;

/*  Returns true if the plan has this workload, with REDIS_ALL_TYPES. */
bool redis_clients_use_all_types (const scenario_t *plan);

#endif
