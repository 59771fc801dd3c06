/*  commit_queue.h - replies that wait for the commit of their batch, and then perhaps for its
 *  flush.
 *
 *  One flush serves many writes (group commit). A reply is queued with its batch and gets the
 *  commit's number. It leaves when that commit is as durable as `store/durability` requires.
 */
#ifndef CARTWHEEL_COMMIT_QUEUE_H
#define CARTWHEEL_COMMIT_QUEUE_H

#include "messages/message.h"

#define COMMIT_QUEUE_NOT_COMMITTED UINT64_MAX

typedef struct {
    /* The number of the reply's commit, or COMMIT_QUEUE_NOT_COMMITTED before that commit. */
    uint64_t sequence;
    uint64_t committed_us;
    address_t to;
    message_t *message;
} queued_reply_t;

/*  Zeroed: empty. */
typedef struct {
    queued_reply_t *items; /* a queue: items[first .. first + count) */
    size_t first;
    size_t count;
    size_t capacity;
} commit_queue_t;

/*  Queues a reply that is not committed yet. Takes the message. If the queue has
 *  LIMIT_QUEUED_REPLIES_COUNT replies, as with a stalled disk, the reply is dropped unless `kept`.
 *  The request is then repeated. */
void commit_queue_add (commit_queue_t *self, address_t to, message_t **message_p, bool kept);

/*  The oldest reply, or NULL. */
const queued_reply_t *commit_queue_first (const commit_queue_t *self);

/*  Removes the oldest reply; the caller owns its message. The queue must not be empty. */
queued_reply_t commit_queue_take (commit_queue_t *self);

/*  The replies queued since the last commit belong to commit `sequence`. */
void commit_queue_commit (commit_queue_t *self, uint64_t sequence, uint64_t now_us);

/*  The commits up to `sequence` are on disk. Each reply to a coordinator that has waited longer
 *  than `long_us` for that gets the time in its `flush_us`. */
void commit_queue_note_flush (commit_queue_t *self, uint64_t sequence, uint64_t now_us,
                              uint64_t long_us);

void commit_queue_clear (commit_queue_t *self);

#endif
