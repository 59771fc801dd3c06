/*  retry.h - what follows a failed try.
 *
 *  The try is classified once, and one table says the rest. client/README.md shows that
 *  table, and all clients follow its copy in tests/client/cases.json.
 *
 *  A *pass* asks each *given* node once: each node that the caller has named. A job ends when it
 *  has as many prompt refusals as nodes. If they were `unavailable`, it first *spills* to *learned*
 *  members (failover.h), which may have a majority. The *retry budget* keeps resends after
 *  `overloaded` from multiplying the load. client.h says what a service is.
 */
#ifndef CARTWHEEL_CLIENT_RETRY_H
#define CARTWHEEL_CLIENT_RETRY_H

#include "client/transport/node_health.h"
#include "dispatch.h"

typedef enum {
    TRY_NOT_SENT,  /* No connection came in time, or it leads to a stranger. */
    TRY_BROKEN,    /* The connection has ended before the reply. */
    TRY_TIMED_OUT, /* The node is silent or cut off, or the try's time is over. */
    TRY_DROPPED,   /* It has timed out, but the node finishes probes, so only this try is lost. */
    TRY_UNKNOWN,   /* A write has got `unknown`, and this try was no repeat. */
    TRY_ASK_ANOTHER,
    TRY_UNAVAILABLE,
    TRY_OVERLOADED,
    TRY_REFUSED, /* with any other status that is not final */
    TRY_OUTCOMES_COUNT
} try_outcome_t;

typedef enum {
    NEXT_OTHER,     /* the next node of the pass */
    NEXT_SAME_ONCE, /* A write first goes to this node once more, which knows its put_id. */
    NEXT_LEARNED,   /* the next node, and after the given ones a learned member */
    NEXT_BACKOFF,   /* the next node, within the retry budget */
} retry_next_t;

typedef struct {
    observation_t health;
    bool stored;  /* A write that was sent may have been stored. */
    bool refusal; /* It counts toward the end of the job, unless it took most of the try. */
    retry_next_t next;
} retry_rule_t;

extern const retry_rule_t retry_rules[TRY_OUTCOMES_COUNT];

typedef enum { RETRY_NOW, RETRY_AFTER_PAUSE, RETRY_NEVER } retry_step_t;

/*  Each of these records how a try has failed, and returns the job's next step. */

/*  The node has refused the try, as dispatch_refuse has recorded. */
retry_step_t retry_after_refusal (dispatch_t *job, cw_client_t *client, uint64_t now_ms);
/*  The try was sent, and its connection has ended before the reply. */
retry_step_t retry_after_break (dispatch_t *job, cw_client_t *client, uint64_t now_ms);
/*  The try was sent, and was given up while its connection was still up. */
retry_step_t retry_after_flying_timeout (dispatch_t *job, cw_client_t *client, uint64_t now_ms);
/*  The try was not sent, because its link has no connection, or one that may not carry it. */
retry_step_t retry_after_no_connection (dispatch_t *job, cw_client_t *client, uint64_t now_ms);
/*  The try was not sent, and was given up while its connection was up. */
retry_step_t retry_after_held_timeout (dispatch_t *job, cw_client_t *client, uint64_t now_ms);

/*  Returns how long a blocking call waits before it repeats a pass, or reports `overloaded`. Many
 *  threads that call again at once would leave the nodes no time for anything but refusals. */
uint32_t retry_rest_ms (const dispatch_t *job, const cw_client_t *client, uint64_t now_ms);

#endif
