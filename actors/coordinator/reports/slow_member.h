/*  slow_member.h - finds the members that are much slower than the others, for `status`.
 *
 *  Each member reports its late probes (actors/gossip/detector/latency_sampler.h). It is *slow* if
 *  one of them is recent, and most other nodes of its region have far fewer. So a load that delays
 *  all nodes makes none slow. A node counts once, by its worst shard. The result routes no request.
 */
#ifndef CARTWHEEL_SLOW_MEMBER_H
#define CARTWHEEL_SLOW_MEMBER_H

#include "actors/coordinator/coordinator_state.h"

/*  Gives `probes`, `late_probes` and `late_ms`, if the member of the ring's `row` is slow. */
void slow_member_describe (const coordinator_t *self, const member_t *row, member_status_t *member);

#endif
