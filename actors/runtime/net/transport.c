/*  transport.c - see transport.h. */
#include "transport.h"

#include "core/secret_change.h"
#include "core/memory_share.h"
#include "messages/memory.h"
#include "contact_table.h"
#include "cut_connections.h"
#include "actors/runtime/system/host.h"
#include "fragments.h"
#include "poll.h"

#define SPARE_DEALERS (2 * LIMIT_SEEDS_COUNT) /* to seeds and to joining nodes */

struct transport {
    transport_options_t options;
    inbox_t *inbox;
    outbox_t *outboxes[ROLE_COUNT]; /* to roles here; NULL until needed */
    unsigned unflushed;             /* a bit for each of them that may have messages */
    void *router;                   /* for peers, or NULL */
    connection_limit_t *limit;      /* of the ROUTER */
    peer_sockets_t *dealers;
    uint64_t cluster; /* ours; 0 before the first snapshot */
    uint64_t node;    /* our id; 0 before the first snapshot */
    contact_table_t contacts;
    bool bundled;           /* a contact's bundle may have frames */
    buffer_t buffer;        /* a frame on its way out */
    send_window_t *whole;   /* what is out to all peers */
    fragments_t *fragments; /* incomplete frames; NULL: none come in fragments */
    uint64_t number;        /* of the last frame that left by the ROUTER */
    bytes_t greeter;        /* the route of the last `greet` */

    zmq_pollitem_t *items; /* spare, inbox, ROUTER, DEALERs */
    uint64_t wake_us;      /* when the next wait has to end */
    bool routed;           /* something was sent by the ROUTER since they were last waited for */
    bool rebound;          /* `items` still has a ROUTER that was closed */
    size_t item_count;
    size_t first_dealer; /* the item of the first of `dealers` */
    size_t first_watch;  /* the item of the first watch */
    size_t cursor;       /* the item that is being drained */
    size_t taken;        /* messages from the item at `cursor`, in this iteration */
    struct {
        bytes_t message;
        bytes_t route;
        size_t offset; /* of its next frame */
    } arrived;         /* the bundle that is being read */
};

#define ITEM_INBOX TRANSPORT_SPARE

/* ---- life ---- */

/*  The bounds of what an actor exchanges with other nodes. */

/*  Sent messages leave room for CURVE's overhead within the limits. */
constexpr uint64_t GOSSIP_BYTES = LIMIT_GOSSIP_FRAME_BYTES - LIMIT_SEAL_BYTES;
constexpr uint64_t FRAGMENT_BYTES = LIMIT_FRAGMENT_BYTES - LIMIT_SEAL_BYTES;

/*  Gossip accepts frames from non-members, so its frames are small. */
static uint64_t s_frame_bytes (role_id_t role)
{
    return role == ROLE_GOSSIP ? GOSSIP_BYTES : LIMIT_PEER_FRAME_BYTES;
}

/*  Larger frames travel in fragments. Gossip's never do, so non-members cannot occupy memory. */
static size_t s_fragment_bytes (role_id_t role)
{
    return role == ROLE_GOSSIP ? GOSSIP_BYTES : FRAGMENT_BYTES;
}

/*  Returns the max size of a ZeroMQ message from a node, without CURVE's overhead. */
static uint64_t s_message_bytes (role_id_t role)
{
    return role == ROLE_GOSSIP ? LIMIT_GOSSIP_FRAME_BYTES
                               : LIMIT_FRAGMENT_BYTES + FRAGMENTS_HEAD_BYTES;
}

static uint32_t s_queue_frames (role_id_t role)
{
    return role == ROLE_GOSSIP ? LIMIT_GOSSIP_FRAMES : LIMIT_PEER_FRAMES;
}

