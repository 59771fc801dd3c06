/*  mailbox.c - see mailbox.h. */
#include "mailbox.h"

#include <inttypes.h>
#include <stdatomic.h>

#include "core/memory_share.h"
#include "messages/control.h"
#include "messages/memory.h"
#include "actors/runtime/system/tsan.h"
#include "actors/runtime/system/host.h"
#include "socket.h"

prefix_t prefix_new (void)
{
    uint64_t number;
    host_random (&number, sizeof number);
    prefix_t prefix;
    snprintf (prefix.text, sizeof prefix.text, "cartwheel-%016" PRIx64, number);
    return prefix;
}

inproc_t inproc_name (const prefix_t *prefix, const char *name)
{
    inproc_t endpoint;
    snprintf (endpoint.text, sizeof endpoint.text, "inproc://%s/%s", prefix->text, name);
    return endpoint;
}

/* ---- bytes in flight ---- */

#define LIGHT_SHARE 4u /* messages without values have a fourth more room than those with */

/*  Bytes between an outbox and its inbox. It lives until the outbox and its last batch are gone. */
typedef struct {
    atomic_uint_fast64_t bytes;
    atomic_uint_fast64_t users;
} load_t;

static load_t *s_load_new (void)
{
    load_t *load = memory_new (1, sizeof *load);
    atomic_init (&load->bytes, 0);
    atomic_init (&load->users, 1);
    return load;
}

static void s_load_leave (load_t *load)
{
    if (atomic_fetch_sub_explicit (&load->users, 1, memory_order_acq_rel) == 1)
        free (load);
}

static uint64_t s_copies_bytes (const key_state_list_t *copies)
{
    uint64_t bytes = 0;
    for (size_t i = 0; i < copies->count; i++)
        bytes += copies->items[i].state.size;
    return bytes;
}

static uint64_t s_hints_bytes (const hint_list_t *hints)
{
    uint64_t bytes = 0;
    for (size_t i = 0; i < hints->count; i++)
        bytes += hints->items[i].state.size;
    return bytes;
}

/*  Bytes of the values and states that a message carries. */
static uint64_t s_values_bytes (const message_t *message)
{
    if (message->frame.size > 0 && message->type != MESSAGE_snapshot)
        return message->frame.size; /* it has views into that */
    /* clang-format off */
    switch (message->type) {
    case MESSAGE_read_reply:      return message->read_reply.state.size;
    case MESSAGE_mint:            return message->mint.value.size + message->mint.found.size;
    case MESSAGE_mint_reply:      return message->mint_reply.state.size;
    case MESSAGE_replicate:       return message->replicate.state.size;
    case MESSAGE_replicate_reply: return message->replicate_reply.state.size;
    case MESSAGE_bypass:          return message->bypass.body.size;
    case MESSAGE_dry_mint:
        return message->dry_mint.mint.value.size + message->dry_mint.mint.found.size;
    case MESSAGE_scan_reply:      return message->scan_reply.keys.count * 2 * sizeof (key_name_t);
    case MESSAGE_leaves_reply:
        return message->leaves_reply.entries.count * sizeof (leaf_entry_t);
    case MESSAGE_fetch_reply:     return s_copies_bytes (&message->fetch_reply.copies);
    case MESSAGE_hint_page_reply: return s_hints_bytes (&message->hint_page_reply.hints);
    default:                      return 0; /* the protocols themselves bound those */
    }
    /* clang-format on */
}

/* ---- batch ---- */

typedef struct {
    size_t count;    /* messages that were added */
    size_t taken;    /* messages at the front that are no longer the batch's */
    size_t capacity; /* of items */
    uint64_t bytes;  /* of all of them; under way until the batch is freed */
    load_t *load;
    message_t *items[];
} batch_t;

#define BATCH_BYTES(capacity) (sizeof (batch_t) + (capacity) * sizeof (message_t *))
#define BATCH_FIRST_COUNT 8u

static batch_t *s_batch_new (load_t *load)
{
    batch_t *batch = memory_resize (NULL, BATCH_BYTES (BATCH_FIRST_COUNT), 1);
    *batch = (batch_t){.capacity = BATCH_FIRST_COUNT, .load = load};
    atomic_fetch_add_explicit (&load->users, 1, memory_order_relaxed);
    return batch;
}

static void s_batch_destroy (batch_t *batch)
{
    while (batch->taken < batch->count)
        message_destroy (&batch->items[batch->taken++]);
    atomic_fetch_sub_explicit (&batch->load->bytes, batch->bytes, memory_order_relaxed);
    s_load_leave (batch->load);
    free (batch);
}

/*  Called by libzmq, in the thread that releases the frame last. */
static void s_batch_free (void *data, void *hint)
{
    (void) hint;
    TSAN_TAKE (data);
    s_batch_destroy (data);
}

/* ---- inbox ---- */

constexpr uint64_t USUAL_MESSAGE_BYTES = 320;

struct inbox {
    void *socket;
    void *handle;
    zmq_msg_t frame; /* the current batch; empty before the first */
    batch_t *batch;  /* in `frame`, or NULL */
};

inbox_t *inbox_new (const prefix_t *prefix, role_id_t role)
{
    inbox_t *self = memory_new (1, sizeof *self);
    self->socket = socket_new (ZMQ_PULL);
    zsock_set_rcvhwm (self->socket, 0); /* s_has_room bounds the queue */
    self->handle = zsock_resolve (self->socket);
    inproc_t endpoint = inproc_name (prefix, role_name (role));
    int bound = zmq_bind (self->handle, endpoint.text);
    assert (bound == 0); /* one actor a role */
    (void) bound;
    zmq_msg_init (&self->frame);
    return self;
}

