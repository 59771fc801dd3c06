/*  vote_scenes.h - scenes (scene.h) in which the owners that decide a key's writes fail or change.
 *
 *  Each function directs a story (stories.h).
 */
#ifndef CARTWHEEL_SIM_VOTE_SCENES_H
#define CARTWHEEL_SIM_VOTE_SCENES_H

#include "simulator/scenario.h"

/*  Two writes have the same tag, and their proposals are late. Meanwhile the owners store plain
 *  puts. At most one of the two may succeed (`linearizable`). */
bool vote_scenes_put (scenario_t *plan);

/*  A plain delete comes between a get and the write on its tag, which must fail (`condition`). The
 *  next write is sent again after so many others that the key has forgotten it. The resend must not
 *  be `changed` (`once`). */
bool vote_scenes_tags (scenario_t *plan);

/*  All nodes lose power just after a conditional write, with a durability that flushes no plain
 *  write. The write must stay (`decided-value`). */
bool vote_scenes_power (scenario_t *plan);

/*  The decision moves to a region that has missed a write, and that region is then cut off. It must
 *  show the write (`decided-value`). */
bool vote_scenes_hand_over (scenario_t *plan);

/*  Two of three regions choose a write. One of them loses its only disk, and the other is cut off.
 *  No decided get may miss the write (`decided-value`). */
bool vote_scenes_lost_voter (scenario_t *plan);

/*  The decision moves to a region that has missed a write. Twice, an owner there gets the write,
 *  loses its disk, and is rebuilt while the former voter is cut off. Each majority of that region
 *  must show the write in the end (`decided-value`). */
bool vote_scenes_lost_hand_over (scenario_t *plan);

/*  A node opens the first slot of its region, and keeps a hint for another region's owner. A put
 *  with `each` must not count it for both (`no-double-count`). */
bool vote_scenes_first_slot (scenario_t *plan);

/*  Two of three regions are cut off in turn, and with an odd seed all nodes pause. A local get
 *  in the third must show each decided write, unless the write's coordinator took that region for
 *  down (`all-regions`). */
bool vote_scenes_bystander (scenario_t *plan);

#endif
