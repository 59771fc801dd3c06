/*  channel.c - see channel.h. */
#include "channel.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <netdb.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <sys/uio.h>
#include <unistd.h>

#include "client/clock.h"
#include "client/process.h"
#include "messages/endpoint.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "messages/resolver.h"

/*  Pause between two attempts to connect; it doubles. */
constexpr uint64_t PAUSE_MS = 10;
constexpr uint64_t PAUSE_MS_MAX = 160;
/*  Time-out of one attempt to connect; it doubles with each pass over the addresses. The
 *  kernel's own retries are seconds apart. */
constexpr uint64_t TRY_MS = 250;
constexpr uint64_t TRY_MS_MAX = 4'000;
/*  Detection of a vanished machine: DEAD_MS with unacknowledged data, TCP keepalive without. */
constexpr uint64_t DEAD_MS = 5'000;
constexpr uint64_t IDLE_S = 10;
constexpr uint64_t PROBE_S = 2;
#define PROBES 3
/*  The time-out of a blocking recv. The kernel may round it up, so shorter waits use poll. */
constexpr uint64_t RECEIVE_MS = 50;
/*  Minimum size of the receive buffer. */
constexpr uint64_t ROOM_BYTES = 16'384;
constexpr uint64_t CORKED_BYTES = 65'536;
#define SEND_FLAGS (MSG_NOSIGNAL | MSG_DONTWAIT)

static const char s_unresolved[] =
    "its name cannot be resolved; check the spelling and the name server";
static const char s_no_thread[] = "its name cannot be looked up; raise the limit on threads";

struct channel {
    char *host;
    char port[8];
    char address[RESOLVER_ADDRESS_BYTES]; /* of a host name, in the last attempt to connect */
    size_t addresses;                     /* number of the host's known addresses */
    int fd;                               /* -1: none */
    bool connecting;
    bool blocks; /* recv can wait, for RECEIVE_MS */
    uint64_t connection_id;
    uint64_t next_attempt_ms;
    uint64_t until_ms; /* deadline of the current attempt, or of the wait for a fresh lookup */
    uint64_t pause_ms;
    uint64_t try_ms;
    size_t next;     /* the address to try, modulo `addresses` */
    size_t refusals; /* attempts in a row at which nothing has listened */
    channel_status_t status;
    uint8_t *in; /* received bytes: in[begin .. end) */
    size_t capacity, begin, end;
    size_t wanted; /* by the last channel_peek */
    buffer_t out;  /* unsent bytes, from `out_offset` on */
    size_t out_offset;
    channel_loan_t *loan; /* has `in` meanwhile; else NULL */
    bool corked;          /* the kernel has not been offered `out` yet */
};

/* ---- addresses ---- */

/*  Parses a numeric host. */
static int s_read_address (const char *host, const char *port, struct sockaddr_storage *address)
{
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM,
                                   .ai_flags = AI_NUMERICHOST | AI_NUMERICSERV};
    struct addrinfo *found;
    if (getaddrinfo (host, port, &hints, &found) != 0)
        return -1;
    memcpy (address, found->ai_addr, found->ai_addrlen);
    freeaddrinfo (found);
    return 0;
}

/*  Gets the address to try. Returns -1 if none is known yet. */
static int s_find_address (channel_t *self, struct sockaddr_storage *address, uint64_t now_ms)
{
    self->addresses = 1;
    if (!self->status.has_name && s_read_address (self->host, self->port, address) == 0)
        return 0;
    if (!self->status.has_name) {
        resolver_renew (process_resolver (), self->host);
        self->until_ms = now_ms + TRY_MS;
    }
    self->status.has_name = true;
    if (self->connection_id == 0 && now_ms < self->until_ms &&
        resolver_is_renewing (process_resolver (), self->host))
        return -1;
    self->addresses = resolver_find (process_resolver (), self->host, self->next, self->address);
    return self->addresses > 0 ? s_read_address (self->address, self->port, address) : -1;
}

void channel_look_up (channel_t *self)
{
    if (s_read_address (self->host, self->port, &(struct sockaddr_storage){0}) != 0)
        resolver_prefetch (process_resolver (), self->host);
}

void channel_begin_at (channel_t *self, size_t address)
{
    self->next = address;
}

bool channel_is_confirmed (channel_t *self)
{
    if (!self->status.has_name)
        return true;
    resolver_t *resolver = process_resolver ();
    resolver_doubt (resolver, self->host);
    if (resolver_knows (resolver, self->host, self->address))
        return resolver_is_fresh (resolver, self->host);
    channel_close (self, "its name has other addresses now");
    return false;
}

/* ---- creation and destruction ---- */

