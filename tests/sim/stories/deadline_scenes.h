/*  deadline_scenes.h - scenes (scene.h) in which a gateway's calls meet slow or failing nodes.
 *  Checkers:
 *
 *  - `available`: a call is not refused if it has time enough, and a healthy majority is in reach.
 *  - `in-time`: it takes no longer than its work, and the time to leave one failing node.
 *  - `past-until`: no write begins long after its `until`.
 *  - `leaves-slow`: from 10 s after a gateway's node has become sick, at most 2 % of the calls are
 *    late.
 *  - `recovers`: half a minute after the recovery, that node has most requests again.
 */
#ifndef CARTWHEEL_SIM_DEADLINE_SCENES_H
#define CARTWHEEL_SIM_DEADLINE_SCENES_H

#include "simulator/scenario.h"

/*  All disks are so slow that a write takes up to half of the time-out. */
bool deadline_scenes_slow (scenario_t *plan);
/*  The gateway's node is frozen, or reaches no peer. */
bool deadline_scenes_failing (scenario_t *plan);
/*  The gateway's node loses packets or stutters (sick_node.h), and recovers. */
bool deadline_scenes_sick (scenario_t *plan);
/*  A write reaches its owners after its `until`, but within its time-out. None may store it. */
bool deadline_scenes_until (scenario_t *plan);
/*  Under last-write-wins, a large put that was given up does not replace a later one. */
bool deadline_scenes_abandoned (scenario_t *plan);
/*  A large put on a slow link is uploaded once. */
bool deadline_scenes_uploads (scenario_t *plan);

#endif
