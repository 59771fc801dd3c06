/*  gossip_state.h - the state that gossip's files share. gossip.c describes the actor. */
#ifndef CARTWHEEL_GOSSIP_STATE_H
#define CARTWHEEL_GOSSIP_STATE_H

#include "core/ring.h"
#include "core/role.h"
#include "admin_request.h"
#include "announce.h"
#include "actors/gossip/detector/backpressure.h"
#include "actors/gossip/join/bootstrap.h"
#include "actors/gossip/moves/departure.h"
#include "actors/gossip/detector/failure_detector.h"
#include "actors/gossip/join/incarnation.h"
#include "actors/gossip/join/join.h"
#include "actors/gossip/join/join_merge.h"
#include "actors/gossip/users/last_use.h"
#include "actors/gossip/join/second_cluster.h"
#include "actors/gossip/moves/placement_apply.h"
#include "removal_drain.h"
#include "removal_vote.h"
#include "actors/gossip/moves/replication_factor.h"
#include "shard_duty.h"
#include "actors/gossip/moves/slot_phase.h"
#include "actors/gossip/moves/spread.h"
#include "stop_notice.h"
#include "actors/gossip/moves/transfers.h"
#include "actors/gossip/users/user_admin.h"
#include "actors/gossip/users/user_sync.h"

#define GOSSIP_PROTOCOL 2u
#define GOSSIP_COMPLAINTS 32
constexpr uint64_t GOSSIP_SECOND_US = 1'000'000;

typedef enum {
    GOSSIP_LOADING,    /* asks the replica what the folder remembers */
    GOSSIP_LOOKING,    /* asks other members whether this process is the newest of its node */
    GOSSIP_IDLE,       /* in no cluster: waits for an operator's `join` */
    GOSSIP_FOUNDING,   /* may found a cluster, and greets its seeds first */
    GOSSIP_JOINING,    /* looks for a cluster, or asks a member to join */
    GOSSIP_DISSOLVING, /* the replica forgets a cluster without data, to join another */
    GOSSIP_SERVING,    /* a member, or about to be one: the first rows are on their way to disk */
    GOSSIP_HALTED
} gossip_phase_t;

/*  The way of rows to the disk: one `persist_rows` at a time. */
typedef struct {
    /* The `persist_rows` that the replica has not answered yet, or NULL. */
    message_t *in_flight;
    uint64_t next_us;        /* When the next `persist_rows` may be sent. */
    slot_list_t empty_moves; /* The slots that the next `persist_rows` gives away. */
    bool resumed;            /* the rows came from the folder, and are no news to others */
    bool in_effect;          /* the table's first rows are on disk */
} persist_t;

/*  This node's store, by the newest store_stats_reply. */
typedef struct {
    uint64_t request; /* The number of the newest `store_stats` request. */
    bool known;       /* The replica has answered a `store_stats` request. */
    bool has_data;    /* This node holds a record. */
    /* Which data this node has no room for, as REFUSES_ bits of ring.h. */
    uint8_t refuses;
    /* The store's watermark, as this process reports it. It never falls. */
    uint64_t store_watermark;
    /* The peers' watermarks, as the folder had them at the start. The bytes are owned. */
    bytes_t peer_watermarks;
    /* The highest bound on the promises of purged keys that the replica here or another member has
     * reported (acceptor_note_purged). */
    uint64_t purged_promise_us;
} own_store_t;

struct gossip {
    settings_t settings;
    rng_t rng;
    uint64_t nonce;
    uint64_t sender_nonce; /* The nonce of the process that sent this step's message, or 0. */
    const greet_t *greet;  /* the message of this step, while join_greet answers it; else NULL */
    bytes_t public_key;    /* This node's public key, or empty without CURVE. */
    uint64_t now_us;       /* The time of the present step, on the steady clock. */
    effects_t *effects;    /* The list of the present step; see EFFECTS. */
    uint64_t wall_ms;
    uint64_t started_us;
    /* When this node last restarted, or its last pause ended (detector/hint_news.h). */
    uint64_t returned_us;
    gossip_phase_t phase;
    uint64_t node; /* this node's id; 0: not known yet */
    uint64_t boots;
    uint32_t release;           /* The release of this program (core/release.h). */
    uint32_t used_capabilities; /* The capabilities that this node's data or the cluster uses. */
    uint64_t beat_us;           /* when the work of each second is due */
    uint64_t late_us;           /* when a step last came late */
    uint64_t wake_us;           /* when the last step wanted the next tick; UINT64_MAX: never */
    /* This node begins no exchange of digests before this time (push.c). */
    uint64_t digest_us;
    uint64_t request; /* the newest number of a request to the replica */
    /* When a line about a node whose endpoint has this hash was last logged; 0: never. */
    uint64_t complained_us[GOSSIP_COMPLAINTS];
    persist_t persist;
    own_store_t store;

