/*  machine_story.h - the story `machines`. Three or four machines have several nodes from the
 *  start, or get shards under load. One seed in four is a scene in which an operator spreads a
 *  crowded partition.
 */
#ifndef CARTWHEEL_SIM_MACHINE_STORY_H
#define CARTWHEEL_SIM_MACHINE_STORY_H

#include "scenario.h"

bool machine_story_direct (scenario_t *plan);

#endif
