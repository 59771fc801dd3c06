/*  read_scenes.h - scenes (scene.h) in which a get could show what is gone.
 *
 *  Each function directs a story (stories.h).
 */
#ifndef CARTWHEEL_SIM_READ_SCENES_H
#define CARTWHEEL_SIM_READ_SCENES_H

#include "simulator/scenario.h"

/*  A coordinator keeps a state, and misses a write (`stale-read`). Later the key expires (`ended`).
 *  */
bool read_scenes_kept (scenario_t *plan);

/*  A value with a ttl replaces another at one owner alone, and expires. A get with its floor must
 *  not show the replaced value, unless it says `stale` (`floor`). */
bool read_scenes_floor (scenario_t *plan);

/*  An owner is asked for the hash of a large key, and has more in a hint than in its record. It
 *  must answer with all of that (`whole-answer`). */
bool read_scenes_hinted (scenario_t *plan);

#endif
