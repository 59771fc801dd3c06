/*  http_server.c - see http_server.h. */
#include "http_server.h"

#include <arpa/inet.h>
#include <errno.h>
#include <netdb.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "messages/memory.h"
#include "tools/common/print.h"

#define HTTP_SERVER_PEM_BYTES (64u * 1024)
#define HTTP_SERVER_HURRIED_COUNT 16u /* polls without a wait; each may move 16 KB of a value */
#define HTTP_SERVER_PRIORITIES "NORMAL:-VERS-TLS1.0:-VERS-TLS1.1"

/* ---- origin checks ---- */

bool http_server_is_own_host (const http_server_t *self, const char *host)
{
    endpoint_t endpoint;
    if (!host || self->certificate)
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
           (self->listen.kind == HOST_NAME && !strcasecmp (endpoint.host, self->listen.host));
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

/* ---- TLS ---- */

/*  Reads the file of an option. On failure, prints the error and returns NULL. */
static char *s_read_pem (const options_t *options, const char *option)
{
    const char *path = options_text (options, option);
    char *text = memory_new (HTTP_SERVER_PEM_BYTES + 1, 1);
    errno = 0;
    FILE *file = fopen (path, "re");
    size_t size = file ? fread (text, 1, HTTP_SERVER_PEM_BYTES, file) : 0;
    if (!size || size == HTTP_SERVER_PEM_BYTES) {
        const char *why = size ? "it is too large" : errno ? strerror (errno) : "it is empty";
        command_say ("%s %s cannot be read: %s", option, path, why);
        free (text);
        text = NULL;
    }
    if (file)
        fclose (file);
    return text;
}

static command_exit_t s_read_tls (http_server_t *self, const options_t *options)
{
    bool wanted = options_given (options, "--tls-certificate");
    if (wanted != (options_given (options, "--tls-key") > 0)) {
        command_say ("--tls-certificate and --tls-key must be given together");
        return COMMAND_USAGE;
    }
    if (!wanted)
        return COMMAND_DONE;
    if (MHD_is_feature_supported (MHD_FEATURE_TLS) != MHD_YES) {
        command_say ("this system's libmicrohttpd has no TLS; use a proxy such as nginx");
        return COMMAND_REFUSED;
    }
    self->certificate = s_read_pem (options, "--tls-certificate");
    self->key = self->certificate ? s_read_pem (options, "--tls-key") : NULL;
    return self->key ? COMMAND_DONE : COMMAND_USAGE;
}

const char *http_server_scheme (const http_server_t *self)
{
    return self->certificate ? "https" : "http";
}

/* ---- the address ---- */

static bool s_local (const struct sockaddr_storage *address)
{
    const struct sockaddr_in *four = (const struct sockaddr_in *) address;
    const struct sockaddr_in6 *six = (const struct sockaddr_in6 *) address;
    if (address->ss_family == AF_INET)
        return ntohl (four->sin_addr.s_addr) >> 24 == 127;
    return address->ss_family == AF_INET6 && IN6_IS_ADDR_LOOPBACK (&six->sin6_addr);
}

command_exit_t http_server_resolve (http_server_t *self, const char *listen, const char *example,
                                    const options_t *options)
{
    *self = (http_server_t){0};
    char *text = print_format ("tcp://%s", listen);
    const char *wrong = endpoint_parse (text, &self->listen);
    free (text);
    if (wrong) {
        command_say ("--listen must be ADDRESS:PORT, such as %s; \"%s\" %s", example, listen,
                     strstr (wrong, "tcp://") ? "is not" : wrong);
        return COMMAND_USAGE;
    }
    struct addrinfo hints = {.ai_socktype = SOCK_STREAM, .ai_flags = AI_PASSIVE};
    struct addrinfo *found = NULL;
    char port[8];
    snprintf (port, sizeof port, "%u", self->listen.port);
    int rc = getaddrinfo (self->listen.host, port, &hints, &found);
    if (rc) {
        command_say ("--listen %s: %s", self->listen.host, gai_strerror (rc));
        return COMMAND_REFUSED;
    }
    memcpy (&self->address, found->ai_addr, found->ai_addrlen);
    freeaddrinfo (found);
    self->local = s_local (&self->address);
    return s_read_tls (self, options);
}

/* ---- the loop ---- */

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
        {self->certificate ? MHD_OPTION_HTTPS_MEM_CERT : MHD_OPTION_END, 0, self->certificate},
        {MHD_OPTION_HTTPS_MEM_KEY, 0, self->key},
        {MHD_OPTION_HTTPS_PRIORITIES, 0, (void *) HTTP_SERVER_PRIORITIES},
        {MHD_OPTION_END, 0, NULL}};
    flags |= MHD_USE_EPOLL | MHD_ALLOW_SUSPEND_RESUME;
    if (self->certificate)
        flags |= MHD_USE_TLS;
    if (self->address.ss_family == AF_INET6)
        flags |= MHD_USE_IPv6;
    return MHD_start_daemon (
        flags, self->listen.port, NULL, NULL, options->handle, options->argument,
        MHD_OPTION_SOCK_ADDR, &self->address, MHD_OPTION_NOTIFY_COMPLETED, options->completed,
        options->argument, MHD_OPTION_CONNECTION_LIMIT, options->connections,
        MHD_OPTION_CONNECTION_MEMORY_LIMIT, options->connection_bytes,
        MHD_OPTION_CONNECTION_TIMEOUT, options->idle_s, MHD_OPTION_UNESCAPE_CALLBACK, s_keep, NULL,
        MHD_OPTION_ARRAY, tls, MHD_OPTION_END);
}

command_exit_t http_server_begin (http_server_t *self, const char *listen,
                                  const http_server_options_t *options)
{
    errno = 0;
    self->daemon = s_start (self, options, 0);
    if (self->daemon)
        return COMMAND_DONE;
    int error = errno;
    /* The library gives no reason. If it also fails without a socket, the files are at fault. */
    self->daemon = self->certificate ? s_start (self, options, MHD_USE_NO_LISTEN_SOCKET) : NULL;
    if (self->certificate && !self->daemon) {
        command_say ("--tls-certificate and --tls-key are not a certificate and its key; both must "
                     "be PEM files, and the key must have no password");
        return COMMAND_USAGE;
    }
    command_say ("cannot listen on %s: %s; choose another with --listen ADDRESS:PORT", listen,
                 strerror (error));
    return COMMAND_REFUSED;
}

void http_server_end (http_server_t *self)
{
    if (self->daemon)
        MHD_stop_daemon (self->daemon);
    free (self->certificate);
    free (self->key);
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
    self->hurried = self->certificate && wait_ms == 0 ? self->hurried + 1 : 0;
    if (self->hurried < HTTP_SERVER_HURRIED_COUNT)
        return (long) wait_ms;
    self->hurried = 0;
    return 1;
}
