/*  paths.h - checks that requests reach each member's store. Gossip has its own port and needs no
 *  disk, so its probes do not show that. The results serve `status` and votes.h.
 *
 *  Each answer of a replica proves its path. A silent replica gets a ping (pings.h). In a large
 *  cluster a node checks only its next few members, and those that fail. The store is *stalled* if
 *  the replica or a flush makes no progress. It is *starved* if its threads are mostly runnable
 *  meanwhile; otherwise the disk is the cause.
 *
 *  Gossip's probes spread each node's findings. So a node also learns of a cut between two others,
 *  and whether they reach it. A joining node takes no slots until a ping has passed each way.
 *
 *  Times are counted in ticks of a second, so a pause of this process makes no member look silent.
 *  A member without a recent and timely answer still serves, but does not count toward the failures
 *  that the cluster can survive.
 */
#ifndef CARTWHEEL_PATHS_H
#define CARTWHEEL_PATHS_H

#include "core/availability.h"
#include "actors/coordinator/coordinator_state.h"

void paths_start (coordinator_t *self);
/*  Call once a second. */
void paths_tick (coordinator_t *self);
/*  This node delivers a backlog of hints. It reports REFUSES_COMPARISONS for the next seconds. */
void paths_note_backlog (coordinator_t *self);
/*  Call after each snapshot, peers, store_stats_reply, path_report and roots_reply, and with a ping
 *  that the replica here has passed on. The `request` of that ping names its sender. */
void paths_take (coordinator_t *self, const message_t *message);

/*  Returns true if gossip reaches the member, and neither its peer port nor its disk is silent.
 *  This function and the next need a ring. */
bool paths_serves (const coordinator_t *self, uint64_t node);
/*  Fills in `reachable`, `fault`, `misses` and `overload`. */
void paths_describe (const coordinator_t *self, uint64_t node, member_status_t *member);
/*  Returns true if the reachable members report that they reach the same nodes as this one. */
bool paths_confirmed (const coordinator_t *self);
/*  Returns true if the member serves, is not slow, and reaches the others of its region. */
bool paths_is_spare (const coordinator_t *self, uint64_t node);
/*  Returns the availability by paths_serves, with the spare counts by paths_is_spare. */
availability_t paths_availability (const coordinator_t *self);
/*  Returns availability_votes by paths_serves. The caller frees it. */
uint16_t *paths_votes (const coordinator_t *self);

#endif
