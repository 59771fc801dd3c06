/*  connection.c - see connection.h. */
#include "connection.h"

#include <assert.h>
#include <errno.h>
#include <event2/buffer.h>
#include <event2/bufferevent.h>
#include <event2/bufferevent_ssl.h>
#include <event2/event.h>
#include <inttypes.h>
#include <netinet/tcp.h>
#include <unistd.h>

#include "intake.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "tools/cli/command.h"
#include "tools/gateways/redis/batches/batcher.h"
#include "tools/gateways/redis/sentinel/subscriptions.h"
#include "tools/gateways/shared/listener.h"

/*  The max of input that is read ahead of the parser. It also limits the unsent replies of a
 *  subscriber, and those of a connection before AUTH. */
constexpr uint64_t INPUT_BYTES = 65'536;
constexpr uint64_t INPUT_BYTES_PER_STALLED_MS = 16'384; /* added to INPUT_BYTES: s_may_read */
/*  While a connection's jobs hold so many bytes of requests, no further command is parsed. */
constexpr uint64_t RUNNING_BYTES = 4 << 20;
#define FIRST_WINDOW_COUNT 16u          /* jobs that a new connection may run at once */
constexpr uint64_t AUTH_TIMEOUT_S = 60; /* max silence before AUTH */
/*  If the buffers of all connections before AUTH exceed BEFORE_AUTH_BYTES, each of those
 *  connections that holds more than AUTH_REQUEST_BYTES is closed. */
constexpr uint64_t BEFORE_AUTH_BYTES = 16 << 20;
constexpr uint64_t AUTH_REQUEST_BYTES = 2048;
/* Requests up to this size need no read permit (connection.h). */
constexpr uint64_t SMALL_REQUEST_BYTES = 4096;
#define PERMITS_COUNT 16u
constexpr uint64_t PERMIT_MS = 1'000; /* A permit ends after this silence, unless a command runs. */
constexpr uint64_t BYTES_PER_PERMIT_MS = 16; /* So many bytes of input prolong a permit by 1 ms. */
/* So much input behind a running command counts as a pipeline. */
constexpr uint64_t PIPELINE_BYTES = 512;
constexpr uint64_t STANDSTILL_MIN_MS = 2 * CONNECTION_TICK_MS;
constexpr uint64_t LINGER_S = 5;
constexpr uint64_t EVICTION_LOG_MS = 1'000; /* min time between two log lines about evictions */

/*  The socket's states, in their order. They are independent of the caller's (job.h): commands that
 *  have arrived still run after the socket is closed. */
typedef enum {
    SOCKET_OPEN,
    SOCKET_INPUT_ENDED, /* The client has sent its last byte, and may still read replies. */
    SOCKET_CLOSED,      /* `stream` is NULL, and replies are dropped. */
} socket_state_t;

typedef struct connection {
    caller_t caller; /* must be the first member */
    connections_t *connections;
    LIST_ENTRY (connection) link;
    queue_entry_t queue_entry; /* in one of the three queues of `connections`, or in none */
    uint64_t permit_until_ms;  /* 0: it has no read permit, or a reply has ended it */
    socket_state_t socket_state;
    struct bufferevent *stream;
    struct event *reader; /* reads directly, bypassing `stream`; see s_update_reading */
    struct evbuffer *input, *replies;
    resp_parser_t parser;
    job_t *next_job;            /* It is parsed, and waits to be started. */
    size_t job_count;           /* the length of caller.jobs */
    size_t buffer_bytes;        /* in its buffers, as counted in `charged_total` */
    uint64_t *charged_total;    /* `before_auth_bytes` before AUTH, then `figures.held_bytes` */
    uint64_t unparsed_since_ms; /* 0: all its input is parsed */
    uint64_t opened_ms;
    uint64_t dismissed_ms; /* when connections_dismiss has asked it to end; 0: never */
    uint64_t active_ms;    /* the time of its last input or reply, or else of its start */
    bool has_replied;
    bool has_unread_input; /* The last read has left input in the socket. */
    bool discarded_input;
    uint64_t linger_until_ms; /* the end of CALLER_LINGERING */
} connection_t;

static void s_enter (connection_t *self, socket_state_t state)
{
    assert (state > self->socket_state);
    assert ((state == SOCKET_CLOSED) == (self->stream == NULL));
    self->socket_state = state;
}

