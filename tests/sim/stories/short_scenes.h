/*  short_scenes.h - scenes (scene.h) on the short path of conditional writes
 *  (actors/coordinator/paxos/short_path.h).
 *
 *  Each function directs a story (stories.h). The owner of slot 0 is the home. It picks the peer
 *  that promises, so a scene that depends on this choice is played with each peer in turn.
 */
#ifndef CARTWHEEL_SIM_SHORT_SCENES_H
#define CARTWHEEL_SIM_SHORT_SCENES_H

#include "simulator/scenario.h"

/*  The peer that promises lacks a plain write. The condition must fail (`condition`). */
bool short_scenes_stale_peer (scenario_t *plan);

/*  That peer lacks a rival's chosen proposal, or its higher promise. Only one of the two writes may
 *  succeed (`linearizable`). */
bool short_scenes_open_proposal (scenario_t *plan);
bool short_scenes_higher_promise (scenario_t *plan);

/*  The peers choose a rival's write while the last step is on its way. They must not store that
 *  step too (`linearizable`). */
bool short_scenes_overtaken (scenario_t *plan);

/*  The home gets its step after the client has `unknown`. The write must not take effect after a
 *  decided get has missed it (`late-write`). */
bool short_scenes_late_home (scenario_t *plan);

/*  The flush of the home hangs, or those of both peers, beside gets and repair. Then the power
 *  fails there. Nobody may have seen the write (`shown-early`, `linearizable`). */
bool short_scenes_home_power (scenario_t *plan);
bool short_scenes_peer_power (scenario_t *plan);

/*  One peer misses the last step, and the home loses power after the `ok`. These two owners must
 *  show the write (`decided-value`). */
bool short_scenes_one_peer (scenario_t *plan);

#endif
