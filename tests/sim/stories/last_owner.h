/*  last_owner.h - a scene (scene.h) in which five nodes lose the owners of their keys, while Redis
 *  gateways go on writing.
 *
 *  First one owner is cut off, and misses a key, an expiry time, a renewal and a delete. Then it is
 *  the only owner left, and each of those keys is written. Afterwards those writes must be there,
 *  beside the data that the owner took for absent (`lost-write`). Deleted and expired data must not
 *  be back (`resurrection`). In odd seeds, two of the strings are relaxed, and get DEL and SET NX.
 *
 *  Meanwhile ever fewer nodes are in reach, and each kind of command tries a new key
 *  (available.h). The seed draws whether nodes are killed or cut off.
 */
#ifndef CARTWHEEL_SIM_LAST_OWNER_H
#define CARTWHEEL_SIM_LAST_OWNER_H

#include "simulator/scenario.h"

/*  Directs the story (stories.h). */
bool last_owner_direct (scenario_t *plan);

#endif