/*  -1 with the sentence in `why` when it cannot be bound. */
static int s_open_router (transport_t *self, const transport_options_t *options, char *why)
{
    void *router = socket_open (options->peers.curve, ZMQ_ROUTER);
    socket_limit (router, options->peers.curve, s_message_bytes (options->role),
                  s_queue_frames (options->role));
    cut_connections_mark (router);
    zsock_set_router_mandatory (router, 1); /* else a message without a route counts as sent */
    /* A peer may reconnect with its routing id before the old connection is seen to be broken. */
    zsock_set_router_handover (router, 1);
    self->router = router;
    self->limit = connection_limit_new (router, CONNECTION_LIMIT_PEERS, options->peers);
    return socket_bind (router, options->peers, why);
}

transport_t *transport_new (const transport_options_t *options, char *why)
{
    assert (options->nonce != 0);
    transport_t *self = memory_new (1, sizeof *self);
    self->options = *options;
    buffer_init (&self->buffer, s_frame_bytes (options->role));
    self->inbox = inbox_new (options->prefix, options->role);
    self->whole = send_window_new (NULL, memory_share (options->memory_bytes, LIMIT_PEERS_BYTES));
    if (options->role != ROLE_GOSSIP)
        self->fragments = fragments_new (LIMIT_REASSEMBLY_BYTES);
    self->dealers = peer_sockets_new ((peer_sockets_options_t){
        .message_bytes = s_message_bytes (options->role),
        .fragment_bytes = s_fragment_bytes (options->role),
        .frames = s_queue_frames (options->role),
        .spare = options->role == ROLE_GOSSIP ? SPARE_DEALERS : 0,
        .whole = self->whole,
        .curve = options->curve,
        .resolver = options->resolver,
        .tries_keys = options->curve && options->role == ROLE_GOSSIP,
    });
    if (options->peers.endpoint && *options->peers.endpoint &&
        s_open_router (self, options, why) != 0)
        transport_destroy (&self);
    return self;
}

void transport_destroy (transport_t **self_p)
{
    transport_t *self = *self_p;
    if (!self)
        return;
    for (int role = 0; role < ROLE_COUNT; role++)
        outbox_destroy (&self->outboxes[role]);
    contact_table_clear (&self->contacts);
    peer_sockets_destroy (&self->dealers);
    fragments_destroy (&self->fragments);
    send_window_destroy (&self->whole);
    connection_limit_destroy (&self->limit);
    socket_close (&self->router);
    inbox_destroy (&self->inbox);
    buffer_clear (&self->buffer);
    bytes_clear (&self->arrived.message);
    bytes_clear (&self->arrived.route);
    bytes_clear (&self->greeter);
    free (self->items);
    free (self);
    *self_p = NULL;
}

connection_limit_t *transport_limit (transport_t *self)
{
    return self->limit;
}

/* ---- peers ---- */

/*  The connection to that role of the member; NULL when there is no way to it. */
static peer_socket_t *s_dealer (transport_t *self, contact_t *peer, role_id_t role)
{
    if (!peer->dealers[role] && peer->endpoints[role].size > 0)
        peer->dealers[role] =
            peer_sockets_get (self->dealers, peer->endpoints[role], bytes_lend (peer->key), true);
    return peer->dealers[role];
}

/*  Whether connections are opened on demand, and closed when they are idle. */
static bool s_is_lazy (const transport_t *self)
{
    return self->contacts.count >= LIMIT_MESH_COUNT;
}

void transport_learn (transport_t *self, const snapshot_t *snapshot)
{
    transport_flush_peers (self);
    contact_table_learn (&self->contacts, snapshot);
    contact_t *peers = self->contacts.items;
    size_t count = self->contacts.count;
    self->node = snapshot->identity.node;
    self->cluster = snapshot->identity.cluster;
    peer_sockets_renew (self->dealers);
    for (size_t i = 0; i < count; i++)
        for (int role = 0; role < ROLE_COUNT; role++)
            peer_sockets_keep (self->dealers, peers[i].endpoints[role], peers[i].key);
    peer_sockets_prune (self->dealers);
    role_id_t eager = self->options.role == ROLE_GOSSIP ? ROLE_GOSSIP : ROLE_REPLICA;
    bool lazy = s_is_lazy (self);
    peer_sockets_queue (self->dealers, lazy ? LIMIT_WAITING_FRAMES : 1);
    for (size_t i = 0; self->options.eager && !lazy && i < count; i++)
        s_dealer (self, &peers[i], eager);
}

