/*  backlog.h - background requests and listings, which are handled after client requests (Dynamo
 *  6.5).
 *
 *  Anti-entropy, rebuild and handoff send bursts of requests that may take a millisecond each. In
 *  the order of arrival they would delay reads by tens of milliseconds. budget.h says how many
 *  of them the replica takes in one iteration of its loop.
 *
 *  A request that needs the disk keeps its place, and later ones pass it. Only purges in steps keep
 *  their order, since a late step could undo a newer one.
 */
#ifndef CARTWHEEL_BACKLOG_H
#define CARTWHEEL_BACKLOG_H

#include "messages/message.h"

/*  A handler's result, beside those of the store: the request has to be continued. */
enum { BACKLOG_AGAIN = 6 };

typedef struct {
    message_t *message; /* The request, which is owned. */
    uint64_t since_us;
    /* The id of the disk read that the task waits for, or 0 if it waits for none. */
    uint64_t read_id;
    unsigned tries; /* How many tries in a row have ended with STORE_COLD. */
    /* The finished part of the reply to a listing, a fetch or a purge. It is owned. */
    message_t *reply;
    /* How many records of a listing, or keys of a purge, were examined so far. */
    uint32_t examined;
    size_t bytes; /* The size of the keys and states that a fetch has collected so far. */
    /* The commit that the keys read so far await, as unflushed_end has returned it. */
    uint64_t read;
} task_t;

/*  Zeroed: empty. */
typedef struct {
    task_t items[LIMIT_BACKLOG_COUNT]; /* The waiting tasks, the oldest first. */
    size_t count;
    size_t bytes;      /* The size of all waiting requests. */
    uint64_t read_ids; /* The number of read ids that were given out so far. */
} backlog_t;

/*  Moves the message's content into the queue. If the queue is full, the result is false and the
 *  message is unchanged. */
bool backlog_put (backlog_t *self, message_t *message, uint64_t now_us);

/*  The oldest task that can be handled now, or NULL. Valid until the next backlog_remove. */
task_t *backlog_next (backlog_t *self, bool listings_rest);
/*  Whether the message is a step of a purge by age. */
bool backlog_is_aged (const message_t *message);
/*  Works as backlog_next, for such steps and for the search of purges. backlog_next leaves these
 *  out, so that no hint or repair waits behind them. */
task_t *backlog_next_aged (backlog_t *self);
/*  Returns when backlog_next will have a task, or UINT64_MAX if none is ready without a disk read.
 *  Listings pause until `listings_us`. */
uint64_t backlog_wake_us (backlog_t *self, uint64_t listings_us, uint64_t now_us);
void backlog_remove (backlog_t *self, task_t *task);

/*  Lets the task wait for a read. Returns that read's id. */
uint64_t backlog_suspend (backlog_t *self, task_t *task);
/*  Call it when the read with this id has ended. */
void backlog_resume (backlog_t *self, uint64_t read_id);

void backlog_clear (backlog_t *self);

/*  The size of a message: its frame, or the state of a local write, which has no frame. */
size_t backlog_bytes (const message_t *message);

#endif
