/*  shard_draw.h - gives the founding nodes of any story's plan further shards.
 *
 *  The draw comes after the story, and has a generator of its own. So a seed keeps the rest of its
 *  plan, and without the draw it runs as it always did. Kept seeds and broken builds rely on that.
 */
#ifndef CARTWHEEL_SIM_SHARD_DRAW_H
#define CARTWHEEL_SIM_SHARD_DRAW_H

#include "simulator/scenario.h"

/*  Returns true for the one seed in four that gets shards unless the caller decides. */
bool shard_draw_is_due (uint64_t seed);
/*  Draws equal or unequal numbers of shards. A plan that has machines already stays as it is. So
 *  does a scene, whose script gives each member its part. */
void shard_draw (scenario_t *plan);
/*  Adds a shard to the founding node with that index, unless the plan has no room for it. */
void shard_draw_add (scenario_t *plan, uint32_t node);

#endif
