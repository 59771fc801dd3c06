/*  http_server.c - see http_server.h. */
#include "http_server.h"

#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/param.h>

#include "client/clock.h"
#include "messages/memory.h"

#define HTTP_SERVER_HURRIED_COUNT 16u /* polls without a wait; each may move 16 KB of a value */
#define HTTP_SERVER_SPARE_COUNT 64u   /* connections beyond those of the options */
#define HTTP_SERVER_GRACE_MS 2000u    /* Even a full server waits so long for a request. */
#define HTTP_SERVER_PRIORITIES "NORMAL:-VERS-TLS1.0:-VERS-TLS1.1"

/* ---- origin checks ---- */

bool http_server_is_own_host (const http_server_t *self, const char *host)
{
    endpoint_t endpoint;
    if (!host || self->listener.certificate)
        return true;
    if (strlen (host) > LIMIT_NAME_BYTES)
        return false;
    const char *colon = strrchr (host, ':');
    bool port = colon && !strchr (colon, ']');
    char text[LIMIT_NAME_BYTES + 16];
    snprintf (text, sizeof text, "tcp://%s%s", host, port ? "" : ":80");
    if (endpoint_parse (text, &endpoint))
        return false;
    return endpoint.kind != HOST_NAME || !strcasecmp (endpoint.host, "localhost") ||
           (self->listener.endpoint.kind == HOST_NAME &&
            !strcasecmp (endpoint.host, self->listener.endpoint.host));
}

bool http_server_is_cross_site (const char *fetch_site)
{
    return fetch_site && strcmp (fetch_site, "same-origin") && strcmp (fetch_site, "none");
}

bool http_server_is_other_origin (const char *origin, const char *host)
{
    if (!origin)
        return false;
    const char *at = strstr (origin, "://");
    return !at || !host || strcasecmp (at + 3, host);
}

/* ---- passwords ---- */

const char *http_server_bearer (struct MHD_Connection *connection)
{
    const char *authorization =
        MHD_lookup_connection_value (connection, MHD_HEADER_KIND, MHD_HTTP_HEADER_AUTHORIZATION);
    if (!authorization || strncasecmp (authorization, "Bearer ", 7))
        return "";
    return authorization + 7 + strspn (authorization + 7, " ");
}

bool http_server_has_password (struct MHD_Connection *connection, const char *password)
{
    const char *given = http_server_bearer (connection);
    return strlen (given) == strlen (password) && !sodium_memcmp (given, password, strlen (given));
}

/* ---- the address ---- */

const char *http_server_scheme (const http_server_t *self)
{
    return self->listener.certificate ? "https" : "http";
}

command_exit_t http_server_resolve (http_server_t *self, const char *listen, const char *example,
                                    const options_t *options)
{
    *self = (http_server_t){0};
    command_exit_t result = listener_resolve_main (&self->listener, listen, example);
    if (result != COMMAND_DONE)
        return result;
    if (options_given (options, "--tls-key") &&
        MHD_is_feature_supported (MHD_FEATURE_TLS) != MHD_YES) {
        command_say ("this system's libmicrohttpd has no TLS; use a proxy such as nginx");
        return COMMAND_REFUSED;
    }
    return listener_read_tls (&self->listener, options);
}

/* ---- room for new connections ---- */

typedef struct {
    queue_entry_t queue_entry;
    uint64_t since_ms;
    uint64_t served_ms; /* of http_server_note_served */
    int socket;
} guest_t;

static void s_move (guest_t *guest, connection_queue_t *list)
{
    queue_entry_move (&guest->queue_entry, list);
    guest->since_ms = clock_now_ms ();
}

static guest_t *s_guest (struct MHD_Connection *connection)
{
    return MHD_get_connection_info (connection, MHD_CONNECTION_INFO_SOCKET_CONTEXT)->socket_context;
}

static size_t s_count_admitted (const http_server_t *self)
{
    return self->busy.count + self->idle.count;
}

