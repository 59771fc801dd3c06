/*  connection_limit.c - see connection_limit.h. */
#include "connection_limit.h"

#include <linux/filter.h>
#include <netinet/in.h>
#include <poll.h>
#include <stdatomic.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "messages/limits.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "store/file_limit.h"
#include "failed_handshakes.h"

#define RESERVE 24u           /* for the store's files, and sockets within the node */
#define RESERVE_SHARE 8u      /* plus an eighth of all, for connections to peers */
#define RESERVE_MAX 1000u     /* the maximum of that eighth */
#define QUEUE_SHARE 32u       /* the listen backlog is a thirty-second of all descriptors */
#define QUEUE_MIN 8u          /* its minimum */
#define QUEUE_MAX 100u        /* its maximum, ZeroMQ's default */
#define HELD_MORE 8u          /* descriptors held beyond the backlog */
constexpr int RETRY_MS = 100; /* between two checks of a shut socket */
#define NOTICES_MAX 1000u     /* read at a time */
#define PROBES_MAX 256u       /* descriptors that one system call tests */
#define TTL_MAX 255           /* of a packet */

struct connection_limit {
    void *socket;                       /* the caller's */
    void *watch;                        /* libzmq's notices of connections */
    failed_handshakes_t *handshakes;    /* NULL: without CURVE */
    atomic_int listener;                /* the kernel's socket, ZeroMQ's; -1: not bound yet */
    int further[LIMIT_ADDRESSES_COUNT]; /* as `listener`, of other addresses and listen/local */
    atomic_size_t further_count;
    rlim_t max;     /* descriptors that this process may have */
    rlim_t reserve; /* descriptors that must stay free */
    int held[QUEUE_MAX + HELD_MORE];
    size_t held_count;
    bool shut;
    atomic_bool was_shut;      /* at some time, so a connection may have inherited that */
    atomic_int refusal;        /* 0, or the errno with which the kernel first refused to shut it */
    bool refusal_told;         /* the owner's thread alone uses it */
    connection_limits_t *all;  /* of the node */
    connection_limits_t alone; /* replaces them if `listen` has none */
    connection_limit_t *next;  /* in `all` */
    bool stopped;              /* libzmq sends no more notices */
    atomic_uint news;          /* how often it was shut; the owner's thread reads it */
    pthread_t thread;
    bool unwatched; /* The thread could not be started. */
};

/* ---- descriptors ---- */

/*  The number of free descriptors, up to `wanted`; 0 if the machine has none. Searches from the
 *  highest down, where most are free. */
static rlim_t s_free (const connection_limit_t *self, rlim_t wanted)
{
    int next = file_limit_take ();
    if (next < 0)
        return 0;
    close (next);
    rlim_t found = 0;
    for (rlim_t fd = self->max; fd > 0 && found < wanted;) {
        struct pollfd probes[PROBES_MAX];
        size_t count = 0;
        while (count < PROBES_MAX && fd > 0 && found + count < wanted)
            probes[count++] = (struct pollfd){.fd = (int) --fd};
        /* The shim would take a poll for a wait of the descriptors' reader, so this passes it. */
        syscall (SYS_ppoll, probes, count, &(struct timespec){0}, NULL, 0);
        for (size_t i = 0; i < count; i++)
            found += probes[i].revents == POLLNVAL;
    }
    return found;
}

/*  The backlog: connections that the kernel may accept before ZeroMQ takes them. */
static unsigned s_queue (const connection_limit_t *self)
{
    rlim_t share = self->max / QUEUE_SHARE;
    return share < QUEUE_MIN ? QUEUE_MIN : (unsigned) MIN_OF (share, QUEUE_MAX);
}

/*  The number of descriptors held for the backlog while the socket is open. */
static size_t s_quota (const connection_limit_t *self)
{
    return s_queue (self) + HELD_MORE;
}

/*  Returns how many of the highest descriptors are closed to accepted connections. */
static rlim_t s_floor (const connection_limit_t *self)
{
    return self->reserve < self->max ? self->reserve / 2 : 0;
}

/*  Fills the quota of held descriptors. False if too few are left. */
static bool s_hold (connection_limit_t *self)
{
    while (self->held_count < s_quota (self)) {
        int fd = file_limit_take ();
        if (fd < 0)
            return false;
        self->held[self->held_count++] = fd;
    }
    return true;
}

