/*  mint_handler.h - makes a new version of a key, at the one replica that is the write's home
 *  (Dynamo 4.4, 4.5). */
#ifndef CARTWHEEL_MINT_HANDLER_H
#define CARTWHEEL_MINT_HANDLER_H

#include "actors/replica/replica_state.h"

/*  Takes a `mint`, and stores, answers or refuses it (writes.h). */
void mint_handler_take (replica_t *self, const event_t *event);

#endif
