/*  scenario.h - what one seed draws: the cluster, its limits, and which faults happen how often (swarm testing, Groce et al.
 *  2012: a fault that is always on hides the bugs that need it off).
 *
 *  Rates are drawn once and never change during a run; everything random afterwards is drawn from generators that the
 *  same seed made, so a seed is a whole run.
 */
#ifndef CARTWHEEL_SIM_SCENARIO_H
#define CARTWHEEL_SIM_SCENARIO_H

#include "core/rng.h"
#include "core/settings.h"

/*  What goes wrong. FAULT (name in C, name in the output). */
#define FAULTS(FAULT)                                                                            \
    FAULT (LOSS, loss)           /* a frame between nodes vanishes */                            \
    FAULT (DUPLICATE, duplicate) /* a frame between nodes comes twice */                         \
    FAULT (REORDER, reorder)     /* frames of one link overtake each other */                    \
    FAULT (CUT_OFF, cut_off)     /* a link, or a node's links, are dead for a while */           \
    FAULT (PARTITION, partition) /* two sides do not reach each other, or one not the other */   \
    FAULT (KILL, kill)           /* SIGKILL: what was committed and not flushed is gone */       \
    FAULT (POWER, power)         /* one node or all lose power: only what was flushed is left */ \
    FAULT (PAUSE, pause)         /* SIGSTOP for a while */                                       \
    FAULT (SLOW_DISK, slow_disk) /* flushes take long */                                         \
    FAULT (BROKEN_DISK, broken_disk) /* a commit or a flush fails: the node must stop */         \
    FAULT (FULL_DISK, full_disk)     /* no space left for a while */                             \
    FAULT (CLOCK, clock)             /* the wall clock of a node jumps */                        \
    FAULT (OVERFLOW, overflow)       /* mailboxes are tiny and lose what does not fit */         \
    FAULT (IMPATIENT, impatient)     /* clients send again before they were answered */          \
    FAULT (GARBAGE, garbage)         /* frames between nodes are cut short */                    \
    FAULT (WIPE, wipe)               /* a node loses its folder, and starts with an empty one */ \
    FAULT (RESTORE, restore)         /* a node starts from an older copy of its folder */        \
    FAULT (CLONE, clone)             /* a second process from a copy of a node's folder */       \
    FAULT (DAMAGE, damage)           /* a record on a disk is no longer what was written */      \
    FAULT (WORK, work)               /* an operator pauses and resumes background work */        \
    FAULT (STEP, step)               /* a giver or taker dies at a named step of a move */

#define FAULT(upper, lower) FAULT_##upper,
typedef enum { FAULTS (FAULT) FAULT_COUNT } fault_t;
#undef FAULT

const char *fault_name (fault_t fault);

/*  How the membership changes while the cluster serves. */
#define RECONFIGS(RECONFIG)                                                         \
    RECONFIG (JOIN, join)      /* a node starts, and wants to be a member */        \
    RECONFIG (LEAVE, leave)    /* a member is told to leave */                      \
    RECONFIG (REMOVE, remove)  /* a member dies for good, and another removes it */ \
    RECONFIG (RETURN, return ) /* one that was removed starts again on its folder */

#define RECONFIG(upper, lower) RECONFIG_##upper,
typedef enum { RECONFIGS (RECONFIG) RECONFIG_COUNT } reconfig_kind_t;
#undef RECONFIG

const char *reconfig_name (reconfig_kind_t kind);

typedef struct {
    reconfig_kind_t kind;
    uint64_t after_us; /* the begin of the load */
    bool manual;       /* JOIN: it waits for the op `join` */
    bool alive;        /* REMOVE: the node is only out of reach, and takes writes alone */
    bool merges;       /* JOIN: it comes from a cluster of its own, with data */
    bool parted;       /* the nodes are on two sides meanwhile */
} reconfig_t;

#define PLAN_RECONFIGS 6u
#define PLAN_NODES 9u
#define TRIAL_NODES 24u /* that an operator may have (trial.h) */

/*  Which nodes each node has as `seeds`. */
#define SEEDINGS(SEEDING)                                                           \
    SEEDING (FIRST, first)   /* node 1 in all of them */                            \
    SEEDING (SAME, same)     /* all nodes in all of them, in one order */           \
    SEEDING (ITSELF, itself) /* each node itself and then the others: no founder */ \
    SEEDING (CHAIN, chain)   /* the node before; none in the first node's */

