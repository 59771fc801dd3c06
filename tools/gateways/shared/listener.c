/*  listener.c - see listener.h. */
#include "listener.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <netdb.h>
#include <netinet/tcp.h>
#include <stdlib.h>
#include <strings.h>
#include <sys/resource.h>
#include <unistd.h>

#include "client/clock.h"
#include "messages/minmax.h"
#include "tools/common/host_address.h"
#include "tools/common/print.h"

#define INHERITED_SOCKET 3
#define BACKLOG_COUNT 4096
#define SPARE_FILES 300u /* descriptors for everything but the connections of clients */
constexpr uint64_t FULL_LOG_MS = 60'000;

/*  Some firewalls forget an idle connection after four minutes. A dead one ends after three. */
constexpr uint64_t KEEPALIVE_IDLE_S = 60;
constexpr uint64_t KEEPALIVE_INTERVAL_S = 15;
#define KEEPALIVE_PROBES_COUNT 8

/* ---- the address ---- */

static bool s_local (const struct sockaddr_storage *address)
{
    const struct sockaddr_in *four = (const struct sockaddr_in *) address;
    const struct sockaddr_in6 *six = (const struct sockaddr_in6 *) address;
    if (address->ss_family == AF_INET)
        return ntohl (four->sin_addr.s_addr) >> 24 == 127;
    return address->ss_family == AF_INET6 && IN6_IS_ADDR_LOOPBACK (&six->sin6_addr);
}

command_exit_t listener_resolve (listener_t *self, const char *option, const char *listen,
                                 const char *example)
{
    *self = (listener_t){.option = option};
    char wildcard[ENDPOINT_TEXT_BYTES];
    const char *address = host_address_expand (listen, wildcard);
    self->dual_stack = address == wildcard;
    snprintf (self->text, sizeof self->text, "%s", address);
    char *text = print_format ("tcp://%s", address);
    const char *wrong = endpoint_parse (text, &self->endpoint);
    free (text);
    if (wrong) {
        command_say ("%s must be ADDRESS:PORT, such as %s; \"%s\" %s", option, example, listen,
                     wrong == endpoint_malformed ? "is not" : wrong);
        return COMMAND_USAGE;
    }
    struct addrinfo hints = {.ai_socktype = SOCK_STREAM, .ai_flags = AI_PASSIVE};
    struct addrinfo *found = NULL;
    char port[8];
    snprintf (port, sizeof port, "%u", self->endpoint.port);
    self->both_loopbacks = !strcasecmp (self->endpoint.host, "localhost");
    int rc = getaddrinfo (self->both_loopbacks ? "127.0.0.1" : self->endpoint.host, port, &hints,
                          &found);
    if (rc) {
        command_say ("%s %s: %s", option, self->endpoint.host, gai_strerror (rc));
        return COMMAND_REFUSED;
    }
    memcpy (&self->address, found->ai_addr, found->ai_addrlen);
    freeaddrinfo (found);
    self->local = s_local (&self->address);
    return COMMAND_DONE;
}

uint16_t listener_write_host (const struct sockaddr_storage *address, char host[INET6_ADDRSTRLEN])
{
    const struct sockaddr_in *four = (const struct sockaddr_in *) address;
    const struct sockaddr_in6 *six = (const struct sockaddr_in6 *) address;
    if (address->ss_family == AF_INET) {
        inet_ntop (AF_INET, &four->sin_addr, host, INET6_ADDRSTRLEN);
        return ntohs (four->sin_port);
    }
    if (IN6_IS_ADDR_V4MAPPED (&six->sin6_addr))
        inet_ntop (AF_INET, six->sin6_addr.s6_addr + 12, host, INET6_ADDRSTRLEN);
    else
        inet_ntop (AF_INET6, &six->sin6_addr, host, INET6_ADDRSTRLEN);
    return ntohs (six->sin6_port);
}

void listener_write_peer (int socket, char text[LISTENER_PEER_BYTES])
{
    struct sockaddr_storage address;
    char host[INET6_ADDRSTRLEN];
    memset (&address, 0, sizeof address);
    text[0] = '\0';
    if (getpeername (socket, (struct sockaddr *) &address, &(socklen_t){sizeof address}))
        return;
    unsigned port = listener_write_host (&address, host);
    snprintf (text, LISTENER_PEER_BYTES, strchr (host, ':') ? "[%s]:%u" : "%s:%u", host, port);
}

static int s_inherited_option (int name)
{
    int value = 0;
    getsockopt (INHERITED_SOCKET, SOL_SOCKET, name, &value, &(socklen_t){sizeof value});
    return value;
}

/*  A host's name in --listen stays in `endpoint`, because clients may call the server by it. */
static command_exit_t s_inherit (listener_t *self)
{
    const int socket = INHERITED_SOCKET;
    if (s_inherited_option (SO_PROTOCOL) != IPPROTO_TCP || !s_inherited_option (SO_ACCEPTCONN) ||
        getsockname (socket, (struct sockaddr *) &self->address,
                     &(socklen_t){sizeof self->address})) {
        command_say ("the socket of LISTEN_FDS does not listen for TCP; its unit needs "
                     "ListenStream=ADDRESS:PORT and Accept=no");
        return COMMAND_USAGE;
    }
    fcntl (socket, F_SETFD, FD_CLOEXEC);
    fcntl (socket, F_SETFL, fcntl (socket, F_GETFL) | O_NONBLOCK);
    char host[INET6_ADDRSTRLEN], text[ENDPOINT_TEXT_BYTES];
    self->endpoint.port = listener_write_host (&self->address, host);
    endpoint_write (text, bytes_text (host), self->endpoint.port);
    if (self->endpoint.kind != HOST_NAME)
        endpoint_parse (text, &self->endpoint);
    snprintf (self->text, sizeof self->text, "%s", text + strlen ("tcp://"));
    self->local = s_local (&self->address);
    self->inherited = true;
    self->both_loopbacks = self->both_loopbacks && !strcmp (host, "127.0.0.1");
    return COMMAND_DONE;
}

