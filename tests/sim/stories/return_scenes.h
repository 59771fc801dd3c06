/*  return_scenes.h - scenes (scene.h) in which owners return, and their hints are held back.
 *
 *  While the owners are away, Redis commands write and merge. Once all nodes are up and in reach,
 *  each command must see each answered write (`redis-read`), and none may count as merged
 *  (`needless-merge`). The seed draws the commands, and a kill, pause or cut for each owner.
 *
 *  Each function directs a story (stories.h).
 */
#ifndef CARTWHEEL_SIM_RETURN_SCENES_H
#define CARTWHEEL_SIM_RETURN_SCENES_H

#include "simulator/scenario.h"

/*  Two or three owners among five or twelve nodes return. Later, the nodes that have the writes
 *  fall silent. Commands must then be served and counted, also with --no-merge. */
bool return_scenes_owners (scenario_t *plan);

/*  The owners of one region return, after the other has written. After a mere
 *  cut between the regions, reads must not wait for the link (`local`). */
bool return_scenes_site (scenario_t *plan);

/*  The hints are delivered after the owners have answered a get, and before their holders do. The
 *  get must still find the write (`stale-read`). */
bool return_scenes_delivery (scenario_t *plan);

#endif
