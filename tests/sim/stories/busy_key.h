/*  busy_key.h - scenes (scene.h) on one key that Redis gateways keep writing, on slow disks.
 *
 *  A seed draws the time of a flush, the number of nodes, and whether the gateways discover them.
 *  All nodes are up. Checkers:
 *
 *  - `available`: beside readers, no command fails, and no get before its time-out.
 *  - `shares-the-key`: beside readers, buyers wait at most twice as long as before. Readers wait no
 *    longer than that, and miss no time-out.
 *  - `one-redis`: no reply shows an older number than one that was answered before its request.
 *  - `renames`: each RENAME succeeds, and each increment counts once, under one of the names.
 */
#ifndef CARTWHEEL_SIM_BUSY_KEY_H
#define CARTWHEEL_SIM_BUSY_KEY_H

#include "simulator/sim_state.h"

/*  Buyers increment an exact key. Then come readers, through the gateways or natively. */
bool busy_key_readers (scenario_t *plan);

/*  Buyers and readers keep a large sorted set busy, through one gateway or three. Here the buyers
 *  may wait three times as long as alone, and the readers half as long as the buyers. */
bool busy_key_ranking (scenario_t *plan);

/*  A job renames a key that one or two other gateways increment or set, and another key to it. Then
 *  native clients increment the key, and at last two jobs rename in opposite directions. */
bool busy_key_rename (scenario_t *plan);

#endif
