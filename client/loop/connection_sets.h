/*  connection_sets.h - separate connections for small, medium and large requests.
 *
 *  A connection delivers in order, so a small request would wait behind a large one. Each size
 *  therefore has a *set*: a client with its own links and dispatcher, which opens with its first
 *  request. The clients share the members, the unresponsive nodes, and the writes in doubt.
 *
 *  With the option `on_demand`, the first set takes requests of any size until two sizes meet. So a
 *  lone caller has only one.
 */
#ifndef CARTWHEEL_CLIENT_CONNECTION_SETS_H
#define CARTWHEEL_CLIENT_CONNECTION_SETS_H

#include "client/dispatch/dispatcher.h"

typedef enum { SET_SMALL, SET_MEDIUM, SET_LARGE, SETS_COUNT } set_size_t;

typedef struct {
    cw_client_t *client;      /* NULL: it was not needed yet */
    dispatcher_t *dispatcher; /* may be NULL even with a client */
    size_t first, count;      /* of its items in the last poll */
} connection_set_t;

/*  Set `client`, which is borrowed and becomes that of the first set, and `options`. */
typedef struct {
    cw_client_t *client;
    dispatcher_options_t options;
    connection_set_t sets[SETS_COUNT];
} connection_sets_t;

/*  Returns the size of a request that sends and expects so many bytes. It is medium if it counts as
 *  `bytes` of 4 KB or more. Reads are large from 16 KB on, and writes from 900 KB on. */
set_size_t connection_sets_size (uint64_t sent_bytes, uint64_t read_bytes, uint64_t bytes);
/*  Returns the dispatcher for requests of this size. */
dispatcher_t *connection_sets_open (connection_sets_t *self, set_size_t size);
/*  Destroys the dispatchers, and all clients but the first. The sets can open again. */
void connection_sets_close (connection_sets_t *self);

/*  These work like the functions of dispatcher.h, for all sets. */
size_t connection_sets_pending (const connection_sets_t *self);
size_t connection_sets_max_items (const connection_sets_t *self);
size_t connection_sets_poll (connection_sets_t *self, struct pollfd *items);
uint64_t connection_sets_due_ms (const connection_sets_t *self);
/*  Only the sets below `end` are corked. */
void connection_sets_cork (connection_sets_t *self, set_size_t end, bool corked);

/*  Wakes the sets of the last poll, with its items or NULL. `take` gets each job that has ended. */
typedef void connection_sets_take_fn (void *argument, dispatch_t *job,
                                      const dispatch_outcome_t *outcome);
void connection_sets_work (connection_sets_t *self, const struct pollfd *items,
                           connection_sets_take_fn *take, void *argument);

#endif
