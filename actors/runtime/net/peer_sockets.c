/*  peer_sockets.c - see peer_sockets.h. */
#include "peer_sockets.h"

#include "cut_connections.h"
#include "messages/certificate.h"
#include "messages/endpoint.h"
#include "messages/key_list.h"
#include "messages/limits.h"
#include "messages/memory.h"
#include "actors/runtime/system/host.h"
#include "messages/minmax.h"
#include "fragments.h"
#include "poll.h"

static_assert (LIMIT_IDLE_REQUESTS_US > LIMIT_TIMEOUT_MS * 1000,
               "no connection closes while a request waits for its answer");

constexpr uint64_t RECONNECT_MS = 100;
constexpr uint64_t RECONNECT_MS_MAX = 1'000;
/* The kernel would try a machine without power for two minutes. */
constexpr uint64_t CONNECT_MS = 2'000;
constexpr uint64_t WAIT_US = 1'000'000;      /* for the first connection */
constexpr uint64_t WAIT_BYTES = 1024 * 1024; /* of the one frame that waits by default */
constexpr uint64_t IDLE_US = 60'000'000;
constexpr uint64_t LOOK_US = 5'000;         /* until a name without an address is looked up again */
constexpr uint64_t LOOK_US_MAX = 1'000'000; /* that pause doubles each time, up to this */
/* The time between two checks whether a name's address has changed. */
constexpr uint64_t FOLLOW_US = 10'000'000;
constexpr uint64_t REST_US = 1'000'000; /* the pause after all keys have failed */
/* A socket without a connection is replaced after this time. */
constexpr uint64_t RENEW_US = 5'000'000;
/* RENEW_US of the first pass over several addresses */
constexpr uint64_t ADDRESS_TIMEOUT_US = 1'000'000;
#define TRIED_EVENTS                                                        \
    (ZMQ_EVENT_HANDSHAKE_SUCCEEDED | ZMQ_EVENT_HANDSHAKE_FAILED_NO_DETAIL | \
     ZMQ_EVENT_HANDSHAKE_FAILED_PROTOCOL | ZMQ_EVENT_HANDSHAKE_FAILED_AUTH)

typedef struct {
    bytes_t frame;
    uint64_t since_us;
} waiting_t;

struct peer_socket {
    peer_sockets_t *dealers;
    bytes_t endpoint;
    endpoint_t place; /* the same, parsed */
    /* The host name's address in use; empty: none is known. */
    char address[RESOLVER_ADDRESS_BYTES];
    size_t address_index;         /* which of the name's addresses `address` is */
    uint64_t resolver_generation; /* at the last look-up of the name */
    uint64_t follow_us;           /* the time of the next look-up */
    bytes_t key;                  /* with CURVE, of the node there, as far as it is known */
    const curve_t *curve;         /* the keys with which this node connects */
    void *socket;                 /* NULL: all keys have failed, or no address is known */
    void *watch;           /* tells how the handshake went, while keys are tried; else NULL */
    size_t tried;          /* keys that were wrong, `key` among them if there is one */
    uint64_t renew_us;     /* the earliest time to replace the socket, or to try the keys again */
    bool worked;           /* a frame found a connection since the socket was opened */
    send_window_t *window; /* what is out to it */
    uint64_t number;       /* of the last frame */
    bool kept;
    bool was_connected;
    bool used;          /* something was sent since peer_sockets_note_used */
    bool sent;          /* a frame came since the last peer_sockets_suspend */
    bool suspended;     /* it has no socket until the next frame */
    uint64_t used_us;   /* of the last peer_sockets_get, or of the last frame that was noted */
    waiting_t *waiting; /* for the first connection, the oldest first */
    size_t waiting_count;
};

struct peer_sockets {
    peer_sockets_options_t options;
    peer_socket_t **items;
    size_t count;
    size_t capacity;
    size_t queue_frames;  /* that may wait for one connection */
    size_t waiting_bytes; /* for all connections */
    bool changed;
    public_key_list_t keys; /* of all nodes */
    const curve_t *next;    /* the new keys during a change of the secret; else NULL */
    uint64_t look_us;       /* the next look-up of names without an address */
    uint64_t pause_us;      /* between two such look-ups */
};

