/*  probe.h - questions to other members whether they live, and the replies (Dynamo 4.8.3).
 *
 *  A probe and its reply also report the sender's capabilities and clock, how far its store has
 *  come, and what its disk has no room for. failure_detector.h draws the conclusions.
 *
 *  In a large cluster a node probes a few neighbours a second, at random (SWIM, Das et al. 2002).
 *  These probes and their replies pass on the newest such report of each member, its heartbeat
 *  (van Renesse et al. 1998). SWIM spreads only suspicions. That would not do here: a write needs a
 *  recent reading of each owner's clock, its stamp. A heartbeat is never changed on its way.
 */
#ifndef CARTWHEEL_GOSSIP_PROBE_H
#define CARTWHEEL_GOSSIP_PROBE_H

#include "actors/gossip/gossip_state.h"

/*  Sends the probes that are due. */
void probe_tick (gossip_t *self);
/*  Returns when the next probe is due. UINT64_MAX: none, as in a node without a cluster. */
uint64_t probe_wake (const gossip_t *self);
/*  Each second, in a large cluster: exchanges heartbeats, and probes one member that is down.
 *  If this node rations its probes (probe_budget.h), an overdue or down member takes the place
 *  of one exchange. */
void probe_beat (gossip_t *self);
/*  Sends a probe to this member at once. */
void probe_ask (gossip_t *self, uint64_t node);
/*  The coordinator here reports that this member did not answer a request in time. */
void probe_suspect (gossip_t *self, uint64_t node);
/*  Stores the coordinator's report on which members serve it. All later probes carry the report. */
void probe_report (gossip_t *self, const path_report_t *report);

/*  A probe came from a member: replies to it. */
void probe_take (gossip_t *self, const message_t *message);
/*  The reply to a probe came. */
void probe_answered (gossip_t *self, const message_t *message);

#endif
