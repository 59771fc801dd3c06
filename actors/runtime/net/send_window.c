/*  send_window.c - see send_window.h. */
#include "send_window.h"

#include <stdatomic.h>
#include <string.h>

#include "messages/limits.h"
#include "messages/memory.h"
#include "actors/runtime/system/tsan.h"
#include "messages/minmax.h"
#include "socket.h"

#define SHARE 4u       /* one connection may hold a fourth of what is free */
#define SMALL_SHARE 4u /* a small frame has a fourth more room */
/* What ZeroMQ, the parcel and malloc need beside a frame's bytes. */
constexpr uint64_t OVERHEAD_BYTES = 256;

struct send_window {
    send_window_t *whole; /* NULL: this is one */
    uint64_t max;
    atomic_uint_fast64_t held;
    atomic_uint_fast64_t users; /* its owner, its frames, and for a whole its windows */
};

/*  A frame that is out. */
typedef struct {
    send_window_t *window;
    uint64_t counted;
    bytes_t own;    /* the frame, if it was given to us */
    uint8_t copy[]; /* the frame, if `own` is empty */
} sent_frame_t;

/* ---- life ---- */

send_window_t *send_window_new (send_window_t *whole, uint64_t max)
{
    send_window_t *self = memory_new (1, sizeof *self);
    self->whole = whole;
    self->max = max;
    atomic_init (&self->held, 0);
    atomic_init (&self->users, 1);
    if (whole)
        atomic_fetch_add_explicit (&whole->users, 1, memory_order_relaxed);
    return self;
}

/*  The last user frees the window, in any thread. */
static void s_leave (send_window_t *self)
{
    while (self && atomic_fetch_sub_explicit (&self->users, 1, memory_order_acq_rel) == 1) {
        send_window_t *whole = self->whole;
        free (self);
        self = whole;
    }
}

void send_window_destroy (send_window_t **self_p)
{
    s_leave (*self_p);
    *self_p = NULL;
}

/* ---- bytes in flight ---- */

uint64_t send_window_held (const send_window_t *self)
{
    return atomic_load_explicit (&self->held, memory_order_relaxed);
}

static void s_count (send_window_t *self, uint64_t bytes)
{
    for (; self; self = self->whole)
        atomic_fetch_add_explicit (&self->held, bytes, memory_order_relaxed);
}

static void s_discount (send_window_t *self, uint64_t bytes)
{
    for (; self; self = self->whole)
        atomic_fetch_sub_explicit (&self->held, bytes, memory_order_relaxed);
}

/*  The current bound of this window. */
static uint64_t s_bound (const send_window_t *self)
{
    if (!self->whole)
        return self->max;
    uint64_t held = send_window_held (self->whole);
    uint64_t share = held < self->whole->max ? (self->whole->max - held) / SHARE : 0;
    return MIN_OF (share, self->max);
}

bool send_window_has_room (const send_window_t *self, size_t size)
{
    uint64_t bound = s_bound (self);
    if (size <= LIMIT_SMALL_REPLY_BYTES)
        bound += self->max / SMALL_SHARE;
    return send_window_held (self) < bound;
}

bool send_window_crowded (const send_window_t *self)
{
    return send_window_held (self) > s_bound (self) / 2;
}

/* ---- frames ---- */

/*  Called by libzmq, in the thread that releases the frame last. */
static void s_free (void *data, void *hint)
{
    (void) data;
    sent_frame_t *sent = hint;
    TSAN_TAKE (sent);
    send_window_t *window = sent->window;
    s_discount (window, sent->counted);
    bytes_clear (&sent->own);
    free (sent);
    s_leave (window);
}

static sent_frame_t *s_parcel (send_window_t *self, size_t size, size_t copied)
{
    sent_frame_t *sent = memory_resize (NULL, sizeof *sent + copied, 1);
    sent->window = self;
    sent->counted = size + OVERHEAD_BYTES;
    sent->own = bytes_view (NULL, 0);
    atomic_fetch_add_explicit (&self->users, 1, memory_order_relaxed);
    s_count (self, sent->counted);
    return sent;
}

static int s_send (void *handle, sent_frame_t *sent, void *data, size_t size)
{
    zmq_msg_t frame;
    TSAN_GIVE (sent);
    zmq_msg_init_data (&frame, data, size, s_free, sent);
    return socket_send_frame (handle, &frame, false);
}

int send_window_send (send_window_t *self, void *handle, bytes_t frame)
{
    return send_window_send_joined (self, handle, bytes_view (NULL, 0), frame);
}

int send_window_send_joined (send_window_t *self, void *handle, bytes_t head, bytes_t tail)
{
    size_t size = head.size + tail.size;
    sent_frame_t *sent = s_parcel (self, size, size);
    if (head.size > 0)
        memcpy (sent->copy, head.data, head.size);
    if (tail.size > 0)
        memcpy (sent->copy + head.size, tail.data, tail.size);
    return s_send (handle, sent, sent->copy, size);
}

int send_window_send_own (send_window_t *self, void *handle, bytes_t *frame)
{
    sent_frame_t *sent = s_parcel (self, frame->size, 0);
    sent->own = bytes_take (frame);
    bytes_clear (frame);
    return s_send (handle, sent, sent->own.data, sent->own.size);
}