void transport_close_idle (transport_t *self)
{
    bool requests = self->options.role == ROLE_COORDINATOR;
    if (s_is_lazy (self))
        peer_sockets_suspend (self->dealers, requests ? LIMIT_IDLE_REQUESTS_US : LIMIT_IDLE_US);
}

/*  A ROUTER cannot close one connection. After this, each node must pass the ZAP handler again. */
static int s_rebind (transport_t *self, const curve_t *curve, char *why)
{
    connection_limit_destroy (&self->limit);
    socket_close (&self->router);
    self->options.peers.curve = curve;
    self->options.peers.again = self->rebound = true;
    return s_open_router (self, &self->options, why);
}

int transport_trust (transport_t *self, const allowed_keys_t *allowed_keys, char *why)
{
    const curve_t *curve = self->options.peers.curve;
    bool removed = peer_sockets_trust (self->dealers, &allowed_keys->nodes);
    return removed && self->router && socket_takes_certificates (curve)
               ? s_rebind (self, curve, why)
               : 0;
}

int transport_rekey (transport_t *self, const keyring_t *keyring, char *why)
{
    peer_sockets_rekey (self->dealers, socket_new_keys (keyring),
                        secret_change_tries_former (keyring->stage));
    if (!self->router || self->options.peers.curve == socket_port_keys (keyring))
        return 0;
    return s_rebind (self, socket_port_keys (keyring), why);
}

/* ---- out ---- */

static void s_send_here (transport_t *self, role_id_t role, message_t **message_p)
{
    if (!self->outboxes[role])
        self->outboxes[role] =
            outbox_new_within (self->options.prefix, role, self->options.memory_bytes);
    self->unflushed |= 1u << role;
    size_t lost = outbox_add (self->outboxes[role], message_p);
    drop_counters_add (self->options.drops, DROP_MAILBOX, lost, role_name (role));
}

void transport_flush (transport_t *self)
{
    transport_flush_peers (self);
    for (; self->unflushed != 0; self->unflushed &= self->unflushed - 1) {
        role_id_t role = (role_id_t) __builtin_ctz (self->unflushed);
        size_t lost = outbox_flush (self->outboxes[role]);
        if (role != ROLE_COORDINATOR) /* which stops first, while the others still report to it */
            drop_counters_add (self->options.drops, DROP_MAILBOX, lost, role_name (role));
    }
}

/*  The frame in the buffer, which the caller clears. A small one is a view, so the buffer is
 *  reused. A large one takes the buffer's memory, to avoid a copy. */
static bytes_t s_frame (transport_t *self)
{
    return self->buffer.size < BYTES_SHARED_MIN ? buffer_view (&self->buffer)
                                                : buffer_take (&self->buffer);
}

/*  Sends a frame as fragments_send does. Returns the reason for its loss, or DROP_COUNT if sent. */
static drop_t s_send_frame (transport_t *self, contact_t *peer, role_id_t role, bytes_t *frame)
{
    if (peer->endpoints[role].size > 0) {
        peer_socket_t *dealer = s_dealer (self, peer, role);
        if (!dealer)
            return DROP_ADDRESS;
        return peer_socket_send (dealer, frame) == 0 ? DROP_COUNT : DROP_PEER;
    }
    bytes_t route = peer->routes[role];
    if (!self->router || route.size == 0)
        return DROP_ADDRESS;
    if (!peer->windows[role])
        peer->windows[role] = send_window_new (self->whole, LIMIT_PEER_BYTES);
    if (!send_window_has_room (peer->windows[role], frame->size))
        return DROP_PEER;
    self->routed = true;
    int sent = fragments_send (peer->windows[role], zsock_resolve (self->router), route, frame,
                               s_fragment_bytes (self->options.role), ++self->number);
    return sent == 0 ? DROP_COUNT : DROP_PEER;
}

