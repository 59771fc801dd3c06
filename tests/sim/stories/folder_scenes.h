/*  folder_scenes.h - scenes (scene.h) in which a member's data goes back in time, or is lost. */
#ifndef CARTWHEEL_SIM_FOLDER_SCENES_H
#define CARTWHEEL_SIM_FOLDER_SCENES_H

#include "simulator/scenario.h"

/*  A virtual machine is reverted with its memory, to the time before a key was deleted and purged.
 *  The key stays away (`resurrection`), although clients read it at once. In a third of the seeds
 *  the machine is first cut off, and takes many writes. Before all that, the machine is merely
 *  paused, and keeps its folder (`identity`). */
bool folder_scenes_reverted (scenario_t *plan);

/*  Only two of three owners have a put. One of them is removed, and the other one starts on an
 *  empty folder. The seed draws the order. The second of the two steps needs the operator's consent
 *  (`lost-quorum`), so the put is there when the real folder returns (`lost-write`). */
bool folder_scenes_last_copy (scenario_t *plan);

/*  The owners in all zones but one are paused, so a put is on one owner and on fallbacks, which own
 *  nothing. Those machines die, and the others resume without having noticed. In half of the seeds
 *  the dead start on empty folders at that moment. Without consent, none of them gets its place or
 *  is removed (`lost-quorum`), so the put returns with them (`lost-write`). w is 2 or 3. */
bool folder_scenes_fallbacks (scenario_t *plan);

#endif
