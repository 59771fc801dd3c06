/*  machine_story.h - the story `machines`. Three or four machines have several nodes from the
 *  start, or get shards under load. One seed in four is a scene in which an operator spreads a
 *  crowded partition.
 *
 *  The story `shards` has scenes with unequal numbers of shards, also on fewer machines than n. The
 *  machine with most shards is cut off, or has a wrong clock.
 */
#ifndef CARTWHEEL_SIM_MACHINE_STORY_H
#define CARTWHEEL_SIM_MACHINE_STORY_H

#include "simulator/scenario.h"

bool machine_story_direct (scenario_t *plan);
bool machine_story_direct_shards (scenario_t *plan);

#endif