static void s_note_end_of_input (connection_t *self)
{
    if (self->socket_state == SOCKET_OPEN)
        s_enter (self, SOCKET_INPUT_ENDED);
}

static bool s_is_serving (const connection_t *self)
{
    return self->caller.state == CALLER_SERVING;
}

static void s_close_socket (connection_t *self)
{
    if (self->caller.before_auth)
        queue_entry_move (&self->queue_entry, NULL);
    if (self->socket_state == SOCKET_CLOSED)
        return;
    event_free (self->reader);
    bufferevent_free (self->stream);
    self->stream = NULL;
    self->caller.socket = -1;
    s_enter (self, SOCKET_CLOSED);
}

static void s_close_after_reply (connection_t *self)
{
    caller_close_after_reply (&self->caller);
    caller_wake (&self->caller);
}

/*  Closes the socket at once. The connection is destroyed when its jobs have ended. */
static void s_abort (connection_t *self)
{
    s_close_socket (self);
    s_close_after_reply (self);
}

static void s_drain (struct evbuffer *buffer)
{
    evbuffer_drain (buffer, evbuffer_get_length (buffer));
}

/*  Counts the bytes in the connection's buffers toward the gateway's limits on memory. */
static void s_account (connection_t *self)
{
    caller_t *caller = &self->caller;
    caller->unsent_bytes = evbuffer_get_length (self->replies);
    if (self->stream)
        caller->unsent_bytes += evbuffer_get_length (bufferevent_get_output (self->stream));
    *self->charged_total -= self->buffer_bytes;
    if (!caller->before_auth)
        self->charged_total = &caller->service->figures.held_bytes;
    self->buffer_bytes = caller->unsent_bytes + evbuffer_get_length (self->input) +
                         self->parser.line.size + self->parser.words.size;
    *self->charged_total += self->buffer_bytes;
}

/* ---- commands ---- */

/*  Returns true if no further command should be read, because the gateway stops or has dismissed
 *  the connection (connections_dismiss). A client gets a grace period for its next command. That is
 *  longer after a connect, and in the middle of a command or a transaction. */
static bool s_is_due_to_close (const connection_t *self)
{
    const caller_t *caller = &self->caller;
    uint64_t now_ms = self->connections->pass_ms;
    uint64_t closing_since_ms = caller->service->stopping_since_ms;
    if (self->dismissed_ms > 0 && !caller->is_peer)
        closing_since_ms = self->dismissed_ms;
    if (closing_since_ms == 0)
        return caller->close_at_ms > 0 && now_ms >= caller->close_at_ms;
    if (caller->on_sentinel_port)
        return true;
    bool has_work = self->job_count > 0 || evbuffer_get_length (self->input) > 0;
    bool is_new = !self->has_replied && self->job_count == 0;
    bool is_midway =
        caller->multi || caller->watched.has_tag || resp_parser_is_midway (&self->parser);
    if (is_new || is_midway) /* More input is due from its client. */
        return !has_work && now_ms >= self->active_ms + LISTENER_DUE_MS;
    if (has_work)
        return now_ms >= closing_since_ms + LISTENER_GRACE_MS;
    /* The time for which it has been idle counts toward its grace period. */
    return now_ms >= MIN_OF (closing_since_ms, self->active_ms) + LISTENER_GRACE_MS;
}

/*  The next command's job, or NULL if it is incomplete. */
static job_t *s_parse (connection_t *self)
{
    caller_t *caller = &self->caller;
    words_t words = {0};
    if (self->parser.before_auth && !caller->before_auth && self->stream)
        bufferevent_set_timeouts (self->stream, NULL, NULL);
    self->parser.before_auth = caller->before_auth;
    while (words.count == 0 && !self->parser.error) {
        struct evbuffer_iovec part;
        if (evbuffer_get_length (self->input) == 0) {
            if (self->socket_state != SOCKET_OPEN)
                caller_close_after_reply (caller);
            return NULL;
        }
        evbuffer_peek (self->input, -1, NULL, &part, 1);
        evbuffer_drain (
            self->input,
            resp_parser_feed (&self->parser, bytes_view (part.iov_base, part.iov_len), &words));
    }
    job_t *job = words.count > 0 ? intake_take (caller, words) : intake_new_reply (caller);
    job_note_arrival (job, self->unparsed_since_ms);
    if (self->parser.error) {
        resp_error (&job->action.reply, "ERR Protocol error: %s", self->parser.error);
        caller->service->figures.malformed++;
        caller_close_after_reply (caller);
    }
    return job;
}

