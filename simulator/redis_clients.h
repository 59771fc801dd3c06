/*  redis_clients.h - clients that race in bursts through two to four gateways (gateways.h), beside
 *  the clients of any story. checkers/one_redis.h judges them. One key is a tally, which only gets
 *  increments.
 *
 *  Without plan.redis_types they send single commands on strings, and native clients add to the
 *  tally too. With it they use all types, expiry times, MULTI and pipelines, and some hang up.
 *
 *  A seed draws the gateways' options. If it kills or pauses nodes, it does so to gateways too.
 *  With plan.redis_types it also pauses all nodes at once, so that commands wait. Checkers:
 *
 *  - `needless-merge`: without faults, no command merges.
 *  - `abandoned`: no write begins long after its client has hung up.
 *  - `answered`: after the faults, each command gets its reply.
 */
#ifndef CARTWHEEL_SIM_REDIS_CLIENTS_H
#define CARTWHEEL_SIM_REDIS_CLIENTS_H

#include "sim_state.h"

#define REDIS_CLIENTS_COUNT 4u

/*  Starts the gateways and the clients, which run until the story's own clients are done. */
void redis_clients_start (sim_t *sim);
void redis_clients_clear (sim_t *sim);

/*  Handles an ACTION_REDIS. */
void redis_clients_act (sim_t *sim, uint32_t number, uint64_t generation);

/*  Returns true if the connection is one on which these clients ask a node directly. */
bool redis_clients_have (bytes_t connection);
void redis_clients_answer (sim_t *sim, bytes_t connection, bytes_t frame);

/*  Stops the gateways after the faults have ended, reads each key, and has the history checked. */
void redis_clients_finish (sim_t *sim);

#endif
