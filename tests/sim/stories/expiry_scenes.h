/*  expiry_scenes.h - scenes (scene.h) in which an item rightly expires, although its key also has
 *  an expiry time from before the item was written.
 *
 *  The requests are those of the shop, so its checkers judge them (checkers/shop_replies.h). They
 *  must not blame the earlier time. Each function directs a story (stories.h).
 */
#ifndef CARTWHEEL_SIM_EXPIRY_SCENES_H
#define CARTWHEEL_SIM_EXPIRY_SCENES_H

#include "simulator/scenario.h"

/*  An increment misses an `expire` that ends the key sooner, and keeps the key alive until the
 *  former time. A second increment knows all of that, and expires with the key. */
bool expiry_scenes_carried (scenario_t *plan);

/*  Two clocks of three are ahead. A value expires by the cluster's time, which the third clock has
 *  not reached. Then the key begins anew, and is renewed. */
bool expiry_scenes_ahead (scenario_t *plan);

#endif
