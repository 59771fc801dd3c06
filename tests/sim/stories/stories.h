/*  stories.h - the table of stories. A story and a seed make a plan.
 *
 *  The seed draws a cluster with faults (scenario.h), and the story directs it to one kind of
 *  history. README.md describes each story.
 */
#ifndef CARTWHEEL_SIM_STORIES_H
#define CARTWHEEL_SIM_STORIES_H

#include "simulator/scenario.h"

typedef struct {
    const char *name;
    /* In each period of the seeds, twice this many default to the story. With 0, one does,
     * and no other story builds on this one. */
    unsigned weight;
    bool (*direct) (scenario_t *plan); /* false: the plan does not suit the story */
} story_t;

/*  Returns the story with that index, or NULL after the last one. */
const story_t *stories_at (size_t index);
/*  Returns the story with that name, or NULL. */
const story_t *stories_find (const char *name);

/*  Returns the story of overload with that index, or NULL after the last one. */
const story_t *stories_of_overload (size_t index);

/*  Returns the story that a seed runs if none is named. */
const story_t *stories_of_seed (uint64_t seed);

/*  Draws a plan with `ops_count` client operations. If that is 0, the seed draws the number. */
void stories_draw (const story_t *story, uint64_t seed, uint32_t ops_count, scenario_t *plan);

/*  Returns true for the three seeds in four that get Redis clients unless the caller decides. */
bool stories_redis_is_due (uint64_t seed);
/*  Adds Redis clients that use all types (redis_clients.h) to a plan of this story. That comes
 *  after the draw, so that without it a seed keeps its run: kept seeds and broken builds rely on
 *  that. A plan stays as it is if it has Redis clients already, or does not suit them. */
void stories_add_redis (const story_t *story, scenario_t *plan);

#endif
