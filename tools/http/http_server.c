/*  http_server.c - see http_server.h. */
#include "http_server.h"

#include <arpa/inet.h>
#include <errno.h>
#include <netdb.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "tools/common/print.h"

/* ---- origin checks ---- */

bool http_server_is_own_host (const http_server_t *self, const char *host)
{
    endpoint_t endpoint;
    if (!host || strlen (host) > LIMIT_NAME_BYTES)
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

/* ---- the address ---- */

static bool s_local (const struct sockaddr_storage *address)
{
    const struct sockaddr_in *four = (const struct sockaddr_in *) address;
    const struct sockaddr_in6 *six = (const struct sockaddr_in6 *) address;
    if (address->ss_family == AF_INET)
        return ntohl (four->sin_addr.s_addr) >> 24 == 127;
    return address->ss_family == AF_INET6 && IN6_IS_ADDR_LOOPBACK (&six->sin6_addr);
}

command_exit_t http_server_resolve (http_server_t *self, const char *listen, const char *example)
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
    return COMMAND_DONE;
}

/* ---- the loop ---- */

/*  Leaves paths and parameters undecoded: a key may contain any byte, even NUL. */
static size_t s_keep (void *argument, struct MHD_Connection *connection, char *text)
{
    (void) argument;
    (void) connection;
    return strlen (text);
}

command_exit_t http_server_begin (http_server_t *self, const char *listen,
                                  const http_server_options_t *options)
{
    unsigned flags = MHD_USE_EPOLL | MHD_ALLOW_SUSPEND_RESUME;
    if (self->address.ss_family == AF_INET6)
        flags |= MHD_USE_IPv6;
    errno = 0;
    self->daemon =
        MHD_start_daemon (flags, self->listen.port, NULL, NULL, options->handle, options->argument,
                          MHD_OPTION_SOCK_ADDR, &self->address, MHD_OPTION_NOTIFY_COMPLETED,
                          options->completed, options->argument, MHD_OPTION_CONNECTION_LIMIT,
                          options->connections, MHD_OPTION_CONNECTION_MEMORY_LIMIT,
                          options->connection_bytes, MHD_OPTION_CONNECTION_TIMEOUT, options->idle_s,
                          MHD_OPTION_UNESCAPE_CALLBACK, s_keep, NULL, MHD_OPTION_END);
    if (self->daemon)
        return COMMAND_DONE;
    command_say ("cannot listen on %s: %s; choose another with --listen ADDRESS:PORT", listen,
                 strerror (errno));
    return COMMAND_REFUSED;
}

int http_server_descriptor (const http_server_t *self)
{
    return MHD_get_daemon_info (self->daemon, MHD_DAEMON_INFO_EPOLL_FD)->epoll_fd;
}

long http_server_timeout_ms (const http_server_t *self, long most_ms)
{
    MHD_UNSIGNED_LONG_LONG wait_ms;
    if (MHD_get_timeout (self->daemon, &wait_ms) == MHD_YES && (long) wait_ms < most_ms)
        return (long) wait_ms;
    return most_ms;
}
