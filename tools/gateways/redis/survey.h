/*  survey.h - pings a node each second and keeps the cluster's settings, in a worker thread.
 *
 *  A gateway with only --users borrows the token of a client that is logged in. Without one, it
 *  looks for a node that greets, because each request would count as a use of the token. If the
 *  nodes refuse a gateway's own credentials, each second survey borrows a token too.
 */
#ifndef CARTWHEEL_SURVEY_H
#define CARTWHEEL_SURVEY_H

#include "client/call.h"
#include "tools/gateways/shared/workers.h"

typedef enum { REACH_UNKNOWN, REACH_NONE, REACH_NODE } reach_t;

typedef struct {
    uint64_t value_bytes;         /* limits/value; LIMIT_VALUE_BYTES until a node has answered */
    uint32_t partitions, n, r, w; /* 0 until then */
    bool regions;                 /* More than one region has replicas. */
    reach_t reach;                /* by the last ping */
    bool old;                     /* That node runs a release before 0.8.0. */
    ping_reply_t pong; /* with the `prefixes` of the gateway's own token, if it has any; owned */
    char refusal[CALL_MESSAGE_CHARS]; /* why the nodes turn the gateway away; else empty */
} cluster_facts_t;

typedef struct {
    task_t task;
    cluster_facts_t *facts;   /* set by the caller; only workers_collect writes there */
    const options_t *options; /* set by the caller, like the next */
    bool borrows;             /* The gateway has no credentials of its own. */
    uint16_t spare;           /* of the last token that it has borrowed */
    cluster_facts_t found;
    uint64_t due_ms, ring_due_ms;
} survey_t;

/*  Starts the next survey if it is due. `login` has a token to borrow, or is NULL. */
void survey_tend (survey_t *self, workers_t *workers, login_t *login);
/*  Returns why `reach` is not REACH_NODE. */
const char *survey_explain (const cluster_facts_t *facts);

#endif