/* ---- life ---- */

peer_sockets_t *peer_sockets_new (peer_sockets_options_t options)
{
    peer_sockets_t *self = memory_new (1, sizeof *self);
    self->options = options;
    self->queue_frames = 1;
    self->changed = true;
    self->look_us = UINT64_MAX;
    return self;
}

static void s_disconnect (peer_socket_t *self)
{
    socket_unwatch (self->socket, &self->watch);
    socket_close (&self->socket);
    self->dealers->changed = true;
}

/*  Removes the oldest waiting frame; the caller owns it. */
static waiting_t s_take_waiting (peer_socket_t *self)
{
    waiting_t oldest = self->waiting[0];
    memmove (self->waiting, self->waiting + 1, --self->waiting_count * sizeof *self->waiting);
    self->dealers->waiting_bytes -= oldest.frame.size;
    self->dealers->changed |= self->waiting_count == 0;
    return oldest;
}

/*  Drops all waiting frames that came before `before_us`, and the oldest beyond `max`. */
static void s_drop_waiting (peer_socket_t *self, uint64_t before_us, size_t max)
{
    while (self->waiting_count > max ||
           (self->waiting_count > 0 && self->waiting[0].since_us < before_us)) {
        waiting_t oldest = s_take_waiting (self);
        bytes_clear (&oldest.frame);
    }
}

static void s_clear_waiting (peer_socket_t *self)
{
    s_drop_waiting (self, 0, 0);
    free (self->waiting);
    self->waiting = NULL;
}

static void s_close (peer_sockets_t *self, size_t i)
{
    peer_socket_t *dealer = self->items[i];
    s_disconnect (dealer);
    send_window_destroy (&dealer->window);
    bytes_clear (&dealer->endpoint);
    bytes_clear (&dealer->key);
    s_clear_waiting (dealer);
    free (dealer);
    self->items[i] = self->items[--self->count];
}

static void s_clear_keys (public_key_list_t *keys)
{
    for (size_t i = 0; i < keys->count; i++)
        bytes_clear (&keys->items[i].key);
    free (keys->items);
}

void peer_sockets_destroy (peer_sockets_t **self_p)
{
    peer_sockets_t *self = *self_p;
    if (!self)
        return;
    while (self->count > 0)
        s_close (self, self->count - 1);
    s_clear_keys (&self->keys);
    free (self->items);
    free (self);
    *self_p = NULL;
}

/*  Writes the endpoint to connect to, with the current address in place of a host name. False if no
 *  address is known. */
static bool s_locate (peer_socket_t *self, char target[ENDPOINT_TEXT_BYTES])
{
    const endpoint_t *place = &self->place;
    const char *host = place->host;
    size_t count = 1;
    if (place->kind == HOST_NAME) {
        resolver_t *resolver = self->dealers->options.resolver;
        self->resolver_generation = resolver_generation (resolver);
        count = resolver_find (resolver, host, self->address_index, self->address);
        host = self->address;
    }
    endpoint_write (target, bytes_text (host), place->port);
    uint64_t timeout_us =
        count > 1 ? ADDRESS_TIMEOUT_US * (1 + self->address_index / count) : RENEW_US;
    self->renew_us = host_now_us () + MIN_OF (timeout_us, RENEW_US);
    return count > 0;
}

/*  Schedules the next look-up of names without an address. */
static void s_look_later (peer_sockets_t *self)
{
    self->look_us = host_now_us () + self->pause_us;
}

