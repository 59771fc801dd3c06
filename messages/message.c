/*  message.c - messages between roles, and the frames that carry them between nodes. */
#include "message.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "memory.h"
#include "pack.h"

#define FRAME_FIELDS 9u
#define FRAME_ARRAY (0x90u | FRAME_FIELDS) /* MessagePack's array of 9 */

/*  Positions in the array of a frame. */
typedef enum {
    FRAME_FORMAT,
    FRAME_TYPE,
    FRAME_CLUSTER,
    FRAME_NODE,
    FRAME_NONCE,
    FRAME_CLOCK,
    FRAME_FROM,
    FRAME_TO,
    FRAME_RECORD /* the rest of the frame */
} frame_field_t;

#define ROLE(upper, lower) #lower,
static const char *const s_roles[] = {ROLES (ROLE)};
#undef ROLE

#define MESSAGE(record, shape) &record##_schema,
static const schema_t *const s_schemas[] = {MESSAGES (MESSAGE)};
#undef MESSAGE

const char *role_name (role_id_t role)
{
    return (unsigned) role < ROLE_COUNT ? s_roles[role] : "unknown";
}

const schema_t *message_schema (message_type_t type)
{
    assert ((unsigned) type < MESSAGE_COUNT);
    return s_schemas[type];
}

void *message_record (message_t *self)
{
    return &self->read; /* any member: they share one place */
}

/*  A message's size with only its own record of the union, because the largest is many times the
 *  usual size. */
static size_t s_size (message_type_t type)
{
    return offsetof (message_t, read) + message_schema (type)->size;
}

message_t *message_new (message_type_t type)
{
    message_t *self = memory_new (1, s_size (type));
    self->type = type;
    return self;
}

void message_destroy (message_t **self_p)
{
    message_t *self = *self_p;
    if (self == NULL)
        return;
    if (message_shared_slots (self).size > 0)
        self->snapshot.slots = (slot_list_t){0};
    message_schema (self->type)->free (message_record (self));
    bytes_clear (&self->frame);
    free (self);
    *self_p = NULL;
}

message_t *message_take (message_t *self)
{
    size_t size = s_size (self->type);
    message_t *taken = message_new (self->type);
    memcpy (taken, self, size);
    memset (self, 0, size);
    self->type = taken->type;
    self->from = taken->from;
    return taken;
}

bytes_t message_keep (message_t *self, bytes_t *run)
{
    return run->owner != NULL ? bytes_take (run) : bytes_share_part (self->frame, *run);
}

message_t *message_copy (const message_t *self)
{
    message_t *copy = message_new (self->type);
    copy->from = self->from;
    copy->origin = self->origin;
    codec_copy (message_schema (self->type), &self->read, message_record (copy));
    return copy;
}

bytes_t message_shared_slots (const message_t *self)
{
    bool shared =
        self->type == MESSAGE_snapshot && (void *) self->snapshot.slots.items == self->frame.data;
    return shared ? self->frame : (bytes_t){0};
}

message_t *message_share_slots (message_t *self)
{
    assert (self->type == MESSAGE_snapshot);
    slot_list_t slots = self->snapshot.slots;
    if (slots.count > 0 && self->frame.size == 0)
        self->frame = bytes_own_to_share (slots.items, slots.count * sizeof *slots.items);
    if (message_shared_slots (self).size == 0)
        return message_copy (self);
    self->snapshot.slots = (slot_list_t){0};
    message_t *copy = message_copy (self);
    copy->snapshot.slots = self->snapshot.slots = slots;
    copy->frame = bytes_share (self->frame);
    return copy;
}

int message_encode (const message_t *self, role_id_t to, buffer_t *buffer)
{
    size_t before = buffer->size;
    const uint64_t head[FRAME_RECORD] = {
        [FRAME_FORMAT] = MESSAGE_FORMAT,        [FRAME_TYPE] = self->type,
        [FRAME_CLUSTER] = self->origin.cluster, [FRAME_NODE] = self->from.node,
        [FRAME_NONCE] = self->origin.nonce,     [FRAME_CLOCK] = self->origin.clock_ms,
        [FRAME_FROM] = self->from.role,         [FRAME_TO] = to,
    };
    int rc = pack_array (buffer, FRAME_FIELDS);
    for (size_t i = 0; rc == 0 && i < FRAME_RECORD; i++)
        rc = pack_uint (buffer, head[i]);
    if (rc == 0)
        rc = codec_encode (message_schema (self->type), &self->read, buffer);
    if (rc != 0)
        buffer->size = before;
    return rc == 0 ? 0 : -1;
}

/*  Reads the unsigned integer at `*offset`, and advances; -1 for any other value. A msgpack-c tree
 *  of a large frame would cost too much just to read its head. */