static void s_on_connection (void *argument, struct MHD_Connection *connection, void **context,
                             enum MHD_ConnectionNotificationCode what)
{
    http_server_t *self = argument;
    if (what == MHD_CONNECTION_NOTIFY_STARTED) {
        guest_t *guest = *context = memory_new (1, sizeof *guest);
        guest->queue_entry.connection = guest;
        guest->socket =
            MHD_get_connection_info (connection, MHD_CONNECTION_INFO_CONNECTION_FD)->connect_fd;
        s_move (guest, &self->strangers);
        return;
    }
    self->freed |= s_count_admitted (self) + self->strangers.count + self->closing.count >
                   self->options.connections;
    s_move (*context, NULL);
    free (*context);
    *context = NULL;
}

static void s_on_completed (void *argument, struct MHD_Connection *connection, void **state,
                            enum MHD_RequestTerminationCode how)
{
    http_server_t *self = argument;
    guest_t *guest = s_guest (connection);
    if (guest && guest->queue_entry.queue == &self->busy)
        s_move (guest, &self->idle);
    if (self->options.completed)
        self->options.completed (self->options.argument, connection, state, how);
}

void http_server_admit (http_server_t *self, struct MHD_Connection *connection)
{
    s_move (s_guest (connection), &self->busy);
}

/*  Closes the list's oldest connections while the list and `others` together exceed the limit.
 *  libmicrohttpd has no call to close a connection, but notices when the socket is shut down. */
static void s_make_room (http_server_t *self, connection_queue_t *list, size_t others)
{
    while (list->count > 0 && list->count + others > self->options.connections) {
        guest_t *oldest = TAILQ_FIRST (&list->all)->connection;
        if (clock_now_ms () < oldest->since_ms + HTTP_SERVER_GRACE_MS)
            return;
        shutdown (oldest->socket, SHUT_RDWR);
        s_move (oldest, &self->closing);
    }
}

static bool s_has_recent (const connection_queue_t *list, uint64_t age_ms)
{
    const queue_entry_t *newest =
        list->count > 0 ? TAILQ_LAST (&list->all, queue_entry_list) : NULL;
    return newest && clock_now_ms () < ((const guest_t *) newest->connection)->since_ms + age_ms;
}

bool http_server_expects_request (const http_server_t *self)
{
    return s_has_recent (&self->strangers, LISTENER_DUE_MS) ||
           s_has_recent (&self->idle, LISTENER_GRACE_MS);
}

/* ---- the age of a request ---- */

uint64_t http_server_waited_ms (struct MHD_Connection *connection)
{
    const guest_t *guest = s_guest (connection);
    struct tcp_info info = {0};
    getsockopt (guest->socket, IPPROTO_TCP, TCP_INFO, &info, &(socklen_t){sizeof info});
    uint64_t idle_ms = clock_now_ms () - guest->served_ms;
    return MIN (info.tcpi_last_data_recv, idle_ms);
}

void http_server_note_served (struct MHD_Connection *connection)
{
    guest_t *guest = s_guest (connection);
    if (guest)
        guest->served_ms = clock_now_ms ();
}

int http_server_socket (struct MHD_Connection *connection)
{
    return s_guest (connection)->socket;
}

bool http_server_has_lost (int socket)
{
    return poll (&(struct pollfd){.fd = socket, .events = POLLRDHUP}, 1, 0) > 0;
}

/* ---- the loop ---- */

void http_server_run (http_server_t *self)
{
    self->freed = false;
    MHD_run (self->daemon);
    if (self->freed) /* After being full, libmicrohttpd accepts again only in its next run. */
        MHD_run (self->daemon);
    s_make_room (self, &self->strangers, s_count_admitted (self));
    s_make_room (self, &self->idle, self->busy.count);
}

/*  Leaves paths and parameters undecoded: a key may contain any byte, even NUL. */
static size_t s_keep (void *argument, struct MHD_Connection *connection, char *text)
{
    (void) argument;
    (void) connection;
    return strlen (text);
}