/*  Opens the socket and starts to connect. After a failure, `socket` is NULL. */
static void s_connect (peer_socket_t *self, bytes_t key)
{
    const peer_sockets_options_t *options = &self->dealers->options;
    char target[ENDPOINT_TEXT_BYTES];
    self->worked = false;
    if (!s_locate (self, target)) {
        s_look_later (self->dealers);
        return;
    }
    void *socket = socket_try (self->curve, ZMQ_DEALER);
    self->socket = socket;
    self->dealers->changed = true;
    if (!socket)
        return;
    socket_limit (socket, self->curve, options->message_bytes, options->frames);
    cut_connections_mark (socket);
    zsock_set_immediate (socket, 1); /* no queue for a peer that is not there */
    zsock_set_connect_timeout (socket, CONNECT_MS);
    zsock_set_reconnect_ivl (socket, RECONNECT_MS);
    zsock_set_reconnect_ivl_max (socket, RECONNECT_MS_MAX);
    zsock_set_ipv6 (socket, strchr (target, '[') != NULL);
    socket_draw_id (socket);
    if (self->curve)
        socket_expect (socket, self->curve, key.data, key.size);
    if (options->tries_keys || self->dealers->next)
        self->watch = socket_watch (socket, self->curve, TRIED_EVENTS);
    if (zmq_connect (zsock_resolve (socket), target) != 0)
        s_disconnect (self);
}

/* ---- trying keys and addresses ---- */

/*  Returns true if the list has the key, which may be bytes or text. */
static bool s_lists (const public_key_list_t *keys, bytes_t key)
{
    char text[CERTIFICATE_KEY_CHARS + 1];
    if (key.size != LIMIT_PUBLIC_KEY_BYTES)
        return key_list_has (keys, key);
    certificate_encode (key.data, text);
    return key_list_has (keys, bytes_text (text));
}

/*  The key to try next; empty when all were. */
static bytes_t s_candidate (const peer_socket_t *self)
{
    const public_key_list_t *keys = &self->dealers->keys;
    size_t known = self->key.size > 0 && s_lists (keys, self->key);
    size_t index = self->dealers->next ? self->tried / 2 : self->tried;
    if (self->curve && self->curve->shared)
        return bytes_view (self->curve->public_key,
                           index <= keys->count ? LIMIT_PUBLIC_KEY_BYTES : 0);
    if (index < known)
        return bytes_lend (self->key);
    return index - known < keys->count ? bytes_lend (keys->items[index - known].key)
                                       : bytes_view (NULL, 0);
}

/*  During a change of the secret, the new keys and the former ones alternate. */
static void s_try (peer_socket_t *self)
{
    const curve_t *next = self->dealers->next;
    self->curve = !next ? self->dealers->options.curve : self->tried % 2 ? next->former : next;
    bytes_t key = s_candidate (self);
    if (!self->curve || key.size > 0)
        s_connect (self, key);
    if (!self->socket)
        self->renew_us = host_now_us () + REST_US;
}

/*  A new socket, and all keys from the first one on. */
static void s_reopen (peer_socket_t *self)
{
    s_disconnect (self);
    self->tried = 0;
    s_try (self);
}

/*  Returns the socket's ZMQ_EVENTS. The next poll has to read them again (poll.h). */
static int s_events (peer_socket_t *self)
{
    int events = 0;
    size_t size = sizeof events;
    zmq_getsockopt (zsock_resolve (self->socket), ZMQ_EVENTS, &events, &size);
    self->used = true;
    return events;
}

/*  Whether there is no connection, and no frame in flight in either direction. Otherwise the queue
 *  is only full. */
static bool s_is_stranded (peer_socket_t *self)
{
    return s_events (self) == 0 && send_window_held (self->window) == 0;
}

/*  Called if a frame found no connection. Replaces the socket when that is due, and takes the next
 *  address if this one never worked. libzmq reconnects after most failures, but not after a
 *  protocol error. A node with the wrong CURVE setting causes such an error. */
static void s_renew (peer_socket_t *self)
{
    if (host_now_us () < self->renew_us || (self->socket && !s_is_stranded (self)))
        return;
    self->address_index += !self->worked;
    if (self->place.kind == HOST_NAME)
        resolver_doubt (self->dealers->options.resolver, self->place.host);
    s_reopen (self);
}

