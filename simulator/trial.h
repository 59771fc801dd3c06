/*  trial.h - the run behind `cartwheel simulate`: an operator's own settings, ordinary clients, and
 *  faults at known times.
 *
 *  A seed of scenario.h draws a cluster to find bugs. A trial has a given cluster, and measures
 *  what its clients see. All checkers run nevertheless. No configuration describes the machines and
 *  the network, so TRIAL_LINK_... and TRIAL_FLUSH_... state the assumptions.
 */
#ifndef CARTWHEEL_SIM_TRIAL_H
#define CARTWHEEL_SIM_TRIAL_H

#include "sim_state.h"
#include "trial_clients.h"

#define TRIAL_CLIENTS 8u
#define TRIAL_KEYS 100u
constexpr uint64_t TRIAL_VALUE_BYTES = 1'000;
#define TRIAL_REQUESTS 6000u /* approximately, for any duration */
constexpr uint64_t TRIAL_LINK_MIN_US = 100;
constexpr uint64_t TRIAL_LINK_MAX_US = 300;
constexpr uint64_t TRIAL_REMOTE_US = 40'000; /* between regions, each way */
constexpr uint64_t TRIAL_FLUSH_MAX_US = 2'000;
#define TRIAL_TROUBLES 32u
#define TRIAL_PARTITIONS 1024u /* at most: more take longer and show nothing new */

/*  The faults of a trial. */
typedef enum {
    TROUBLE_LOST,        /* a node's machine loses power, and returns with its disk */
    TROUBLE_CUT,         /* two nodes do not reach each other */
    TROUBLE_ALONE,       /* only clients reach a node */
    TROUBLE_STILL,       /* a node's process is paused */
    TROUBLE_REGION_LOST, /* as LOST, for each node of that node's region */
    TROUBLE_REGION_CUT   /* that region reaches no other */
} trouble_kind_t;

typedef struct {
    trouble_kind_t kind;
    size_t node;
    size_t other; /* of CUT */
    uint64_t from_ms;
    uint64_t until_ms; /* both since the load began */
} trouble_t;

/*  A line of the trial's report. */
typedef struct {
    uint64_t at_ms; /* since the load began */
    char *text;     /* owned */
} occurrence_t;

/*  The parameters of a trial. */
typedef struct {
    const settings_t *nodes; /* 1 .. TRIAL_NODES */
    size_t nodes_count;
    uint32_t forgetful; /* as bits: the nodes whose store is in memory only */
    uint64_t seed;
    uint64_t minutes;          /* of load, from 1 */
    const trouble_t *troubles; /* at most TRIAL_TROUBLES */
    size_t troubles_count;     /* 0: the seed draws some, which do not overlap */
    uint8_t replicas;          /* the n that an operator sets before the troubles; 0: none */
} trial_order_t;

typedef struct {
    sim_t *sim;
    users_t *users;
    uint64_t minutes;
    uint32_t forgetful;
    trouble_t troubles[TRIAL_TROUBLES];
    size_t troubles_count;
    occurrence_t *occurrences;
    size_t occurrences_count;
    bool founded;      /* the nodes formed a cluster, so the load has run */
    uint64_t lost;     /* acknowledged writes that are on no disk any more */
    uint64_t began_us; /* when the load began */
    size_t begun;      /* troubles, as bits */
    size_t ended;      /* troubles, as bits */
    bool noticed;      /* each node has detected the current faults */
    bool well;         /* the cluster has recovered */
    uint8_t replicas;  /* as in the order */
    bool resizing;     /* the change of n has not ended */
    bool regions;      /* there are several; each gets its replicas before the load */
} trial_t;

/*  Lists the nodes' regions. Each gets the order's n, but no more replicas than it has nodes.
 *  Returns their number; a trial takes LIMIT_REGIONS at most. */
size_t trial_regions (const trial_order_t *order, region_replicas_t regions[TRIAL_NODES]);

/*  The nodes' settings must agree on the values that members share. The caller keeps them until
 *  trial_destroy. */
trial_t *trial_new (const trial_order_t *order);
void trial_destroy (trial_t **self_p);

/*  Runs the trial and all checkers. The verdict is in self->sim: `failed`, `checker` and `what`. */
void trial_run (trial_t *self);

#endif
