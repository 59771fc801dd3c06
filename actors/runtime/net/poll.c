/*  poll.c - see poll.h. */
#include "poll.h"

#include <poll.h>

#include "messages/memory.h"

#define FEW_SOCKETS 16u

/*  Asks the socket what it is ready for. */
static bool s_ask (zmq_pollitem_t *item)
{
    int events = 0;
    size_t size = sizeof events;
    bool known = zmq_getsockopt (item->socket, ZMQ_EVENTS, &events, &size) == 0;
    item->revents = known ? (short) (events & item->events) : 0;
    return item->revents != 0;
}

static struct pollfd s_descriptor (zmq_pollitem_t *item)
{
    size_t size = sizeof item->fd;
    if (item->socket && item->fd <= 0)
        zmq_getsockopt (item->socket, ZMQ_FD, &item->fd, &size);
    return (struct pollfd){.fd = item->socket || item->fd > 0 ? item->fd : -1, .events = POLLIN};
}

int poll_sockets (zmq_pollitem_t *items, size_t count, int64_t timeout_us)
{
    struct pollfd few[FEW_SOCKETS];
    struct pollfd *descriptors = count <= FEW_SOCKETS ? few : memory_new (count, sizeof *few);
    bool ready = false;
    for (size_t i = 0; i < count; i++) {
        descriptors[i] = s_descriptor (&items[i]);
        if (!items[i].socket)
            items[i].revents = 0;
        else if (items[i].revents != 0)
            ready = s_ask (&items[i]) || ready;
    }
    if (ready)
        timeout_us = 0;
    const struct timespec timeout = {.tv_sec = timeout_us / 1000000,
                                     .tv_nsec = timeout_us % 1000000 * 1000};
    int rc = ppoll (descriptors, count, timeout_us < 0 ? NULL : &timeout, NULL);
    for (size_t i = 0; i < count && rc > 0; i++)
        if (descriptors[i].revents != 0 && !items[i].socket)
            items[i].revents = ZMQ_POLLIN;
        else if (descriptors[i].revents != 0 && items[i].revents == 0)
            s_ask (&items[i]);
    if (descriptors != few)
        free (descriptors);
    return rc < 0 ? -1 : 0;
}

void poll_used (zmq_pollitem_t *item)
{
    item->revents = ZMQ_POLLIN | ZMQ_POLLOUT;
}

void poll_drained (zmq_pollitem_t *item)
{
    item->revents = 0;
}
