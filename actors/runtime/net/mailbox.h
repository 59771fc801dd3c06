/*  mailbox.h - between two roles of a node: a batch of messages as pointers in one inproc frame.
 *
 *  An iteration's messages to one role go out together, because waking a thread (20 us) costs far
 *  more than a message (0.23 us). A frame owns its messages, and frees them if its socket is
 *  closed. The queue from one role to another is bounded in bytes and in frames. Control messages
 *  (control.h) pass both bounds. An inbox is a PULL socket that binds, an outbox a PUSH socket.
 */
#ifndef CARTWHEEL_MAILBOX_H
#define CARTWHEEL_MAILBOX_H

#include "messages/message.h"
#include "actors/runtime/system/log.h"

/*  The name of a node's inproc endpoints, which no other node of the process has. */
constexpr uint64_t PREFIX_BYTES = 32;
typedef struct {
    char text[PREFIX_BYTES];
} prefix_t;

prefix_t prefix_new (void);
/*  "inproc://PREFIX/NAME". */
typedef struct {
    char text[PREFIX_BYTES + 64];
} inproc_t;
inproc_t inproc_name (const prefix_t *prefix, const char *name);

/* ---- the receiver ---- */

typedef struct inbox inbox_t;

/*  Binds the mailbox of `role`. Never NULL: the name is the node's own. */
inbox_t *inbox_new (const prefix_t *prefix, role_id_t role);
/*  Frees the messages that were not taken. */
void inbox_destroy (inbox_t **self_p);
/*  The ZeroMQ socket, to be polled. */
void *inbox_handle (inbox_t *self);
/*  The next message of the current batch, which the caller then owns; NULL at its end. */
message_t *inbox_take (inbox_t *self);
/*  Frees the rest of the current batch, and takes the next one from the queue. False: none. */
bool inbox_receive (inbox_t *self);

/* ---- the sender ---- */

typedef struct outbox outbox_t;

outbox_t *outbox_new (const prefix_t *prefix, role_id_t role);
/*  Makes an outbox whose bound is scaled to the node's `memory_bytes` (core/memory_share.h). */
outbox_t *outbox_new_within (const prefix_t *prefix, role_id_t role, uint64_t memory_bytes);
void outbox_destroy (outbox_t **self_p);
/*  Takes the message into the open batch. If the queue is full, the message is dropped, unless it
 *  is a control message. Returns how many messages were lost. */
size_t outbox_add (outbox_t *self, message_t **message_p);
/*  Sends the open batch without waiting. Returns how many messages were lost to a closed inbox. */
size_t outbox_flush (outbox_t *self);

/*  Writes a line to the log, and through this outbox to the monitor stream. For threads that run no
 *  role. */
void outbox_log (outbox_t *self, const log_t *log, const char *who, level_t level,
                 const char *text);

#endif