/*  Reconnects if the name's address has changed. */
static void s_follow (peer_socket_t *self)
{
    resolver_t *resolver = self->dealers->options.resolver;
    uint64_t generation = resolver_generation (resolver), now_us = host_now_us ();
    if (generation == self->resolver_generation && now_us < self->follow_us)
        return;
    self->resolver_generation = generation;
    self->follow_us = now_us + FOLLOW_US;
    if (!resolver_knows (resolver, self->place.host, self->address) && self->socket)
        s_reopen (self);
}

uint64_t peer_sockets_look (peer_sockets_t *self)
{
    if (self->look_us == UINT64_MAX || host_now_us () < self->look_us)
        return self->look_us;
    self->look_us = UINT64_MAX;
    self->pause_us = MIN_OF (2 * self->pause_us, LOOK_US_MAX);
    for (size_t i = 0; i < self->count; i++)
        if (!self->items[i]->socket && self->items[i]->place.kind == HOST_NAME &&
            self->items[i]->address[0] == '\0')
            s_try (self->items[i]);
    return self->look_us;
}

void peer_sockets_notice (peer_sockets_t *self, size_t i)
{
    peer_socket_t *dealer = self->items[i];
    int event = dealer->watch ? socket_notice (dealer->watch, NULL) : 0;
    if (event == ZMQ_EVENT_HANDSHAKE_SUCCEEDED) {
        bytes_t key = s_candidate (dealer);
        bytes_t found = bytes_copy (key.data, key.size);
        bytes_clear (&dealer->key);
        dealer->key = found;
        dealer->tried = 0;
        if (!self->next)
            socket_unwatch (dealer->socket, &dealer->watch);
        self->changed = true;
    } else if (event != 0) {
        s_disconnect (dealer);
        dealer->tried += !self->next || dealer->tried > 0 || dealer->curve == self->next;
        s_try (dealer);
    }
}

void peer_sockets_reject (peer_sockets_t *self, size_t i)
{
    s_disconnect (self->items[i]);
    self->items[i]->renew_us = host_now_us () + REST_US;
}

bool peer_sockets_trust (peer_sockets_t *self, const public_key_list_t *keys)
{
    public_key_list_t before = self->keys;
    bool removed = false;
    for (size_t i = 0; i < before.count; i++)
        removed |= !key_list_has (keys, before.items[i].key);
    self->keys.items = memory_new (keys->count, sizeof *self->keys.items);
    for (size_t i = 0; i < keys->count; i++)
        self->keys.items[i].key = bytes_copy (keys->items[i].key.data, keys->items[i].key.size);
    self->keys.count = keys->count;
    for (size_t i = 0; i < self->count; i++) {
        peer_socket_t *dealer = self->items[i];
        bool changed = dealer->key.size > 0 && dealer->tried == 0
                           ? s_lists (&before, dealer->key) != s_lists (keys, dealer->key)
                           : removed;
        if (changed && !dealer->suspended && socket_takes_certificates (dealer->curve))
            s_reopen (dealer);
    }
    s_clear_keys (&before);
    return removed;
}

void peer_sockets_rekey (peer_sockets_t *self, const curve_t *curve, bool both)
{
    if (self->options.curve == curve && both == (self->next != NULL))
        return;
    self->options.curve = curve;
    self->next = both ? curve : NULL;
    self->changed = true;
    for (size_t i = 0; i < self->count; i++) {
        peer_socket_t *dealer = self->items[i];
        if (both && dealer->socket && !dealer->watch)
            dealer->watch = socket_watch (dealer->socket, dealer->curve, TRIED_EVENTS);
        else if (!both && dealer->curve == curve)
            socket_unwatch (dealer->socket, &dealer->watch);
        else if (!both && !dealer->suspended)
            s_reopen (dealer);
    }
}

/* ---- the set of sockets ---- */

static peer_socket_t *s_find (const peer_sockets_t *self, bytes_t endpoint, bytes_t key)
{
    bool exact = self->options.curve && !self->options.curve->shared && !self->options.tries_keys;
    for (size_t i = 0; i < self->count; i++)
        if (bytes_equal (self->items[i]->endpoint, endpoint) &&
            (!exact || bytes_equal (self->items[i]->key, key)))
            return self->items[i];
    return NULL;
}

