/*  http_server.c - see http_server.h. */
#include "http_server.h"

#include <errno.h>
#include <gnutls/gnutls.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/epoll.h>
#include <unistd.h>

#include "client/clock.h"
#include "messages/memory.h"
#include "messages/minmax.h"

#define HTTP_SERVER_HURRIED_COUNT 16u /* polls without a wait; each may move 16 KB of a value */
#define HTTP_SERVER_SPARE_COUNT 64u   /* connections beyond those of the options */
/* Even a full server waits so long for a request. */
constexpr uint64_t HTTP_SERVER_GRACE_MS = 2'000;
#define HTTP_SERVER_PRIORITIES "NORMAL:-VERS-TLS1.0:-VERS-TLS1.1"

/* ---- origin checks ---- */

bool http_server_is_own_host (const http_server_t *self, const char *host)
{
    endpoint_t endpoint;
    if (!host || self->listener.tls.enabled)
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

/* ---- TLS ---- */

/*  libmicrohttpd cannot change its certificate. So each connection gets the current credentials
 *  before its handshake, and holds them until it ends. */
typedef struct http_credentials {
    gnutls_certificate_credentials_t pair;
    size_t references;
} credentials_t;

static void s_release (credentials_t *credentials)
{
    if (!credentials || --credentials->references > 0)
        return;
    gnutls_certificate_free_credentials (credentials->pair);
    free (credentials);
}

static bool s_install (void *argument, const tls_files_t *files)
{
    http_server_t *self = argument;
    const gnutls_datum_t certificate = {files->certificate.data,
                                        (unsigned) files->certificate.size};
    const gnutls_datum_t key = {files->key.data, (unsigned) files->key.size};
    gnutls_certificate_credentials_t pair;
    if (gnutls_certificate_allocate_credentials (&pair) < 0)
        return false;
    if (gnutls_certificate_set_x509_key_mem (pair, &certificate, &key, GNUTLS_X509_FMT_PEM) < 0) {
        gnutls_certificate_free_credentials (pair);
        return false;
    }
    s_release (self->credentials);
    self->credentials = memory_new (1, sizeof *self->credentials);
    *self->credentials = (credentials_t){pair, 1};
    return true;
}

static credentials_t *s_hold (credentials_t *credentials, struct MHD_Connection *connection)
{
    gnutls_credentials_set (
        MHD_get_connection_info (connection, MHD_CONNECTION_INFO_GNUTLS_SESSION)->tls_session,
        GNUTLS_CRD_CERTIFICATE, credentials->pair);
    credentials->references++;
    return credentials;
}

/*  libmicrohttpd starts only with a certificate or this callback, which s_hold always replaces. */
static int s_no_certificate (void)
{
    return -1;
}

/* ---- the address ---- */

const char *http_server_scheme (const http_server_t *self)
{
    return self->listener.tls.enabled ? "https" : "http";
}

command_exit_t http_server_resolve (http_server_t *self, const char *listen, const char *example,
                                    const options_t *options)
{
    *self = (http_server_t){0};
    command_exit_t result = listener_resolve_main (&self->listener, listen, example, options);
    if (result != COMMAND_DONE)
        return result;
    if (options_given (options, "--tls-key") &&
        MHD_is_feature_supported (MHD_FEATURE_TLS) != MHD_YES) {
        command_say ("this system's libmicrohttpd has no TLS; use a proxy such as nginx");
        return COMMAND_REFUSED;
    }
    return tls_pair_open (&self->listener.tls, options, s_install, self);
}

/* ---- room for new connections ---- */

typedef struct {
    queue_entry_t queue_entry;
    uint64_t since_ms;
    uint64_t served_ms; /* of http_server_note_served */
    int socket;
    credentials_t *credentials; /* NULL: no TLS */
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

static size_t s_count_all (const http_server_t *self)
{
    return s_count_admitted (self) + self->before_auth.count + self->closing.count;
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
        guest->credentials = self->credentials ? s_hold (self->credentials, connection) : NULL;
        listener_keep_alive (guest->socket);
        s_move (guest, &self->before_auth);
        if (s_count_admitted (self) + self->before_auth.count > self->options.connections) {
            self->rejected++;
            listener_log_full (&self->listener, self->options.connections);
        }
        return;
    }
    self->freed |= s_count_all (self) > self->options.connections;
    s_release (((guest_t *) *context)->credentials);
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
    return s_has_recent (&self->before_auth, LISTENER_DUE_MS) ||
           s_has_recent (&self->idle, LISTENER_GRACE_MS);
}

/* ---- the age of a request ---- */

uint64_t http_server_waited_ms (struct MHD_Connection *connection)
{
    const guest_t *guest = s_guest (connection);
    struct tcp_info info = {0};
    getsockopt (guest->socket, IPPROTO_TCP, TCP_INFO, &info, &(socklen_t){sizeof info});
    uint64_t idle_ms = clock_now_ms () - guest->served_ms;
    return MIN_OF (info.tcpi_last_data_recv, idle_ms);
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

/*  The socket is polled for edges, so that a full server does not spin. */
static void s_accept_ipv6 (http_server_t *self)
{
    struct epoll_event events[2];
    for (int i = epoll_wait (self->ipv6.poller, events, 2, 0); i-- > 0;)
        self->ipv6.pending |= events[i].data.fd == self->ipv6.socket;
    while (self->ipv6.pending &&
           s_count_all (self) < self->options.connections + HTTP_SERVER_SPARE_COUNT) {
        struct sockaddr_in6 address;
        socklen_t size = sizeof address;
        int socket = accept4 (self->ipv6.socket, (struct sockaddr *) &address, &size,
                              SOCK_NONBLOCK | SOCK_CLOEXEC);
        if (socket < 0) {
            self->ipv6.pending = errno != EAGAIN;
            return;
        }
        MHD_add_connection (self->daemon, socket, (struct sockaddr *) &address, size);
    }
}

void http_server_run (http_server_t *self)
{
    listener_tend (&self->listener);
    self->freed = false;
    MHD_run (self->daemon);
    if (self->freed) /* After being full, libmicrohttpd accepts again only in its next run. */
        MHD_run (self->daemon);
    if (self->ipv6.open && self->ipv6.socket >= 0)
        s_accept_ipv6 (self);
    s_make_room (self, &self->before_auth, s_count_admitted (self));
    s_make_room (self, &self->idle, self->busy.count);
}

/*  Leaves paths and parameters undecoded: a key may contain any byte, even NUL. */
static size_t s_keep (void *argument, struct MHD_Connection *connection, char *text)
{
    (void) argument;
    (void) connection;
    return strlen (text);
}

static struct MHD_Daemon *s_start (http_server_t *self, int socket)
{
    const http_server_options_t *options = &self->options;
    bool tls = self->listener.tls.enabled;
    return MHD_start_daemon (
        MHD_USE_EPOLL | MHD_ALLOW_SUSPEND_RESUME | (tls ? MHD_USE_TLS : 0), 0, NULL, NULL,
        options->handle, options->argument, MHD_OPTION_LISTEN_SOCKET, socket,
        MHD_OPTION_NOTIFY_COMPLETED, s_on_completed, self, MHD_OPTION_NOTIFY_CONNECTION,
        s_on_connection, self, MHD_OPTION_CONNECTION_LIMIT,
        options->connections + HTTP_SERVER_SPARE_COUNT, MHD_OPTION_CONNECTION_MEMORY_LIMIT,
        options->connection_bytes, MHD_OPTION_CONNECTION_TIMEOUT, options->idle_s,
        MHD_OPTION_UNESCAPE_CALLBACK, s_keep, NULL,
        /* Without TLS, the list ends here. */
        tls ? MHD_OPTION_HTTPS_PRIORITIES : MHD_OPTION_END, HTTP_SERVER_PRIORITIES,
        MHD_OPTION_HTTPS_CERT_CALLBACK, s_no_certificate, MHD_OPTION_END);
}

/*  Consumes the socket. On failure, returns false and sets errno. */
static bool s_watch_ipv6 (http_server_t *self, int socket)
{
    int library = http_server_descriptor (self), poller = epoll_create1 (EPOLL_CLOEXEC);
    self->ipv6.open = true;
    self->ipv6.socket = socket;
    self->ipv6.poller = poller;
    return poller >= 0 &&
           !epoll_ctl (poller, EPOLL_CTL_ADD, library,
                       &(struct epoll_event){EPOLLIN, {.fd = library}}) &&
           !epoll_ctl (poller, EPOLL_CTL_ADD, socket,
                       &(struct epoll_event){EPOLLIN | EPOLLET, {.fd = socket}});
}

command_exit_t http_server_begin (http_server_t *self, const http_server_options_t *options)
{
    int sockets[LISTENER_SOCKETS_COUNT];
    command_exit_t result = listener_open (&self->listener, sockets);
    if (result != COMMAND_DONE)
        return result;
    self->options = *options;
    self->daemon = s_start (self, sockets[LISTENER_MAIN]);
    int ipv6 = sockets[LISTENER_IPV6_LOOPBACK];
    if (self->daemon && (ipv6 < 0 || s_watch_ipv6 (self, ipv6)))
        return COMMAND_DONE;
    command_say ("cannot serve HTTP on %s: %s", self->listener.text, strerror (errno));
    return COMMAND_REFUSED;
}

static void s_close_ipv6 (http_server_t *self)
{
    if (self->ipv6.open && self->ipv6.socket >= 0)
        close (self->ipv6.socket);
    self->ipv6.socket = -1;
}

void http_server_quiesce (http_server_t *self)
{
    int socket = MHD_quiesce_daemon (self->daemon);
    if (socket >= 0)
        close (socket);
    s_close_ipv6 (self);
}

void http_server_end (http_server_t *self)
{
    if (self->daemon)
        MHD_stop_daemon (self->daemon);
    s_close_ipv6 (self);
    if (self->ipv6.open)
        close (self->ipv6.poller);
    s_release (self->credentials);
    *self = (http_server_t){0};
}

int http_server_descriptor (const http_server_t *self)
{
    if (self->ipv6.open)
        return self->ipv6.poller;
    return MHD_get_daemon_info (self->daemon, MHD_DAEMON_INFO_EPOLL_FD)->epoll_fd;
}

/*  While a TLS handshake waits for its client, libmicrohttpd 0.9.75 asks for a time-out of 0, which
 *  would take a whole core. So a long series of those gets a pause, which any event ends. */
long http_server_timeout_ms (http_server_t *self, long max_ms)
{
    MHD_UNSIGNED_LONG_LONG wait_ms;
    if (MHD_get_timeout (self->daemon, &wait_ms) != MHD_YES || (long) wait_ms >= max_ms)
        return max_ms;
    self->hurried = self->listener.tls.enabled && wait_ms == 0 ? self->hurried + 1 : 0;
    if (self->hurried < HTTP_SERVER_HURRIED_COUNT)
        return (long) wait_ms;
    self->hurried = 0;
    return 1;
}
