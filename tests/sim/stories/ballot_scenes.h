/*  ballot_scenes.h - scenes (scene.h) in which the steps of one conditional write are late or lost.
 *
 *  Each function directs a story (stories.h).
 */
#ifndef CARTWHEEL_SIM_BALLOT_SCENES_H
#define CARTWHEEL_SIM_BALLOT_SCENES_H

#include "simulator/scenario.h"

/*  An owner promises a ballot, and loses its disk. A lower ballot is then chosen. The write with
 *  the lost promise must fail (`linearizable`). */
bool ballot_scenes_lost_promise (scenario_t *plan);

/*  A proposal arrives after the promise of a higher ballot. Only one of the two writes may succeed
 *  (`linearizable`). */
bool ballot_scenes_late_promise (scenario_t *plan);

/*  Two owners answer a vote with digests, while their flushes hang. The write must wait for their
 *  disks (`durable`). */
bool ballot_scenes_digest (scenario_t *plan);

/*  A proposal travels as a patch, whose base one owner of the majority lacks. The other one is then
 *  cut off. No second write may succeed on that revision (`linearizable`). */
bool ballot_scenes_patch (scenario_t *plan);

/*  An owner has a proposal that has lost, and gets the winner as a write-back without ballots. It
 *  then answers the late promise of an old ballot. The loser must not become data
 *  (`linearizable`). The formal model has found this history. */
bool ballot_scenes_loser (scenario_t *plan);

/*  A delete leaves the context as it is, because the value has a witness. A tag from before it must
 *  fail (`condition`). */
bool ballot_scenes_same_context (scenario_t *plan);

/*  A conditional write has read a renewal, but not the plain put just before it. That put must be
 *  the newest value (`one-redis`), also if an expiry time that never held has passed between
 *  them. */
bool ballot_scenes_renewal (scenario_t *plan);

/*  An increment with `merge` has read a value that its majority lacks. It must not be shown without
 *  that value (`decided-value`). */
bool ballot_scenes_unread (scenario_t *plan);

/*  The commit of a delete reaches no owner, or only one. A decided get or a refusal must not report
 *  that delete while a majority has the value as data (`decided-reply`). */
bool ballot_scenes_no_commit (scenario_t *plan);
bool ballot_scenes_one_commit (scenario_t *plan);

/*  The only owner has the commit of a delete, and loses it in a power cut. No decided get may have
 *  reported that delete (`decided-reply`). */
bool ballot_scenes_lost_commit (scenario_t *plan);

#endif