/*  Closes the sockets that are not kept, except for the `max` most recently used. */
static void s_shrink (peer_sockets_t *self, size_t max)
{
    for (;;) {
        size_t spare = 0;
        size_t oldest = 0;
        for (size_t i = 0; i < self->count; i++) {
            if (self->items[i]->kept)
                continue;
            if (spare++ == 0 || self->items[i]->used_us < self->items[oldest]->used_us)
                oldest = i;
        }
        bool idle = spare > 0 && host_now_us () - self->items[oldest]->used_us > IDLE_US;
        if (spare <= max && !idle)
            return;
        s_close (self, oldest);
    }
}

static peer_socket_t *s_open (peer_sockets_t *self, bytes_t endpoint, bytes_t key)
{
    endpoint_t place; /* without this check a peer could name an inproc:// or ipc:// of ours */
    char *text = memory_text (endpoint.data, endpoint.size);
    if (endpoint_parse (text, &place) || (place.kind == HOST_NAME && !self->options.resolver)) {
        free (text);
        return NULL;
    }
    peer_socket_t *dealer = memory_new (1, sizeof *dealer);
    dealer->dealers = self;
    dealer->endpoint = bytes_own (text, endpoint.size);
    dealer->place = place;
    dealer->key = bytes_copy (key.data, key.size);
    dealer->window = send_window_new (self->options.whole, LIMIT_PEER_BYTES);
    if (self->count == self->capacity) {
        self->capacity = self->capacity ? 2 * self->capacity : 8;
        self->items = memory_resize (self->items, self->capacity, sizeof *self->items);
    }
    self->items[self->count++] = dealer;
    self->pause_us = LOOK_US;
    s_try (dealer);
    bool waits = place.kind == HOST_NAME && (!dealer->curve || s_candidate (dealer).size > 0);
    if (dealer->socket || self->options.tries_keys || waits)
        return dealer;
    s_close (self, self->count - 1);
    return NULL;
}

peer_socket_t *peer_sockets_get (peer_sockets_t *self, bytes_t endpoint, bytes_t key, bool keep)
{
    peer_socket_t *dealer = s_find (self, endpoint, key);
    if (!dealer) {
        if (!keep)
            s_shrink (self, self->options.spare > 0 ? self->options.spare - 1 : 0);
        dealer = s_open (self, endpoint, key);
    }
    if (dealer) {
        dealer->kept = dealer->kept || keep;
        dealer->used_us = host_now_us ();
    }
    return dealer;
}

void peer_sockets_renew (peer_sockets_t *self)
{
    for (size_t i = 0; i < self->count; i++)
        self->items[i]->kept = false;
}

void peer_sockets_keep (peer_sockets_t *self, bytes_t endpoint, bytes_t key)
{
    peer_socket_t *dealer = s_find (self, endpoint, key);
    if (dealer)
        dealer->kept = true;
}

void peer_sockets_prune (peer_sockets_t *self)
{
    s_shrink (self, self->options.spare);
}

void peer_sockets_suspend (peer_sockets_t *self, uint64_t idle_us)
{
    uint64_t now_us = host_now_us ();
    for (size_t i = 0; i < self->count; i++) {
        peer_socket_t *dealer = self->items[i];
        s_drop_waiting (dealer, now_us - WAIT_US, SIZE_MAX);
        if (dealer->sent || send_window_held (dealer->window) > 0)
            dealer->used_us = now_us;
        else if (dealer->socket && now_us - dealer->used_us >= idle_us) {
            s_disconnect (dealer);
            s_clear_waiting (dealer);
            dealer->was_connected = false;
            dealer->suspended = true;
        }
        dealer->sent = false;
    }
}

/* ---- frames ---- */

void peer_sockets_queue (peer_sockets_t *self, size_t frames)
{
    assert (frames > 0);
    self->queue_frames = frames;
}

/*  Keeps the frame for the connection. If the queue is full, it replaces the oldest one. 0, or -1
 *  if a frame is lost. */
