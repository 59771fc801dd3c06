/*  seed_poll.h - which seeds a node still waits for, before it may found a cluster.
 *
 *  With cluster/bootstrap = all-seeds or manual, each seed must have said lately that it knows no
 *  cluster. A stale name can lead to another seed, so one node's answer counts for one seed.
 *
 *  With `timeout`, a silent seed counts as absent, unless it has accepted the connection. Such a
 *  seed runs. It may be frozen, or its answers may not arrive, so the node waits longer for it.
 *
 *  bootstrap_guard.h has the other condition: no node has reported a cluster.
 */
#ifndef CARTWHEEL_SEED_POLL_H
#define CARTWHEEL_SEED_POLL_H

#include "actors/gossip/hello.h"

typedef enum {
    SEED_SILENT,
    SEED_EMPTY,  /* It knows no cluster. */
    SEED_MEMBER, /* It is in a cluster of this name. */
    SEED_UNCLEAR /* It cannot tell yet, or another node has answered in its place. */
} seed_answer_t;

typedef struct {
    seed_answer_t answer;  /* The seed's last answer. */
    uint64_t node;         /* the sender of `answer` */
    uint64_t answered_us;  /* the time of `answer` */
    uint64_t connected_us; /* when a greeting last found a connection; 0: never */
} polled_seed_t;

typedef struct {
    polled_seed_t seeds[LIMIT_SEEDS_COUNT];
    bool connected;        /* Some seed has accepted a connection. */
    uint64_t unmatched_us; /* When the last answer came that names no seed, or 0 if none has. */
} seed_poll_t;

/*  Takes any message while the node seeks a cluster, and notes what it says of a seed. */
void seed_poll_hear (gossip_t *self, const message_t *message);
/*  Returns true if answers must say which seed they come from. */
bool seed_poll_is_open (const gossip_t *self);
/*  Returns true if this node waits for a seed. `why` (LIMIT_SENTENCE_BYTES) then gets a sentence
 *  that names those seeds, and says how to go on. */
bool seed_poll_waits (const gossip_t *self, char *why);

/*  Writes the seeds that `belongs` selects by their index, each after a space, as many as fit. */
constexpr uint64_t SEED_POLL_LIST_BYTES = LIMIT_SENTENCE_BYTES / 2;
void seed_poll_list (const gossip_t *self, bool (*belongs) (const gossip_t *, size_t), char *list);

#endif
