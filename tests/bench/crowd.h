/*  crowd.h - hundreds of nodes in one thread, of which only the gossip role is real. Time is
 *  virtual. Frames are encoded, counted and decoded, take one to two ms, and are never lost.
 *
 *  simulator/ checks promises on a few whole nodes. This measures what membership costs with a
 *  thousand, on the same event queue. A stub answers for the replica, two ms after each
 *  `persist_rows`.
 *
 *  The first nodes resume from folders that name each other. Later nodes join by the protocol.
 *
 *  The first nodes share one claim (core/claim.h). Each would compute the same one at its start,
 *  which takes a thousand nodes in one thread minutes.
 */
#ifndef CARTWHEEL_BENCH_CROWD_H
#define CARTWHEEL_BENCH_CROWD_H

#include "core/claim.h"
#include "core/role.h"
#include "simulator/queue.h"

#define CROWD_LATE 1u /* nodes that may join beside the first ones */

typedef struct {
    size_t index;
    settings_t settings;
    char seeds[1][LIMIT_ENDPOINT_BYTES + 1];
    void *core; /* NULL: it does not run */
    uint64_t life;
    uint64_t nonce;
    uint64_t answer_us; /* its answers to probes take so much longer */
    uint64_t frames;    /* that it sent since crowd_count_anew */
    uint64_t alarm_us;  /* of the tick that is in the queue; UINT64_MAX: none */
    /* as its newest snapshot says; id 0: there was none */
    uint64_t id;
    uint64_t cluster;
    uint64_t version;
    bool settled;
    bool knows; /* it has the row that is waited for in effect */
} face_t;

/*  The counts since crowd_count_anew. */
typedef struct {
    uint64_t since_us;
    uint64_t frames;
    uint64_t bytes;
    uint64_t bytes_by_type[MESSAGE_COUNT];
    uint64_t steps;
    uint64_t timed; /* those of which the time was taken: to ask for it takes longer than a step */
    uint64_t step_ns; /* of the processor, in those */
} counts_t;

typedef struct {
    face_t *nodes;
    size_t first; /* how many there were from the start */
    size_t count; /* how many there are */
    queue_t queue;
    effects_t effects;
    rng_t rng;
    uint64_t now_us;
    counts_t counts;
    claim_t *claim;
    uint64_t frame_us;  /* each frame takes so much longer, ... */
    uint64_t answer_us; /* ... and each answer to a probe this too */
    uint64_t stall_us;  /* each tick comes late by a random time up to this */
    size_t kept;        /* the node of which this is kept: */
    message_t *ring;    /* its newest snapshot, or NULL */
    message_t *peers;   /* its newest peers, or NULL */
    uint64_t sought;    /* the member whose row is waited for; 0: none */
    uint64_t min;       /* the version of it that is new */
    size_t knowing;     /* how many have it */
    uint64_t sought_us; /* when the first one had it */
} crowd_t;

/*  Nodes that are a settled cluster without data, n = 3. */
crowd_t *crowd_new (size_t count, uint32_t partitions);
void crowd_destroy (crowd_t **self_p);

/*  Lets time pass until heartbeats have replaced the first probes. */
void crowd_calm (crowd_t *self);
/*  Lets `us` of virtual time pass. */
void crowd_pass (crowd_t *self, uint64_t us);
void crowd_count_anew (crowd_t *self);
/*  The messages a second of the node that sent most since then. */
double crowd_busiest (const crowd_t *self);

/*  Starts one more node with an empty folder, which joins by the first node. Returns its number. */
size_t crowd_join (crowd_t *self);
/*  Ends the process of the kept node, and starts the next one, which has its folder. */
void crowd_restart (crowd_t *self);
/*  Ends the process of a node. */
void crowd_kill (crowd_t *self, size_t index);
/*  Whether each running node reaches exactly the other running nodes. */
bool crowd_detected (const crowd_t *self);

/*  From now on it counts who knows a row of the member of at least that version. */
void crowd_seek (crowd_t *self, uint64_t member, uint64_t version);
/*  Whether all nodes know it. */
bool crowd_knows (const crowd_t *self);
/*  Whether all have the same table, and nothing is to be moved. */
bool crowd_settled (const crowd_t *self);

/*  Lets each node have the whole table of each other one. Asking takes 0.3 s for each node. */
void crowd_hear_all (crowd_t *self);

/*  The members of such a cluster, all up, as views into `nodes`. The caller frees the items. */
member_list_t crowd_members (const face_t *nodes, size_t count);

#endif
