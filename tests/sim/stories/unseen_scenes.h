/*  unseen_scenes.h - scenes (scene.h) in which a write could remove a value that its client has
 *  never seen (core/key/hearsay.h).
 *
 *  A phone replaces "milk" at an owner that is cut off. A laptop puts a value there without a read,
 *  and writes again with the context of that reply, at an owner that still has "milk". That owner
 *  must go on showing "milk" (`stale-read`). Once all owners meet, only the last values of both
 *  clients may be left (`lost-write`, `false-siblings`). Each function directs a story (stories.h).
 */
#ifndef CARTWHEEL_SIM_UNSEEN_SCENES_H
#define CARTWHEEL_SIM_UNSEEN_SCENES_H

#include "simulator/scenario.h"

/*  The laptop's context covers the witness of "milk": because a fallback has answered the phone's
 *  read, or because the put of "milk" was resent. */
bool unseen_scenes_presumed (scenario_t *plan);
bool unseen_scenes_resent (scenario_t *plan);

/*  In between, the laptop writes at an owner that has another unseen value with a witness. That
 *  write must not cost the context its record of "milk". */
bool unseen_scenes_record (scenario_t *plan);

/*  The phone replaces "milk" twice, and the first successor reaches the laptop's owner after the
 *  laptop's write. Reads may then show none of the three, until the last one arrives. */
bool unseen_scenes_chain (scenario_t *plan);

#endif
