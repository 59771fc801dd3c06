/*  twin_scenes.h - scenes (scene.h) in which a write is sent twice (core/key/witness.h).
 *
 *  Each function directs a story (stories.h).
 */
#ifndef CARTWHEEL_SIM_TWIN_SCENES_H
#define CARTWHEEL_SIM_TWIN_SCENES_H

#include "simulator/scenario.h"

/*  The first try is deleted while its twin waits in a hint. The twin must go too (`resurrection-by-
 *  twin`). */
bool twin_scenes_hint (scenario_t *plan);

/*  As twin_scenes_hint, but only one of two fields is deleted. The other must stay
 *  (`lost-write`). */
bool twin_scenes_fields (scenario_t *plan);

/*  A resend is late, while its field is deleted and put again with the same value. The later put
 *  must stay (`lost-write`). */
bool twin_scenes_late_try (scenario_t *plan);

/*  Under last-write-wins, a resend in a hint is newer than the put that has replaced its value. One
 *  of the two values must stay (`lost-write`). */
bool twin_scenes_latest (scenario_t *plan);

/*  A put, a member of a set or an expiry time is changed by another client, and then resent. By the
 *  seed, all owners have the first try or only one, and an owner may have restarted or be down. The
 *  resend must change nothing (`false-siblings-by-twin`, `resurrection-by-twin`, `renewed`). */
bool twin_scenes_once (scenario_t *plan);

#endif
