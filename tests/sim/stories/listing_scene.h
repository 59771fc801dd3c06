/*  listing_scene.h - a scene (scene.h) in which the key is listed while an owner is behind.
 *
 *  That owner misses a put, a delete, a shorter life and a renewal in turn. Then it has writes that
 *  the others lack. Checker `listing`: each node lists the key exactly if it is live, also while
 *  another owner is down.
 */
#ifndef CARTWHEEL_SIM_LISTING_SCENE_H
#define CARTWHEEL_SIM_LISTING_SCENE_H

#include "simulator/scenario.h"

bool listing_scene_direct (scenario_t *plan);

#endif
