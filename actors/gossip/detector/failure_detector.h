/*  failure_detector.h - which members this node reaches (Dynamo 4.8.3).
 *
 *  The result routes requests, and never moves data. A peer is down after 5 s of silence, or when a
 *  request to it timed out and then 3 probes in a row did. Only its own answer brings it up. Frames
 *  of an ended process can arrive late, so only the process that answered the newest probe counts.
 *
 *  Up to LIMIT_MESH_COUNT members, each gets a probe each second. In a larger cluster a heartbeat
 *  that others pass on (probe.h) ends the silence too, unless the peer owes this node an answer. A
 *  silent peer gets 4 probes before it is down. Those probes have a budget (probe_budget.h).
 *
 *  A slow node must not suspect others (Lifeguard, Dadgar et al. 2017). A delay of this node is not
 *  counted as silence of its peers, and doubles the time-outs, up to 8 times.
 *
 *  News of a peer costs O(log n): timers hold which peer is due, and counters sum up all peers.
 */
#ifndef CARTWHEEL_FAILURE_DETECTOR_H
#define CARTWHEEL_FAILURE_DETECTOR_H

#include "latency_sampler.h"
#include "timers.h"
#include "core/effects.h"
#include "core/rtt.h"
#include "actors/gossip/cluster_state.h"

#define FAILURE_DETECTOR_PROBES 8

/*  The hints between this node and a peer (hint_news.h). Sets have a ring_range_bit each. */
typedef struct {
    /* The ranges of partitions in which this node holds hints for the peer, as sets of
     * ring_range_bit: for all hints, and for those from before a member's last return. */
    uint64_t held, held_early;
    /* The ranges of partitions in which the peer holds hints for this node, as sets of
     * ring_range_bit: for all hints, and for those that this node awaits. */
    uint64_t offered, awaited;
    stamp_t said; /* the time of the peer's last word about its hints */
    /* The peer's last word says that it has just started, or was paused. */
    bool returning;
    bool unheard; /* The peer has answered no probe since this node's return. */
    /* Until this time, the peer's word about its hints may lack the last writes. */
    uint64_t noticed_us;
    uint64_t return_ends_us; /* Until this time, the peer's new hints are awaited too. */
} peer_hints_t;

typedef struct {
    uint64_t node;
    /* The stamp of the peer's newest process. Its nonce is 0 until the peer answers. */
    stamp_t stamp;
    uint64_t stamp_us; /* when the stamp was made, by our clock */
    /* When the peer's last frame came. A stamp may be newer, if it was relayed. */
    uint64_t heard_us;
    /* The clock of the peer's newest process when it first answered this process. */
    uint64_t first_ms;
    uint64_t sent_us[FAILURE_DETECTOR_PROBES]; /* when outstanding probes were sent; 0: none */
    uint64_t newest_us;                        /* when the newest answered probe was sent */
    unsigned probes_sent;
    uint64_t probed_us; /* when the last probe was sent */
    uint64_t probe_us;  /* when the next probe is due */
    /* When the peer's silence began: at its last answer, or at the first probe. */
    uint64_t since_us;
    /* When the present probe counts as lost, or 0 if the peer is no suspect. */
    uint64_t suspect_us;
    bool reachable;
    bool settled; /* The peer has answered, or was found down. */
    /* `reachable` changed, and failure_detector_change has not returned the peer yet */
    bool changed;
    bool data_reported; /* The peer has reported whether it holds a record. */
    bool has_data;      /* The peer holds a record, or may hold one. */
    /* The peer has sent a digest of its table, which had no row that ours lacks. */
    bool heard;
    /* When the peer sent its newest digest with no row that our table lacks, or 0 if it never
     * has. */
    uint64_t shown_us;
    /* When an empty folder last used the peer's name (last_copy.h), or 0 if none has. */
    uint64_t empty_us;
    /* When this node last let an empty folder take the peer's place, or 0 if it never has. */
    uint64_t offered_us;
    /* Which data the peer has no space for, as REFUSES_ bits of ring.h. */
    uint8_t refuses;
    /* The capabilities that the peer knows and uses (core/capabilities.h). */
    uint64_t capabilities;
    /* The release of the peer's program (core/release.h), or 0 if it is not known. */
    uint32_t release;
    uint64_t wall_ms; /* The peer's wall clock at `wall_us`. */
    /* When the peer's wall clock showed `wall_ms`, by our clock; 0 if that is not known. */
    uint64_t wall_us;
    /* The highest store_watermark that the process of `stamp` has reported. */
    uint64_t store_watermark;
    /* The nonce of the peer's last process that reported REFUSES_ADDS, or 0 if none has. */
    uint64_t stopping_nonce;
    /* The last member that has stopped serving the peer (FIELDS_MISSED). */
    uint64_t missed;
    uint32_t missed_count;
    bool starved;
    uint8_t shortage;
    latency_report_t latency;
    rtt_t rtt;
    /* The shorter of the last two round trips to the peer, so that one pause does not count. */
    uint64_t distance_us;
    /* The nonce in the peer's last frame that was not from the process of `stamp`. */
    uint64_t other_nonce;
    /* The probes since the peer's last answer that were sent on demand, or brought forward. */
    unsigned tries;
    uint64_t late_answer_us; /* When the peer's last late answer came, or 0 if none has. */
    bool hurried;            /* The peer has yet to get the probe of failure_detector_hurry. */
    peer_hints_t hints;
    /* The fields from here on matter in a large cluster only. This one tells when the peer reported
     * `has_data`, `refuses`, `capabilities` and `wall_ms`. */
    stamp_t said;
    /* How long the peer's last answer took. If it was late, the next one is due just as late. */
    uint64_t delay_us;
    unsigned unanswered;    /* The probes of any kind since the peer's last answer. */
    uint64_t unanswered_us; /* when the first unanswered probe was sent, or else the last probe */
    /* When the first of the peer's late answers in a row came, or 0 if the peer is timely. */
    uint64_t slowed_us;
    /* All answers of the peer's process were late, so `stamp_us` may be too early. */
    bool stamp_uncertain;
    bool wants_probe; /* there is a reason for a probe, other than silence */
} watched_peer_t;