static void s_release (connection_limit_t *self)
{
    while (self->held_count > 0)
        close (self->held[--self->held_count]);
}

/* ---- shutting and opening ---- */

static bool s_set_filter (int fd, int name)
{
    struct sock_filter nothing[] = {BPF_STMT (BPF_RET | BPF_K, 0)};
    const struct sock_fprog program = {.len = 1, .filter = nothing};
    return setsockopt (fd, SOL_SOCKET, name, &program, sizeof program) == 0;
}

/*  An IPv6 socket also takes IPv4 packets, so it needs both options. */
static bool s_set_min_ttl (int fd, int ttl)
{
    int family;
    return getsockopt (fd, SOL_SOCKET, SO_DOMAIN, &family, &(socklen_t){sizeof family}) == 0 &&
           setsockopt (fd, IPPROTO_IP, IP_MINTTL, &ttl, sizeof ttl) == 0 &&
           (family != AF_INET6 ||
            setsockopt (fd, IPPROTO_IPV6, IPV6_MINHOPCOUNT, &ttl, sizeof ttl) == 0);
}

static void s_drop_packets (connection_limit_t *self, int fd)
{
    if (!s_set_filter (fd, SO_ATTACH_FILTER) && !s_set_min_ttl (fd, TTL_MAX) && !self->refusal)
        self->refusal = errno;
}

/*  Undoes s_drop_packets. A call fails only where there is nothing to undo. */
static void s_pass_packets (int fd)
{
    (void) s_set_filter (fd, SO_DETACH_FILTER);
    (void) s_set_min_ttl (fd, 0);
}

static void s_notice (connection_limit_t *self, int event, uint32_t value)
{
    if (event == ZMQ_EVENT_LISTENING && self->listener < 0)
        self->listener = (int) value;
    else if (event == ZMQ_EVENT_LISTENING && self->further_count < LIMIT_ADDRESSES_COUNT) {
        self->further[self->further_count] = (int) value;
        self->further_count++;
    } else if (event == ZMQ_EVENT_ACCEPTED && value >= self->max - s_floor (self))
        shutdown ((int) value, SHUT_RDWR); /* libzmq reads the end, and closes the descriptor */
    /* A connection whose handshake ends while the socket is shut inherits the socket's options. */
    if (event == ZMQ_EVENT_ACCEPTED && self->was_shut)
        s_pass_packets ((int) value);
    self->stopped = self->stopped || event == ZMQ_EVENT_MONITOR_STOPPED;
    if (self->handshakes)
        failed_handshakes_notice (self->handshakes, event, value);
}

/*  Reads the waiting notices. Returns whether there were any. */
static bool s_notices (connection_limit_t *self)
{
    unsigned count = 0;
    uint32_t value;
    int event;
    while (count < NOTICES_MAX && (event = socket_notice (self->watch, &value)) != 0) {
        s_notice (self, event, value);
        count++;
    }
    return count > 0;
}

/*  The socket counts as shut even if the kernel refuses, so that the log still names the limit. */
static void s_shut (connection_limit_t *self)
{
    self->shut = true;
    self->was_shut = true;
    s_drop_packets (self, self->listener);
    for (size_t i = 0; i < self->further_count; i++)
        s_drop_packets (self, self->further[i]);
    atomic_fetch_add_explicit (&self->news, 1, memory_order_relaxed);
}

static void s_open (connection_limit_t *self)
{
    self->shut = false;
    s_pass_packets (self->listener);
    for (size_t i = 0; i < self->further_count; i++)
        s_pass_packets (self->further[i]);
}

/*  The free descriptors that the socket needs to stay open, or to open again. */
static rlim_t s_need (const connection_limit_t *self)
{
    return self->reserve + (self->shut ? s_quota (self) - self->held_count : 0);
}

/*  Shuts or opens each socket of the node, and returns whether one is shut. The held descriptors
 *  are for the store and for connections in the backlog. They are released only when all sockets
 *  are shut, because new connections to an open one would take them. */
static bool s_check (connection_limit_t *self)
{
    rlim_t wanted = 0;
    for (connection_limit_t *one = self->all->first; one; one = one->next)
        wanted = MAX_OF (s_need (one), wanted);
    rlim_t spare = s_free (self, wanted);
    bool any_shut = false, all_shut = true;
    for (connection_limit_t *one = self->all->first; one; one = one->next) {
        if (!one->shut && spare < s_need (one) && one->listener >= 0)
            s_shut (one);
        else if (one->shut && spare >= s_need (one) && s_hold (one)) {
            s_open (one);
            spare = s_free (self, wanted);
        }
        any_shut = any_shut || one->shut;
        all_shut = all_shut && one->shut;
    }
    for (connection_limit_t *one = self->all->first; one && all_shut; one = one->next)
        s_release (one);
    return any_shut;
}

