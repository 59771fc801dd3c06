/*  logout_scene.h - a scene (scene.h) in which HTTP's PUT with `If-Match: *` races a DELETE.
 *  Checkers:
 *
 *  - `linearizable`: while a majority answers, the key is gone after both, in either order. Without
 *    a majority, the PUT is refused.
 *  - `available`: the DELETE succeeds, also with only one owner.
 */
#ifndef CARTWHEEL_SIM_LOGOUT_SCENE_H
#define CARTWHEEL_SIM_LOGOUT_SCENE_H

#include "simulator/scenario.h"

bool logout_scene_plan (scenario_t *plan);

#endif
