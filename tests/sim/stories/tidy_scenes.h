/*  tidy_scenes.h - scenes (scene.h) in which the owners prune a context, or remove an expired key.
 *
 *  Each function directs a story (stories.h).
 */
#ifndef CARTWHEEL_SIM_TIDY_SCENES_H
#define CARTWHEEL_SIM_TIDY_SCENES_H

#include "simulator/scenario.h"

/*  A value is replaced while a frame with it is late, and its context entry is to be pruned. It
 *  must not return (`false-siblings`). */
bool tidy_scenes_late_frame (scenario_t *plan);

/*  As tidy_scenes_late_frame, but the copy is in a proposal whose commit is lost. */
bool tidy_scenes_proposal (scenario_t *plan);

/*  An owner misses a delete that leaves the context as it is, and no client reads the key until its
 *  purge. The value must stay deleted (`resurrection`). */
bool tidy_scenes_missed_delete (scenario_t *plan);

/*  A write replaces the expiry time of a key that only the leader of its purge still has. The
 *  expired field must stay away (`ended`). */
bool tidy_scenes_expired (scenario_t *plan);

/*  A key expires while all clocks are a day ahead. Each node restarts, and the clocks are set
 *  right. The tombstone must go (`purged`). */
bool tidy_scenes_fast_clocks (scenario_t *plan);

/*  A key has two expiry times, and the newer one has passed. It is written and renewed. Its expired
 *  field must stay away (`ended`). */
bool tidy_scenes_since (scenario_t *plan);

#endif