typedef struct {
    watched_peer_t *items; /* The watched peers, sorted by node. */
    size_t count;
    /* The factor by which this node stretches its time-outs, from 1 to 8. */
    unsigned timeout_factor;
    timers_t timers;           /* when each peer is due: for a probe, or to be found down */
    size_t changes;            /* number of peers that are `changed` */
    size_t first_change;       /* the lowest index that a `changed` peer can have */
    size_t unreported;         /* number of peers without `data_reported` */
    size_t with_data;          /* number of peers with `has_data` */
    size_t unheard;            /* number of peers that are not `heard` */
    uint64_t budget_us;        /* when the budget of probes is full again */
    uint64_t timely_answer_us; /* When the last timely answer of any peer came. */
    uint64_t late_answer_us;   /* When the last late answer of any peer came, or 0 if none has. */
    uint64_t delay_us;         /* How long the last answer of any peer took. */
    unsigned probes_since_timely; /* probes on demand since the last timely answer */
    unsigned unanswered;          /* calls of failure_detector_ask since the last answer */
    bool hints_uncounted; /* The replica may have any hints: it has not reported them yet. */
} failure_detector_t;

void failure_detector_init (failure_detector_t *self);
void failure_detector_clear (failure_detector_t *self);

/*  Watches the table's active members except `own`, and forgets all others. */
void failure_detector_follow (failure_detector_t *self, const cluster_state_t *table, uint64_t own,
                              uint64_t now_us);

const watched_peer_t *failure_detector_find (const failure_detector_t *self, uint64_t node);
/*  As failure_detector_find, for a change of `hints`. */
watched_peer_t *failure_detector_edit (failure_detector_t *self, uint64_t node);
bool failure_detector_reachable (const failure_detector_t *self, uint64_t node);
/*  Whether a member reported that it holds a record; whether each member reported that it holds
 *  none. */
bool failure_detector_data (const failure_detector_t *self);
bool failure_detector_empty (const failure_detector_t *self);
/*  A member reports whether it holds a record. Returns whether that changes the result of
 *  failure_detector_data or failure_detector_empty. */
bool failure_detector_set_data (failure_detector_t *self, uint64_t node, bool data);
/*  Records a member's REFUSES_ bits, and which members do not serve it. Returns true if the bits
 *  changed. */
bool failure_detector_refuse (failure_detector_t *self, const heartbeat_t *beat);
/*  Whether the process of the peer's stamp is stopping or has stopped (stop_notice.h). Neither a
 *  late frame nor a frame of the next process revokes that. */
bool failure_detector_stops (const watched_peer_t *peer);
/*  Records a member's capabilities and wall clock. Returns true if the capabilities have changed,
 *  or the clock was set. */
bool failure_detector_know (failure_detector_t *self, const heartbeat_t *beat, uint64_t now_us);
/*  A member reports the version of its program. */
void failure_detector_set_release (failure_detector_t *self, uint64_t node, uint32_t release);
/*  Whether all members are reachable. */
bool failure_detector_all_reachable (const failure_detector_t *self);
/*  Whether all members are `heard`; sets it for one; clears it for all. */
bool failure_detector_heard (const failure_detector_t *self);
void failure_detector_listen (failure_detector_t *self, uint64_t node, uint64_t sent_us);
void failure_detector_unhear (failure_detector_t *self);
/*  Whether all members are `heard`, except those that were found down. */
bool failure_detector_heard_living (const failure_detector_t *self);