static void s_count_drop (transport_t *self, drop_t drop, const char *detail)
{
    /* Gossip writes to dead nodes on purpose, to notice their return, and reports them itself. */
    bool expected = drop == DROP_PEER && self->options.role == ROLE_GOSSIP;
    if (drop != DROP_COUNT && !expected)
        drop_counters_add (self->options.drops, drop, 1, detail);
}

/*  Puts the message as a frame into the buffer. False when it is too large for one. */
static bool s_encode (transport_t *self, message_t *message, role_id_t to)
{
    message->from.node = self->node;
    message->origin = (origin_t){
        .cluster = self->cluster,
        .nonce = self->options.nonce,
        .clock_ms = host_now_us () / 1000,
    };
    bool fits = message_encode (message, to, &self->buffer) == 0;
    if (!fits)
        s_count_drop (self, DROP_SIZE, NULL);
    return fits;
}

static void s_send_bundle (transport_t *self, contact_t *peer)
{
    if (peer->bundle.count == 0)
        return;
    bytes_t message = bundle_message (&peer->bundle);
    drop_t drop = s_send_frame (self, peer, peer->bundled_for, &message);
    if (drop != DROP_COUNT)
        drop_counters_add (self->options.drops, drop, peer->bundle.count, peer->name);
    if (s_is_lazy (self)) /* a buffer for each of many peers would take megabytes */
        bundle_clear (&peer->bundle);
    else
        bundle_reset (&peer->bundle);
}

void transport_flush_peers (transport_t *self)
{
    for (size_t i = 0; self->bundled && i < self->contacts.count; i++)
        s_send_bundle (self, &self->contacts.items[i]);
    self->bundled = false;
}

/*  Adds the frame in the buffer to the member's bundle. False: it has to travel alone. The frames
 *  before it have left then, so that the order stays. */
static bool s_bundle (transport_t *self, contact_t *peer, role_id_t role)
{
    if (peer->bundled_for != role)
        s_send_bundle (self, peer);
    peer->bundled_for = role;
    bool added = role != ROLE_GOSSIP && bundle_add (&peer->bundle, buffer_view (&self->buffer));
    if (!added)
        s_send_bundle (self, peer);
    self->bundled |= added;
    return added;
}

static void s_send_there (transport_t *self, address_t to, message_t *message)
{
    contact_t *peer = contact_table_find (&self->contacts, to.node);
    if (!peer)
        s_count_drop (self, DROP_ADDRESS, "no such member");
    else if (s_encode (self, message, to.role) && !s_bundle (self, peer, to.role)) {
        bytes_t frame = s_frame (self);
        s_count_drop (self, s_send_frame (self, peer, to.role, &frame), peer->name);
        bytes_clear (&frame);
    }
    buffer_trim (&self->buffer);
}

void transport_send (transport_t *self, address_t to, message_t **message_p)
{
    message_t *message = *message_p;
    assert ((unsigned) to.role < ROLE_COUNT);
    message->from.role = self->options.role;
    if (to.node == 0 || to.node == self->node) {
        message->from.node = 0;
        s_send_here (self, to.role, message_p);
        return;
    }
    s_send_there (self, to, message);
    message_destroy (message_p);
}

void transport_send_back (transport_t *self, message_t **message_p)
{
    message_t *message = *message_p;
    message->from.role = self->options.role;
    if (self->router && self->greeter.size > 0 && s_encode (self, message, ROLE_GOSSIP) &&
        socket_send (self->router, self->greeter.data, self->greeter.size, true) == 0)
        socket_send (self->router, self->buffer.data, self->buffer.size, false);
    self->routed = true;
    buffer_trim (&self->buffer);
    message_destroy (message_p);
}

