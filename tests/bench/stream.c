/*  stream.c - see stream.h. */
#include "stream.h"

#include <arpa/inet.h>
#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "messages/memory.h"

constexpr uint64_t STREAM_BYTES = 65'536;

static void s_fail (const char *doing)
{
    fprintf (stderr, "bench: %s: %s\n", doing, strerror (errno));
    exit (1);
}

void stream_open (stream_t *self, const char *endpoint)
{
    char host[64];
    int on = 1;
    struct timeval silence = {.tv_sec = PROTOCOL_SILENCE_MS / 1000};
    struct sockaddr_in address = {.sin_family = AF_INET};
    const char *colon = strrchr (endpoint, ':');
    snprintf (host, sizeof host, "%.*s", (int) (colon - endpoint - 6), endpoint + 6);
    address.sin_port = htons ((uint16_t) strtoul (colon + 1, NULL, 10));
    inet_pton (AF_INET, host, &address.sin_addr);
    *self = (stream_t){.fd = socket (AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)};
    if (connect (self->fd, (struct sockaddr *) &address, sizeof address) != 0)
        s_fail (endpoint);
    setsockopt (self->fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    setsockopt (self->fd, SOL_SOCKET, SO_RCVTIMEO, &silence, sizeof silence);
}

void stream_close (stream_t *self)
{
    close (self->fd);
    free (self->data);
}

void stream_write (stream_t *self, const void *data, size_t size)
{
    while (size > 0) {
        ssize_t written = send (self->fd, data, size, MSG_NOSIGNAL);
        if (written < 0 && errno != EINTR)
            s_fail ("a server closed a connection");
        if (written > 0) {
            data = (const uint8_t *) data + written;
            size -= (size_t) written;
        }
    }
}

bool stream_read (stream_t *self, bool wait)
{
    if (self->used > 0) {
        memmove (self->data, self->data + self->used, self->size - self->used);
        self->size -= self->used;
        self->used = 0;
    }
    if (self->capacity - self->size < STREAM_BYTES) {
        self->capacity += STREAM_BYTES + self->capacity;
        self->data = memory_resize (self->data, self->capacity, 1);
    }
    ssize_t got = recv (self->fd, self->data + self->size, self->capacity - self->size,
                        wait ? 0 : MSG_DONTWAIT);
    if (got == 0)
        s_fail ("a server closed a connection");
    if (got > 0)
        self->size += (size_t) got;
    return got > 0;
}

bytes_t stream_view (const stream_t *self)
{
    return bytes_view (self->data + self->used, self->size - self->used);
}

int stream_line (const stream_t *self, size_t from, bytes_t *line)
{
    bytes_t all = stream_view (self);
    if (from >= all.size)
        return -1;
    const uint8_t *end = memchr (all.data + from, '\n', all.size - from);
    if (end == NULL)
        return -1;
    *line = bytes_view (all.data + from, (size_t) (end - all.data) - from);
    line->size -= line->size > 0; /* CR */
    return 0;
}

void stream_take (stream_t *self, size_t size)
{
    self->used += size;
}