#define SEEDING(upper, lower) SEEDING_##upper,
typedef enum { SEEDINGS (SEEDING) SEEDING_COUNT } seeding_t;
#undef SEEDING

typedef struct {
    uint64_t seed;
    const settings_t
        *own;             /* of each node, in a trial; NULL: what follows says what they are like */
    uint32_t nodes_count; /* in all ... */
    uint32_t first_count; /* ... and those of them that found the cluster; the others join it */
    uint32_t zones_count;
    seeding_t seeding;
    uint32_t start_us; /* the nodes start within so long */
    uint32_t early_us; /* for so long the timed faults strike before the cluster is complete */
    uint32_t split_us; /* for so long they are on two sides when they start */
    bool reckless;     /* disks are lost also while others are being rebuilt */
    bool lone;         /* an isolated wiped node founds a cluster */
    bool
        homecoming; /* the power fails, a founder's disk is lost, and the machines boot at different moments */
    bool split_brain;    /* two operators on two sides remove each other's members */
    bool duplicate_name; /* two that join on two sides have one name */
    bool
        double_removal; /* two operators each remove one of two members that hold some partitions alone */
    uint32_t
        sluggish_us; /* a commit or a flush takes up to so long, from the first start on; 0: as ever */
    bool reads_off; /* clients read nothing: what is mended, anti-entropy mends */
    uint32_t
        rest_us; /* after one operation in 32 a client rests for so long, so that a run is bursts; 0: never */
    bool restless;      /* of these some have keys that always change */
    bool purges;        /* tombstones are purged: a long run, with deletes, and pauses for it */
    bool expires;       /* clients put values with a ttl */
    bool counts;        /* clients add to counts, and do nothing else (counter_clients.h) */
    bool fields;        /* they read and write fields */
    uint32_t deletes;   /* of 100 operations on keys, at most */
    uint32_t stall_us;  /* a pause may be of one thread alone, at most so long; 0: never is */
    uint32_t linger_us; /* the second copy of a frame may come so much later; 0: as ever */
    bool lasting;       /* few faults, each for half a minute, so that all have time to find out */
    uint32_t clients_count;
    uint32_t keys_count;
    uint32_t ops_count; /* client operations in all */
    uint32_t mean_think_us;
    uint32_t value_bytes;    /* the usual size of a value */
    uint32_t link_delay_us;  /* a frame's shortest way between two nodes ... */
    uint32_t link_jitter_us; /* ... and what may come on top */
    uint32_t flush_us;       /* the usual length of a flush */
    uint32_t mailbox_count;  /* letters that one mailbox holds */
    uint32_t batch_count;    /* messages between two EVENT_DRAINED, at most: 1 .. 64 */
    bool keep_timers; /* a timer holds until its tick, as in the runtime; else each step sets it */
    reconfig_t reconfigs[PLAN_RECONFIGS];
    size_t reconfigs_count;
    bool on[FAULT_COUNT]; /* whether this seed has the fault at all */
    uint32_t
        rate[FAULT_COUNT]; /* LOSS, DUPLICATE, REORDER, IMPATIENT, GARBAGE, STEP: in a million */
    uint64_t mean_us[FAULT_COUNT];   /* the others: mean time between two of them */
    uint64_t length_us[FAULT_COUNT]; /* how long one lasts, at most */
    settings_t settings;             /* but for what differs from node to node */
} scenario_t;

void scenario_draw (scenario_t *self, uint64_t seed, uint32_t ops_count);

/*  Whether a disk may be lost in this seed, or what was not flushed to it. */
bool scenario_loses (const scenario_t *self);
/*  Whether members come or go in this seed. */
bool scenario_reconfigures (const scenario_t *self);
/*  Whether a member is removed while it runs. */
bool scenario_expels (const scenario_t *self);
/*  Whether one of them comes from a cluster of its own. */
bool scenario_merges (const scenario_t *self);
/*  Whether anti-entropy comes round in a time that can be waited for. */
bool scenario_compares (const scenario_t *self);
/*  Whether nothing at all goes wrong in this seed. */
bool scenario_calm (const scenario_t *self);

/*  One line for a person. */
void scenario_print (const scenario_t *self);

/* ---- drawing ---- */

/*  True `rate` times in a million. */
bool scenario_chance (rng_t *rng, uint32_t rate);
/*  least .. most, both included. */
uint64_t scenario_between (rng_t *rng, uint64_t least, uint64_t most);
/*  A waiting time with that mean, at most ten times as long. */
uint64_t scenario_wait (rng_t *rng, uint64_t mean_us);

#endif
