/*  multiplexer.h - the calls of a gateway's many clients, on client/dispatch/dispatcher.h.
 *
 *  Small, medium and large requests each have a set of connections (connection_sets.h). Each login
 *  has up to three more, until a few seconds after its last client has gone.
 *
 *  An order with PACE_SHEDS waits in a fair_queue.h, and ends as `overloaded` if that takes long.
 *  It then has PACE_BEGUN, so a further start counts there, and does not wait.
 */
#ifndef CARTWHEEL_MULTIPLEXER_H
#define CARTWHEEL_MULTIPLEXER_H

#include "client/loop/connection_sets.h"
#include "fair_queue.h"
#include "workers.h"

typedef struct multiplexer multiplexer_t;

typedef struct order {
    task_t task; /* for a worker thread; must be the first member */
    /* Set by the caller: */
    cw_call_t call;         /* a write needs a put_id; the time-out covers all tries */
    cw_call_options_t with; /* a get before a put ignores its options, and weighs its value */
    bool fields;            /* get: the reply has all fields, whatever `field` is */
    bool whole;             /* get: the reply has the key's state instead */
    const char *quorum;     /* as in a request; NULL: that of --quorum */
                            /* Sent as it is. Of `call`, only the op and the time-out count then. */
    const request_t *request;
    login_t *login;       /* held by the caller; NULL: use the gateway's own credentials */
    replace_t *replace;   /* as in dispatch_t; a get ignores it */
    dispatch_pace_t pace; /* For PACE_SHEDS, see the top of this file. */
    uint64_t read_bytes;  /* the expected size of a get's reply; an order with a pace needs none */
    bool before_write;    /* as in dispatch_t */
    bool may_merge;       /* as in dispatch_t */
    bool raw;             /* `request` has any op, and its reply is not decoded. */
    void (*done) (struct order *self);
    bool (*is_withdrawn) (const struct order *self); /* as in dispatch_t */
    uint32_t (*extension_ms) (struct order *self);   /* as in dispatch_t */
    /* Set before `done` is called: */
    char why[512]; /* the error message; empty after CW_OK */
    reason_t reason;
    /* With `request`, in place of call.result: as in dispatch_outcome_t. */
    data_request_t *decoded;
    bytes_t reply; /* with `request`; as in dispatch_outcome_t */
    /* Set by multiplexer_start: */
    dispatch_t job;
    fair_entry_t entry;
    uint64_t sent_ms;
} order_t;

/*  Sets `why` and `reason` of an order that a worker has carried out with this client. */
void multiplexer_keep_error (order_t *order, const cw_client_t *client);

/*  With `lazy`, the gateway's own credentials are not used until an order needs them. */
multiplexer_t *multiplexer_new (const options_t *options, bool lazy);
/*  Lets `reword` rewrite the `why` of each order before its `done`. */
typedef void multiplexer_reword_fn (cw_status_t status, char *why, size_t size);
void multiplexer_set_wording (multiplexer_t *self, multiplexer_reword_fn *reword);
/*  Waits briefly until a node has named the members, so that a gateway which has announced itself
 *  outlives that node. Call it before the first order. */
void multiplexer_learn (multiplexer_t *self);
void multiplexer_destroy (multiplexer_t **self_p);

/*  Starts a call. Its bytes must stay valid until `done`, which is never called from here. */
void multiplexer_start (multiplexer_t *self, order_t *order);
/*  Sends the further calls of a login to another node, as owners_leave_usual does. */
void multiplexer_move (multiplexer_t *self, const login_t *login);
/*  Returns true if no node answers at present, not even a ping (client/routing/health_check.h). It
 *  is false if all nodes refuse connections, because no wait helps then. */
bool multiplexer_is_silent (const multiplexer_t *self);

#define MULTIPLEXER_LOGIN_OWNERS_COUNT 16u /* max owners for a login, beside the given nodes */

/*  As in dispatcher.h. There are MULTIPLEXER_POLL_COUNT items at most. */
#define MULTIPLEXER_POLL_COUNT                      \
    (SETS_COUNT * (256u + DISPATCHER_OWNERS_COUNT + \
                   LOGINS_COUNT * (2 * LOGIN_NODES_COUNT + MULTIPLEXER_LOGIN_OWNERS_COUNT)))
size_t multiplexer_poll (multiplexer_t *self, struct pollfd *items);
/*  A number for an item's connection. While it stays the same and is not 0, so does the socket. */
uint64_t multiplexer_connection (const multiplexer_t *self, size_t item);
void multiplexer_cork (multiplexer_t *self, bool corked);
/*  The time until multiplexer_work is due, `max_ms` at most. `self` may be NULL. */
long multiplexer_wait_ms (const multiplexer_t *self, long max_ms);
/*  Calls `done` for the orders that have ended, after a poll of these items. */
void multiplexer_work (multiplexer_t *self, const struct pollfd *items);

#endif