channel_t *channel_new (const char *endpoint)
{
    bytes_t host;
    uint16_t port;
    if (endpoint_split (bytes_text (endpoint), &host, &port) != NULL) {
        errno = EINVAL;
        return NULL;
    }
    channel_t *self = memory_new (1, sizeof *self);
    *self = (channel_t){.fd = -1, .pause_ms = PAUSE_MS, .try_ms = TRY_MS, .status.failure = ""};
    buffer_init (&self->out, LIMIT_PEER_FRAME_BYTES);
    self->host = memory_text (host.data, host.size);
    snprintf (self->port, sizeof self->port, "%u", port);
    return self;
}

/*  A lent socket is closed at the end of the loan, or its number could pass to another file while
 *  the borrower is about to read it. */
static void s_close_socket (channel_t *self)
{
    if (self->loan) {
        shutdown (self->fd, SHUT_RDWR);
        self->loan->channel = NULL;
        self->loan = NULL;
    } else
        close (self->fd);
    self->fd = -1;
}

void channel_destroy (channel_t **self_p)
{
    channel_t *self = *self_p;
    if (!self)
        return;
    if (self->fd >= 0)
        s_close_socket (self);
    buffer_clear (&self->out);
    free (self->host);
    free (self->in);
    free (self);
    *self_p = NULL;
}

void channel_close (channel_t *self, const char *why)
{
    self->status.failure = why;
    if (self->fd < 0)
        return;
    s_close_socket (self);
    self->connecting = false;
    self->begin = self->end = self->out_offset = 0;
    buffer_trim (&self->out);
    self->next_attempt_ms = clock_now_ms () + self->pause_ms;
    if (self->pause_ms < PAUSE_MS_MAX)
        self->pause_ms *= 2;
}

void channel_reset_backoff (channel_t *self)
{
    self->pause_ms = PAUSE_MS;
    self->try_ms = TRY_MS;
    self->status.failure = "";
}

uint64_t channel_connection_id (const channel_t *self)
{
    return self->fd >= 0 && !self->connecting ? self->connection_id : 0;
}

uint64_t channel_socket_id (const channel_t *self)
{
    return self->fd >= 0 ? self->connection_id : 0;
}

channel_status_t channel_status (const channel_t *self)
{
    return self->status;
}

/* ---- connecting ---- */

/*  Describes a connection error for the user. */
static const char *s_explain (int error)
{
    switch (error) {
    case ECONNREFUSED:
        return "nothing listens there; check that the node is running, and that this is its "
               "listen/client endpoint";
    case EMFILE:
    case ENFILE: return "this program has no file descriptor left (see `ulimit -n`)";
    case EHOSTUNREACH:
    case ENETUNREACH: return "there is no route to that address";
    case ECONNRESET:
    case EPIPE: return "the connection broke";
    case ETIMEDOUT: return "that machine does not answer; check that it is up, and the firewall";
    default: return strerror (error);
    }
}

/*  Moves to the next address. After the last, starts over with a longer time-out. */
static void s_next_address (channel_t *self, int error)
{
    size_t addresses = self->addresses;
    assert (addresses > 0); /* An attempt begins only when the host has an address. */
    /* An address of a family that this machine lacks says less than the address before it. */
    bool unusable = error == EAFNOSUPPORT || error == EADDRNOTAVAIL || error == ENETUNREACH;
    channel_close (self, unusable && self->next % addresses != 0 ? self->status.failure
                                                                 : s_explain (error));
    bool is_vacant = error == ECONNREFUSED ||
                     (addresses > 1 && (error == EAFNOSUPPORT || error == EADDRNOTAVAIL));
    self->refusals = is_vacant ? self->refusals + 1 : 0;
    self->status.is_refused = self->refusals >= addresses;
    if (++self->next % addresses != 0) {
        self->next_attempt_ms = 0;
        return;
    }
    if (self->status.has_name)
        resolver_doubt (process_resolver (), self->host);
    if (self->try_ms < TRY_MS_MAX)
        self->try_ms *= 2;
}

static void s_set (int fd, int level, int name, int value)
{
    setsockopt (fd, level, name, &value, sizeof value); /* a failure only costs speed */
}

/*  If nothing listens on a port of this machine, the kernel may choose that port as the source of
 *  a connection to it. TCP then connects the socket to itself. */
static bool s_is_self_connected (int fd)
{
    struct sockaddr_storage own = {0}, peer = {0};
    return getsockname (fd, (struct sockaddr *) &own, &(socklen_t){sizeof own}) == 0 &&
           getpeername (fd, (struct sockaddr *) &peer, &(socklen_t){sizeof peer}) == 0 &&
           memcmp (&own, &peer, sizeof own) == 0;
}

