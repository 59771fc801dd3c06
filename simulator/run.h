/*  run.h - one run: virtual nodes, virtual time, one queue of what happens next.
 *
 *  The shell of actors/ and this one carry the same role table (core/role.h). Where that one has threads, sockets, a disk
 *  and a clock, this one has draws from seeded generators; nothing in a run depends on anything else, so a seed is a run.
 *  What stands for what: node.h the shell, network.h the wire, stub_roles.h monitor and syncer, random_clients.h the
 *  applications, faults.h the world's malice, ring.h, replies.h and at_rest.h the contract.
 */
#ifndef CARTWHEEL_SIM_RUN_H
#define CARTWHEEL_SIM_RUN_H

#include "core/role.h"
#include "history.h"
#include "scenario.h"
#include "queue.h"
#include "store/memory_store.h"
#include "trace.h"

/*  The steps of a slot's move, as they are overheard: transfer_faults.h. */
#define STEPS(STEP)       \
    STEP (OFFER, offer)   \
    STEP (DUAL, dual)     \
    STEP (STREAM, stream) \
    STEP (VERIFY, verify) \
    STEP (RETIRE, retire) \
    STEP (DROP, drop)

#define STEP(upper, lower) STEP_##upper,
typedef enum { STEPS (STEP) STEP_COUNT } step_t;
#undef STEP

#define SIM_NODES (TRIAL_NODES + 1) /* and a second process of one */
#define SIM_ROUTES 64 /* members that one table may name, also those of clusters that are gone */
#define SIM_SLACK_US \
    100000 /* an answer may be so late: docs/protocol.md gives the time-out, a machine adds its own */

typedef struct sim sim_t;
typedef struct node node_t;

/*  How an actor reaches a member: what its wire learnt from the last snapshot that passed. */
typedef struct {
    uint64_t id;
    size_t node; /* whose endpoints the member's row names */
} route_t;

/*  A role of a node, with its mailbox. */
typedef struct {
    const role_t *role; /* NULL: stood in for */
    void *core;
    letter_t **mail; /* a ring: first .. first + count */
    size_t first;
    size_t count;
    size_t capacity;
    bool woken;                /* a batch is already due */
    uint64_t stalled_until_us; /* its thread does not run before, though the others do */
    uint64_t tick_us;          /* when it wants to be called, UINT64_MAX: never */
    uint64_t alarm_us;         /* when the action that will call it is due, UINT64_MAX: none */
    uint32_t restless;         /* steps in a row that did nothing and asked for the next at once */
    uint64_t cluster;          /* by the last snapshot that passed; 0 before, as the next */
    uint64_t node;
    route_t routes[SIM_ROUTES];
    size_t routes_count;
} actor_t;

/*  What a node was overheard saying of the ring: ring.h. */
typedef struct {
    uint64_t cluster; /* of the snapshot that its replica last took, in this life; 0: none */
    uint64_t node;
    bool settled;
    bool unsure;            /* its folder was replaced: it recalls what it recalls */
    uint32_t up_count;      /* members that are up */
    uint32_t known_count;   /* members */
    uint32_t reached_count; /* other members that gossip said are reachable */
    slot_t *slots;          /* partition * n + slot: what the replica goes by */
    charter_t charter; /* the rest, over all lives, is what the replica said it had persisted */
    uint64_t nonces[SIM_NODES]; /* by node: of its process, as the snapshot says */
    uint64_t member_ids[SIM_ROUTES];
    uint64_t member_revisions[SIM_ROUTES];
    size_t members_count;
    slot_t *kept;
    message_t *enacting; /* what it was told to persist and has not confirmed */
} node_view_t;

/*  Where a node stands, as its operator means it. */
typedef enum {
    STANDING_IN,      /* a member, or on its way to be one */
    STANDING_OUT,     /* not started yet */
    STANDING_LEAVING, /* it was told to leave, and has not left */
    STANDING_LEFT,
    STANDING_DEAD, /* for good, and a member until it is removed */
    STANDING_REMOVED
} standing_t;