static struct MHD_Daemon *s_start (http_server_t *self, const http_server_options_t *options,
                                   unsigned flags)
{
    /* Without a certificate, the list ends at once. */
    struct MHD_OptionItem tls[] = {
        {self->listener.certificate ? MHD_OPTION_HTTPS_MEM_CERT : MHD_OPTION_END, 0,
         self->listener.certificate},
        {MHD_OPTION_HTTPS_MEM_KEY, 0, self->listener.key},
        {MHD_OPTION_HTTPS_PRIORITIES, 0, (void *) HTTP_SERVER_PRIORITIES},
        {MHD_OPTION_END, 0, NULL}};
    bool inherits = self->listener.inherited && !(flags & MHD_USE_NO_LISTEN_SOCKET);
    struct MHD_OptionItem place[] = {{MHD_OPTION_SOCK_ADDR, 0, &self->listener.address},
                                     {MHD_OPTION_END, 0, NULL}};
    if (inherits)
        *place = (struct MHD_OptionItem){MHD_OPTION_LISTEN_SOCKET, LISTENER_INHERITED_SOCKET, NULL};
    flags |= MHD_USE_EPOLL | MHD_ALLOW_SUSPEND_RESUME;
    if (self->listener.certificate)
        flags |= MHD_USE_TLS;
    if (self->listener.address.ss_family == AF_INET6)
        flags |= MHD_USE_IPv6;
    return MHD_start_daemon (
        flags, self->listener.endpoint.port, NULL, NULL, options->handle, options->argument,
        MHD_OPTION_ARRAY, place, MHD_OPTION_NOTIFY_COMPLETED, s_on_completed, self,
        MHD_OPTION_NOTIFY_CONNECTION, s_on_connection, self, MHD_OPTION_CONNECTION_LIMIT,
        options->connections + HTTP_SERVER_SPARE_COUNT, MHD_OPTION_CONNECTION_MEMORY_LIMIT,
        options->connection_bytes, MHD_OPTION_CONNECTION_TIMEOUT, options->idle_s,
        MHD_OPTION_UNESCAPE_CALLBACK, s_keep, NULL, MHD_OPTION_ARRAY, tls, MHD_OPTION_END);
}

command_exit_t http_server_begin (http_server_t *self, const http_server_options_t *options)
{
    errno = 0;
    self->options = *options;
    self->daemon = s_start (self, options, 0);
    if (self->daemon)
        return COMMAND_DONE;
    int error = errno;
    /* The library gives no reason. If it also fails without a socket, the files are at fault. */
    self->daemon =
        self->listener.certificate ? s_start (self, options, MHD_USE_NO_LISTEN_SOCKET) : NULL;
    if (self->listener.certificate && !self->daemon)
        return listener_fail_tls ();
    return listener_fail (&self->listener, error);
}

void http_server_end (http_server_t *self)
{
    if (self->daemon)
        MHD_stop_daemon (self->daemon);
    listener_clear (&self->listener);
    *self = (http_server_t){0};
}

int http_server_descriptor (const http_server_t *self)
{
    return MHD_get_daemon_info (self->daemon, MHD_DAEMON_INFO_EPOLL_FD)->epoll_fd;
}

/*  While a TLS handshake waits for its client, libmicrohttpd 0.9.75 asks for a time-out of 0, which
 *  would take a whole core. So a long series of those gets a pause, which any event ends. */
long http_server_timeout_ms (http_server_t *self, long most_ms)
{
    MHD_UNSIGNED_LONG_LONG wait_ms;
    if (MHD_get_timeout (self->daemon, &wait_ms) != MHD_YES || (long) wait_ms >= most_ms)
        return most_ms;
    self->hurried = self->listener.certificate && wait_ms == 0 ? self->hurried + 1 : 0;
    if (self->hurried < HTTP_SERVER_HURRIED_COUNT)
        return (long) wait_ms;
    self->hurried = 0;
    return 1;
}
