/*  floors.h - whether the answers to a get meet its floor, a context that the client got earlier.
 *
 *  A state meets a floor that its context covers. But a purge removes that context, and the
 *  tombstone of an expired key goes within minutes. So a context also says when all that its client
 *  has seen alive will have expired (`seen_times_t.expires`). From then on the floor has *lapsed*:
 *  it only forbids versions that the client has seen, or that are older.
 *
 *  The key may have been renewed since. So a lapsed floor is met only by a majority of the owners.
 */
#ifndef CARTWHEEL_FLOORS_H
#define CARTWHEEL_FLOORS_H

#include "coordinator_state.h"

/*  Opens the request's floor into the operation. Returns -1 as context_open does. */
int floors_open (operation_t *operation, const request_t *request);

/*  Returns true if the get has a floor that `object`, the merge of its answers, misses. */
bool floors_missed (const coordinator_t *self, const operation_t *operation,
                    const object_t *object);

/*  Writes the context that a reply with this state has to `result`, which the caller clears, and
 *  returns true. Returns false if that is the state's own context. `stale` is as in the reply. */
bool floors_context (const operation_t *operation, const object_t *object, bool stale,
                     context_t *result);

/*  These return `expires` for the context in the reply to a read, and to a write. */
uint64_t floors_read_expires (const object_t *object);
uint64_t floors_written_expires (const operation_t *operation);

#endif