void inbox_destroy (inbox_t **self_p)
{
    inbox_t *self = *self_p;
    if (!self)
        return;
    zmq_msg_close (&self->frame);
    socket_close (&self->socket);
    free (self);
    *self_p = NULL;
}

void *inbox_handle (inbox_t *self)
{
    return self->handle;
}

message_t *inbox_take (inbox_t *self)
{
    batch_t *batch = self->batch;
    if (!batch || batch->taken == batch->count)
        return NULL;
    message_t *message = batch->items[batch->taken];
    batch->items[batch->taken++] = NULL;
    if (batch->taken < batch->count) /* another processor may have written it */
        memory_prefetch (batch->items[batch->taken], USUAL_MESSAGE_BYTES);
    return message;
}

bool inbox_receive (inbox_t *self)
{
    self->batch = NULL;
    int received = socket_receive (self->handle, &self->frame); /* closes the current frame first */
    if (received < 0) {
        zmq_msg_close (&self->frame);
        zmq_msg_init (&self->frame);
        return false;
    }
    assert (received == sizeof (batch_t)); /* only an outbox connects */
    self->batch = zmq_msg_data (&self->frame);
    TSAN_TAKE (self->batch);
    return true;
}

/* ---- outbox ---- */

struct outbox {
    void *socket;
    void *handle;
    load_t *load;
    uint64_t max_bytes;
    batch_t *batch; /* open; NULL when nothing was added */
};

outbox_t *outbox_new (const prefix_t *prefix, role_id_t role)
{
    return outbox_new_within (prefix, role, 0);
}

outbox_t *outbox_new_within (const prefix_t *prefix, role_id_t role, uint64_t memory_bytes)
{
    outbox_t *self = memory_new (1, sizeof *self);
    self->max_bytes = memory_share (memory_bytes, LIMIT_MAILBOX_BYTES);
    self->load = s_load_new ();
    self->socket = socket_new (ZMQ_PUSH);
    zsock_set_sndhwm (self->socket, 0);
    self->handle = zsock_resolve (self->socket);
    inproc_t endpoint = inproc_name (prefix, role_name (role));
    int connected = zmq_connect (self->handle, endpoint.text); /* also before it is bound */
    assert (connected == 0);
    (void) connected;
    return self;
}

void outbox_destroy (outbox_t **self_p)
{
    outbox_t *self = *self_p;
    if (!self)
        return;
    if (self->batch)
        s_batch_destroy (self->batch);
    s_load_leave (self->load);
    socket_close (&self->socket);
    free (self);
    *self_p = NULL;
}

/*  Whether a message with so many bytes of values has room. The last one may pass the bound. */
static bool s_has_room (const outbox_t *self, uint64_t values)
{
    uint64_t users = atomic_load_explicit (&self->load->users, memory_order_relaxed);
    uint64_t frames = users - 1 - (self->batch != NULL); /* without the outbox and its open batch */
    if (frames >= LIMIT_MAILBOX_FRAMES)
        return false;
    uint64_t bytes = atomic_load_explicit (&self->load->bytes, memory_order_relaxed);
    uint64_t max = self->max_bytes;
    return bytes < (values > 0 ? max : max + max / LIGHT_SHARE);
}

size_t outbox_add (outbox_t *self, message_t **message_p)
{
    uint64_t values = s_values_bytes (*message_p);
    if (!s_has_room (self, values) && !control_is (*message_p)) {
        message_destroy (message_p);
        return 1;
    }
    size_t lost = 0;
    if (self->batch && self->batch->count == LIMIT_BATCH_MESSAGES)
        lost = outbox_flush (self);
    if (!self->batch)
        self->batch = s_batch_new (self->load);
    batch_t *batch = self->batch;
    uint64_t bytes = values + sizeof (message_t);
    batch->bytes += bytes;
    atomic_fetch_add_explicit (&self->load->bytes, bytes, memory_order_relaxed);
    if (batch->count == batch->capacity) {
        batch->capacity *= 4;
        batch = self->batch = memory_resize (batch, BATCH_BYTES (batch->capacity), 1);
    }
    batch->items[batch->count++] = *message_p;
    *message_p = NULL;
    return lost;
}

size_t outbox_flush (outbox_t *self)
{
    batch_t *batch = self->batch;
    if (!batch)
        return 0;
    self->batch = NULL;
    size_t count = batch->count; /* after the send, the receiver owns the batch */
    zmq_msg_t frame;
    zmq_msg_init_data (&frame, batch, sizeof *batch, s_batch_free, NULL);
    TSAN_GIVE (batch);
    int sent;
    do
        sent = zmq_msg_send (&frame, self->handle, ZMQ_DONTWAIT);
    while (sent < 0 && errno == EINTR);
    if (sent >= 0)
        return 0;
    zmq_msg_close (&frame); /* frees the messages */
    return count;
}

void outbox_log (outbox_t *self, const log_t *log, const char *who, level_t level, const char *text)
{
    log_write (log, who, level, text);
    bytes_t event = log_event (log, level, text);
    if (event.size == 0)
        return;
    message_t *message = message_new (MESSAGE_publish);
    message->from.role = ROLE_MONITOR; /* the thread is no role; a notice has no reply */
    message->publish.topic = bytes_text ("log");
    message->publish.event = event;
    outbox_add (self, &message);
    outbox_flush (self);
}
