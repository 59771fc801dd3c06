/*  peer_health.h - how long the coordinator waits for each peer, and which peers it suspects to be
 *  down.
 *
 *  A peer is suspected after three time-outs in a row, until it sends anything. This only changes
 *  the order of requests, and has other replicas asked too. Gossip decides whether a node is down
 *  (Dynamo 4.8.3); the coordinator asks it to check (`suspect`).
 *
 *  Requests that were in flight together miss their time-outs together. They count once, because
 *  one pause may explain all of them. Answers that wait for a disk have a time-out of their own.
 */
#ifndef CARTWHEEL_PEER_HEALTH_H
#define CARTWHEEL_PEER_HEALTH_H

#include "core/rtt.h"
#include "actors/coordinator/quorum.h"
#include "core/rtt.h"

/* The least that a time-out has on top of the mean. */
constexpr uint64_t PEER_HEALTH_MARGIN_US = 20'000;
constexpr uint64_t PEER_HEALTH_PING_US = 1'000'000; /* An older ping says nothing about a queue. */

/*  A peer answers at once, or after a flush of its disk. */
typedef enum { PEER_HEALTH_QUICK, PEER_HEALTH_FLUSH, PEER_HEALTH_KINDS } peer_health_kind_t;

/*  This records whether requests reach a peer's store (paths.h). */
typedef struct {
    /* The nonce of the peer's process that gossip reaches, or 0 if there is none. */
    uint64_t nonce;
    bool awaited; /* The process of `nonce` has not answered yet. */
    /* The ticks since the peer's last answer, counted while the peer is checked. */
    unsigned silent_ticks;
    unsigned lost_ticks; /* For how many ticks this node has reported the peer as missed. */
    /* For how many ticks the peer has missed a member that this node reaches. */
    unsigned dissent_ticks;
    uint64_t pinged_us; /* since when a timely answer to a ping is awaited; 0: none is */
    uint64_t slow_us;   /* when the answer to a ping was last overdue; 0: never */
} path_t;

typedef struct {
    uint64_t request;
    uint64_t end; /* the total bytes of states sent, including this request's */
    uint64_t sent_us;
} link_position_t;

/*  The messages on their way to a peer (cross_region.h). Zeroed: none. */
typedef struct {
    uint64_t crossed; /* How many bytes of the sent states have arrived or are lost. */
    link_position_t last;
    /* The message that is being timed. Once it is answered, `last` replaces it. */
    link_position_t watched;
    uint64_t large; /* the last request with a large state, until it is answered; else 0 */
} unanswered_t;

/*  What pings have shown of a replica's queue (pings.h). Zeroed: nothing. */
typedef struct {
    uint64_t sent_us;    /* When the last ping was sent. */
    uint64_t open_us;    /* When the ping that is under way was sent, or 0 if none is. */
    uint64_t waited_us;  /* how long the replica has worked on earlier messages since `open_us` */
    uint64_t delay_us;   /* `waited_us` of the last ping that was answered */
    uint64_t drained_us; /* All messages sent before this time have arrived or are lost. */
    /* This node's oldest request that waits at the replica, by the last roots_reply; 0 if none. */
    uint64_t held;
    /* How long messages have waited for their pages there, by the last roots_reply. */
    uint32_t parked_us;
    /* How long the queue of the replica's disk takes, by the last roots_reply. */
    uint32_t flush_us;
    /* The replica mostly commits, or has just stalled, by the last roots_reply. */
    bool disk_bound;
    bool idle;          /* The replica mostly waits for messages, by the last roots_reply. */
    uint64_t heard_us;  /* When the replica's last message came. */
    uint64_t stored_us; /* When the replica last acknowledged a write. */
    /* When the first ping since `heard_us` was sent, or 0 if none was. */
    uint64_t asked_us;
    uint64_t woke_us; /* When the replica's last silence ended. */
    /* When the peer was last given up as the keeper of turns (leases.h). */
    uint64_t keeper_failed_us;
} pings_t;

