/*  syscall_shim.c - answers those system calls of libzmq whose result the process knows already.
 *
 *  The functions here stand before the C library's, and pass all other calls on to it:
 *  - getpid: libzmq asks at each wait and each wake whether its process was forked.
 *  - poll: libzmq asks whether an eventfd was written, each time that it finds a queue empty. The
 *    writer is in this process too, so a counter has the answer.
 *  - epoll: libzmq asks for EPOLLOUT before each send, and takes that back after it. A connection
 *    nearly always has room, so EPOLLOUT is reported at once. If the connection still has data
 *    after ROOM_GUESSES such reports, the kernel watches it.
 *
 *  Sanitizers replace the same functions, so their builds lack this file, as does one with
 *  `configure --disable-syscall-shim`. A node behaves the same, and takes more CPU time.
 */
#undef _FORTIFY_SOURCE /* it defines some of these functions inline */

#include <dlfcn.h>
#include <poll.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdbool.h>
#include <stdint.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/syscall.h>
#include <unistd.h>

#define DESCRIPTORS_COUNT 65536u /* calls about higher ones all go to the kernel */
#define SENDERS_COUNT 256u       /* of one thread; the kernel watches further ones */
#define ROOM_GUESSES 3u

/*  Declares `next`: the function of this name in a preloaded library, or else in the C library. */
#define NEXT(name)                        \
    static void *_Atomic found;           \
    if (found == NULL)                    \
        found = dlsym (RTLD_NEXT, #name); \
    __typeof__ (name) *next = (__typeof__ (name) *) found

typedef struct {
    _Atomic int64_t signals; /* of an eventfd: written, and not read yet */
    atomic_bool is_event;
    atomic_bool reads; /* the kernel watches it for EPOLLIN alone */
} descriptor_t;

static descriptor_t s_descriptors[DESCRIPTORS_COUNT];

static bool s_is_known (int file)
{
    return (unsigned) file < DESCRIPTORS_COUNT;
}

/* ---- getpid ---- */

static atomic_int s_pid; /* 0: not known */

static void s_forget_pid (void)
{
    s_pid = 0;
}

__attribute__ ((constructor)) static void s_watch_forks (void)
{
    pthread_atfork (NULL, NULL, s_forget_pid);
}

pid_t getpid (void)
{
    if (s_pid == 0)
        s_pid = (int) syscall (SYS_getpid);
    return s_pid;
}

/* ---- eventfds ---- */

static bool s_is_event (int file)
{
    return s_is_known (file) && s_descriptors[file].is_event;
}

static int64_t s_signals (const void *data)
{
    int64_t signals;
    memcpy (&signals, data, sizeof signals);
    return signals;
}

int eventfd (unsigned count, int flags)
{
    NEXT (eventfd);
    int file = next (count, flags);
    if (s_is_known (file)) {
        s_descriptors[file].signals = count;
        s_descriptors[file].is_event = true;
    }
    return file;
}

int close (int file)
{
    NEXT (close);
    if (s_is_event (file))
        s_descriptors[file].is_event = false;
    return next (file);
}

ssize_t write (int file, const void *data, size_t size)
{
    NEXT (write);
    /* Counted first: a reader that comes too early gets EAGAIN, and the kernel wakes it later. */
    if (size == sizeof (int64_t) && s_is_event (file))
        s_descriptors[file].signals += s_signals (data);
    return next (file, data, size);
}

ssize_t read (int file, void *data, size_t size)
{
    NEXT (read);
    ssize_t got = next (file, data, size);
    if (got == sizeof (int64_t) && s_is_event (file))
        s_descriptors[file].signals -= s_signals (data);
    return got;
}

/*  Under another name in C: the C library declares that poll never reads its items. */
int syscall_shim_poll (struct pollfd *items, nfds_t count, int timeout_ms) __asm__("poll");

int syscall_shim_poll (struct pollfd *items, nfds_t count, int timeout_ms)
{
    NEXT (poll);
    if (count != 1 || timeout_ms != 0 || items->events != POLLIN || !s_is_event (items->fd))
        return next (items, count, timeout_ms);
    items->revents = s_descriptors[items->fd].signals > 0 ? POLLIN : 0;
    return items->revents != 0;
}

/* ---- epoll ---- */

/*  A connection that waits for EPOLLOUT, of which the kernel does not know. */
typedef struct {
    int file;
    unsigned guesses;
    epoll_data_t data;
} sender_t;

/*  An I/O thread of libzmq has one epoll, and it alone changes the events of its connections. */
static _Thread_local struct {
    bool waits; /* the thread has called epoll_wait, ... */
    int epoll;  /* ... first with this one */
    sender_t senders[SENDERS_COUNT];
    size_t count;
} s_thread;

static void s_forget_sender (int file)
{
    for (size_t i = s_thread.count; i-- > 0;)
        if (s_thread.senders[i].file == file) {
            s_thread.senders[i] = s_thread.senders[--s_thread.count];
            return;
        }
}

/*  Whether the kernel need not learn of these events. Only a connection that is read counts: one
 *  that is being made waits for EPOLLOUT alone, and libzmq would take it for made. */
static bool s_spare (int file, const struct epoll_event *event)
{
    if (!s_is_known (file) || !s_descriptors[file].reads)
        return false;
    if (event->events != (EPOLLIN | EPOLLOUT) || s_thread.count == SENDERS_COUNT)
        return event->events == EPOLLIN;
    s_thread.senders[s_thread.count++] = (sender_t){.file = file, .data = event->data};
    return true;
}

static int s_control (int epoll, int operation, int file, struct epoll_event *event)
{
    NEXT (epoll_ctl);
    if (s_is_known (file))
        s_descriptors[file].reads = operation != EPOLL_CTL_DEL && event->events == EPOLLIN;
    return next (epoll, operation, file, event);
}

int epoll_ctl (int epoll, int operation, int file, struct epoll_event *event)
{
    if (s_thread.waits && s_thread.epoll == epoll) {
        s_forget_sender (file);
        if (operation == EPOLL_CTL_MOD && s_spare (file, event))
            return 0;
    }
    return s_control (epoll, operation, file, event);
}

/*  Reports room for the thread's senders. Returns the number of events. */
static int s_guess (struct epoll_event *events, int most)
{
    int count = 0;
    for (size_t i = s_thread.count; i-- > 0 && count < most;) {
        sender_t *sender = &s_thread.senders[i];
        if (sender->guesses++ < ROOM_GUESSES) {
            events[count++] = (struct epoll_event){.events = EPOLLOUT, .data = sender->data};
            continue;
        }
        struct epoll_event event = {.events = EPOLLIN | EPOLLOUT, .data = sender->data};
        s_control (s_thread.epoll, EPOLL_CTL_MOD, sender->file, &event);
        *sender = s_thread.senders[--s_thread.count];
    }
    return count;
}

int epoll_wait (int epoll, struct epoll_event *events, int most, int timeout_ms)
{
    NEXT (epoll_wait);
    if (!s_thread.waits)
        s_thread.epoll = epoll;
    s_thread.waits = true;
    int count = s_thread.epoll == epoll ? s_guess (events, most) : 0;
    return count > 0 ? count : next (epoll, events, most, timeout_ms);
}
