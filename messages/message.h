/*  message.h - a message between roles: an owned pointer inside a node, a frame between nodes.
 *
 *  A frame is a MessagePack array: [format, number of the message, cluster, sending node, nonce of
 *  its process, its clock in ms, sending role, receiving role, record]. The head identifies the
 *  sender, so the receiver can refuse a frame before it decodes the record.
 */
/* clang-format off */
#ifndef CARTWHEEL_MESSAGE_H
#define CARTWHEEL_MESSAGE_H

#include "codec.h"

/*  The roles and helpers of a node; the number travels between nodes. */
#define ROLES(ROLE)                 \
    ROLE (COORDINATOR, coordinator) \
    ROLE (REPLICA, replica)         \
    ROLE (GOSSIP, gossip)           \
    ROLE (HANDOFF, handoff)         \
    ROLE (ANTIENTROPY, antientropy) \
    ROLE (SYNCER, syncer)           \
    ROLE (MONITOR, monitor)         \
    ROLE (CHECKPOINTER, checkpointer)

#define ROLE(upper, lower) ROLE_##upper,
typedef enum { ROLES (ROLE) ROLE_COUNT } role_id_t;
#undef ROLE

const char *role_name (role_id_t role);

/*  Where a message goes to or comes from: a role of a node. */
typedef struct {
    uint64_t node; /* member_t.node; 0: this node */
    role_id_t role;
} address_t;

#define MESSAGE(record, shape) MESSAGE_##record,
typedef enum { MESSAGES (MESSAGE) MESSAGE_COUNT } message_type_t;
#undef MESSAGE

#define MESSAGE_FORMAT 2

/*  The sender, as the head of its frame names it. All 0 for a message of this node. */
typedef struct {
    uint64_t cluster;  /* 0: in none yet */
    uint64_t nonce;    /* random, drawn when the process started */
    uint64_t clock_ms; /* of its own clock, which only rises (event_t.now_us) */
} origin_t;

typedef struct {
    message_type_t type;
    address_t from;
    origin_t origin;
    /* Owned. The fields of a message from another node are views into it, as are shared slots. */
    bytes_t frame;
    union {
#define MESSAGE(record, shape) record##_t record;
        MESSAGES (MESSAGE)
#undef MESSAGE
    };
} message_t;

/*  An empty message of that type, which the caller owns. The message owns the content of its
 *  fields. */
message_t *message_new (message_type_t type);
void message_destroy (message_t **self_p);

/*  Moves the message's head and content into a new one, which the caller owns. The old one is then
 *  empty. */
message_t *message_take (message_t *self);

/*  Moves a run out of the record, so that it outlives the message. A run in a large frame is not
 *  copied, but keeps the whole frame in memory. */
bytes_t message_keep (message_t *self, bytes_t *run);

/*  The schema of a message's record. */
const schema_t *message_schema (message_type_t type);

/*  The message's record inside the union. */
void *message_record (message_t *self);

/*  A deep copy with the same sender. */
message_t *message_copy (const message_t *self);

/*  A copy of a MESSAGE_snapshot that shares the items of `slots` with it. Those are read-only from
 *  then on, and belong to `frame`: only message_destroy may free the record. */
message_t *message_share_slots (message_t *self);
/*  A view with the ownership of those shared items, for bytes_share; empty if there are none. */
bytes_t message_shared_slots (const message_t *self);

/*  Returns a new MESSAGE_bypass with the record of `inner`, or without one if that is NULL. */
message_t *message_wrap (const message_t *inner, uint64_t request, uint8_t slot, uint64_t owner);
/*  Returns a new message with the record in the bypass, or NULL unless that is of this type. */
message_t *message_unwrap (const bypass_t *bypass, message_type_t type);
/*  Returns the node whose bypass a read_reply or replicate_reply answers; otherwise 0. */
uint64_t message_bypass_origin (const message_t *self);

/*  The head of a frame. */
typedef struct {
    message_type_t type;
    address_t from;
    origin_t origin;
    role_id_t to;
} head_t;

/*  Reads only the head of a frame. 0, or -1 with a constant sentence in `why`. MESSAGE_FOREIGN,
 *  also with a sentence: the frame has another version's format. */
enum { MESSAGE_FOREIGN = -2 };
[[nodiscard]] int message_peek (bytes_t frame, head_t *head, const char **why);

/*  Appends the message's frame, from `self->from` to role `to`. 0, or -1 if the buffer's maximum
 *  would be exceeded. */
[[nodiscard]] int message_encode (const message_t *self, role_id_t to, buffer_t *buffer);

/*  Decodes a frame, and gives the receiving role in `to`. Takes the frame in every case. NULL
 *  unless it is complete and well-formed; `why` then points to a constant sentence. */
message_t *message_decode (bytes_t *frame, role_id_t *to, const char **why);

/*  Returns true if the entry names one exact state, so that a purge by age can take it. */
static inline bool purge_entry_goes_by_age (const purge_entry_t *entry)
{
    return entry->aim != PURGE_FOLDS && entry->idle.count == 0;
}

#endif
