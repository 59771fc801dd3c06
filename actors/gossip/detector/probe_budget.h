/*  probe_budget.h - when a peer of a large cluster gets a probe on demand, and what late answers
 *  may cost. failure_detector.h holds the state.
 *
 *  A peer that is silent for 3.5 s gets 4 probes, with ever longer pauses. The budget limits such
 *  probes to 5 a second on average.
 *
 *  An answer is late after 250 ms. A node lags if it receives late answers, and no timely one for
 *  1.5 s. Heartbeats then come late too, and more probes would only add to the load. So the node
 *  rations its probes: one a second takes the place of an exchange of heartbeats (probe.h). Only a
 *  peer that is silent for four times the delay longer gets its 4 probes at once. The probes after
 *  a request that timed out are never rationed.
 *
 *  Until the first late answer arrives, a slow peer cannot be told from a dead one, and costs as
 *  much. To bound that, a node also rations after 6.5 s and 32 probes without a timely answer.
 */
#ifndef CARTWHEEL_GOSSIP_PROBE_BUDGET_H
#define CARTWHEEL_GOSSIP_PROBE_BUDGET_H

#include "failure_detector.h"

#define PROBE_BUDGET_TRIES 4u                           /* before a silent peer is down */
constexpr uint64_t PROBE_BUDGET_SILENCE_US = 5'000'000; /* before a silent peer is down */
constexpr uint64_t PROBE_BUDGET_SOON_US = 250'000;      /* the first pause between two tries */
constexpr uint64_t PROBE_BUDGET_PAUSE_MAX_US = 4'000'000;
constexpr uint64_t PROBE_BUDGET_TIMELY_US = 250'000;

/*  The peer answered a probe after `delay_us`. */
void probe_budget_answered (failure_detector_t *self, watched_peer_t *peer, uint64_t delay_us,
                            uint64_t now_us);
/*  Whether answers come, and all of them late. */
bool probe_budget_lags (const failure_detector_t *self, uint64_t now_us);
/*  Returns true if all probes have gone unanswered for 3.5 s, after a timely answer. */
bool probe_budget_unanswered (const failure_detector_t *self, uint64_t now_us);
/*  Whether probes on demand have to take the place of exchanges. */
bool probe_budget_rations (const failure_detector_t *self, uint64_t now_us);
/*  Whether a late answer of the peer came within 5 s. It runs, even if it counts as down. */
bool probe_budget_answered_late (const watched_peer_t *peer, uint64_t now_us);

/*  From when on there is a reason to probe the peer; UINT64_MAX: there is none. */
uint64_t probe_budget_reason_us (const failure_detector_t *self, const watched_peer_t *peer);
/*  Returns true if a silent peer may be declared down without another probe. Either it has had all
 *  its tries, or no peer answers at all, so that waiting for the budget would gain nothing. */
bool probe_budget_exhausted (const failure_detector_t *self, const watched_peer_t *peer,
                             uint64_t now_us);
/*  Returns when a peer is down that has left 4 probes of any kind unanswered: 8 s after the first.
 *  Late answers alone do not extend this, because the peer may only have been paused. If it answers
 *  a probe from after them late too, it is slow, and has no deadline: UINT64_MAX. */
uint64_t probe_budget_deadline_us (const failure_detector_t *self, const watched_peer_t *peer);
/*  Takes a probe for the peer from the budget. False: it has to wait. */
bool probe_budget_spend (failure_detector_t *self, const watched_peer_t *peer, uint64_t now_us);
/*  Returns until when the peer has to wait if probe_budget_spend refuses it. */
uint64_t probe_budget_retry_us (const failure_detector_t *self, const watched_peer_t *peer,
                                uint64_t now_us);
/*  The pause after a probe doubles with every second try. A slow peer or node makes it longer. */
uint64_t probe_budget_pause_us (const failure_detector_t *self, const watched_peer_t *peer);

#endif