command_exit_t listener_resolve_main (listener_t *self, const char *listen, const char *example,
                                      const options_t *options)
{
    const char *process = getenv ("LISTEN_PID"), *count = getenv ("LISTEN_FDS");
    command_exit_t result = listener_resolve (self, "--listen", listen, example);
    self->both_loopbacks = self->both_loopbacks || !options_given (options, "--listen");
    if (result != COMMAND_DONE || !process || strtol (process, NULL, 10) != getpid () || !count ||
        !strcmp (count, "0"))
        return result;
    if (!strcmp (count, "1"))
        return s_inherit (self);
    command_say ("LISTEN_FDS is %s, but a server takes one socket; in a drop-in, put an empty "
                 "ListenStream= before the address",
                 count);
    return COMMAND_USAGE;
}

/* ---- sockets ---- */

static void s_set (int socket, int level, int name, int value)
{
    setsockopt (socket, level, name, &value, sizeof value);
}

/*  On failure, returns -1 and sets errno. */
static int s_listen (const struct sockaddr *address, socklen_t size, bool dual_stack)
{
    int made = socket (address->sa_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
    if (made < 0)
        return -1;
    s_set (made, SOL_SOCKET, SO_REUSEADDR, 1);
    if (address->sa_family == AF_INET6)
        s_set (made, IPPROTO_IPV6, IPV6_V6ONLY, !dual_stack);
    if (bind (made, address, size) == 0 && listen (made, BACKLOG_COUNT) == 0)
        return made;
    int error = errno;
    close (made);
    errno = error;
    return -1;
}

command_exit_t listener_open (listener_t *self, int sockets[LISTENER_SOCKETS_COUNT])
{
    sockets[LISTENER_IPV6_LOOPBACK] = -1;
    sockets[LISTENER_MAIN] = self->inherited ? INHERITED_SOCKET
                                             : s_listen ((const struct sockaddr *) &self->address,
                                                         sizeof self->address, self->dual_stack);
    if (sockets[LISTENER_MAIN] < 0) {
        command_say ("cannot listen on %s: %s; choose another with %s ADDRESS:PORT", self->text,
                     strerror (errno), self->option);
        return COMMAND_REFUSED;
    }
    if (!self->both_loopbacks)
        return COMMAND_DONE;
    const struct sockaddr_in6 six = {.sin6_family = AF_INET6,
                                     .sin6_port = htons (self->endpoint.port),
                                     .sin6_addr = in6addr_loopback};
    sockets[LISTENER_IPV6_LOOPBACK] = s_listen ((const struct sockaddr *) &six, sizeof six, false);
    /* A machine without IPv6 needs no warning. */
    if (sockets[LISTENER_IPV6_LOOPBACK] < 0 && errno != EAFNOSUPPORT && errno != EADDRNOTAVAIL)
        self->ipv6_error = errno;
    return COMMAND_DONE;
}

void listener_tend (listener_t *self)
{
    if (self->ipv6_error)
        command_say ("warning: cannot listen on [::1]:%u: %s; give clients 127.0.0.1, because "
                     "localhost may lead them to another program",
                     self->endpoint.port, strerror (self->ipv6_error));
    self->ipv6_error = 0;
    tls_pair_tend (&self->tls);
}

/* ---- connections ---- */

void listener_keep_alive (int socket)
{
    s_set (socket, IPPROTO_TCP, TCP_KEEPIDLE, KEEPALIVE_IDLE_S);
    s_set (socket, IPPROTO_TCP, TCP_KEEPINTVL, KEEPALIVE_INTERVAL_S);
    s_set (socket, IPPROTO_TCP, TCP_KEEPCNT, KEEPALIVE_PROBES_COUNT);
    s_set (socket, SOL_SOCKET, SO_KEEPALIVE, 1);
}

void listener_log_full (listener_t *self, size_t max_connections)
{
    if (clock_now_ms () < self->full_ms)
        return;
    self->full_ms = clock_now_ms () + FULL_LOG_MS;
    command_say ("warning: %s has reached its limit of %zu connections, so some are refused or "
                 "closed; look for a client that leaks connections, and check `ulimit -n`",
                 self->text, max_connections);
}

size_t listener_make_room (size_t connections)
{
    struct rlimit limit;
    rlim_t wanted = connections + SPARE_FILES;
    if (getrlimit (RLIMIT_NOFILE, &limit) || limit.rlim_cur >= wanted)
        return connections;
    const struct rlimit raised = {MIN_OF (limit.rlim_max, wanted), limit.rlim_max};
    if (raised.rlim_cur == limit.rlim_cur || setrlimit (RLIMIT_NOFILE, &raised) == 0)
        limit = raised;
    else
        command_say ("the kernel refused to raise the limit of open files (%s), so fewer clients "
                     "can connect; raise `ulimit -n` before the gateway starts",
                     strerror (errno));
    return limit.rlim_cur - MIN_OF (SPARE_FILES, limit.rlim_cur / 2);
}