typedef struct {
    uint64_t node;
    path_t path;
    rtt_t rtt[PEER_HEALTH_KINDS];
    /* The mean time of the peer's last few hundred acknowledgements. In contrast, `rtt` follows a
     * single group commit. */
    double flush_us;
    unsigned flushes;      /* how many acknowledgements `flush_us` covers */
    unsigned misses;       /* time-outs in a row since the peer's last message */
    uint64_t missed_us;    /* when the last miss was counted */
    uint64_t suspected_us; /* When gossip was last asked to check the peer. */
    uint64_t back_us;      /* When gossip last reached the peer again, or 0 if it was never away. */
    /* The number of keys repaired at the peer since the last `repair` event. */
    uint64_t repaired;
    /* No bypass to the peer is awaited until this time, or until the peer's next answer. */
    uint64_t silent_us;
    unanswered_t link;
    pings_t pings;
} peer_entry_t;

typedef struct {
    peer_entry_t *items; /* The peers, sorted by node. */
    size_t count;
} peer_health_t;

void peer_health_clear (peer_health_t *self);

/*  The entry of a peer, valid until the next call. It is made if there is none. NULL: there are
 *  LIMIT_MEMBERS_COUNT entries. */
peer_entry_t *peer_health_entry (peer_health_t *self, uint64_t node);

/*  Returns the entry of a peer, or NULL if there is none. */
peer_entry_t *peer_health_find (const peer_health_t *self, uint64_t node);

/*  Records the answer to a ping. A ping needs no disk, so a suspected peer stays suspected. */
peer_entry_t *peer_health_reached (peer_health_t *self, uint64_t node);
/*  A message of the peer came, so it runs. Returns as peer_health_entry. */
peer_entry_t *peer_health_heard (peer_health_t *self, uint64_t node);
/*  The peer answered a request of this kind after `took_us`. */
void peer_health_answer (peer_health_t *self, uint64_t node, peer_health_kind_t kind,
                         uint64_t took_us);
/*  The peer has not given a quick answer for so long. That can only raise its mean. */
void peer_health_late (peer_health_t *self, uint64_t node, uint64_t waited_us);
/*  Counts the time of an acknowledgement in `flush_us`, or the wait for one that is late. */
void peer_health_note_flush (peer_entry_t *peer, uint64_t took_us);
/*  A request that was sent at `sent_us` has timed out. Returns whether gossip should check the
 *  peer. */
bool peer_health_miss (peer_health_t *self, uint64_t node, uint64_t sent_us, uint64_t now_us);
/*  Gossip reaches the peer again: its time-outs are forgotten. */
void peer_health_reset (peer_health_t *self, uint64_t node);

/*  The peer was away, and may lack recent writes for a while. */
void peer_health_back (peer_health_t *self, uint64_t node, uint64_t now_us);

bool peer_health_suspects (const peer_health_t *self, uint64_t node);
/*  The peer's time-out; `first_us` if it has not given such an answer yet. */
uint64_t peer_health_timeout (const peer_health_t *self, uint64_t node, peer_health_kind_t kind,
                              uint64_t first_us);

/*  Orders the slots of a new quorum. Last are suspected peers; before them, peers that may lack
 *  data, because their slot is not READY or they are just back; before them, peers that are much
 *  slower or farther than the fastest, by their times. A peer that has never answered is as far
 *  as its `far_us`. Otherwise the order stays, so `own`, this node, remains first unless one of
 *  these applies to it. `favourite` (0: none) is first of the other healthy peers. */
void peer_health_order (const peer_health_t *self, uint64_t own, uint64_t favourite,
                        quorum_t *quorum, uint64_t now_us);

/*  Returns true if each node of the quorum has acknowledged writes, none is silent since a
 *  time-out, and none is much slower at that than all others. */
bool peer_health_is_even (const peer_health_t *self, const quorum_t *quorum);

/*  Drops the entries of nodes that are not members. */
void peer_health_follow (peer_health_t *self, const ring_t *ring);

#endif