/*  A frame came from the node. Returns false if the node is not watched. A frame of an unknown
 *  process causes a probe at once. */
bool failure_detector_hear (failure_detector_t *self, uint64_t node, const origin_t *origin,
                            uint64_t now_us);
/*  Whether the cluster has more than LIMIT_MESH_COUNT members. */
bool failure_detector_large (const failure_detector_t *self);
/*  Another member passes on a heartbeat of the node. Returns whether it is news from the process
 *  that we know. A heartbeat of any other process only causes a probe. */
bool failure_detector_relayed (failure_detector_t *self, uint64_t node, stamp_t said,
                               uint64_t now_us);
/*  Notes when the node made the report that is entered now. */
void failure_detector_date (failure_detector_t *self, uint64_t node, stamp_t said);
/*  Whether the node's stamp is so old that its replica is about to refuse it. */
bool failure_detector_stale (const failure_detector_t *self, uint64_t node, uint64_t now_us);
/*  The node answered a probe. Returns whether its process is new to us. */
bool failure_detector_answer (failure_detector_t *self, uint64_t node, const origin_t *origin,
                              uint64_t sent_us, uint64_t now_us);
/*  Whether the frame was sent after the node's present process first answered this one. An older
 *  frame may have been in flight since before this process began. */
bool failure_detector_recent (const failure_detector_t *self, uint64_t node,
                              const origin_t *origin);
/*  Returns the latest time of this node at which a frame that is failure_detector_recent can have
 *  been sent. The frame may have been under way for long, and its process may have ended since. */
uint64_t failure_detector_sent_us (const failure_detector_t *self, uint64_t node,
                                   const origin_t *origin, uint64_t now_us);
/*  This process of the node reports its watermark. */
void failure_detector_raise (failure_detector_t *self, uint64_t node, uint64_t nonce,
                             uint64_t mark);
/*  The highest watermark that this process of the node reported; 0: none is known. */
uint64_t failure_detector_watermark (const failure_detector_t *self, uint64_t node, uint64_t nonce);
/*  Sends a probe whose answer the detector does not await. */
void failure_detector_send (const failure_detector_t *self, const watched_peer_t *peer,
                            uint64_t now_us, const probe_t *said, effects_t *effects);
/*  Probes the node at once, without suspecting it: a slow answer has no effect. */
void failure_detector_ask (failure_detector_t *self, uint64_t node, uint64_t now_us,
                           const probe_t *said, effects_t *effects);
/*  Brings the next probe of a reachable peer forward, to when it has answered the last one. */
void failure_detector_hurry (failure_detector_t *self, watched_peer_t *peer, uint64_t now_us);
/*  Returns true while this node's return lasts for the peer (hint_news.h). */
bool failure_detector_returns (const watched_peer_t *peer, uint64_t now_us);
/*  Fills in the FIELDS_HINT_NEWS of a probe or a probe_reply for the peer. */
#define FAILURE_DETECTOR_TELL(self, peer, now_us, body)                                      \
    ((body)->hinted = (self)->hints_uncounted ? UINT64_MAX : (peer)->hints.held,             \
     (body)->hinted_early = (self)->hints_uncounted ? UINT64_MAX : (peer)->hints.held_early, \
     (body)->returning = failure_detector_returns (peer, now_us))
/*  A request of this node to the peer timed out. `said` is what a probe reports about this node. */
void failure_detector_suspect (failure_detector_t *self, uint64_t node, uint64_t now_us,
                               const probe_t *said, effects_t *effects);

/*  Of the peers that need a probe, probes the one with the longest silence. Returns whether there
 *  is one. */
bool failure_detector_ask_overdue (failure_detector_t *self, uint64_t now_us, const probe_t *said,
                                   effects_t *effects);

/*  A step of this node was late by so much. */
void failure_detector_late (failure_detector_t *self, uint64_t late_us, uint64_t now_us);
/*  A second passed in which this node was punctual. */
void failure_detector_punctual (failure_detector_t *self);

/*  Sends the probes that are due, and finds peers down. */
void failure_detector_tick (failure_detector_t *self, uint64_t now_us, const probe_t *said,
                            effects_t *effects);
/*  When the next tick is due. */
uint64_t failure_detector_wake (const failure_detector_t *self);

/*  The next peer that became reachable or unreachable; returns each change once, then NULL. */
const watched_peer_t *failure_detector_change (failure_detector_t *self);

#endif
