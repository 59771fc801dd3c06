/*  purge_scenes.h - scenes (scene.h) in which a purge could come too early, or take too much.
 *
 *  Most of them hide an old copy of a deleted value for longer than a purge would take, and then
 *  let it out. The value must stay deleted (`resurrection`), and the tombstone must go in the end
 *  (`purged`). Each function directs a story (stories.h).
 */
#ifndef CARTWHEEL_SIM_PURGE_SCENES_H
#define CARTWHEEL_SIM_PURGE_SCENES_H

#include "simulator/scenario.h"

/*  The copy is a hint: on a fallback that is cut off, on one whose handoff is paused, or in a late
 *  frame of a hint that is delivered and deleted. */
bool purge_scenes_absent (scenario_t *plan);
bool purge_scenes_hint (scenario_t *plan);
bool purge_scenes_late_hint (scenario_t *plan);

/*  The copy is in a late frame: of an owner that has only just got an old tombstone, or of a put
 *  after which all clocks jump ahead. */
bool purge_scenes_late_owner (scenario_t *plan);
bool purge_scenes_jump (scenario_t *plan);

/*  The copy is on the disk of an owner whose flushes hang until it loses power. */
bool purge_scenes_lost_log (scenario_t *plan);

/*  The copy is an export of a session, which is imported after the logout. The key is reused for a
 *  moment in between. */
bool purge_scenes_import (scenario_t *plan);

/*  The copy is an export of a lasting value, whose key is then made to end in a second: by
 *  `expire`, by a put, or by a put at an owner that has missed the value. Before that, the key
 *  gets an expiry time at once, like that of a rate limit, and must leave no tombstone. */
bool purge_scenes_sooner (scenario_t *plan);

/*  The copy is a node's old folder, and its value was dated by clocks that were ahead. The node
 *  starts twice on it without reaching a member, and must keep the put that it takes then. */
bool purge_scenes_older_copy (scenario_t *plan);

/*  Two owners start on old folders, and meet seconds before they reach the third. Each must keep
 *  the put that it takes meanwhile. */
bool purge_scenes_two_copies (scenario_t *plan);

/*  The copy is a snapshot of a running node, and no other process has run on the folder since. */
bool purge_scenes_snapshot (scenario_t *plan);

/*  A key seems expired to one owner, and must stay. That owner has missed a renewal and takes a
 *  write (`lost-after-renewal`), or its clock is fast (`lost-by-wrong-clock`). */
bool purge_scenes_renewal (scenario_t *plan);
bool purge_scenes_fast_clock (scenario_t *plan);

/*  A tombstone has a proposal that a decided get has shown, but whose commit is lost. The value
 *  must outlast the grace (`decided-value`). */
bool purge_scenes_proposal (scenario_t *plan);

/*  A put has the put_id of a tombstone's value. It must be stored or refused (`lost-write`). */
bool purge_scenes_reused_id (scenario_t *plan);

/*  Each owner has a tombstone with the mark of an older release, and one loses its disk. It must be
 *  rebuilt (`stuck`), and the tombstone must go. */
bool purge_scenes_old_mark (scenario_t *plan);

/*  A lock is purged, all clocks are set back, and a disk is lost. The next revision must be higher
 *  (`linearizable`). */
bool purge_scenes_revision (scenario_t *plan);

#endif