struct node {
    size_t index;
    standing_t standing;
    settings_t settings;
    char seeds[LIMIT_SEEDS_COUNT][LIMIT_ENDPOINT_BYTES + 1];
    store_t *store; /* outlives the process: its memory is what a kill takes */
    actor_t actors[ROLE_COUNT];
    uint64_t channel_us[ROLE_COUNT][ROLE_COUNT]; /* when the last letter on this way arrives */
    bool up;
    uint64_t life;  /* counts starts, from 1 */
    uint64_t nonce; /* of this life */
    uint64_t
        ahead_us; /* its machine's clock is that far ahead of `now_us`: machines start at different times */
    uint32_t kill_countdown; /* steps and effects until it is killed, 0: not doomed */
    fault_t kill_by;         /* KILL, POWER or STEP */
    uint64_t paused_until_us;
    uint64_t resumed_us;
    uint64_t slow_until_us;
    uint64_t full_until_us;
    int64_t clock_ms;      /* how far its wall clock is off */
    int64_t clock_most_ms; /* the most that it was ahead; 0: it never was */
    store_t *copy;         /* of its folder, owned; NULL: none */
    uint64_t copy_life;    /* of the process that had it open last */
    recall_reply_t former; /* what a folder knew that was put aside */
    bool lost;             /* its disk, since all slots were last ready */
    bool restored;         /* it runs on a copy, and has not said that it noticed */
    bool unclean;          /* the machine stopped, and not all was on disk */
    bool clone;
    uint64_t lost_us;
    bool asked;        /* for its trees */
    unsigned disputes; /* answers that were not what its store held when they came */
    bool flushing;
    bool flush_again;
    uint64_t flush_sequence; /* commits that the running flush covers */
    node_view_t view;
};

typedef struct {
    uint64_t
        last_us; /* when the last frame arrives: the next one comes after it, unless it overtakes */
    uint64_t dead_until_us;
} link_t;

typedef enum { CLIENT_IDLE, CLIENT_WAITING, CLIENT_DONE } client_state_t;

typedef struct {
    rng_t rng;
    client_state_t state;
    uint64_t turn;    /* counts timers: an older timer means nothing */
    uint32_t attempt; /* the one whose reply it waits for */
    uint32_t tries;   /* of the present operation */
    uint32_t home;    /* the node that it prefers */
} client_t;

/*  A row of a slot: slot_rows.h. */
typedef struct {
    uint64_t cluster;
    slot_t row;
    size_t
        writer; /* the node that was told to persist it before all others; SIM_NODES: not known */
    unsigned taken;    /* the nodes that were told to, as bits */
    unsigned recalled; /* those whose process found it in its folder, and has not flushed since */
    bool kept;         /* it is on its writer's disk, or on another that got it from there */
    bool lost;         /* it was, or was to be, and that disk is lost */
} row_version_t;

typedef struct {
    row_version_t *items;
    size_t count;
} row_history_t;

typedef struct {
    bool founded;              /* the cluster is complete, and the load begins */
    uint64_t cluster;          /* that */
    row_history_t *slots;      /* partition * n + slot */
    slot_t *first;             /* likewise: the table when the cluster was founded */
    slot_t *now;               /* likewise: the newest rows that are on their writers' disks */
    uint64_t nodes[SIM_NODES]; /* their ids, also while one is in a cluster of its own */
} observed_t;

/*  What a slot has acknowledged: slot_acks.h. */
typedef struct {
    address_t to;
    uint64_t request;
    uint8_t slot;
    uint32_t key;
    uint64_t hash;     /* of the state that came; 0: the write was minted here */
    uint64_t pending;  /* whom the slot was moving to when the write was stored; 0: to nobody */
    context_t covered; /* a replica with the write covers this; owned */
} held_promise_t;

