/*  count_scenes.h - scenes (scene.h) in which increments could be lost, or count again.
 *
 *  Each function directs a story (stories.h).
 */
#ifndef CARTWHEEL_SIM_COUNT_SCENES_H
#define CARTWHEEL_SIM_COUNT_SCENES_H

#include "simulator/scenario.h"

/*  A delete is sent again after the purge of its counter and a new conditional increment. That one
 *  must stay (`reset`). */
bool count_scenes_purged (scenario_t *plan);

/*  A delete has a narrow context, and has not read the last increment. Only that one must stay
 *  (`reset`). */
bool count_scenes_narrow (scenario_t *plan);

/*  A share expires while its owner is cut off, and that owner then adds to it. The expired part
 *  must not return (`ended`). */
bool count_scenes_outlived (scenario_t *plan);

/*  A lone node starts on an old copy of its folder, takes a conditional increment, and imports a
 *  later export. Each increment must count (`counted`). */
bool count_scenes_import (scenario_t *plan);

/*  A conditional put and its increment have the time of a put that waits in a hint. The increment
 *  must not be added to that put's value (`tally`). */
bool count_scenes_tie (scenario_t *plan);

/*  Two owners whose clocks are behind replace one value. A decided increment of one new value must
 *  not be added to the other (`tally`). */
bool count_scenes_homes (scenario_t *plan);

/*  A decided increment adds to the later try of a put, and another put lies between the two tries.
 *  That one must not get the increment (`tally`). */
bool count_scenes_twin (scenario_t *plan);

/*  A value overrules a decided share. A fold must not bring it back, and the value must show the
 *  later increments (`tally`). */
bool count_scenes_overruled (scenario_t *plan);

/*  One owner has folded a counter, and the others decide an increment. Each increment must count
 *  once (`tally`). */
bool count_scenes_folded (scenario_t *plan);

#endif