/*  Tells gossip if the message, which has found a connection, is a founder's greeting of a seed. */
static void s_report_seed (transport_t *self, const message_t *sent)
{
    if (sent->type != MESSAGE_greet || !sent->greet.hello.founding)
        return;
    message_t *report = message_new (MESSAGE_seed_connected);
    report->seed_connected.seed = sent->greet.seed;
    transport_send (self, (address_t){.role = ROLE_GOSSIP}, &report);
}

void transport_send_endpoint (transport_t *self, bytes_t endpoint, message_t **message_p)
{
    message_t *message = *message_p;
    message->from.role = self->options.role;
    bytes_t key = contact_table_key_at (&self->contacts, endpoint);
    peer_socket_t *dealer = peer_sockets_get (self->dealers, endpoint, key, false);
    if (!dealer)
        s_count_drop (self, DROP_ADDRESS, "no endpoint");
    else if (s_encode (self, message, ROLE_GOSSIP)) {
        bytes_t frame = s_frame (self);
        if (peer_socket_send (dealer, &frame) != 0)
            s_count_drop (self, DROP_PEER, role_name (ROLE_GOSSIP));
        else if (peer_socket_was_connected (dealer))
            s_report_seed (self, message);
        bytes_clear (&frame);
    }
    buffer_trim (&self->buffer);
    message_destroy (message_p);
}

/* ---- in ---- */

/*  Whether a message may come from another node. Other types would let a peer act as a local
 *  role. */
static bool s_travels (message_type_t type)
{
    return type <= MESSAGE_TRAVELS_LAST;
}

/*  Remembers where answers go: the connection of the newest frame. */
static void s_remember (bytes_t *known, bytes_t route)
{
    if (bytes_equal (*known, route))
        return;
    bytes_clear (known);
    *known = bytes_copy (route.data, route.size);
}

/*  Why a frame with this head is refused; DROP_COUNT: it is not. */
static drop_t s_refusal (const transport_t *self, const head_t *head)
{
    if (head->to != self->options.role || !s_travels (head->type))
        return DROP_MISDIRECTED;
    if (self->options.role == ROLE_GOSSIP)
        return DROP_COUNT; /* gossip checks its senders itself */
    if (head->origin.cluster != self->cluster)
        return DROP_FOREIGN;
    return contact_table_find (&self->contacts, head->from.node) ? DROP_COUNT : DROP_NON_MEMBER;
}

/*  Whether a frame that begins with these bytes may come in; if not, it is counted. */
static bool s_accepts (transport_t *self, bytes_t beginning, head_t *head)
{
    const char *why = NULL;
    int rc = message_peek (beginning, head, &why);
    if (rc == MESSAGE_FOREIGN) {
        s_count_drop (self, DROP_VERSION, NULL);
        return false;
    }
    if (rc != 0 || head->origin.nonce == 0) {
        s_count_drop (self, DROP_FRAMES, why ? why : "no process has the nonce 0");
        return false;
    }
    drop_t drop = s_refusal (self, head);
    /* A node that starts gets its members' frames before it knows its cluster. It cannot tell them
     * from a stranger's yet, so it blames nobody. */
    bool undecided = self->cluster == 0 && (drop == DROP_FOREIGN || drop == DROP_NON_MEMBER);
    if (drop != DROP_COUNT && !undecided)
        s_count_drop (self, drop, message_schema (head->type)->name);
    return drop == DROP_COUNT;
}

/*  Decodes a frame from our ROUTER (`route` is then the connection) or from a DEALER. Takes the
 *  frame. NULL if it is refused. */