/*  The thread. */
static void *s_watch (void *argument)
{
    connection_limit_t *self = argument;
    pthread_setname_np (pthread_self (), "gate");
    zmq_pollitem_t item = {.socket = zsock_resolve (self->watch), .events = ZMQ_POLLIN};
    bool any_shut = false;
    while (!self->stopped) {
        if (zmq_poll (&item, 1, any_shut ? RETRY_MS : -1) < 0 && zmq_errno () == ETERM)
            break; /* no notice can come any more */
        if (!s_notices (self) && !any_shut)
            continue;
        pthread_mutex_lock (&self->all->mutex);
        any_shut = s_check (self);
        pthread_mutex_unlock (&self->all->mutex);
    }
    return NULL;
}

/* ---- life ---- */

connection_limit_t *connection_limit_new (void *socket, connection_limit_kind_t kind,
                                          listen_t listen)
{
    connection_limit_t *self = memory_new (1, sizeof *self);
    self->socket = socket;
    self->listener = -1;
    atomic_init (&self->news, 0);
    struct rlimit limit;
    getrlimit (RLIMIT_NOFILE, &limit); /* cannot fail, and the limit is finite */
    self->max = limit.rlim_cur;
    rlim_t share = self->max / RESERVE_SHARE;
    self->reserve =
        (RESERVE + MIN_OF (share, RESERVE_MAX)) / (kind == CONNECTION_LIMIT_PEERS ? 2 : 1);
    s_hold (self);
    self->alone = CONNECTION_LIMITS_NONE;
    self->all = listen.limits ? listen.limits : &self->alone;
    pthread_mutex_lock (&self->all->mutex);
    self->next = self->all->first;
    self->all->first = self;
    pthread_mutex_unlock (&self->all->mutex);
    zsock_set_backlog (socket, (int) s_queue (self));
    if (listen.curve)
        self->handshakes = failed_handshakes_new (listen);
    int events = ZMQ_EVENT_LISTENING | ZMQ_EVENT_ACCEPTED | ZMQ_EVENT_ACCEPT_FAILED |
                 ZMQ_EVENT_MONITOR_STOPPED;
    self->watch = socket_watch (socket, listen.curve,
                                listen.curve ? events | FAILED_HANDSHAKES_EVENTS : events);
    pthread_mutex_lock (&self->all->mutex);
    self->unwatched = pthread_create (&self->thread, NULL, s_watch, self) != 0;
    pthread_mutex_unlock (&self->all->mutex);
    return self;
}

void connection_limit_destroy (connection_limit_t **self_p)
{
    connection_limit_t *self = *self_p;
    if (!self)
        return;
    zmq_socket_monitor (zsock_resolve (self->socket), NULL, 0); /* this ends the thread */
    if (!self->unwatched)
        pthread_join (self->thread, NULL);
    socket_close (&self->watch);
    failed_handshakes_destroy (&self->handshakes);
    pthread_mutex_lock (&self->all->mutex);
    connection_limit_t **link = &self->all->first;
    while (*link != self)
        link = &(*link)->next;
    *link = self->next;
    pthread_mutex_unlock (&self->all->mutex);
    s_release (self);
    free (self);
    *self_p = NULL;
}

bool connection_limits_are_watched (connection_limits_t *all)
{
    bool watched = true;
    pthread_mutex_lock (&all->mutex);
    for (const connection_limit_t *one = all->first; one; one = one->next)
        watched = watched && !one->unwatched;
    pthread_mutex_unlock (&all->mutex);
    return watched;
}

unsigned connection_limit_news (connection_limit_t *self)
{
    if (atomic_load_explicit (&self->news, memory_order_relaxed) == 0)
        return 0; /* Each iteration asks, and an exchange is slow. */
    return atomic_exchange_explicit (&self->news, 0, memory_order_relaxed);
}

int connection_limit_refusal (connection_limit_t *self)
{
    int error = self->refusal_told ? 0 : self->refusal;
    if (error)
        self->refusal_told = true;
    return error;
}