/*  Returns true if the connection's replies exceed their limit on memory. */
static bool s_has_too_many_replies (const caller_t *caller)
{
    return caller_is_over (caller, caller->unsent_bytes + caller->reply_bytes);
}

/*  Returns true if the connection may parse a further command. */
static bool s_may_parse (const connection_t *self)
{
    const caller_t *caller = &self->caller;
    if (!s_is_serving (self) || s_has_too_many_replies (caller) ||
        (caller->before_auth && caller->unsent_bytes > INPUT_BYTES))
        return false;
    return self->job_count == 0 ||
           (!TAILQ_FIRST (&caller->jobs)->command.exclusive && self->job_count < caller->window &&
            caller->request_bytes < RUNNING_BYTES);
}

/*  Queues the reply of the oldest job, or starts the next job. Returns whether it could. */
static bool s_step (connection_t *self)
{
    caller_t *caller = &self->caller;
    job_t *job = TAILQ_FIRST (&caller->jobs);
    if (job && job->state == JOB_DONE && caller->script_uploads == 0) {
        const buffer_t *reply = &job->action.reply.buffer;
        if (self->stream && evbuffer_add (self->replies, reply->data, reply->size))
            s_close_socket (self);
        caller->service->figures.commands++;
        uint64_t took_us = clock_now_us () - job->command.began_us;
        caller->service->figures.command_us += took_us;
        slow_log_count (&caller->service->slow_log, took_us);
        histogram_add (&caller->service->latencies, took_us);
        TAILQ_REMOVE (&caller->jobs, job, sibling);
        self->job_count--;
        job_destroy (&job);
        self->permit_until_ms = 0;
        self->has_replied = true;
        self->active_ms = self->connections->pass_ms;
        s_account (self);
        return true;
    }
    if (!self->next_job && s_is_due_to_close (self))
        caller_close_after_reply (caller);
    if (!self->next_job && s_may_parse (self) && caller_has_time (caller))
        self->next_job = s_parse (self);
    if (!self->next_job || (self->next_job->command.exclusive && job) || caller->script_fetches > 0)
        return false;
    TAILQ_INSERT_TAIL (&caller->jobs, self->next_job, sibling);
    self->job_count++;
    caller->since_idle.pipelines |= self->job_count >= JOB_PIPELINE_COUNT;
    uint64_t began_us = clock_now_us ();
    batcher_start_job (self->next_job);
    caller_spend (caller, began_us);
    self->next_job = NULL;
    return true;
}

/* ---- the socket ---- */

/*  If the replies are contiguous, send() is cheaper than the writev() of libevent. */
static void s_write (struct evbuffer *replies, int socket)
{
    size_t size = evbuffer_get_length (replies);
    if (evbuffer_get_contiguous_space (replies) < size) {
        evbuffer_write (replies, socket);
        return;
    }
    ssize_t sent = send (socket, evbuffer_pullup (replies, -1), size, MSG_NOSIGNAL);
    evbuffer_drain (replies, sent > 0 ? (size_t) sent : 0);
}

/*  A direct write saves two calls of epoll_ctl. libevent handles the rest, and any error. */
static void s_flush (connection_t *self)
{
    struct evbuffer *output = self->stream ? bufferevent_get_output (self->stream) : NULL;
    if (output && !self->connections->tls && evbuffer_get_length (output) == 0)
        s_write (self->replies, bufferevent_getfd (self->stream));
    if (output)
        evbuffer_add_buffer (output, self->replies);
    else
        s_drain (self->replies);
}

/*  Returns true if the commands wait until the client reads. */
static bool s_is_blocked_on_output (const caller_t *caller)
{
    return !caller->before_auth && caller->unsent_bytes > 0 && s_has_too_many_replies (caller);
}

/*  A client whose commands wait, and which takes no reply, has *stalled*. It may be one that sends
 *  all before it reads. So the longer a stall lasts, the more input is read, until s_evict ends it.
 *  A client that goes on reading is only slowed. The kernel tells the length of the stall, because
 *  a slow reader makes the socket writable much less often than it takes data. */
