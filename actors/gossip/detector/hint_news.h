/*  hint_news.h - members tell each other in their probes for which partitions they hold hints.
 *
 *  An owner is *catching up* in a partition while it awaits a member's hints for it. Its answers
 *  then name those members (ring_holders), and coordinators ask further (coordinator/catch_up.h).
 *
 *  Only the hints from before a *return* count, so those of an overload cause no further reads.
 *  Writes that were on their way become hints late, so a return lasts some seconds.
 *
 *  After a restart or a pause, a node returns for all members. It awaits hints from each, until
 *  that one has answered a probe or is found down. A large cluster skips this wait after a pause.
 *
 *  After lost probes within its region, or a fault of its port or disk, a node returns only for
 *  that region. So a cut between regions leaves reads local.
 */
#ifndef CARTWHEEL_HINT_NEWS_H
#define CARTWHEEL_HINT_NEWS_H

#include "actors/gossip/gossip_state.h"

/*  These take the replica's figures. A member whose news has changed gets a probe soon. */
void hint_news_take_report (gossip_t *self, const hint_report_t *report);
void hint_news_take_stats (gossip_t *self, const store_stats_reply_t *stats);

/*  This node has restarted, or was `paused`. */
void hint_news_return (gossip_t *self, bool paused);

/*  Call it before the failure detector takes the peer's answer to a probe from `sent_us`. */
void hint_news_note_answer (gossip_t *self, const watched_peer_t *peer, uint64_t sent_us);
/*  Takes a member's probe or probe_reply, after the failure detector. */
void hint_news_hear (gossip_t *self, const message_t *message);

/*  Call it each second. In a large cluster, it probes one member whose hints are awaited. */
void hint_news_beat (gossip_t *self);

/*  Returns the set of ring_range_bit in which this node awaits hints from the member. */
uint64_t hint_news_awaited (const gossip_t *self, const watched_peer_t *peer);

#endif
