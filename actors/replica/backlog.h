/*  backlog.h - background requests, which are handled after client requests (Dynamo 6.5).
 *
 *  Anti-entropy, rebuild and handoff send bursts of requests that may take a millisecond each. In
 *  the order of arrival they would delay reads by tens of milliseconds. The replica takes one from
 *  this queue each turn, and one more for each 64 other messages. So background work keeps its
 *  share in long turns too.
 */
#ifndef CARTWHEEL_BACKLOG_H
#define CARTWHEEL_BACKLOG_H

#include "messages/message.h"

/*  A queue in a ring: items[first], ... Zeroed: empty. */
typedef struct {
    message_t *items[LIMIT_BACKLOG_COUNT];
    size_t first;
    size_t count;
    size_t bytes; /* of all of them */
} backlog_t;

/*  Moves the message's content into the queue. If the queue is full, the result is false and the
 *  message is unchanged. */
bool backlog_put (backlog_t *self, message_t *message);

/*  The oldest message, which the caller owns, or NULL. */
message_t *backlog_take (backlog_t *self);

void backlog_clear (backlog_t *self);

/*  The size of a message: its frame, or the state of a local write, which has no frame. */
size_t backlog_bytes (const message_t *message);

#endif
