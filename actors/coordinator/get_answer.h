/*  get_answer.h - makes the reply to a get from a key's merged state: the values that have not
 *  expired, their times, and one context that covers them. get.c decides when the reply is due.
 */
#ifndef CARTWHEEL_GET_ANSWER_H
#define CARTWHEEL_GET_ANSWER_H

#include "coordinator_state.h"

/*  Sends the client its reply, with the values of `object`. `kept` is NULL, unless `object` is its
 *  state (kept_states.h). `stale` is as in the reply. */
void get_answer_send (coordinator_t *self, operation_t *operation, const object_t *object,
                      kept_state_t *kept, bool stale);
/*  Works like get_answer_send, for a decided get. Its reply is stale only if `object` misses its
 *  floor. */
void get_answer (coordinator_t *self, operation_t *operation, const object_t *object);

/*  Returns the time that decides which values have expired: the cluster's, or a later expiry time
 *  from the client's floor. A session would otherwise see an expired value on a node with a slow
 *  clock. */
uint64_t get_answer_time_ms (const coordinator_t *self, const operation_t *operation);

/*  Returns what the context of a read at `time_ms` says about the key, without its shares. `field`
 *  is that of the request. */
seen_times_t get_seen (const object_t *object, bytes_t field, uint64_t time_ms);

#endif