    /* The state of each module, as its header declares it. */
    cluster_state_t table; /* The rows, in the phases LOOKING, SERVING and DISSOLVING. */
    path_report_t paths;   /* the coordinator's newest report */
    failure_detector_t detector;
    latency_sampler_t sampler;
    announce_t announce;
    bootstrap_t bootstrap;
    incarnation_t incarnation;
    join_t join;
    join_merge_t merge;
    second_cluster_t second;
    pending_admin_t admin;
    removal_vote_t vote;
    removal_drain_t drain;
    placement_apply_t placement;
    replication_factor_t replicas;
    spread_t spread;
    departure_t departure;
    slot_doubt_t doubt;
    transfers_t transfers;
    backpressure_t backpressure;
    shard_duty_t duty;
    stop_notice_t stop;
    user_sync_t users;
    user_admin_t user_admin;
    last_use_t last_use;
};

/*  The cluster that this node is in; 0 before its rows are in effect. */
uint64_t gossip_cluster (const gossip_t *self);
/*  Whether a member of the cluster is known to hold a record. */
bool gossip_data (const gossip_t *self);
/*  Whether this node may hold a record: it does, or its replica has not reported yet. */
bool gossip_own_data (const gossip_t *self);
/*  Whether this node has left the cluster, or is about to write that it has. It gets no news then,
 *  and sends none. */
bool gossip_has_left (const gossip_t *self);
/*  This node's capabilities, as probes and hellos report them. */
uint64_t gossip_capabilities (const gossip_t *self);
/*  This node's region, as rows hold it. */
bytes_t gossip_region (const gossip_t *self);
/*  Whether the member is in that region. */
bool gossip_is_near (const gossip_t *self, const member_t *row);
/*  Returns true if the node is reachable, and has reported none of these REFUSES_ bits. */
bool gossip_is_able (const gossip_t *self, uint64_t node, uint8_t refusals);
/*  Whether a gossip endpoint is this node's own. */
bool gossip_is_own (const gossip_t *self, bytes_t endpoint);
/*  Returns true if another node of the table, present or former, has this gossip endpoint. */
bool gossip_had_endpoint (const gossip_t *self, bytes_t endpoint);
/*  Whether the seed of that index is this node, also under another name (bootstrap_echo). */
bool gossip_is_seed (const gossip_t *self, size_t index);
/*  Whether no seed is another node. */
bool gossip_seeds_own (const gossip_t *self);
/*  Whether weak answers (join/incarnation.h) have come lately: any, or one of that member. */
bool gossip_has_weak_answers (const gossip_t *self);
bool gossip_has_weak_answer_of (const gossip_t *self, bytes_t name);
/*  Returns the highest watermark that this process of the member has told this node, also before
 *  this node's restart. Returns 0 if none is known. */
uint64_t gossip_watermark_of (const gossip_t *self, uint64_t node, uint64_t nonce);
/*  Whether the log may get another line about the node at `whom`: at most one in 10 s. */
bool gossip_may_complain (gossip_t *self, bytes_t whom);

/*  Sends to the gossip actor of a member. `endpoint` counts if it is another one than in the
 *  member's row, or if the table has no such member. Takes the message. */
void gossip_send (gossip_t *self, uint64_t node, bytes_t endpoint, message_t **message_p);
/*  Ends the node, with a sentence that says why. */
void gossip_halt (gossip_t *self, const char *sentence);
/*  Gives this node's own row its next state. The row waits for the next `persist_rows`. */
void gossip_set_state (gossip_t *self, member_state_t state);
/*  The table is filled: this node is a member as soon as the next `persist_rows` is answered. */
void gossip_serve (gossip_t *self);

/*  Asks the replica whether this node holds a record. */
void gossip_ask_stats (gossip_t *self);
/*  Sends a `persist_rows` to the replica, and takes it. None may be in flight. */
void gossip_persist (gossip_t *self, message_t **persist_p);

#endif
