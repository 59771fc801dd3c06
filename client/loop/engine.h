/*  engine.h - what the driver of a loop (loop.h) does with the sets of connections. It knows no
 *  threads: the loop's lock `engine` guards it. */
#ifndef CARTWHEEL_CLIENT_ENGINE_H
#define CARTWHEEL_CLIENT_ENGINE_H

#include "beacon.h"
#include "client/transport/channel.h"
#include "key_order.h"

typedef struct {
    connection_sets_t sets;
    dispatch_group_t *started[SETS_COUNT]; /* the windows of started tasks; NULL: none yet */
    reply_sizes_t *sizes;                  /* NULL: no reply was large yet */
    loop_tasks_t ended;                    /* by their `stage`, until the caller takes them */
    key_order_t order;
    uint64_t woke_ms; /* when engine_work began; it is kept current only for `order` */
    bool is_aborting;
    struct pollfd *items;     /* of the sets */
    beacon_socket_t *sockets; /* those items that have a descriptor */
    struct pollfd *polled;    /* the same for poll, and then the bell */
    size_t room, items_count, sockets_count;
} engine_t;

void engine_init (engine_t *self, cw_client_t *client);
/*  Forgets all jobs without touching them, and closes the sets. engine_init may follow. */
void engine_clear (engine_t *self);

/*  When to call engine_work even without an event. A task that waits for its turn has a pending job
 *  before it. */
uint64_t engine_due_ms (const engine_t *self);
/*  Fills `sockets` with those that the pending jobs need. */
void engine_list (engine_t *self);
/*  Polls what engine_list has found, and empties the eventfd `bell`, which may be -1. Other threads
 *  may use the sets meanwhile, but start no job. */
void engine_poll (engine_t *self, int bell, uint64_t wait_ms);
/*  Returns the channel whose loan can replace a poll of this length, or NULL. */
channel_t *engine_lone_channel (const engine_t *self, uint64_t wait_ms);
/*  Takes the replies, by the last poll if it `has_polled`. Then starts and empties `tasks`. */
void engine_work (engine_t *self, bool has_polled, loop_tasks_t *tasks);
/*  Ends all jobs at once, also those of `tasks`, which it empties. */
void engine_abort (engine_t *self, loop_tasks_t *tasks);

#endif
