/*  merge_handler.h - joins another replica's state of a key with the record here (Dynamo 4.5). */
#ifndef CARTWHEEL_MERGE_HANDLER_H
#define CARTWHEEL_MERGE_HANDLER_H

#include "actors/replica/replica_state.h"

/*  Takes a `replicate`, and stores, answers or refuses it (writes.h). */
void merge_handler_take (replica_t *self, const event_t *event);

#endif