static bool s_may_read (const connection_t *self)
{
    size_t bytes = evbuffer_get_length (self->input);
    struct tcp_info info = {0};
    if (bytes >= INPUT_BYTES && s_is_blocked_on_output (&self->caller))
        getsockopt (self->caller.socket, IPPROTO_TCP, TCP_INFO, &info, &(socklen_t){sizeof info});
    return bytes < INPUT_BYTES + (uint64_t) info.tcpi_last_data_sent * INPUT_BYTES_PER_STALLED_MS;
}

/*  Starts or stops reading from the socket, and queues the connection if it needs a read permit. */
static void s_update_reading (connection_t *self)
{
    connections_t *all = self->connections;
    const caller_t *caller = &self->caller;
    bool reads = self->socket_state == SOCKET_OPEN && s_may_read (self);
    bool large =
        self->buffer_bytes - caller->unsent_bytes + caller->request_bytes > SMALL_REQUEST_BYTES;
    /* It keeps its permit while its request is large. Otherwise it queues if memory is short. */
    if (!caller->before_auth && !(large && self->queue_entry.queue == &all->with_permit))
        queue_entry_move (&self->queue_entry, reads && large && service_is_tight (all->service)
                                                  ? &all->awaiting_permit
                                                  : NULL);
    reads = reads && self->queue_entry.queue != &all->awaiting_permit;
    self->caller.input_paused = !reads;
    if (!self->stream)
        return;
    /* A bufferevent needs two system calls for each read, so it is used only for TLS or
     * time-outs. */
    bool direct = reads && !all->tls && !caller->before_auth && caller->state != CALLER_LINGERING;
    if (direct)
        event_add (self->reader, NULL);
    else
        event_del (self->reader);
    reads = reads && !direct;
    if (reads != ((bufferevent_get_enabled (self->stream) & EV_READ) != 0))
        (reads ? bufferevent_enable : bufferevent_disable) (self->stream, EV_READ);
}

/*  A close with unread input would reset the connection, and the client could miss the last reply.
 *  Returns whether to wait for the client's end. */
static bool s_linger (connection_t *self)
{
    if (self->caller.state == CALLER_CLOSING && self->stream) {
        caller_begin_linger (&self->caller);
        if (self->connections->tls)
            SSL_shutdown (bufferevent_openssl_get_ssl (self->stream));
        shutdown (bufferevent_getfd (self->stream), SHUT_WR);
        bufferevent_set_timeouts (self->stream, &(struct timeval){.tv_sec = LINGER_S}, NULL);
        self->linger_until_ms = clock_now_ms () + LINGER_S * 1000;
    }
    return self->socket_state == SOCKET_OPEN &&
           (self->discarded_input || self->caller.service->stopping_since_ms == 0) &&
           clock_now_ms () < self->linger_until_ms;
}

static void s_destroy (connection_t *self)
{
    s_close_socket (self);
    queue_entry_move (&self->queue_entry, NULL);
    batcher_forget (&self->caller);
    login_hold (&self->caller.login, NULL);
    bytes_clear (&self->caller.name);
    watched_key_clear (&self->caller.watched);
    subscriptions_clear (&self->caller);
    evbuffer_free (self->input);
    evbuffer_free (self->replies);
    self->caller.service->figures.connections--;
    LIST_REMOVE (self, link);
    free (self);
}

/*  Returns when the input has arrived: in this pass of the event loop, unless the process has just
 *  stood still (connection.h). Then the kernel is asked. */
static uint64_t s_arrival_ms (const connection_t *self)
{
    const service_t *service = self->caller.service;
    uint64_t now_ms = self->connections->pass_ms;
    struct tcp_info info = {0};
    if (now_ms < service->standstill_end_ms + (uint64_t) service->options->timeout_ms)
        getsockopt (self->caller.socket, IPPROTO_TCP, TCP_INFO, &info, &(socklen_t){sizeof info});
    return now_ms - MIN_OF (info.tcpi_last_data_recv, now_ms - 1);
}

