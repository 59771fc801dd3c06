/*  cold_reads.h - a node that holds more than its memory: some probes of its store miss, and the
 *  reads end after random times, in any order (store/memory/memory_store.h). A slow disk sometimes
 *  hangs for longer than a message may be parked.
 */
#ifndef CARTWHEEL_SIM_COLD_READS_H
#define CARTWHEEL_SIM_COLD_READS_H

#include "sim_state.h"

/*  Call before a process starts. Forgets the reads of the one before. */
void cold_reads_start (sim_t *sim, node_t *self);
/*  Queues an ACTION_READ for each read that the replica has begun. */
void cold_reads_watch (sim_t *sim, node_t *self);
/*  Ends one of the replica's reads. The caller wakes the replica. */
void cold_reads_end (node_t *self);

/*  The role's `park` and `unpark` (core/role.h), between their checkers. The first returns whether
 *  the message was taken. */
bool cold_reads_park (sim_t *sim, node_t *self, role_id_t role, message_t **message_p);
message_t *cold_reads_unpark (sim_t *sim, node_t *self, role_id_t role);

#endif
