/*  slow_scene.h - `status` beside a sick node (sick_node.h).
 *
 *  A seed draws three to five nodes, or twelve, or two distant regions, or a distant zone. Half of
 *  the seeds add unequal shards. One node pauses once, is sick, and recovers. Then all are sick
 *  alike.
 *
 *  Checker `names-slow`: each member names the sick node within a minute, and no longer 15 s after
 *  its recovery. At no time does a member name another node.
 */
#ifndef CARTWHEEL_SIM_SLOW_SCENE_H
#define CARTWHEEL_SIM_SLOW_SCENE_H

#include "simulator/scenario.h"

/*  Directs the story `slow-node`. */
bool slow_scene_direct (scenario_t *plan);

#endif
