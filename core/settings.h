/*  settings.h - the part of the configuration that roles need; docs/man/cartwheel.cfg.5 explains
 *  it.
 *
 *  The values are fixed from start to stop, except the coordinator's `repair_bytes`.
 *  actors/runtime/config/config.h reads them from the file, and the simulator draws them from its
 *  seed.
 */
#ifndef CARTWHEEL_SETTINGS_H
#define CARTWHEEL_SETTINGS_H

#include "messages/limits.h"
#include "store/store.h"

#define JOIN_HOSTS_COUNT 16u

typedef enum policy : uint8_t { POLICY_SIBLINGS, POLICY_LAST_WRITE_WINS } policy_t;

/*  A policy as conflict/policy names it. */
static inline const char *policy_name (unsigned policy)
{
    if (policy > POLICY_LAST_WRITE_WINS)
        return "another";
    return policy == POLICY_SIBLINGS ? "siblings" : "last-write-wins";
}

/*  A durability as store/durability names it. */
static inline const char *durability_name (durability_t durability)
{
    if (durability == DURABILITY_NONE)
        return "none";
    return durability == DURABILITY_BATCH ? "batch" : "periodic";
}

/*  cluster/bootstrap: when a node with an empty folder founds a cluster. */
typedef enum {
    BOOTSTRAP_TIMEOUT,   /* if no seed reports one in time */
    BOOTSTRAP_ALL_SEEDS, /* when each seed has said that it knows none */
    BOOTSTRAP_MANUAL,    /* likewise, but only on the op `create` */
    BOOTSTRAP_AUTO       /* The loader replaces this: MANUAL if other machines reach the node. */
} bootstrap_mode_t;

typedef struct {
    char name[LIMIT_NAME_BYTES + 1]; /* node/name */
    char zone[LIMIT_NAME_BYTES + 1];
    char region[LIMIT_NAME_BYTES + 1];
    char machine[LIMIT_NAME_BYTES + 1];  /* empty: the host of `peer` */
    char shard_of[LIMIT_NAME_BYTES + 1]; /* the node's name, unless this is its first shard */
    uint8_t shard;                       /* its number in that node, from 0 */
    double weight;
    char client[LIMIT_ENDPOINT_BYTES + 1]; /* the endpoints that this node advertises */
    char peer[LIMIT_ENDPOINT_BYTES + 1];
    char gossip[LIMIT_ENDPOINT_BYTES + 1];
    char monitor[LIMIT_ENDPOINT_BYTES + 1]; /* listen/monitor, as bound; empty: no monitor stream */
    char cluster[LIMIT_NAME_BYTES + 1];
    /* Gossip endpoints, in order; valid while the node runs. */
    char (*seeds)[LIMIT_ENDPOINT_BYTES + 1];
    size_t seeds_count;
    /* The client endpoints in `cartwheeld --join` (hello_greet_hosts in actors/gossip/hello.h). */
    char join_hosts[JOIN_HOSTS_COUNT][LIMIT_ENDPOINT_BYTES + 1];
    size_t join_hosts_count;
    bool join_manual; /* wait for the op `join` */
    bootstrap_mode_t bootstrap;
    bool awaited;     /* A node on this machine has this one as a member (net/local_members.h). */
    bool made_secret; /* `cartwheeld --secure` may have made the secret, so members may lack it. */
    bool lose_data;   /* `cartwheeld --lose-data` (actors/gossip/last_copy.h) */
    uint32_t partitions;
    uint8_t n;
    bool n_by_default; /* Nobody has chosen `n`: it is from the file that `cartwheeld` keeps. */
    uint8_t r;
    uint8_t w;
    policy_t policy;
    uint32_t timeout_ms; /* request/timeout */
    uint32_t slow_ms;    /* request/slow; 0: none is kept, as in the simulator */
    durability_t durability;
    uint32_t sync_ms;
    uint64_t value_bytes; /* limits/value */
    uint32_t siblings_count;
    uint64_t hints_bytes;
    uint32_t in_flight_count;
    uint64_t grace_s;
    /* Only tests set the members from `idle_count` to `summary_bytes`. */
    uint32_t idle_count;    /* 0: LIMIT_IDLE_COUNT */
    uint32_t large_bytes;   /* 0: LIMIT_LARGE_STATE_BYTES */
    uint32_t kept_bytes;    /* 0: KEPT_STATES_MIN_BYTES of the coordinator */
    uint32_t expire_ms;     /* 0: EXPIRY_PERIOD_MS of actors/replica/purge/expiry.h */
    uint32_t shares_count;  /* 0: n + COUNTER_FOLD_SPARE_COUNT of core/key/counter_fold.h */
    uint32_t summary_bytes; /* 0: the rest between rewrites of the replica's summary.c */
    uint32_t repair_s;
    uint32_t scrub_s;      /* store/scrub; 0: it is not repeated */
    uint64_t repair_bytes; /* repair/rate, a second; 0: no floor */
    uint32_t monitor_ms;
    uint8_t shards;  /* node/shards */
    uint8_t sharers; /* shards that divide the memory, disk and rate; 0: this process runs alone */
    bool samples_latency;   /* actors/gossip/detector/latency_sampler.h; true in each real node */
    uint64_t lacking_bytes; /* of disk space, for the shards that were therefore not started */
} settings_t;

/*  Returns this process's part of an amount that all shards of its node share. */
static inline uint64_t settings_share (const settings_t *self, uint64_t amount)
{
    return self->sharers > 1 ? amount / self->sharers : amount;
}

/*  Returns the longest wait that does not help to explain a slow request. */
static inline uint64_t settings_long_wait_us (const settings_t *self)
{
    return self->slow_ms > 0 ? self->slow_ms * UINT64_C (1000) / 8 : UINT64_MAX;
}

/*  Returns true if a hash or a patch may stand for a state of this size. */
static inline bool settings_is_large (const settings_t *self, size_t bytes)
{
    return bytes >= (self->large_bytes > 0 ? self->large_bytes : LIMIT_LARGE_STATE_BYTES);
}

/*  Returns true if a state or a value of this size may take the short path of conditional writes.
 *  That path sends states whole, so larger ones gain more from hashes and patches. */
static inline bool settings_allow_short_path (const settings_t *self, size_t bytes)
{
    return !settings_is_large (self, bytes / 4);
}

#endif
