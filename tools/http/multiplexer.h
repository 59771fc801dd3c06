/*  multiplexer.h - pipelines the gets, puts and deletes of many HTTP requests over one connection.
 *
 *  Nearly all calls complete at the first try. After a missing connection, a time-out or a refusal,
 *  the call goes to a worker thread. There libcartwheel retries it with the same put_id, so the
 *  retry logic exists only once.
 */
#ifndef CARTWHEEL_MULTIPLEXER_H
#define CARTWHEEL_MULTIPLEXER_H

#include <poll.h>

#include "workers.h"

typedef struct multiplexer multiplexer_t;

typedef struct order {
    task_t task; /* internal; must be the first member */
    /* Set by the caller: */
    cw_call_t call;   /* a write needs a put_id; the time-out covers all tries */
    uint32_t ttl;     /* put: seconds until the value expires; 0: never */
    cw_bytes_t field; /* the field to access; empty: the key's own value */
    bool fields;      /* get: the reply has all fields */
    void (*done) (struct order *self);
    /* Set before `done` is called: */
    char why[512]; /* the error message; empty after CW_OK */
    /* Internal: */
    uint64_t began_ms;
    uint64_t sent_ms;
    uint32_t turn; /* of its place */
    size_t node;
    bool silent;   /* a try got no reply */
    bool doubtful; /* a try of this write has an unknown outcome */
} order_t;

multiplexer_t *multiplexer_new (const options_t *options, workers_t *workers);
void multiplexer_destroy (multiplexer_t **self_p);

/*  Starts a call. Its bytes must stay valid until `done`, which is never called from here. */
void multiplexer_start (multiplexer_t *self, order_t *order);

/*  Writes a poll item for each connection, MULTIPLEXER_NODES_COUNT at most, and returns their
 *  number. */
#define MULTIPLEXER_NODES_COUNT 256u
size_t multiplexer_poll (const multiplexer_t *self, struct pollfd *items);
/*  Handles the received replies and the time-outs. */
void multiplexer_work (multiplexer_t *self);

#endif
