/*  lock_clients.h - clients that race for a few keys with conditional writes, beside the clients of
 *  any story. They resend through other nodes, and checkers/linearizable.h judges the replies.
 *
 *  Of each three keys, one has only conditional writes, one has plain puts, increments and deletes
 *  too, and one expires and is renewed. Checker `decides`: each request has one reply, and at rest
 *  a decided get and a conditional write succeed.
 */
#ifndef CARTWHEEL_SIM_LOCK_CLIENTS_H
#define CARTWHEEL_SIM_LOCK_CLIENTS_H

#include "sim_state.h"

/*  Starts the clients, which run until the story's own clients are done. */
void lock_clients_start (sim_t *sim);
void lock_clients_clear (sim_t *sim);

/*  Handles an ACTION_LOCK. */
void lock_clients_act (sim_t *sim, uint32_t client, uint64_t generation);

/*  Returns true if the connection belongs to one of these clients. */
bool lock_clients_have (bytes_t connection);
void lock_clients_answer (sim_t *sim, bytes_t connection, bytes_t frame);

/*  Reads and writes each key, after the faults have ended. */
void lock_clients_finish (sim_t *sim);

#endif