static message_t *s_admit (transport_t *self, bytes_t *frame, bytes_t route)
{
    head_t head;
    role_id_t to;
    const char *why = NULL;
    if (!s_accepts (self, *frame, &head)) {
        bytes_clear (frame);
        return NULL;
    }
    bytes_t own = bytes_take (frame);
    message_t *message = message_decode (&own, &to, &why);
    contact_t *peer = contact_table_find (&self->contacts, head.from.node);
    if (!message)
        s_count_drop (self, DROP_FRAMES, why);
    else if (peer && route.size > 0)
        s_remember (&peer->routes[head.from.role], route);
    if (head.type == MESSAGE_greet)
        s_remember (&self->greeter, route);
    return message;
}

/*  The next message of the bundle that is being read; NULL: it has no more. */
static message_t *s_next_bundled (transport_t *self)
{
    message_t *message = NULL;
    while (!message && self->arrived.offset < self->arrived.message.size) {
        bytes_t frame = bundle_next (self->arrived.message, &self->arrived.offset);
        message = s_admit (self, &frame, self->arrived.route);
        self->taken++;
    }
    return message;
}

/*  Takes a frame, a bundle or a fragment from a connection. NULL when it is refused, or the frame
 *  is not whole yet. */
static message_t *s_arrived (transport_t *self, void *handle, bytes_t *body, bytes_t route)
{
    if (self->options.role != ROLE_GOSSIP && bundle_is_bundle (*body)) {
        bytes_clear (&self->arrived.message);
        bytes_clear (&self->arrived.route);
        self->arrived.message = bytes_take (body);
        self->arrived.route = bytes_copy (route.data, route.size);
        self->arrived.offset = 0;
        return s_next_bundled (self);
    }
    if (!self->fragments || !fragments_is_fragment (*body))
        return s_admit (self, body, route);
    head_t head;
    bytes_t beginning = fragments_beginning (*body);
    if (beginning.size > 0 && !s_accepts (self, beginning, &head))
        return NULL; /* a refused frame must occupy no memory */
    bytes_t source = route.size > 0 ? route : bytes_view (&handle, sizeof handle);
    bytes_t frame = bytes_view (NULL, 0);
    switch (fragments_join (self->fragments, source, *body, host_now_us (), &frame)) {
    case FRAGMENTS_WHOLE: return s_admit (self, &frame, route);
    case FRAGMENTS_LOST: s_count_drop (self, DROP_FRAGMENTS, NULL); break;
    case FRAGMENTS_WAIT: break;
    }
    return NULL;
}

/*  Reads one message from a socket for peers. False: the socket is empty or closed. `message` is
 *  NULL if it was refused or is incomplete. */
static bool s_receive (transport_t *self, void *handle, bool routed, message_t **message)
{
    zmq_msg_t route;
    zmq_msg_t body;
    zmq_msg_init (&route);
    zmq_msg_init (&body);
    bool got = !routed || socket_receive (handle, &route) >= 0;
    bool whole = got && (!routed || zmq_msg_more (&route));
    if (whole)
        got = socket_receive (handle, &body) >= 0;
    *message = NULL;
    if (got && (!whole || zmq_msg_more (&body))) {
        if (routed)
            socket_skip (handle);
        else
            peer_sockets_reject (self->dealers, self->cursor - self->first_dealer);
        s_count_drop (self, DROP_FRAMES, "wrong number of parts");
        got = routed;
    } else if (got) {
        bytes_t frame = socket_bytes (&body);
        bytes_t from = bytes_view (zmq_msg_data (&route), zmq_msg_size (&route));
        *message = s_arrived (self, handle, &frame, from);
        bytes_clear (&frame);
    }
    zmq_msg_close (&route);
    zmq_msg_close (&body);
    return got;
}

/*  Whether the set of sockets changed, so that `items` must not be used any more. */
static bool s_stale (const transport_t *self)
{
    return !self->items || self->rebound || peer_sockets_changed (self->dealers);
}

uint64_t transport_wake_us (const transport_t *self)
{
    return self->wake_us;
}

