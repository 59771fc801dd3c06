/*  affinity.h - the rule that says which cluster a client or service belongs to.
 *
 *  Addresses get reused, and a restored copy has the same secret. So only the cluster's id counts.
 *  The rule is a pure function of a *cluster check*: what the given addresses and the learned
 *  members answer at one time. client/README.md has it in words. The clients for Python
 *  and Node.js have the same module, and all three follow one table in tests/client/cases.json.
 */
#ifndef CARTWHEEL_CLIENT_AFFINITY_H
#define CARTWHEEL_CLIENT_AFFINITY_H

#include <stddef.h>
#include <stdint.h>

#include "messages/limits.h"

/* The wait for a silent given address, which may have the own cluster. */
constexpr uint64_t AFFINITY_WAIT_MS = 30'000;
#define AFFINITY_AVOIDED_COUNT 16u /* Beyond that, the oldest is forgotten. */

typedef struct {
    char id[LIMIT_NAME_BYTES + 1];   /* empty: no cluster */
    char name[LIMIT_NAME_BYTES + 1]; /* empty: not known */
} affinity_cluster_t;

/*  It begins as zero. A service that remembers a cluster sets `own`, `avoided` and `starting`. A
 *  library sets `own` from the first node that serves it. */
typedef struct {
    affinity_cluster_t own;
    /* The ids of the clusters that it has left, or has skipped while its own answered. One machine
     * of such a cluster must not take the client during an outage. The oldest comes first. */
    char avoided[AFFINITY_AVOIDED_COUNT][LIMIT_NAME_BYTES + 1];
    size_t avoided_count;
    bool starting;      /* No check has found its cluster yet. */
    size_t split_count; /* So many addresses have answered for several clusters at the start. */
    uint64_t follow_ms; /* The wait ends then; 0: there is none. Any answer of `own` may zero it. */
} affinity_t;

typedef struct {
    const affinity_cluster_t *given; /* for each given address; a silent one has no id */
    size_t count;
    bool member_answers; /* A learned member has answered for the own cluster. */
    bool refused;        /* A node is overloaded or refuses the token, and may well be a member. */
} affinity_answers_t;

typedef enum {
    AFFINITY_STAYS,   /* The own cluster answers. */
    AFFINITY_ADOPTS,  /* `own` has changed: a starting service takes that of its given addresses. */
    AFFINITY_FOLLOWS, /* `own` has changed, because no member has answered. */
    /* With the following verdicts, no node may serve. */
    AFFINITY_SILENT,  /* No node has answered. */
    AFFINITY_WAITS,   /* It follows at `follow_ms`, if the answers stay the same. */
    AFFINITY_REFUSES, /* An address is silent, and the others have a cluster of another name. */
    AFFINITY_AVOIDS,  /* An address is silent, and the others have an avoided cluster. */
    AFFINITY_SPLIT,   /* The given addresses lead to several other clusters. */
} affinity_verdict_t;

affinity_verdict_t affinity_decide (affinity_t *self, affinity_answers_t heard, uint64_t now_ms);

/*  Makes this id the newest of `avoided`. An empty one, and that of `own`, are ignored. */
void affinity_avoid (affinity_t *self, const char *id);

#endif