static int s_keep_waiting (peer_socket_t *self, bytes_t frame)
{
    peer_sockets_t *all = self->dealers;
    if (all->waiting_bytes + frame.size > LIMIT_PEER_BYTES ||
        (all->queue_frames == 1 && frame.size > WAIT_BYTES))
        return -1;
    size_t before = self->waiting_count;
    all->changed |= before == 0;
    s_drop_waiting (self, 0, all->queue_frames - 1);
    self->waiting = memory_resize (self->waiting, self->waiting_count + 1, sizeof *self->waiting);
    self->waiting[self->waiting_count++] =
        (waiting_t){.frame = bytes_copy (frame.data, frame.size), .since_us = host_now_us ()};
    all->waiting_bytes += frame.size;
    return self->waiting_count > before ? 0 : -1;
}

static int s_send (peer_socket_t *self, bytes_t *frame)
{
    const peer_sockets_options_t *options = &self->dealers->options;
    int sent = -1;
    self->used = true;
    if (self->place.kind == HOST_NAME)
        s_follow (self);
    if (self->socket)
        sent = fragments_send (self->window, zsock_resolve (self->socket), bytes_view (NULL, 0),
                               frame, options->fragment_bytes, ++self->number);
    if (sent == 0)
        self->worked = true;
    else
        s_renew (self);
    return sent;
}

/*  Sends the frames that waited for the connection, unless they are too old. 0, or -1 if one is
 *  lost. */
static int s_send_waiting (peer_socket_t *self)
{
    int sent = 0;
    self->was_connected = true;
    while (self->waiting_count > 0) {
        waiting_t oldest = s_take_waiting (self);
        if (host_now_us () - oldest.since_us > WAIT_US || s_send (self, &oldest.frame) != 0)
            sent = -1;
        bytes_clear (&oldest.frame);
    }
    s_clear_waiting (self);
    return sent;
}

int peer_socket_send (peer_socket_t *self, bytes_t *frame)
{
    if (self->suspended)
        s_reopen (self);
    self->suspended = false;
    self->sent = true;
    int earlier = 0;
    if (!self->was_connected && self->socket && (s_events (self) & ZMQ_POLLOUT))
        earlier = s_send_waiting (self);
    if (!send_window_has_room (self->window, frame->size))
        return -1;
    if (self->was_connected)
        return s_send (self, frame) == 0 ? earlier : -1;
    if (self->place.kind == HOST_NAME)
        s_follow (self);
    s_renew (self);
    return s_keep_waiting (self, *frame);
}

bool peer_socket_was_connected (const peer_socket_t *self)
{
    return self->was_connected;
}

int peer_sockets_connected (peer_sockets_t *self, size_t i)
{
    return s_send_waiting (self->items[i]);
}

/* ---- poll ---- */

bool peer_sockets_changed (const peer_sockets_t *self)
{
    return self->changed;
}

size_t peer_sockets_count (const peer_sockets_t *self)
{
    return self->count;
}

bool peer_sockets_items (peer_sockets_t *self, zmq_pollitem_t *items, zmq_pollitem_t *watches)
{
    bool watched = false;
    for (size_t i = 0; i < self->count; i++) {
        const peer_socket_t *dealer = self->items[i];
        bool waits = dealer->waiting_count > 0;
        /* Neither a socket nor a descriptor: the poll passes it over. */
        items[i] = (zmq_pollitem_t){
            .socket = dealer->socket ? zsock_resolve (dealer->socket) : NULL,
            .fd = -1,
            .events = (short) (waits ? ZMQ_POLLIN | ZMQ_POLLOUT : ZMQ_POLLIN),
        };
        watches[i] = (zmq_pollitem_t){.socket = dealer->watch, .fd = -1, .events = ZMQ_POLLIN};
        watched = watched || dealer->watch;
        poll_used (&items[i]);
        poll_used (&watches[i]);
    }
    self->changed = false;
    return watched;
}

void peer_sockets_note_used (peer_sockets_t *self, zmq_pollitem_t *items)
{
    for (size_t i = 0; i < self->count; i++) {
        if (self->items[i]->used)
            poll_used (&items[i]);
        self->items[i]->used = false;
    }
}