zmq_pollitem_t *transport_items (transport_t *self, size_t *count)
{
    self->wake_us = peer_sockets_look (self->dealers);
    if (s_stale (self)) {
        free (self->items);
        self->rebound = false;
        size_t max = ITEM_INBOX + 2 + 2 * peer_sockets_count (self->dealers);
        self->items = memory_new (max, sizeof *self->items);
        size_t next = ITEM_INBOX;
        self->items[next++].socket = inbox_handle (self->inbox);
        if (self->router)
            self->items[next++].socket = zsock_resolve (self->router);
        for (size_t i = ITEM_INBOX; i < next; i++) {
            self->items[i].events = ZMQ_POLLIN;
            poll_used (&self->items[i]);
        }
        self->first_dealer = next;
        self->first_watch = next + peer_sockets_count (self->dealers);
        self->item_count = self->first_watch;
        if (peer_sockets_items (self->dealers, &self->items[next], &self->items[self->first_watch]))
            self->item_count += peer_sockets_count (self->dealers);
    }
    peer_sockets_note_used (self->dealers, &self->items[self->first_dealer]);
    if (self->routed)
        poll_used (&self->items[ITEM_INBOX + 1]);
    self->routed = false;
    if (self->fragments && fragments_held (self->fragments) > 0)
        drop_counters_add (self->options.drops, DROP_FRAGMENTS,
                           fragments_expire (self->fragments, host_now_us ()), NULL);
    self->cursor = ITEM_INBOX;
    self->taken = 0;
    *count = self->item_count;
    return self->items;
}

void transport_report_idle_port (const transport_t *self)
{
    if (self->router && self->items[ITEM_INBOX + 1].revents == 0)
        input_drained (&self->options.peers.input);
}

/*  The next message of the inbox. The current batch is read to its end, because a poll would not
 *  report its rest. */
static message_t *s_next_here (transport_t *self)
{
    message_t *message = inbox_take (self->inbox);
    if (message || s_stale (self) || self->taken >= LIMIT_DRAIN_MESSAGES)
        return message;
    if (inbox_receive (self->inbox))
        return inbox_take (self->inbox);
    poll_drained (&self->items[ITEM_INBOX]);
    return NULL;
}

/*  The next message of a socket for peers. */
static message_t *s_next_there (transport_t *self, zmq_pollitem_t *item)
{
    bool routed = self->cursor < self->first_dealer;
    message_t *message = NULL;
    while (!message && self->taken < LIMIT_DRAIN_MESSAGES) {
        if (!s_receive (self, item->socket, routed, &message)) {
            poll_drained (item);
            if (routed)
                input_drained (&self->options.peers.input);
            break;
        }
        self->taken++;
    }
    return message;
}

/*  A connection was made, for which a frame waits. */
static void s_connected (transport_t *self)
{
    if (peer_sockets_connected (self->dealers, self->cursor - self->first_dealer) != 0)
        s_count_drop (self, DROP_PEER, NULL);
}

message_t *transport_next (transport_t *self)
{
    message_t *bundled = s_next_bundled (self); /* the poll would not see it */
    if (bundled)
        return bundled;
    while (self->cursor < self->item_count) {
        zmq_pollitem_t *item = &self->items[self->cursor];
        message_t *message = NULL;
        if (self->cursor == ITEM_INBOX) {
            if (item->revents & ZMQ_POLLIN)
                message = s_next_here (self);
            self->taken += message != NULL;
        } else if (s_stale (self))
            return NULL; /* sockets of `items` may be closed: poll again first */
        else if (self->cursor >= self->first_watch) {
            if (item->revents)
                peer_sockets_notice (self->dealers, self->cursor - self->first_watch);
        } else if (item->revents & ZMQ_POLLOUT)
            s_connected (self);
        else if (item->revents & ZMQ_POLLIN)
            message = s_next_there (self, item);
        if (message)
            return message;
        self->cursor++;
        self->taken = 0;
    }
    return NULL;
}
