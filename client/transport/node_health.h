/*  node_health.h - what a client believes of one node: a circuit breaker with a few named states.
 *
 *  Each choice of a node asks for the state, and only this module changes it. It reads no clock.
 *  client/README.md shows the states, and all clients follow one table of cases in
 *  tests/client/cases.json. The terms are those of Envoy's outlier detection.
 */
#ifndef CARTWHEEL_CLIENT_NODE_HEALTH_H
#define CARTWHEEL_CLIENT_NODE_HEALTH_H

#include <stdatomic.h>

#include "outlier.h"

/*  From best to worst. A node is in the worst state that holds. */
typedef enum {
    NODE_UP,
    NODE_SLOW,         /* It is a latency outlier (outlier.h). */
    NODE_BACKING_OFF,  /* A try has failed. That holds for 0.5 s, and doubles up to 16 s. */
    NODE_EJECTED,      /* It backs off, and is unlikely to serve any request meanwhile. */
    NODE_UNRESPONSIVE, /* A ping or a connection had no answer, and nothing has come since. */
    NODE_FOREIGN,      /* Its connection has named another cluster, or none. */
} node_state_t;

typedef enum {
    SEEN_SUCCESS, /* ends the backoff, its doubling and a silence */
    SEEN_FAILURE, /* begins a backoff, unless one lasts */
    SEEN_STALL,   /* counts as a failure, and ejects the node until the backoff ends */
    SEEN_SILENCE,
    SEEN_LIFE, /* ends a silence */
    SEEN_STRANGER,
    SEEN_MEMBER, /* It is no stranger, or no longer one. */
} observation_t;

/*  The unresponsive nodes of a service, for all its threads. Zeroed: none. If two nodes need the
 *  same place, the later one stays. */
#define HEALTH_TABLE_COUNT 1024u
typedef struct health_table {
    _Atomic uint64_t digests[HEALTH_TABLE_COUNT];
    atomic_bool is_checked; /* One of its clients has an event loop, and checks the given nodes. */
} health_table_t;

/*  Zeroed: the node is up. */
typedef struct {
    outlier_t outlier;
    uint64_t backoff_until_ms;
    unsigned failures; /* since the last success, capped at the longest backoff */
    bool ejected, unresponsive, foreign;
    _Atomic uint64_t *shared; /* If it is not NULL, it replaces `unresponsive`. */
    uint64_t digest;          /* which `shared` holds while the node is unresponsive */
} node_health_t;

/*  Keeps the node's silence in `table`, which may be NULL. `digest` names the node, and is not
 *  0. */
void node_health_share (node_health_t *self, health_table_t *table, uint64_t digest);
void node_health_observe (node_health_t *self, observation_t seen, uint64_t now_ms);
node_state_t node_health_state (const node_health_t *self, uint64_t now_ms);

/*  Returns true if the state is NODE_UNRESPONSIVE, which does not depend on the time. */
bool node_health_is_unresponsive (const node_health_t *self);
/*  These tell what a worse state hides: a backoff that lasts, and a failure without a success
 *  after it. */
bool node_health_is_backing_off (const node_health_t *self, uint64_t now_ms);
bool node_health_has_failed (const node_health_t *self);

#endif
