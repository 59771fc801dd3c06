/*  socket.c - see socket.h. */
#include "socket.h"

#include <inttypes.h>
#include <netdb.h>

#include "core/secret_change.h"
#include "core/memory_share.h"
#include "messages/memory.h"
#include "store/file_limit.h"
#include "connection_limit.h"
#include "actors/runtime/system/host.h"
#include "messages/minmax.h"

/*  The connection to a silent peer, such as a machine without power, is closed after this time. */
constexpr uint64_t DEAD_PEER_MS = 20'000; /* the longest request: a busy client keeps its replies */
constexpr uint64_t IDLE_PROBE_S = 60;
#define FRAMES_MIN 2u /* one is worked on while the next one comes */
constexpr int REBIND_MS = 5'000;

const curve_t *socket_new_keys (const keyring_t *keyring)
{
    const void *curve;
    assert (keyring->curve.size == sizeof curve);
    memcpy (&curve, keyring->curve.data, sizeof curve);
    return curve;
}

const curve_t *socket_port_keys (const keyring_t *keyring)
{
    const curve_t *curve = socket_new_keys (keyring);
    return secret_change_binds_new (keyring->stage) ? curve : curve->former;
}

static void s_give_up (void)
{
    fprintf (stderr, "no more sockets: %s; raise the limit of open files (ulimit -n)\n",
             zmq_strerror (zmq_errno ()));
    abort ();
}

void *socket_try (const curve_t *curve, int type)
{
    /* Not zsock_new, which aborts if no descriptor is free. zsys_init gives CZMQ's context. */
    void *self = zmq_socket (curve ? curve->context : zsys_init (), type);
    if (self)
        zsock_set_linger (self, 0);
    return self;
}

void *socket_open (const curve_t *curve, int type)
{
    void *self;
    for (unsigned tries = 0; !(self = socket_try (curve, type));)
        if (!file_limit_wait (errno, &tries))
            s_give_up ();
    return self;
}

void *socket_new (int type)
{
    return socket_open (NULL, type);
}

void socket_close (void **self_p)
{
    if (*self_p)
        zmq_close (*self_p);
    *self_p = NULL;
}

static const char *s_advice (int error)
{
    switch (error) {
    case EADDRINUSE: return "another process listens there: stop it or choose another port";
    case EADDRNOTAVAIL:
    case ENODEV: return "this machine has no such address: choose one that `ip address` shows";
    case EACCES:
        return "ports below 1024 need the privilege CAP_NET_BIND_SERVICE: choose a higher one";
    case EINVAL:
    case EPROTONOSUPPORT: return "an endpoint is written tcp://ADDRESS:PORT";
    default: return "see errno(3)";
    }
}

/*  The ZAP handler (zap.h) decides on each connection. It must exist as long as the socket does,
 *  because without one libzmq accepts all. */
static void s_require_curve (void *self, listen_t listen)
{
    const int yes = 1;
    void *handle = zsock_resolve (self);
    zmq_setsockopt (handle, ZMQ_CURVE_SERVER, &yes, sizeof yes);
    zmq_setsockopt (handle, ZMQ_CURVE_SECRETKEY, listen.curve->secret_key,
                    sizeof listen.curve->secret_key);
    zmq_setsockopt (handle, ZMQ_ZAP_DOMAIN, listen.setting, strlen (listen.setting));
}

/*  Binds an address that the machine does not have now. libzmq cannot set IP_FREEBIND, so it gets a
 *  socket that listens already. Returns 0, or -1 with errno. */
