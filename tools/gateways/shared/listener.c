/*  listener.c - see listener.h. */
#include "listener.h"

#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <netdb.h>
#include <stdlib.h>
#include <sys/param.h>
#include <sys/resource.h>
#include <unistd.h>

#include "messages/memory.h"
#include "tools/common/print.h"
#include "messages/text_file.h"

#define PEM_BYTES (64u * 1024)
#define SPARE_FILES 300u /* descriptors for everything but the connections of clients */

/* ---- TLS ---- */

/*  Reads the file of an option. On failure, prints the error and returns NULL. */
static char *s_read_pem (const options_t *options, const char *option)
{
    const char *path = options_text (options, option);
    bytes_t pem;
    int error = text_file_read (path, PEM_BYTES, &pem);
    char *text = pem.size > 0 ? memory_text (pem.data, pem.size) : NULL;
    const char *why = error == EFBIG ? "it is too large" : error ? strerror (error) : "it is empty";
    if (!text)
        command_say ("%s %s cannot be read: %s", option, path, why);
    bytes_clear (&pem);
    return text;
}

command_exit_t listener_read_tls (listener_t *self, const options_t *options)
{
    bool wanted = options_given (options, "--tls-certificate");
    if (wanted != (options_given (options, "--tls-key") > 0)) {
        command_say ("--tls-certificate and --tls-key must be given together");
        return COMMAND_USAGE;
    }
    if (!wanted)
        return COMMAND_DONE;
    self->certificate = s_read_pem (options, "--tls-certificate");
    self->key = self->certificate ? s_read_pem (options, "--tls-key") : NULL;
    return self->key ? COMMAND_DONE : COMMAND_USAGE;
}

command_exit_t listener_fail_tls (void)
{
    command_say ("--tls-certificate and --tls-key are not a certificate and its key; both must "
                 "be PEM files, and the key must have no password");
    return COMMAND_USAGE;
}

void listener_clear (listener_t *self)
{
    free (self->certificate);
    free (self->key);
    *self = (listener_t){0};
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

command_exit_t listener_resolve (listener_t *self, const char *option, const char *listen,
                                 const char *example)
{
    *self = (listener_t){.option = option};
    snprintf (self->text, sizeof self->text, "%s", listen);
    char *text = print_format ("tcp://%s", listen);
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
    int rc = getaddrinfo (self->endpoint.host, port, &hints, &found);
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

static int s_inherited_option (int name)
{
    int value = 0;
    getsockopt (LISTENER_INHERITED_SOCKET, SOL_SOCKET, name, &value, &(socklen_t){sizeof value});
    return value;
}

/*  A host's name in --listen stays in `endpoint`, because clients may call the server by it. */
static command_exit_t s_inherit (listener_t *self)
{
    const int socket = LISTENER_INHERITED_SOCKET;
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
    return COMMAND_DONE;
}

command_exit_t listener_resolve_main (listener_t *self, const char *listen, const char *example)
{
    const char *process = getenv ("LISTEN_PID"), *count = getenv ("LISTEN_FDS");
    command_exit_t result = listener_resolve (self, "--listen", listen, example);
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

command_exit_t listener_fail (const listener_t *self, int error)
{
    command_say ("cannot listen on %s: %s; choose another with %s ADDRESS:PORT", self->text,
                 strerror (error), self->option);
    return COMMAND_REFUSED;
}

size_t listener_make_room (size_t connections)
{
    struct rlimit limit;
    rlim_t wanted = connections + SPARE_FILES;
    if (getrlimit (RLIMIT_NOFILE, &limit) || limit.rlim_cur >= wanted)
        return connections;
    limit.rlim_cur = MIN (limit.rlim_max, wanted);
    setrlimit (RLIMIT_NOFILE, &limit);
    return limit.rlim_cur - MIN (SPARE_FILES, limit.rlim_cur / 2);
}
