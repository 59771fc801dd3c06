/*  stories.h - the table of stories. A story and a seed make a plan.
 *
 *  The seed draws a cluster with faults (scenario.h), and the story directs it to one kind of
 *  history. docs/simulation.md describes each story.
 */
#ifndef CARTWHEEL_SIM_STORIES_H
#define CARTWHEEL_SIM_STORIES_H

#include "scenario.h"

typedef struct {
    const char *name;
    unsigned turns; /* so many of stories_period consecutive seeds have it, if none is named */
    bool (*direct) (scenario_t *plan); /* false: the plan does not suit the story */
} story_t;

/*  The stories from 0 on; NULL after the last. */
const story_t *stories_at (size_t index);
/*  NULL if no story has that name. */
const story_t *stories_find (const char *name);

/*  The story whose turn it is at this seed. */
const story_t *stories_of_seed (uint64_t seed);
unsigned stories_period (void);

/*  Draws the plan. It has `ops_count` client operations; 0: the seed draws the number. */
void stories_draw (const story_t *story, uint64_t seed, uint32_t ops_count, scenario_t *plan);

#endif