/*  From here on, only calls without MSG_DONTWAIT block, for RECEIVE_MS at most. */
static void s_established (channel_t *self)
{
    if (s_is_self_connected (self->fd)) { /* A reset frees the node's port at once. */
        const struct linger none = {.l_onoff = 1};
        setsockopt (self->fd, SOL_SOCKET, SO_LINGER, &none, sizeof none);
        s_next_address (self, ECONNREFUSED);
        return;
    }
    const struct timeval timeout = {.tv_usec = RECEIVE_MS * 1000L};
    self->connecting = false;
    self->refusals = 0;
    self->status.failure = "";
    self->blocks = setsockopt (self->fd, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout) == 0 &&
                   fcntl (self->fd, F_SETFL, 0) == 0;
}

static void s_connect (channel_t *self, uint64_t now_ms)
{
    struct sockaddr_storage address;
    self->next_attempt_ms = now_ms + self->pause_ms;
    if (s_find_address (self, &address, now_ms) != 0) {
        self->status.failure =
            resolver_lacks_thread (process_resolver (), self->host) ? s_no_thread : s_unresolved;
        return;
    }
    if (self->status.failure == s_unresolved || self->status.failure == s_no_thread)
        self->status.failure = "";
    int fd = socket (address.ss_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (fd < 0) {
        if (errno == EAFNOSUPPORT)
            s_next_address (self, errno);
        else
            self->status.failure = s_explain (errno);
        return;
    }
    s_set (fd, IPPROTO_TCP, TCP_NODELAY, 1);
    s_set (fd, IPPROTO_TCP, TCP_USER_TIMEOUT, DEAD_MS);
    s_set (fd, SOL_SOCKET, SO_KEEPALIVE, 1);
    s_set (fd, IPPROTO_TCP, TCP_KEEPIDLE, IDLE_S);
    s_set (fd, IPPROTO_TCP, TCP_KEEPINTVL, PROBE_S);
    s_set (fd, IPPROTO_TCP, TCP_KEEPCNT, PROBES);
    self->fd = fd;
    self->connection_id = process_next_number ();
    self->status.is_refused = false;
    self->until_ms = now_ms + self->try_ms;
    self->connecting = connect (fd, (const struct sockaddr *) &address, sizeof address) != 0;
    if (!self->connecting)
        s_established (self);
    else if (errno != EINPROGRESS && errno != EINTR)
        s_next_address (self, errno);
}

/*  Checks whether the pending connection is established. */
static void s_check_connected (channel_t *self, uint64_t now_ms)
{
    struct pollfd item = {.fd = self->fd, .events = POLLOUT};
    int error = 0;
    socklen_t size = sizeof error;
    if (poll (&item, 1, 0) <= 0) {
        if (now_ms >= self->until_ms)
            s_next_address (self, ETIMEDOUT);
    } else if (getsockopt (self->fd, SOL_SOCKET, SO_ERROR, &error, &size) != 0 || error != 0)
        s_next_address (self, error);
    else
        s_established (self);
}

void channel_flush (channel_t *self)
{
    while (self->fd >= 0 && !self->connecting && self->out_offset < self->out.size) {
        ssize_t sent = send (self->fd, self->out.data + self->out_offset,
                             self->out.size - self->out_offset, SEND_FLAGS);
        if (sent >= 0)
            self->out_offset += (size_t) sent;
        else if (errno == EAGAIN)
            return;
        else if (errno != EINTR)
            channel_close (self, s_explain (errno));
    }
    if (self->out.size > 0) {
        self->out_offset = 0;
        buffer_trim (&self->out);
    }
}

bool channel_open (channel_t *self)
{
    if (self->fd >= 0 && !self->connecting)
        return true;
    uint64_t now_ms = clock_now_ms ();
    if (self->fd < 0 && now_ms >= self->next_attempt_ms)
        s_connect (self, now_ms);
    if (self->fd >= 0 && self->connecting)
        s_check_connected (self, now_ms);
    return self->fd >= 0 && !self->connecting;
}

struct pollfd channel_pollfd (const channel_t *self)
{
    bool writes = self->connecting || (self->out_offset < self->out.size && !self->corked);
    int events = (self->loan ? 0 : POLLIN) | (writes ? POLLOUT : 0);
    return (struct pollfd){.fd = self->fd, .events = (short) events};
}

/* ---- bytes ---- */

void channel_cork (channel_t *self, bool corked)
{
    if (self->corked)
        channel_flush (self);
    self->corked = corked && self->out.size == 0;
}

/*  Returns `run` without its first bytes. Empty data may be NULL, and C forbids even NULL + 0. */
static bytes_t s_rest (bytes_t run, size_t skipped)
{
    return bytes_view (skipped ? run.data + skipped : run.data, run.size - skipped);
}

int channel_write (channel_t *self, bytes_t head, bytes_t body)
{
    if (self->corked && self->out.size + body.size > CORKED_BYTES)
        channel_cork (self, body.size <= CORKED_BYTES);
    if (self->fd < 0 || self->connecting)
        return -1;
    size_t sent = 0;
    if (self->out.size == 0 && !self->corked) {
        struct iovec parts[] = {{head.data, head.size}, {body.data, body.size}};
        const struct msghdr message = {.msg_iov = parts, .msg_iovlen = 2};
        ssize_t rc;
        do
            rc = sendmsg (self->fd, &message, SEND_FLAGS);
        while (rc < 0 && errno == EINTR);
        if (rc < 0 && errno != EAGAIN) {
            channel_close (self, s_explain (errno));
            return -1;
        }
        sent = rc > 0 ? (size_t) rc : 0;
    }
    size_t of_head = MIN_OF (sent, head.size);
    head = s_rest (head, of_head);
    body = s_rest (body, sent - of_head);
    /* A part may have been sent. If the rest cannot be queued, the connection is unusable. */
    if (buffer_append (&self->out, head.data, head.size) != 0 ||
        buffer_append (&self->out, body.data, body.size) != 0) {
        channel_close (self, "the node does not read what it is sent");
        return -1;
    }
    return 0;
}

/*  Makes room for `wanted` bytes from `begin` on. */
static void s_make_room (channel_t *self, size_t wanted)
{
    if (self->begin == self->end) {
        self->begin = self->end = 0;
        if (self->capacity > BUFFER_KEPT_BYTES &&
            wanted <= ROOM_BYTES) { /* it held one large frame */
            free (self->in);
            self->in = NULL;
            self->capacity = 0;
        }
    }
    if (wanted < ROOM_BYTES)
        wanted = ROOM_BYTES;
    if (self->begin + wanted <= self->capacity)
        return;
    if (self->begin > 0)
        memmove (self->in, self->in + self->begin, self->end - self->begin);
    self->end -= self->begin;
    self->begin = 0;
    if (wanted > self->capacity)
        self->in = memory_resize (self->in, self->capacity = wanted, 1);
}

/*  Takes the result of a recv, with its errno. */
static void s_take_received (channel_t *self, ssize_t got, int error)
{
    if (got > 0)
        self->end += (size_t) got;
    else if (got == 0 || (error != EAGAIN && error != EINTR))
        channel_close (self, got == 0 ? "the node closed the connection" : s_explain (error));
}

bytes_t channel_peek (channel_t *self, size_t wanted)
{
    self->wanted = wanted;
    if (self->fd >= 0 && !self->connecting && !self->loan && self->end - self->begin < wanted) {
        s_make_room (self, wanted);
        ssize_t got =
            recv (self->fd, self->in + self->end, self->capacity - self->end, MSG_DONTWAIT);
        s_take_received (self, got, errno);
    }
    return s_rest (bytes_view (self->in, self->end), self->begin);
}

void channel_take (channel_t *self, size_t size)
{
    self->begin += size;
}

size_t channel_unsent (const channel_t *self)
{
    int queued = 0;
    if (self->fd < 0 || ioctl (self->fd, TIOCOUTQ, &queued) != 0)
        return 0;
    return (size_t) queued + self->out.size - self->out_offset;
}

size_t channel_unread (const channel_t *self)
{
    return self->end - self->begin;
}

size_t channel_awaited (const channel_t *self)
{
    size_t unread = channel_unread (self);
    return unread > 0 && self->wanted > unread ? self->wanted - unread : 0;
}

/* ---- loans ---- */

bool channel_may_lend (const channel_t *self, uint64_t max_ms)
{
    bool idle =
        channel_connection_id (self) != 0 && self->out.size == 0 && self->begin == self->end;
    return idle && self->blocks && !self->loan && max_ms >= 2 * (uint64_t) RECEIVE_MS;
}

void channel_lend (channel_t *self, channel_loan_t *loan)
{
    s_make_room (self, 1);
    *loan = (channel_loan_t){self, self->fd, self->in, .capacity = self->capacity};
    self->loan = loan;
    self->in = NULL;
    self->capacity = 0;
}

void channel_loan_wait (channel_loan_t *loan)
{
    loan->got = recv (loan->fd, loan->room, loan->capacity, 0);
    loan->error = errno;
}

void channel_loan_end (channel_loan_t *loan)
{
    channel_t *self = loan->channel;
    if (self) {
        self->loan = NULL;
        self->in = loan->room;
        self->capacity = loan->capacity;
        s_take_received (self, loan->got, loan->error);
    } else {
        close (loan->fd);
        free (loan->room);
    }
    loan->room = NULL;
}

void channel_loan_drop (channel_loan_t *loan)
{
    loan->got = -1;
    loan->error = EINTR;
    if (loan->room)
        channel_loan_end (loan);
}
