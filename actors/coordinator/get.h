/*  get.h - reads a key (Dynamo 4.5): asks r owners, replies after r answers, and repairs replicas.
 *
 *  One read in ten goes to all owners, as does each read whose answers are insufficient. After a
 *  time-out the next owner is asked, or the same one again. Unless the request is strict, fallbacks
 *  answer from their hints for owners that are down, refuse or stay silent. Fallbacks count toward
 *  r as bypass.h says, but `not_found` needs r owners. Only one owner sends a large state
 *  (digests.h), and none if this node has kept it (kept_states.h).
 *
 *  After the reply, the operation briefly waits for the other answers. It then sends the merged
 *  state to each owner that differs, within a budget (read repair, Dynamo 4.7). It compares whole
 *  states, never contexts alone.
 *
 *  Each function returns whether the operation is over and may be destroyed.
 */
#ifndef CARTWHEEL_GET_H
#define CARTWHEEL_GET_H

#include "coordinator_state.h"

bool get_begin (coordinator_t *self, operation_t *operation, uint64_t now_us, effects_t *effects);
bool get_on_reply (coordinator_t *self, operation_t *operation, message_t *message, uint64_t now_us,
                   effects_t *effects);
bool get_tick (coordinator_t *self, operation_t *operation, uint64_t now_us, effects_t *effects);

/*  Asks a replica to read the key, or its hint of it. */
void get_ask (coordinator_t *self, operation_t *operation, attempt_state_t *attempt,
              uint64_t now_us, effects_t *effects);

/*  Takes a read_reply. False if it is late, a duplicate, or matches no attempt. */
bool get_take (coordinator_t *self, operation_t *operation, message_t *message, uint64_t now_us,
               effects_t *effects);

/*  Merges all received states. The object borrows from them and from `merged`, so clear it first.
 *  An undecodable state counts as a refusal. */
void get_merge (coordinator_t *self, operation_t *operation, object_t *object, bytes_t *merged);
/*  Sends the merged state to each owner whose own differs. */
void get_repair (coordinator_t *self, operation_t *operation, uint64_t now_us, effects_t *effects);

/*  Returns what the context of a read at `time_ms` says about the key, without its shares. `field`
 *  is that of the request. */
seen_times_t get_seen (const object_t *object, bytes_t field, uint64_t time_ms);
/*  Sends the client its reply, with the values of `object`. */
void get_answer (coordinator_t *self, operation_t *operation, const object_t *object,
                 uint64_t now_us, effects_t *effects);

#endif