#define SIM_PROMISES 512u /* writes that a replica may owe an answer for, and more */

typedef struct {
    held_promise_t *held[SIM_NODES]; /* of each node's process: a ring of SIM_PROMISES */
    size_t next[SIM_NODES];
    context_t
        *given; /* slot * keys_count + key: acknowledged by that slot of the key's partition */
    context_t *purged; /* by key: what purges took of its context */
} promises_t;

/*  A command of the operator: operator.h. */
typedef struct {
    reconfig_kind_t kind;
    size_t node;      /* that it is about */
    uint32_t attempt; /* the request that it waits for */
    uint64_t turn;    /* counts appointments: only the last one is kept */
    bool begun;
    bool done;
} operator_command_t;

/*  Two operators on two sides: split_brain.h. */
typedef struct {
    unsigned side;       /* the nodes of one of them, as bits */
    unsigned victims;    /* whom the operators of the other sides remove, likewise */
    uint64_t from_us[2]; /* not before that, by the victims' side */
    bool met;            /* the sides reach each other again */
    bool over;           /* and agree */
} split_brain_t;

/*  Two nodes of one name: duplicate_name.h. */
typedef struct {
    bool met;          /* both are members, and the sides reach each other again */
    uint64_t ended_us; /* when it was noticed that one of them is dead; 0: not yet */
} duplicate_name_t;

#define DOUBLE_REMOVAL_COUNT 2u

/*  Two that are removed at once: double_removal.h. */
typedef struct {
    node_t *victims[DOUBLE_REMOVAL_COUNT];
    unsigned rounds; /* of commands */
} double_removal_t;

typedef struct {
    rng_t rng;
    split_brain_t split_brain;
    duplicate_name_t duplicate_name;
    double_removal_t double_removal;
    operator_command_t commands[PLAN_RECONFIGS];
    store_t *dead_folders[SIM_NODES]; /* the folder of a node that is dead for good, owned */
} operator_t;

/*  A record that cannot be read. */
typedef struct {
    size_t node;
    bytes_t key;    /* of STORE_DATA, owned; empty: there is none */
    uint64_t doubt; /* the version of its slot under which the replica found it; 0: not yet */
} damaged_record_t;

/*  What happened, summed over runs by main. */
typedef struct {
    uint64_t operations; /* of clients */
    uint64_t attempts;   /* frames of clients */
    uint64_t faults[FAULT_COUNT];
    uint64_t statuses[STATUS_COUNT];
    uint64_t messages; /* between nodes */
    uint64_t refused;  /* of those: at the door, by their head */
    uint64_t hints;    /* most that lay on disks when the faults ended, summed over runs */
    uint64_t twins;    /* puts that coordinators had minted in two places */
    uint64_t actions;
    uint64_t restarts;
    uint64_t notices;
    uint64_t checked;     /* keys compared at rest */
    uint64_t siblings;    /* values beyond the first that keys had at rest */
    uint64_t us;          /* virtual time */
    uint64_t asides;      /* folders that were put aside */
    uint64_t apart;       /* clusters that a node founded alone since it had lost its disk */
    uint64_t uncleans;    /* starts after a machine stopped that had not flushed all */
    uint64_t rebuilds;    /* phases of slots that were not `ready` */
    uint64_t purges;      /* tombstones that went, of all replicas */
    uint64_t compactions; /* contexts of keys that always change, likewise */
    uint64_t forfeits;    /* acknowledged writes that were on too many lost disks */
    uint64_t reconfigs[RECONFIG_COUNT]; /* members that came or went */
    uint64_t moves;                     /* slots that another node took over with their content */
    uint64_t aborts;                    /* moves that were called off */
    uint64_t steps[STEP_COUNT];         /* deaths at the steps of moves */
} score_t;

/*  What the clock, the nodes and the clients report. The files that hear of it call them, so they
 *  cannot call these files by name. */
