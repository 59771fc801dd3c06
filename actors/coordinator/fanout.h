/*  fanout.h - sends a minted state to the slots that do not have it yet, or to hints for them
 *  (Dynamo 4.6).
 *
 *  In the end, each slot's owner has acknowledged the state, or a hint keeps it. If an owner is
 *  down, refused or is suspected, a fallback is asked at once. A second fallback is asked when the
 *  first one's whole time-out is over. bypass.h says when their acknowledgements count.
 *
 *  If no fallback is left, this node keeps the hint. It counts only if the node has not counted
 *  yet. It always keeps those for other regions, which never count. cross_region.h has the rules
 *  for distant owners.
 */
#ifndef CARTWHEEL_FANOUT_H
#define CARTWHEEL_FANOUT_H

#include "coordinator_state.h"

/*  Returns a new `replicate` with the state for a slot or its hint, and with a stamp of `node`. */
message_t *fanout_message (const coordinator_t *self, const operation_t *operation, uint8_t slot,
                           uint64_t node, bool hint);

/*  Sends the state to the owners that need it for the first time or again, and to fallbacks. Does
 *  nothing if there is no state to send. */
void fanout_state (coordinator_t *self, operation_t *operation);

/*  Another replica has minted a version for the same put. The state becomes the merge of both, and
 *  all owners get it. */
void fanout_twin (coordinator_t *self, operation_t *operation, bytes_t state);

/*  Takes a replicate_reply. Returns false if it is late, a duplicate, or about another request. */
bool fanout_take (coordinator_t *self, operation_t *operation, const message_t *message);

/*  The time is over: this node keeps a hint for each slot without acknowledgement and hint. Its
 *  replica also gets the state if it has not answered a mint, which it will refuse as too old. */
void fanout_end (coordinator_t *self, operation_t *operation);

/*  Whether each slot is acknowledged, kept as a hint, or given up. */
bool fanout_done (const operation_t *operation);

#endif
