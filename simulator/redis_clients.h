/*  redis_clients.h - clients that send what the Redis gateway sends for the commands of a string,
 *  beside the clients of any story. They race in bursts, and checkers/one_redis.h judges them.
 *
 *  GET is a get of a majority, and SET such a get and a plain write with its context. Each other
 *  command is a decided get, and a conditional write with `merge`. One key is a tally, which also
 *  gets the plain increments of native clients. With plan.guesses, half of the conditional writes
 *  come without a read (actors/coordinator/paxos/guessed_write.h).
 */
#ifndef CARTWHEEL_SIM_REDIS_CLIENTS_H
#define CARTWHEEL_SIM_REDIS_CLIENTS_H

#include "sim_state.h"

#define REDIS_CLIENTS_COUNT 4u

/*  Starts the clients, which run until the story's own clients are done. */
void redis_clients_start (sim_t *sim);
void redis_clients_clear (sim_t *sim);

/*  Handles an ACTION_REDIS. */
void redis_clients_act (sim_t *sim, uint32_t number, uint64_t turn);

/*  Returns true if the connection belongs to one of these clients. */
bool redis_clients_have (bytes_t connection);
void redis_clients_answer (sim_t *sim, bytes_t connection, bytes_t frame);

/*  Reads each key after the faults have ended, and has the history checked. */
void redis_clients_finish (sim_t *sim);

#endif