/*  Notes whether the connection has caught up with its input, is idle, or has a pipeline. */
static void s_note_backlog (connection_t *self)
{
    caller_t *caller = &self->caller;
    size_t bytes = evbuffer_get_length (self->input);
    caller->since_idle.pipelines |= self->job_count > 0 && bytes >= PIPELINE_BYTES;
    if (bytes > 0 || self->has_unread_input)
        return;
    self->unparsed_since_ms = 0;
    if (self->job_count == 0)
        caller_note_idle (caller);
}

/*  Does all that is due on a woken connection. Returns false if it is to be destroyed. */
static bool s_work (connection_t *self)
{
    caller_t *caller = &self->caller;
    if (evbuffer_get_length (self->input) > 0)
        self->active_ms = self->connections->pass_ms;
    if (self->unparsed_since_ms == 0 && evbuffer_get_length (self->input) > 0)
        self->unparsed_since_ms = s_arrival_ms (self);
    for (;;) {
        s_account (self);
        while (s_step (self))
            ;
        if (evbuffer_get_length (self->replies) == 0)
            break;
        s_flush (self);
    }
    if (caller->before_auth && self->stream && self->buffer_bytes > AUTH_REQUEST_BYTES &&
        *self->charged_total > BEFORE_AUTH_BYTES) {
        caller->service->figures.evicted++;
        s_abort (self);
    }
    if (!s_is_serving (self)) {
        self->discarded_input |= evbuffer_get_length (self->input) > 0;
        s_drain (self->input);
        resp_parser_clear (&self->parser);
        job_destroy (&caller->multi);
    }
    s_account (self);
    s_note_backlog (self);
    batcher_resume (caller);
    return s_is_serving (self) || self->job_count > 0 || self->next_job ||
           caller->unsent_bytes > 0 || s_linger (self);
}

static void s_note_input (connection_t *self, size_t bytes)
{
    self->has_unread_input =
        bytes >= SMALL_REQUEST_BYTES && recv (self->caller.socket, &(char){0}, 1, MSG_PEEK) > 0;
    if (self->permit_until_ms > 0) {
        uint64_t now_ms = clock_now_ms (), from_ms = MAX_OF (self->permit_until_ms, now_ms);
        self->permit_until_ms = MIN_OF (from_ms + bytes / BYTES_PER_PERMIT_MS, now_ms + PERMIT_MS);
    }
    caller_wake (&self->caller);
}

static void s_on_read (struct bufferevent *stream, void *argument)
{
    connection_t *self = argument;
    s_note_input (self, evbuffer_get_length (bufferevent_get_input (stream)));
    bufferevent_read_buffer (stream, self->input);
}

static void s_on_readable (evutil_socket_t socket, short what, void *argument)
{
    (void) what;
    connection_t *self = argument;
    uint8_t data[SMALL_REQUEST_BYTES];
    ssize_t size = recv (socket, data, sizeof data, 0);
    if (size == 0)
        s_note_end_of_input (self);
    else if (size < 0 ? errno != EAGAIN && errno != EINTR
                      : evbuffer_add (self->input, data, (size_t) size) != 0)
        s_close_socket (self);
    s_note_input (self, size > 0 ? (size_t) size : 0);
}

static void s_on_written (struct bufferevent *stream, void *argument)
{
    (void) stream;
    caller_wake (argument);
}

/*  Commands that have arrived are carried out in any case, as in Redis. */
static void s_on_event (struct bufferevent *stream, short what, void *argument)
{
    connection_t *self = argument;
    s_on_read (stream, self);
    if (what == (BEV_EVENT_EOF | BEV_EVENT_READING) && !self->connections->tls)
        s_note_end_of_input (self);
    else if (what != BEV_EVENT_CONNECTED)
        s_close_socket (self);
}

static struct bufferevent *s_new_bufferevent (const connections_t *self, int socket)
{
    setsockopt (socket, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof (int));
    listener_keep_alive (socket);
    if (!self->tls)
        return bufferevent_socket_new (self->base, socket, BEV_OPT_CLOSE_ON_FREE);
    SSL *tls = SSL_new (self->tls);
    return tls ? bufferevent_openssl_socket_new (self->base, socket, tls, BUFFEREVENT_SSL_ACCEPTING,
                                                 BEV_OPT_CLOSE_ON_FREE)
               : NULL;
}