static int s_read_number (bytes_t frame, size_t *offset, uint64_t *number)
{
    if (*offset >= frame.size)
        return -1;
    uint8_t type = frame.data[*offset];
    if (type <= 0x7f) {
        *number = type;
        *offset += 1;
        return 0;
    }
    size_t width = (size_t) 1 << (type & 3u);
    if (type < 0xcc || type > 0xcf || frame.size - *offset <= width)
        return -1;
    const uint8_t *digits = frame.data + *offset + 1;
    *number = width == 8 ? bytes_read_number (digits, 8) : bytes_read_number (digits, width);
    *offset += 1 + width;
    return 0;
}

static const char s_foreign[] = "a frame has the format of another version of Cartwheel";

/*  Reads the head of a frame, and sets `*offset` to its end. NULL, or the error. */
static const char *s_read_head (bytes_t frame, head_t *head, size_t *offset)
{
    uint64_t numbers[FRAME_RECORD];
    if (frame.size == 0 || frame.data[0] != FRAME_ARRAY)
        return "a frame is not an array of 9 values";
    size_t end = 1;
    for (size_t i = 0; i < FRAME_RECORD; i++)
        if (s_read_number (frame, &end, &numbers[i]) != 0)
            return "a field of a frame's head is not a number";
    *offset = end;
    if (numbers[FRAME_FORMAT] != MESSAGE_FORMAT)
        return s_foreign;
    if (numbers[FRAME_TYPE] >= MESSAGE_COUNT)
        return "the message type is unknown";
    if (numbers[FRAME_FROM] >= ROLE_COUNT || numbers[FRAME_TO] >= ROLE_COUNT)
        return "the role is unknown";
    *head = (head_t){
        .type = (message_type_t) numbers[FRAME_TYPE],
        .from = {.node = numbers[FRAME_NODE], .role = (role_id_t) numbers[FRAME_FROM]},
        .origin = {.cluster = numbers[FRAME_CLUSTER],
                   .nonce = numbers[FRAME_NONCE],
                   .clock_ms = numbers[FRAME_CLOCK]},
        .to = (role_id_t) numbers[FRAME_TO],
    };
    return NULL;
}

int message_peek (bytes_t frame, head_t *head, const char **why)
{
    size_t offset;
    const char *wrong = s_read_head (frame, head, &offset);
    if (wrong != NULL && why != NULL)
        *why = wrong;
    if (wrong == s_foreign)
        return MESSAGE_FOREIGN;
    return wrong == NULL ? 0 : -1;
}

message_t *message_decode (bytes_t *frame, role_id_t *to, const char **why)
{
    head_t head;
    size_t offset = 0;
    const char *wrong = s_read_head (*frame, &head, &offset); /* codec_decode checks the rest */
    if (wrong != NULL) {
        bytes_clear (frame);
        if (why != NULL)
            *why = wrong;
        return NULL;
    }
    message_t *self = message_new (head.type);
    self->from = head.from;
    self->origin = head.origin;
    self->frame = bytes_take (frame);
    bytes_clear (frame);
    *to = head.to;
    bytes_t record = bytes_view (self->frame.data + offset, self->frame.size - offset);
    if (codec_decode (message_schema (self->type), record, message_record (self), why) != 0)
        message_destroy (&self);
    return self;
}

/* ---- bypasses ---- */

message_t *message_wrap (const message_t *inner, uint64_t request, uint8_t slot, uint64_t owner)
{
    message_t *self = message_new (MESSAGE_bypass);
    self->bypass = (bypass_t){.request = request, .slot = slot, .owner = owner};
    buffer_t buffer;
    buffer_init (&buffer, LIMIT_PEER_FRAME_BYTES);
    /* All records begin at the same address in the union. */
    if (inner != NULL && codec_encode (message_schema (inner->type), &inner->read, &buffer) == 0) {
        self->bypass.type = (uint8_t) inner->type;
        self->bypass.body = buffer_take (&buffer);
    }
    buffer_clear (&buffer);
    return self;
}

message_t *message_unwrap (const bypass_t *bypass, message_type_t type)
{
    if (bypass->body.size == 0 || bypass->type != type)
        return NULL;
    message_t *view = message_new (type), *self = NULL;
    if (codec_decode (message_schema (type), bypass->body, message_record (view), NULL) == 0)
        self = message_copy (view);
    message_destroy (&view);
    return self;
}

uint64_t message_bypass_origin (const message_t *self)
{
    if (self->type == MESSAGE_replicate_reply && self->replicate_reply.bypass)
        return self->replicate_reply.coordinator;
    return self->type == MESSAGE_read_reply ? self->read_reply.coordinator : 0;
}
