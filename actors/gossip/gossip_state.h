/*  gossip_state.h - the state of the gossip actor: members, the owner of each slot, and failure
 *  detection (Dynamo 4.8).
 *
 *  Takes    load_rows_reply, persist_rows_reply, store_stats_reply, slot_damaged (the replica
 *           here); snapshot_ack (each actor here that got a snapshot); suspect, admin, allowance,
 *           rows (the coordinator here); slot_rebuilt (anti-entropy here); greet, greeting,
 *           refusal, ask_join, welcome, probe, probe_reply, digest, rows, confirm_down,
 *           confirm_down_reply, offer, offer_reply, transfer_done (other nodes).
 *  Emits    load_rows, persist_rows, store_stats; snapshot and peers to each actor here;
 *           admin_reply, no_cluster; and messages of the last group above to other nodes.
 *
 *  Messages of other nodes are checked field by field before they are used. Rows are on disk before
 *  they take effect. actors/README.md lists the files.
 */
#ifndef CARTWHEEL_GOSSIP_STATE_H
#define CARTWHEEL_GOSSIP_STATE_H

#include "core/claim.h"
#include "core/bootstrap_guard.h"
#include "core/ring.h"
#include "core/role.h"
#include "backpressure.h"
#include "failure_detector.h"
#include "cluster_state.h"
#include "transfers.h"

#define GOSSIP_PROTOCOL 2u
#define GOSSIP_APPLICANTS 16
#define GOSSIP_COMPLAINTS 32
#define GOSSIP_SECOND_US 1000000u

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

/*  The node's way into a cluster (bootstrap.h). */
typedef struct {
    bool identified;   /* the node's id is on disk */
    uint64_t since_us; /* when the present attempt began */
    uint64_t next_us;  /* when to greet or ask again */
    /* when it last heard of a cluster, or of a founder that stands before it */
    uint64_t heard_us;
    uint64_t refused_us;     /* no member of that cluster is asked before */
    bytes_t target;          /* gossip endpoint of the member that it asks to join; empty: none */
    uint64_t cluster;        /* of the target, or of the last one */
    unsigned asked;          /* requests without an answer */
    bytes_t seed;            /* where an operator's `join` sent it; empty: nowhere */
    bootstrap_guard_t guard; /* nodes that told it of a cluster */
    bool refused;            /* a node has refused the present attempt */
    bool own_seeds[LIMIT_SEEDS_COUNT]; /* a greeting to that seed has come back to this process */
    bool returns; /* its folder was put aside: to the other nodes it is a member */
} bootstrap_t;

/*  The node's way from its own cluster into another one (join_merge.h). */
typedef struct {
    uint64_t node;     /* its id there; 0: none yet */
    uint64_t since_us; /* when it began to ask */
    uint64_t next_us;  /* when to ask again */
    uint64_t until_us; /* when it gives up; 0: no merger is on */
    bool heard;        /* a node of another cluster has answered */
    bytes_t seed;      /* the endpoint that the operator named, or empty */
} join_merge_t;

/*  A node that is removed while it runs (removal_drain.h). */
typedef struct {
    uint64_t noted_us; /* when it last checked */
    uint64_t calm_us;  /* since when it reaches all members; 0: it does not */
    uint64_t whole_us; /* when it had last reached all members for long enough; 0: never */
    bool on;           /* it was removed, and hands over its data */
    uint64_t until_us; /* when it ends; 0: not yet */
} removal_drain_t;

/*  Other processes of this node (incarnation.h). */
typedef struct {
    uint64_t boots;    /* most starts that another process had, by its row; 0: none is known */
    uint64_t version;  /* of the newest row of this node that another process wrote */
    bytes_t rival;     /* gossip endpoint of another process; empty: it had this one's */
    uint64_t rival_us; /* when that process counts as ended */
    uint64_t until_us; /* LOOKING: when the node stops waiting for members */
    uint64_t since_us; /* when the questions began */
    uint64_t next_us;  /* when to ask again */
    uint64_t former;   /* nonce of the folder's last process; 0: none */
    uint64_t found;    /* store_mark, when this process opened the store */
    bool older;        /* a member was told a higher mark by the folder's last process */
} incarnation_t;

/*  A node that asks to join under the name of a member. */
typedef struct {
    uint64_t node;
    uint64_t since_us; /* when it began to ask */
    uint64_t asked_us; /* when it asked last */
} suitor_t;

/*  An operator's request to remove a member (removal_vote.h). */
typedef struct {
    uint64_t request;
    uint64_t node;
    uint64_t *asked; /* members that have not confirmed yet that they do not reach it; owned */
    size_t asked_count;
    uint64_t doubter;  /* a member that reached it a while ago; 0: none */
    uint64_t since_us; /* when the request came */
    uint64_t until_us; /* when it is refused */
    uint64_t next_us;  /* when to ask again */
    unsigned rounds;   /* rounds of questions so far */
    uint64_t series;   /* number of the newest round: answers to earlier ones do not count */
    bool called;       /* `asked` is filled */
    bool replicated;   /* refuse if it has the last replica of a partition */
    bool entered;      /* the removal is written, and waits for the disk */
} removal_t;

