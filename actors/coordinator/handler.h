/*  handler.h - the state machine that runs an operation, and the rules in which it differs from the
 *  others.
 *
 *  An operation gets its handler once, from its request (handlers.h). That is the only choice
 *  between a plain and a conditional operation. The modules that both kinds share, such as fence.c
 *  and put_answer.c, follow the handler's rules, and know nothing of Paxos.
 */
#ifndef CARTWHEEL_HANDLER_H
#define CARTWHEEL_HANDLER_H

#include "operation.h"

typedef struct coordinator coordinator_t;

typedef step_t (handler_step_fn) (coordinator_t *self, operation_t *operation);

struct handler {
    handler_step_fn *begin; /* Is called when the node is ready for the operation (waiting.h). */
    handler_step_fn *tick;  /* Is called when an operation that has begun is due. */
    /* Takes a message with the operation's id. NULL: the handler gets no replies this way. */
    step_t (*reply) (coordinator_t *self, operation_t *operation, message_t *message);
    /* The only type of message that `reply` gets, or 0 if it gets all types. */
    message_type_t reply_type;

    /* Each of these may be NULL. */
    /* Takes a change of the ring or of the peers, in place of fence_follow. */
    void (*follow) (coordinator_t *self, operation_t *operation);
    /* Adjusts `need`, before each count of a write's acknowledgements. */
    void (*review_need) (const coordinator_t *self, operation_t *operation);
    /* These add fields to the reply to a get of `object`, and to that of a successful write. */
    void (*describe_read) (const coordinator_t *self, const operation_t *operation,
                           const object_t *object, get_reply_t *got);
    void (*describe_write) (coordinator_t *self, operation_t *operation, write_reply_t *written);
    /* Returns true if the operation waits for other requests of its key. */
    bool (*awaits_rival) (const operation_t *operation);
    /* Frees the handler's own state. */
    void (*clear) (operation_t *operation);

    /* The names of the fields that a client repeats if the outcome of a write is unknown. */
    const char *retry_fields;
    bool needs_majority; /* The quorum is a majority of the owners, whatever r and w are. */
    bool only_reads;     /* The operation is a get that sends no vote or write before its reply. */
    /* The operation waits for no rival, so its duration shows the replicas' load. */
    bool measures_load;
    /* The operation waits for a loaded owner, and leaves no hint for that owner if it fails. */
    bool spares_loaded;
    /* The replicas drop the operation's messages after the request's `until`. */
    bool ends_at_until;
};

#endif