static int s_bind_lost (void *self, const char *endpoint)
{
    const struct addrinfo hints = {.ai_flags = AI_NUMERICHOST, .ai_socktype = SOCK_STREAM};
    const int yes = 1;
    struct addrinfo *found;
    endpoint_t place;
    char port[sizeof "65535"];
    if (endpoint_parse (endpoint, &place))
        return -1;
    snprintf (port, sizeof port, "%u", place.port);
    if (getaddrinfo (place.host, port, &hints, &found) != 0)
        return -1;
    int fd = socket (found->ai_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    bool listens = fd >= 0 && setsockopt (fd, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes) == 0 &&
                   setsockopt (fd, IPPROTO_IP, IP_FREEBIND, &yes, sizeof yes) == 0 &&
                   bind (fd, found->ai_addr, found->ai_addrlen) == 0 &&
                   listen (fd, zsock_backlog (self)) == 0;
    zsock_set_use_fd (self, listens ? fd : -1);
    int rc = listens ? zmq_bind (zsock_resolve (self), endpoint) : -1, error = errno;
    zsock_set_use_fd (self, -1);
    if (rc != 0 && fd >= 0)
        close (fd);
    freeaddrinfo (found);
    errno = error;
    return rc;
}

static int s_bind (void *self, listen_t listen, const char *setting, const char *endpoint,
                   char *why)
{
    zsock_set_ipv6 (self, strchr (endpoint, '[') != NULL);
    int rc;
    for (int ms = 0;; ms++) {
        rc = zmq_bind (zsock_resolve (self), endpoint);
        if (rc != 0 && (listen.again || listen.late) && (errno == EADDRNOTAVAIL || errno == ENODEV))
            rc = s_bind_lost (self, endpoint);
        if (rc == 0 || !listen.again || errno != EADDRINUSE || ms == REBIND_MS)
            break;
        zclock_sleep (1);
    }
    if (rc == 0)
        return 0;
    int error = zmq_errno ();
    snprintf (why, LIMIT_SENTENCE_BYTES, "%s: cannot bind %s: %s; %s", setting, endpoint,
              zmq_strerror (error), s_advice (error));
    return -1;
}

/*  Binds the endpoint, or its port on all `addresses` if it has one of those. */
static int s_bind_addresses (void *self, listen_t listen, char *why)
{
    endpoint_t own;
    if (!listen.addresses || endpoint_parse (listen.endpoint, &own) ||
        !address_set_has (listen.addresses, &own))
        return s_bind (self, listen, listen.setting, listen.endpoint, why);
    for (size_t i = 0; i < listen.addresses->count; i++) {
        char text[ENDPOINT_TEXT_BYTES];
        endpoint_write (text, bytes_text (listen.addresses->items[i].host), own.port);
        bool is_local = listen.local && streq (text, listen.local);
        if (!is_local && s_bind (self, listen, listen.setting, text, why) != 0)
            return -1;
    }
    return 0;
}

uint64_t socket_share (listen_t listen, uint32_t bound)
{
    return memory_share (listen.limits ? listen.limits->memory_bytes : 0, bound);
}

int socket_bind (void *self, listen_t listen, char *why)
{
    uint32_t frames_in = (uint32_t) zsock_rcvhwm (self);
    uint64_t fitting = socket_share (listen, frames_in);
    if (frames_in > FRAMES_MIN)
        zsock_set_rcvhwm (self, (int) MAX_OF (fitting, FRAMES_MIN));
    if (listen.curve)
        s_require_curve (self, listen);
    if (listen.input.hooks)
        listen.input.hooks->bind (&listen.input);
    int result = s_bind_addresses (self, listen, why);
    if (result == 0 && listen.local && *listen.local)
        result = s_bind (self, listen, "listen/local", listen.local, why);
    if (listen.input.hooks)
        listen.input.hooks->bind (NULL);
    return result;
}

void socket_expect (void *self, const curve_t *curve, const void *key, size_t size)
{
    void *handle = zsock_resolve (self);
    zmq_setsockopt (handle, ZMQ_CURVE_SERVERKEY, key, size);
    zmq_setsockopt (handle, ZMQ_CURVE_PUBLICKEY, curve->public_key, sizeof curve->public_key);
    zmq_setsockopt (handle, ZMQ_CURVE_SECRETKEY, curve->secret_key, sizeof curve->secret_key);
}

void socket_draw_id (void *self)
{
    uint8_t id[SOCKET_ID_BYTES];
    host_random (id, sizeof id);
    id[0] |= 1; /* ids that begin with 0 are ZeroMQ's own */
    zmq_setsockopt (zsock_resolve (self), ZMQ_ROUTING_ID, id, sizeof id);
}

void *socket_watch (void *self, const curve_t *curve, int events)
{
    uint64_t name;
    host_random (&name, sizeof name);
    char endpoint[64];
    snprintf (endpoint, sizeof endpoint, "inproc://watch-%016" PRIx64, name);
    zmq_socket_monitor (zsock_resolve (self), endpoint, events);
    void *watch = socket_open (curve, ZMQ_PAIR);
    /* No bound, because libzmq would wait for room and block all connections meanwhile. */
    zsock_set_rcvhwm (watch, 0);
    zmq_connect (zsock_resolve (watch), endpoint);
    return watch;
}

void socket_unwatch (void *self, void **watch_p)
{
    if (*watch_p)
        zmq_socket_monitor (zsock_resolve (self), NULL, 0);
    socket_close (watch_p);
}

/*  One notice is [event, 16 bits][value, 32 bits], in the machine's order, and the endpoint. */
int socket_notice (void *watch, uint32_t *value)
{
    uint16_t event = 0;
    void *handle = zsock_resolve (watch);
    zmq_msg_t frame;
    zmq_msg_init (&frame);
    if (socket_receive (handle, &frame) >= (int) (sizeof event + sizeof *value)) {
        const uint8_t *data = zmq_msg_data (&frame);
        memcpy (&event, data, sizeof event);
        if (value)
            memcpy (value, data + sizeof event, sizeof *value);
        socket_skip (handle);
    }
    zmq_msg_close (&frame);
    return event;
}

void socket_limit (void *self, const curve_t *curve, uint64_t frame_bytes, uint32_t frames_out)
{
    /* The option has 64 bits, CZMQ's setter only 32. libzmq compares it with the size on the
     * wire. */
    int64_t max = (int64_t) frame_bytes + (curve ? LIMIT_SEAL_BYTES : 0);
    zmq_setsockopt (zsock_resolve (self), ZMQ_MAXMSGSIZE, &max, sizeof max);
    uint64_t frames_in = LIMIT_ARRIVED_BYTES / frame_bytes;
    if (frames_in < FRAMES_MIN)
        frames_in = FRAMES_MIN;
    if (frames_in > frames_out)
        frames_in = frames_out;
    zsock_set_sndhwm (self, (int) frames_out);
    zsock_set_rcvhwm (self, (int) frames_in);
    /* The kernel's timers, because ZeroMQ's heartbeats would wake an idle node for each
     * connection. */
    zsock_set_tcp_maxrt (self, DEAD_PEER_MS);
    zsock_set_tcp_keepalive (self, 1);
    zsock_set_tcp_keepalive_idle (self, IDLE_PROBE_S);
}

int socket_receive (void *handle, zmq_msg_t *frame)
{
    int size;
    do
        size = zmq_msg_recv (frame, handle, ZMQ_DONTWAIT);
    while (size < 0 && zmq_errno () == EINTR);
    return size;
}

/*  A ZeroMQ frame with shared ownership. */
typedef struct {
    shared_t shared;
    zmq_msg_t frame;
} shared_frame_t;

static void s_shared_free (shared_t *shared)
{
    shared_frame_t *self = (shared_frame_t *) shared;
    zmq_msg_close (&self->frame);
    free (self);
}

bytes_t socket_bytes (zmq_msg_t *frame)
{
    /* libzmq reads many small frames into one block, and a kept frame would keep the whole
     * block. */
    if (zmq_msg_size (frame) < BYTES_SHARED_MIN)
        return bytes_view (zmq_msg_data (frame), zmq_msg_size (frame));
    shared_frame_t *self = memory_new (1, sizeof *self);
    self->shared.free = s_shared_free;
    zmq_msg_init (&self->frame);
    zmq_msg_move (&self->frame, frame);
    return bytes_own_shared (zmq_msg_data (&self->frame), zmq_msg_size (&self->frame),
                             &self->shared);
}

void socket_skip (void *handle)
{
    zmq_msg_t frame;
    zmq_msg_init (&frame);
    int more = 0;
    size_t size = sizeof more;
    while (zmq_getsockopt (handle, ZMQ_RCVMORE, &more, &size) == 0 && more)
        if (socket_receive (handle, &frame) < 0)
            break;
    zmq_msg_close (&frame);
}

int socket_send_frame (void *handle, zmq_msg_t *frame, bool more)
{
    int sent;
    do
        sent = zmq_msg_send (frame, handle, ZMQ_DONTWAIT | (more ? ZMQ_SNDMORE : 0));
    while (sent < 0 && zmq_errno () == EINTR);
    if (sent >= 0)
        return 0;
    int error = zmq_errno ();
    zmq_msg_close (frame);
    errno = error;
    return -1;
}

int socket_send (void *handle, const void *data, size_t size, bool more)
{
    zmq_msg_t frame;
    zmq_msg_init_size (&frame, size);
    if (size > 0)
        memcpy (zmq_msg_data (&frame), data, size);
    return socket_send_frame (handle, &frame, more);
}