struct gossip {
    settings_t settings;
    rng_t rng;
    uint64_t nonce;
    bytes_t public_key; /* this node's; empty without CURVE */
    uint64_t now_us;    /* of this step */
    uint64_t wall_ms;
    uint64_t started_us;
    gossip_phase_t phase;
    uint64_t node; /* this node's id; 0: not known yet */
    uint64_t boots;
    uint32_t release; /* of this program (core/release.h) */
    uint32_t used;    /* capabilities in use, by this node's data or by the cluster */
    bool unclean;     /* some writes of the folder's last process may be missing */
    uint64_t beat_us; /* when the work of each second is due */
    uint64_t late_us; /* when a step last came late */
    uint64_t wake_us; /* when the last step wanted the next tick; UINT64_MAX: never */
    uint64_t request; /* the newest number of a request to the replica */

    bootstrap_t bootstrap;
    join_merge_t merge;
    removal_drain_t drain;
    incarnation_t incarnation;
    cluster_state_t table;   /* LOOKING, SERVING, DISSOLVING */
    message_t *flight;       /* a `persist_rows` that is not answered yet, or NULL */
    uint64_t calm_us;        /* when the next one may go */
    slot_list_t empty_moves; /* slots that the next `persist_rows` gives away */
    bool turns_again;        /* own slots are in doubt, should their empty move fail */
    bool resumed;            /* the rows came from the folder, and are no news to others */
    bool in_effect;          /* the table's first rows are on disk */

    claim_t *claim;        /* NULL: nothing was claimed yet */
    uint64_t *target;      /* of the claim, at partition * n + slot; NULL: to be made anew */
    bool replan;           /* the placement has to be compared again */
    uint64_t quiet_us;     /* when the membership counts as quiet */
    uint64_t plan_us;      /* when moves are to be made; UINT64_MAX: none are due */
    uint64_t departure_us; /* until when the rows of a member that left are awaited */
    uint64_t removal_us;   /* likewise, those of a removed member */
    bool lost;             /* some partitions have lost all owners for good */
    bool settled;          /* as in the last snapshot */
    bool heard;            /* likewise */
    uint64_t sequence;     /* of the newest snapshot; 0: nothing is in effect yet */
    bool told_late;        /* a new snapshot is due */
    uint64_t told_us;      /* when the actors here last got one */
    bool peers_late;       /* the actors here have to get `peers`, ... */
    uint64_t peers_us;     /* ... from this time on */
    bool seen[ROLE_COUNT]; /* which actors have the newest snapshot */

    transfers_t transfers;
    backpressure_t backpressure;

    failure_detector_t detector;
    uint64_t digest_us;   /* this node begins no exchange of digests before (push.c) */
    bool has_stats;       /* `data` is known */
    bool read_only;       /* the disk is nearly full */
    uint8_t refuses;      /* what this node's disk has no room for: REFUSES_ bits of ring.h */
    bool data;            /* this node holds a record */
    uint64_t mark;        /* store_mark, by the newest store_stats */
    uint64_t store_stats; /* the newest such request */
    message_t *applicants[GOSSIP_APPLICANTS]; /* requests to join, until store_stats is answered */
    size_t applicants_count;
    /* requests to join, until their sender answers a greeting; a ring */
    message_t *strangers[GOSSIP_APPLICANTS];
    size_t strangers_count;
    /* admitted nodes that get a welcome when their rows are in effect */
    uint64_t guests[GOSSIP_APPLICANTS];
    size_t guests_count;
    suitor_t suitors[GOSSIP_APPLICANTS]; /* the newest ones, in a ring */
    size_t suitors_count;

    removal_t removals[GOSSIP_APPLICANTS];
    size_t removals_count;
    uint64_t series;  /* of the newest questions about a removal */
    bool wish;        /* an operator's `join` waits for its answer */
    bool wished_join; /* this process joined because of an operator's `join` */
    uint64_t wish_request;
    bool wish_leave; /* an operator's `leave` waits until it is recorded */
    uint64_t leave_request;
    uint64_t deserted_us; /* since when all members leave; 0: one stays */
    /* When a line about a node whose endpoint has this hash was last logged; 0: never. */
    uint64_t complained_us[GOSSIP_COMPLAINTS];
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
/*  Whether a gossip endpoint is this node's own. */
bool gossip_is_own (const gossip_t *self, bytes_t endpoint);
/*  Whether the seed of that index is this node, also under another name (bootstrap_echo). */
bool gossip_is_seed (const gossip_t *self, size_t index);
/*  Whether no seed is another node. */
bool gossip_seeds_own (const gossip_t *self);
/*  Whether the log may get another line about the node at `whom`: at most one in 10 s. */
bool gossip_may_complain (gossip_t *self, bytes_t whom);

/*  Sends to the gossip actor of a member. `endpoint` counts if it is another one than in the
 *  member's row, or if the table has no such member. Takes the message. */
void gossip_send (const gossip_t *self, uint64_t node, bytes_t endpoint, message_t **message_p,
                  effects_t *effects);
/*  Ends the node, with a sentence that says why. */
void gossip_halt (gossip_t *self, effects_t *effects, const char *sentence);
/*  Gives this node's own row its next state. The row waits for the next `persist_rows`. */
void gossip_turn (gossip_t *self, member_state_t state);
/*  The table is filled: this node is a member as soon as the next `persist_rows` is answered. */
void gossip_serve (gossip_t *self);

/*  Asks the replica whether this node holds a record. */
void gossip_ask_stats (gossip_t *self, effects_t *effects);
/*  Sends a `persist_rows` to the replica, and takes it. None may be in flight. */
void gossip_persist (gossip_t *self, message_t **persist_p, effects_t *effects);

#endif