typedef struct {
    void (*act) (sim_t *sim, action_t *action);               /* the time of an action has come */
    bool (*silences) (const sim_t *sim, const char *checker); /* its objection does not count */
    /* A coordinator takes the request of that connection, and answers it. */
    void (*taken) (sim_t *sim, const node_t *node, bytes_t connection);
    void (*answered) (sim_t *sim, const node_t *node, bytes_t connection, bytes_t frame);
    void (*halted) (sim_t *sim, node_t *node);                     /* an actor ends its process */
    void (*put_aside) (sim_t *sim, node_t *node, const char *why); /* likewise, and its folder */
    /* A node has started; a letter comes to an actor that stub_roles.h stands for. */
    void (*beat) (sim_t *sim, node_t *node);
    void (*stand_in) (sim_t *sim, node_t *node, letter_t *letter);
    /* The operator gets an answer. */
    void (*operator_answered) (sim_t *sim, uint32_t attempt, status_t status);
    /* A member's row is on a node's disk. */
    void (*member_persisted) (sim_t *sim, const member_t *member);
} observers_t;

struct sim {
    const observers_t *observers;
    scenario_t plan;
    trace_t trace;
    score_t score;
    queue_t queue;
    uint64_t now_us;
    uint64_t wall_ms; /* at now_us 0, by a clock that is right */
    rng_t rng_nodes;
    rng_t rng_network;
    rng_t rng_faults;
    rng_t rng_clients;
    effects_t effects;
    node_t nodes[SIM_NODES];
    size_t hosts_count; /* of nodes, and a clone */
    link_t links[SIM_NODES][SIM_NODES];
    history_t history;
    client_t *clients;                       /* plan.clients_count, and the examiner after them */
    struct users *users;                     /* in place of random_clients.h; NULL: none */
    struct counter_clients *counter_clients; /* likewise, where the plan counts */
    uint32_t ops_left;
    uint32_t clients_left;
    bool healed;          /* faults are over */
    uint64_t fault_epoch; /* counts faults_start: appointments of an earlier one are off */
    bool faults_paused;   /* those that strike at times are, until the cluster is complete */
    uint64_t changed_us;  /* when a node or a link was last struck, or a node came back */
    uint64_t
        *renewed; /* partition * n + slot: the least version that says that its loss was noticed */
    damaged_record_t damaged_record;
    observed_t observed;
    promises_t promises;
    operator_t operator;
    bytes_t *dropping; /* what is in the hints that a replica is just being told to delete */
    fault_t
        fault_at_ack; /* KILL or POWER: what all nodes get at the next write that is answered `ok`; FAULT_COUNT: none */
    /* the examiner's last reply, owned */
    bytes_t answer;
    bool answered;
    /* the first thing that was wrong */
    const char *only; /* the one checker whose word counts, or NULL: all */
    bool failed;
    char checker[32];
    char what[1024];
};

/*  A run of the seed from start to end. `ops`: client operations, 0 for what the seed draws. */
sim_t *sim_new (uint64_t seed, uint32_t ops, bool verbose);
/*  The same for a plan that was not drawn. */
sim_t *sim_new_planned (const scenario_t *plan, bool verbose);
void sim_run (sim_t *self);
void sim_destroy (sim_t **self_p);

/*  The first and the last part of sim_run: until the nodes are a cluster, and from the end of the load on. */
void sim_bring_up (sim_t *self);
void sim_conclude (sim_t *self);

/*  Something is wrong: the checker's name and a sentence. The first one counts, and ends the run. */
void sim_fail (sim_t *self, const char *checker, const char *format, ...)
    __attribute__ ((format (printf, 3, 4)));

/*  Lets virtual time pass up to `until_us`, or until the examiner is answered if `answer`. */
void sim_pass (sim_t *self, uint64_t until_us, bool answer);

/*  Puts an action `delay_us` (at least 1) from now. */
void sim_after (sim_t *self, uint64_t delay_us, action_t action);

#endif
