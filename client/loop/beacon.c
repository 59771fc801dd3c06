/*  beacon.c - see beacon.h. */
#include "beacon.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include "client/clock.h"
#include "messages/memory.h"
#include "messages/minmax.h"

/* The timer stands in for sockets that the kernel has refused to watch. */
constexpr uint64_t LOOK_MS = 10;

struct beacon {
    int outer, flag, timer;
    int inner;                /* has the sockets; -1: it could not be made */
    beacon_socket_t *sockets; /* those in `inner` */
    size_t count;
    uint64_t due_ms, armed_ms;
    bool is_lit, listens;
};

static int s_control (int epoll, int operation, int fd, int events)
{
    struct epoll_event event = {.events = (events & POLLIN ? EPOLLIN : 0u) |
                                          (events & POLLOUT ? EPOLLOUT : 0u)};
    return epoll_ctl (epoll, operation, fd, &event);
}

static void s_close (int *fd)
{
    if (*fd >= 0)
        close (*fd);
    *fd = -1;
}

/*  Replaces `inner` by an empty instance. */
static int s_renew (beacon_t *self)
{
    if (self->inner >= 0)
        s_control (self->outer, EPOLL_CTL_DEL, self->inner, 0);
    s_close (&self->inner);
    self->count = 0;
    self->inner = epoll_create1 (EPOLL_CLOEXEC);
    if (self->inner >= 0 &&
        s_control (self->outer, EPOLL_CTL_ADD, self->inner, self->listens ? POLLIN : 0) != 0)
        s_close (&self->inner);
    return self->inner >= 0 ? 0 : -1;
}

beacon_t *beacon_new (void)
{
    beacon_t *self = memory_new (1, sizeof *self);
    *self = (beacon_t){-1, -1, -1, -1, .due_ms = UINT64_MAX, .armed_ms = UINT64_MAX};
    if ((self->outer = epoll_create1 (EPOLL_CLOEXEC)) >= 0 &&
        (self->flag = eventfd (0, EFD_CLOEXEC | EFD_NONBLOCK)) >= 0 &&
        (self->timer = timerfd_create (CLOCK_BOOTTIME, TFD_CLOEXEC | TFD_NONBLOCK)) >= 0 &&
        s_control (self->outer, EPOLL_CTL_ADD, self->flag, POLLIN) == 0 &&
        s_control (self->outer, EPOLL_CTL_ADD, self->timer, POLLIN) == 0 && s_renew (self) == 0)
        return self;
    int error = errno;
    beacon_destroy (&self);
    errno = error;
    return NULL;
}

void beacon_destroy (beacon_t **self_p)
{
    beacon_t *self = *self_p;
    if (!self)
        return;
    s_close (&self->outer);
    s_close (&self->flag);
    s_close (&self->timer);
    s_close (&self->inner);
    free (self->sockets);
    free (self);
    *self_p = NULL;
}

int beacon_fd (const beacon_t *self)
{
    return self->outer;
}

/*  The lists keep their order, so the search begins at the socket's likely place. */
static const beacon_socket_t *s_find (const beacon_socket_t *sockets, size_t count, size_t likely,
                                      uint64_t id)
{
    for (size_t i = 0; i < count; i++)
        if (sockets[(likely + i) % count].id == id)
            return &sockets[(likely + i) % count];
    return NULL;
}

/*  A closed socket cannot be removed. It would stay in `inner` for as long as the child of a fork
 *  has a copy, and keep it readable. So `inner` is renewed then. */
static int s_follow (beacon_t *self, const beacon_socket_t *sockets, size_t count)
{
    bool is_stale = self->inner < 0;
    for (size_t i = 0; i < self->count && !is_stale; i++)
        is_stale = !s_find (sockets, count, i, self->sockets[i].id) &&
                   s_control (self->inner, EPOLL_CTL_DEL, self->sockets[i].item.fd, 0) != 0;
    if (is_stale && s_renew (self) != 0)
        return -1;
    for (size_t i = 0; i < count; i++) {
        const beacon_socket_t *known = s_find (self->sockets, self->count, i, sockets[i].id);
        const struct pollfd *item = &sockets[i].item;
        if ((!known || known->item.events != item->events) &&
            s_control (self->inner, known ? EPOLL_CTL_MOD : EPOLL_CTL_ADD, item->fd,
                       item->events)) {
            s_renew (self);
            return -1;
        }
    }
    self->sockets = memory_resize (self->sockets, count + 1, sizeof *sockets);
    if (count > 0)
        memcpy (self->sockets, sockets, count * sizeof *sockets);
    self->count = count;
    return 0;
}

void beacon_watch (beacon_t *self, const beacon_socket_t *sockets, size_t count, uint64_t due_ms)
{
    uint64_t now_ms = clock_now_ms ();
    self->due_ms =
        s_follow (self, sockets, count) == 0 ? due_ms : MIN_OF (due_ms, now_ms + LOOK_MS);
    if (self->armed_ms <= now_ms) /* It has fired, and is set anew even for the same time. */
        self->armed_ms = self->due_ms == 0;
}

static void s_arm (beacon_t *self, uint64_t due_ms)
{
    struct itimerspec time = {0};
    if (due_ms != UINT64_MAX) {
        uint64_t now_us = clock_now_us (), wait_us = MAX_OF (1000 * due_ms, now_us + 1) - now_us;
        time.it_value = (struct timespec){.tv_sec = (time_t) (wait_us / 1000000),
                                          .tv_nsec = (long) (wait_us % 1000000) * 1000};
    }
    timerfd_settime (self->timer, 0, &time, NULL);
    self->armed_ms = due_ms;
}

void beacon_set (beacon_t *self, bool is_lit, bool listens)
{
    if (is_lit && !self->is_lit)
        eventfd_write (self->flag, 1);
    else if (!is_lit && self->is_lit)
        eventfd_read (self->flag, &(eventfd_t){0});
    if (listens != self->listens && self->inner >= 0)
        s_control (self->outer, EPOLL_CTL_MOD, self->inner, listens ? POLLIN : 0);
    self->is_lit = is_lit;
    self->listens = listens;
    uint64_t due_ms = listens ? self->due_ms : UINT64_MAX;
    if (due_ms != self->armed_ms)
        s_arm (self, due_ms);
}

void beacon_repeat (beacon_t *self)
{
    if (self->is_lit)
        eventfd_write (self->flag, 1);
}
