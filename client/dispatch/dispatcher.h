/*  dispatcher.h - sends all requests of the library, the commands and the gateways.
 *
 *  The dispatcher follows docs/reference/failover.md for each request: it chooses the node, gives
 *  each try an id and time limits, retries, and decides when a write is `unknown`. Only
 *  dispatcher_wait blocks, so any event loop can drive it. That of the library is loop.h.
 *
 *      count = dispatcher_poll (self, items);
 *      poll (items, count, the time until dispatcher_due_ms (self));
 *      dispatcher_wake (self, items);
 *      while ((job = dispatcher_next (self, &outcome)))
 *          ...
 *
 *  dispatcher_start and dispatcher_next may change the descriptors and the due time. A new socket
 *  can have the number of the old one, so a loop on epoll registers the items anew.
 */
#ifndef CARTWHEEL_CLIENT_DISPATCHER_H
#define CARTWHEEL_CLIENT_DISPATCHER_H

#include <poll.h>

#include "dispatch.h"

#define DISPATCHER_OWNERS_COUNT 128u /* the largest value of the option `owners` */

typedef struct dispatcher dispatcher_t;
typedef struct dispatch_group dispatch_group_t;
struct channel;

/*  Builds a job's request, without `id`, `timeout` and `until`. It is called several times, and
 *  must give the same put_id each time. `call.schema` is NULL if the reply is not to be decoded.
 *  Each write needs a put_id, except `add` and `restore`. If an add, or a `write` with one, has no
 *  ticket, the dispatcher provides it. */
typedef void dispatcher_prepare_fn (void *argument, dispatch_t *job, data_request_t *prepared);

/*  The options of a dispatcher, and of its own *group*: the jobs that share a window. */
typedef struct {
    dispatcher_prepare_fn *prepare;
    void *argument;
    /* If all nodes refuse a request, it is repeated until its deadline instead of failing. */
    bool persists;
    /* A batch has few jobs in flight at a time, and fewer under overload. No deadline passes until
     * the client's time-out has passed since the last job began or was completed by a node. */
    bool batch;
    /* Requests go to owners (owners.h), and share bundles while the dispatcher is corked. */
    bool bulk;
    /* The likely size of a read's reply. With 0, few reads are in flight until some have ended. */
    size_t answer_bytes;
    /* The rest is for the whole dispatcher. With `connections`, the client gets at least so many
     * links, dealt out to its nodes, and all are kept connected. */
    size_t connections;
    size_t owners; /* the max number of links to owners, beside the given links */
    /* It needs no poll while no job is pending, and connects only for its jobs. */
    bool on_demand;
} dispatcher_options_t;

/*  How a job ended. All of it is valid until the next dispatcher_next or dispatcher_wake. */
typedef struct {
    cw_status_t status;
    reason_t reason;
    const char *message; /* empty after CW_OK and CW_NOT_FOUND */
    bytes_t reply;       /* the reply that ended the job, a well-formed map; else empty */
    bytes_t context;     /* of that reply, if it has one */
    /* With a schema, after CW_OK and CW_NOT_FOUND: pass it to data_conclude before all else. */
    data_request_t *decoded;
    uint32_t rest_ms; /* after CW_OVERLOADED, as retry_rest_ms */
    const char *node; /* the endpoint of the last try */
} dispatch_outcome_t;

/*  Borrows the client, which makes no other calls meanwhile. */
dispatcher_t *dispatcher_new (cw_client_t *client, const dispatcher_options_t *options);
/*  Pending jobs are forgotten, and not touched. */
void dispatcher_destroy (dispatcher_t **self_p);
/*  Returns a further group, whose jobs are in one dispatcher at a time. The caller frees it. */
dispatch_group_t *dispatcher_new_group (const dispatcher_options_t *options);

/*  Starts a job, and sends it at once if possible. */
void dispatcher_start (dispatcher_t *self, dispatch_t *job);
/*  While it is corked, the requests to a node share system calls. Uncork it before the poll. */
void dispatcher_cork (dispatcher_t *self, bool corked);
/*  The number of jobs that dispatcher_next has yet to return. */
size_t dispatcher_pending (const dispatcher_t *self);
/*  Sends nothing more. Only writes in flight are still awaited, since a node may carry them out. */
void dispatcher_stop (dispatcher_t *self);
/*  Works like dispatcher_stop, but awaits nothing. */
void dispatcher_abort (dispatcher_t *self);

/*  Returns the largest number that dispatcher_poll may return; with `on_demand`, for now. */
size_t dispatcher_max_items (const dispatcher_t *self);
/*  Writes a poll item for each link, the given ones first, and returns their number. */
size_t dispatcher_poll (const dispatcher_t *self, struct pollfd *items);
/*  When to call dispatcher_wake even without an event; UINT64_MAX: never. */
uint64_t dispatcher_due_ms (const dispatcher_t *self);
/*  Returns the connection of the only job's only try, or NULL. A wait for it can replace a poll. */
struct channel *dispatcher_lone_channel (const dispatcher_t *self);
/*  Takes the `revents` of the items of dispatcher_poll, or NULL without a poll. */
void dispatcher_wake (dispatcher_t *self, const struct pollfd *items);
/*  Polls and wakes, for a caller without other descriptors. Waits until `until_us` at most. */
void dispatcher_wait (dispatcher_t *self, uint64_t until_us);
/*  Returns a job that has ended, or NULL if there is nothing to do until dispatcher_wake. */
dispatch_t *dispatcher_next (dispatcher_t *self, dispatch_outcome_t *outcome);

#endif
