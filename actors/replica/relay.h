/*  relay.h - passes a state from a far coordinator on to the other owners of this region, so that
 *  it crosses the link once. Their replies go back the same way.
 *
 *  The relay keeps nothing. Each state has the stamp that the coordinator took for its receiver, so
 *  it keeps its age. If a message is lost, the coordinator sends the state directly.
 */
#ifndef CARTWHEEL_REPLICA_RELAY_H
#define CARTWHEEL_REPLICA_RELAY_H

#include "core/effects.h"

/*  Sends a MESSAGE_replicate on to each of its `relays`. */
void relay_forward (const message_t *message, effects_t *effects);

/*  Sends a MESSAGE_replicate_reply on to its `coordinator`. Returns false if it names none. */
bool relay_answer (const message_t *message, effects_t *effects);

#endif