void connections_accept (connections_t *self, int socket, bool on_sentinel_port)
{
    static const char full[] = "-ERR max number of clients reached\r\n";
    service_t *service = self->service;
    bool room = service->figures.connections < self->max;
    if (!room && self->before_auth.count > 0) {
        service->figures.rejected++;
        s_abort (TAILQ_FIRST (&self->before_auth.all)->connection);
        room = true;
    }
    struct bufferevent *wrapped = room ? s_new_bufferevent (self, socket) : NULL;
    if (!wrapped) {
        service->figures.rejected++;
        send (socket, full, self->tls ? 0 : sizeof full - 1, MSG_NOSIGNAL);
        close (socket);
        return;
    }
    connection_t *connection = memory_new (1, sizeof *connection);
    *connection = (connection_t){.caller = {.service = service,
                                            .id = ++service->figures.accepted,
                                            .socket = socket,
                                            .on_sentinel_port = on_sentinel_port,
                                            .before_auth = service->requires_auth,
                                            .window = FIRST_WINDOW_COUNT},
                                 .connections = self,
                                 .opened_ms = clock_now_ms (),
                                 .active_ms = clock_now_ms (),
                                 .charged_total = &self->before_auth_bytes,
                                 .stream = wrapped,
                                 .input = evbuffer_new (),
                                 .replies = evbuffer_new ()};
    connection->reader =
        event_new (self->base, socket, EV_READ | EV_PERSIST, s_on_readable, connection);
    assert (connection->reader && connection->input && connection->replies);
    connection->queue_entry.connection = connection;
    TAILQ_INIT (&connection->caller.jobs);
    resp_parser_init (&connection->parser);
    LIST_INSERT_HEAD (&self->all, connection, link);
    service->figures.connections++;
    const struct timeval timeout = {.tv_sec = AUTH_TIMEOUT_S};
    if (service->requires_auth) {
        bufferevent_set_timeouts (wrapped, on_sentinel_port ? NULL : &timeout, &timeout);
        queue_entry_move (&connection->queue_entry, &self->before_auth);
    }
    bufferevent_set_max_single_write (wrapped, LIMIT_REDIS_UNREAD_BYTES);
    bufferevent_setcb (wrapped, s_on_read, s_on_written, s_on_event, connection);
    s_update_reading (connection);
}

/* ---- all connections ---- */

static void s_log_eviction (connections_t *self, const connection_t *largest, size_t bytes)
{
    char peer[LISTENER_PEER_BYTES];
    if (self->pass_ms < self->eviction_log_ms)
        return;
    self->eviction_log_ms = self->pass_ms + EVICTION_LOG_MS;
    listener_write_peer (largest->caller.socket, peer);
    command_say ("warning: the gateway has reached its limit of %" PRIu64
                 " MiB for requests and replies, "
                 "so it closes the connection that holds most (%s, %zu KiB); send shorter "
                 "pipelines, or read the replies while sending",
                 LIMIT_REDIS_HELD_BYTES >> 20, peer[0] ? peer : "its client has left", bytes >> 10);
}

/*  If the connections hold too much, closes the one that holds most and returns true. Those that
 *  are closed and run no further command are about to free their memory. */
static bool s_evict (connections_t *self)
{
    connection_t *largest = NULL;
    size_t max = 0, sum = 0;
    for (connection_t *one = LIST_FIRST (&self->all); one; one = LIST_NEXT (one, link)) {
        if ((!one->stream && !s_is_serving (one)) || one->caller.before_auth)
            continue;
        size_t bytes = one->buffer_bytes + one->caller.request_bytes + one->caller.reply_bytes;
        sum += bytes;
        if (bytes > max) {
            max = bytes;
            largest = one;
        }
    }
    if (!largest || sum <= LIMIT_REDIS_HELD_BYTES)
        return false;
    self->service->figures.evicted++;
    s_log_eviction (self, largest, max);
    s_abort (largest);
    return true;
}

/*  A read permit ends with a reply, or when its client stops sending. A permit of a fixed time
 *  could end in the middle of a request, and then no memory would be freed. */
