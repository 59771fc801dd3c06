/*  queue.h - future actions in the order of virtual time: a binary heap (Williams 1964). The order
 *  of insertion breaks ties, so the result does not depend on the heap's layout.
 */
#ifndef CARTWHEEL_SIM_QUEUE_H
#define CARTWHEEL_SIM_QUEUE_H

#include "messages/message.h"

/*  A message or frame on its way to a mailbox or a client. It owns all that it points to. */
typedef struct {
    message_t *message; /* a message between two roles of one node, or NULL */
    bytes_t frame;      /* a frame between nodes, a client's request, or the reply to a client */
    bytes_t client;     /* the connection of a client's request or reply */
    role_id_t role;     /* the role to whose mailbox the letter goes */
    size_t sender;      /* the node that has sent the frame */
    uint64_t sent_us;   /* when the node sent the frame */
    uint32_t asked; /* the number of unanswered requests on the connection of a client's request */
} letter_t;

letter_t *letter_new (role_id_t role);
void letter_destroy (letter_t **self_p);

typedef enum {
    ACTION_ARRIVE,   /* `letter` reaches node `who`, if its process is `life` (0: any) */
    ACTION_SEGMENT,  /* wire `who` has sent a segment */
    ACTION_WAKE,     /* role `what` of node `who` takes a batch from its mailbox */
    ACTION_TICK,     /* the timer of role `what` of node `who` fires */
    ACTION_FLUSHED,  /* the flush of node `who` ends */
    ACTION_READ,     /* a read of node `who` ends */
    ACTION_BEAT,     /* the monitor of node `who` reports on the machine */
    ACTION_RESTART,  /* node `who` starts again */
    ACTION_CLIENT,   /* client `who` continues, if its generation is still `life` */
    ACTION_WORKLOAD, /* `workload` acts, and gives the other fields their meaning */
    ACTION_REPLY,    /* `letter` reaches its client */
    ACTION_DEADLINE, /* attempt `life` must have been answered */
    ACTION_PROOF,    /* the second process of a node must have ended */
    ACTION_RECONFIG, /* the operator continues command `who`, if its generation is still `life` */
    ACTION_WIPE,     /* node `who` loses its disk */
    ACTION_STUTTER,  /* the next pause of node `who` may be due (sick_node.h) */
    ACTION_FAULT     /* fault `what` strikes */
} action_kind_t;

typedef struct {
    uint64_t at_us;
    uint64_t sequence;
    action_kind_t kind;
    uint32_t who;
    uint32_t what;
    uint64_t life;
    letter_t *letter;
    const struct workload *workload;
} action_t;

typedef struct {
    action_t *items;
    size_t count;
    size_t capacity;
    uint64_t sequence;
} queue_t;

/*  Takes the letter of the action. */
void queue_push (queue_t *self, action_t action);
/*  Pops the next action; the caller owns its letter. Returns false if the queue is empty. */
bool queue_pop (queue_t *self, action_t *action);
void queue_clear (queue_t *self);

#endif
