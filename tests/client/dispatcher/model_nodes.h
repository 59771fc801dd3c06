/*  model_nodes.h - nodes for the dispatcher's tests, in place of zmtp.c and clock.c. */
#ifndef CARTWHEEL_TESTS_MODEL_NODES_H
#define CARTWHEEL_TESTS_MODEL_NODES_H

#include "client/client.h"
#include "client/dispatch/dispatcher.h"
#include "core/rng.h"

enum { NODES = 3, JOBS = 300, TIMEOUT_MS = 3000, TRAVEL_MS = 5, LATE_MS = 3 * TIMEOUT_MS };

/*  A node's reaction to a request. */
typedef enum {
    SERVES,
    REFUSES,
    SHEDS,
    DOUBTS,   /* stores a write, and answers `unknown` */
    SWALLOWS, /* stores a write, and never answers */
    ANSWERS_LATE,
    RECEIVES_LATE,
    HANGS_UP, /* stores a write, and closes the connection */
    ACTS
} act_t;

typedef struct {
    bool dead;
    bool denies;      /* Its links say that it has refused the token. */
    bool frozen;      /* It keeps its connections, and answers nothing. */
    uint64_t work_ms; /* for each request but pings and probes */
    uint64_t lag_ms;  /* of each reply on its way, also of a pong */
    act_t acts[2];    /* for the first requests, and after `change_ms` */
    unsigned percent; /* of the requests get a random act instead */
    uint64_t gap_ms;  /* between two replies, on a slow line */
    uint64_t change_ms, free_ms;
    unsigned asked;
    uint64_t until_ms; /* of its last write, by the client's clock */
} node_t;

typedef struct {
    dispatch_t job; /* must be the first member */
    cw_call_t call;
    uint8_t put_id[CW_PUT_ID_BYTES]; /* begins with the job's number, which is its key too */
    unsigned ends;
    uint64_t stored_ms; /* the latest time at which a node stores it; 0: never */
    uint64_t ticket;    /* with which an add was counted */
} task_t;

typedef struct {
    uint64_t seed, now_ms, last_id;
    uint64_t last_ticket, last_void; /* tickets are numbered from 1 */
    uint64_t last_forgotten;         /* The connections up to this number lose all requests. */
    bool discovers;                  /* The nodes name their cluster and its members. */
    bool may_merge;                  /* of new jobs */
    const char *op;                  /* replaces the requests of all jobs, unless it is NULL */
    unsigned extensions;             /* that jobs in doubt may still get */
    rng_t rng;
    node_t nodes[NODES];
    const node_t *last;   /* that was asked */
    dispatch_pace_t pace; /* of new jobs */
    task_t tasks[JOBS];
    cw_client_t *client;
    dispatcher_t *dispatcher;
} model_t;

extern model_t model;

uint64_t model_random (uint64_t bound);
/*  When a connection has its next event. */
uint64_t model_event_ms (const zmtp_t *self);

#endif