static void s_grant_permits (connections_t *self)
{
    uint64_t now_ms = clock_now_ms ();
    for (queue_entry_t *queue_entry = TAILQ_FIRST (&self->with_permit.all), *next; queue_entry;
         queue_entry = next) {
        connection_t *one = queue_entry->connection;
        next = TAILQ_NEXT (queue_entry, link);
        bool awaits_nodes = one->job_count > 0 && one->caller.unsent_bytes == 0;
        if (one->permit_until_ms == 0 || (now_ms >= one->permit_until_ms && !awaits_nodes))
            queue_entry_move (&one->queue_entry, NULL); /* More input queues it again. */
    }
    while (self->awaiting_permit.count > 0 && self->with_permit.count < PERMITS_COUNT) {
        connection_t *one = TAILQ_FIRST (&self->awaiting_permit.all)->connection;
        one->permit_until_ms = now_ms + PERMIT_MS;
        queue_entry_move (&one->queue_entry, &self->with_permit);
        s_update_reading (one);
    }
}

static void s_serve_woken (connections_t *self)
{
    service_t *service = self->service;
    for (caller_t *caller; (caller = STAILQ_FIRST (&service->woken));) {
        bool goes_on = s_work ((connection_t *) caller);
        STAILQ_REMOVE_HEAD (&service->woken, woken);
        caller->is_woken = false;
        if (goes_on)
            s_update_reading (
                (connection_t *) caller); /* with TLS, this may read and wake it again */
        else
            s_destroy ((connection_t *) caller);
    }
}

void connections_work (connections_t *self)
{
    do {
        s_serve_woken (self);
        while (self->service->figures.held_bytes > LIMIT_REDIS_HELD_BYTES && s_evict (self))
            ;
        if (self->awaiting_permit.count > 0)
            s_grant_permits (self);
    } while (!STAILQ_EMPTY (&self->service->woken));
}

void connections_begin_pass (connections_t *self)
{
    service_t *service = self->service;
    connection_t *one = service->slice_exhausted ? LIST_FIRST (&self->all) : NULL;
    for (; one; one = LIST_NEXT (one, link))
        if (!caller_has_time (&one->caller))
            caller_wake (&one->caller);
    service->slice_exhausted = false;
    service->pass++;
    uint64_t now_ms = clock_now_ms (), timeout_ms = (uint64_t) service->options->timeout_ms;
    if (now_ms > self->pass_ms +
                     (service->sentinel ? JOB_FAILOVER_MS : MAX_OF (timeout_ms, STANDSTILL_MIN_MS)))
        service->standstill_end_ms = now_ms;
    self->pass_ms = now_ms;
}

void connections_tend (connections_t *self)
{
    for (connection_t *one = LIST_FIRST (&self->all); one; one = LIST_NEXT (one, link))
        if (s_is_due_to_close (one) || s_is_blocked_on_output (&one->caller))
            caller_wake (&one->caller);
}

void connections_close_for_failover (connections_t *self)
{
    uint64_t now_ms = clock_now_ms ();
    for (connection_t *one = LIST_FIRST (&self->all); one; one = LIST_NEXT (one, link))
        if (one->caller.on_sentinel_port)
            s_abort (one);
        else if (now_ms >= one->opened_ms + LISTENER_GRACE_MS)
            s_close_after_reply (one);
}

void connections_dismiss (connections_t *self)
{
    for (connection_t *one = LIST_FIRST (&self->all); one; one = LIST_NEXT (one, link))
        if (!one->caller.on_sentinel_port && one->dismissed_ms == 0 &&
            self->service->stopping_since_ms == 0)
            one->dismissed_ms = clock_now_ms ();
}

void connections_publish (connections_t *self, const char *channel, const char *text)
{
    for (connection_t *one = LIST_FIRST (&self->all); one; one = LIST_NEXT (one, link)) {
        if (one->caller.channels == 0 || !s_is_serving (one))
            continue;
        resp_t messages = {.buffer.maximum = LIMIT_REDIS_REPLY_BYTES, .resp3 = one->caller.resp3};
        subscriptions_write (&one->caller, channel, text, &messages);
        /* A subscriber that does not read loses its connection, and so learns of the gap. */
        if (one->caller.unsent_bytes > INPUT_BYTES ||
            (messages.buffer.size > 0 &&
             evbuffer_add (one->replies, messages.buffer.data, messages.buffer.size)))
            s_abort (one);
        buffer_clear (&messages.buffer);
        caller_wake (&one->caller);
    }
}

void connections_abort_all (connections_t *self)
{
    for (connection_t *one = LIST_FIRST (&self->all); one; one = LIST_NEXT (one, link))
        s_abort (one);
}
