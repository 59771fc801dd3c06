/*  memory_budget.h - the memory that a coordinator's requests in progress may hold.
 *
 *  A request is charged for the memory that it is expected to hold: a get for the states of r
 *  replicas, by their recent average size; a put for its value and the new state. If it holds more
 *  than expected, it is charged for that. If all charges together pass LIMIT_IN_FLIGHT_BYTES, new
 *  requests are refused as `overloaded`.
 *
 *  LIMIT_GATHERED_BYTES bounds the states in memory if many are larger than expected: a request
 *  without space for a state ends as `overloaded` too. One request at a time may hold more than a
 *  fourth of that limit. It is charged for the fourth only, so that others go on.
 *
 *  Both limits are smaller in a node with little memory (core/memory_share.h).
 */
#ifndef CARTWHEEL_MEMORY_BUDGET_H
#define CARTWHEEL_MEMORY_BUDGET_H

#include "actors/coordinator/coordinator_state.h"

/*  Notes the charge of a new operation, and returns true if there is space. The charge counts from
 *  memory_budget_open on. A client with many requests in progress has less space than others. */
bool memory_budget_admit (const coordinator_t *self, operation_t *operation, const event_t *event);
void memory_budget_open (coordinator_t *self, operation_t *operation);

/*  Returns true if the operation may keep a state of this size, and otherwise sets `out_of_room`.
 *  The size also goes into the average, and into `key_bytes`. */
bool memory_budget_request (coordinator_t *self, operation_t *operation, uint64_t bytes);
/*  Charges bytes that the operation holds until its end. */
void memory_budget_add (coordinator_t *self, operation_t *operation, uint64_t bytes);
/*  Moves bytes to a field of the operation and charges them; clears the field again. Whole states
 *  are kept after the client has its reply. */
void memory_budget_keep (coordinator_t *self, operation_t *operation, bytes_t *place,
                         bytes_t *bytes);
void memory_budget_drop (coordinator_t *self, operation_t *operation, bytes_t *place);

/*  The client has its reply: the operation is charged only for what it holds. */
void memory_budget_settle (coordinator_t *self, operation_t *operation);
/*  The operation has ended. */
void memory_budget_close (coordinator_t *self, operation_t *operation);

/*  Whether operations take over half of the bytes or places. Answered ones then end early. */
bool memory_budget_is_half_full (const coordinator_t *self);

#endif
