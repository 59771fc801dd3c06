/*  test_syscall_shim.c - an eventfd under the shim loses no signal, however its reader waits. */
#include <criterion/criterion.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdint.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

constexpr int64_t WAIT_S = 60; /* only a lost signal takes so long */
#define ROUNDS 5000

typedef enum { BY_PPOLL, BY_POLL, BY_EPOLL, BY_POLL_CHK, BY_PPOLL_CHK, BY_COUNT } wait_t;

/*  The functions that _FORTIFY_SOURCE calls for read, poll and ppoll. */
ssize_t checked_read (int file, void *data, size_t size, size_t room) __asm__ ("__read_chk");
int checked_poll (struct pollfd *items, nfds_t count, int timeout_ms,
                  size_t size) __asm__ ("__poll_chk");
int checked_ppoll (struct pollfd *items, nfds_t count, const struct timespec *timeout,
                   const sigset_t *mask, size_t size) __asm__ ("__ppoll_chk");

/*  An eventfd as libzmq makes and first asks it. */
static int s_eventfd (void)
{
    int file = eventfd (0, EFD_NONBLOCK | EFD_CLOEXEC);
    cr_assert_geq (file, 0);
    cr_assert_eq (poll (&(struct pollfd){.fd = file, .events = POLLIN}, 1, 0), 0);
    return file;
}

static bool s_signal (int file)
{
    return write (file, &(uint64_t){1}, sizeof (uint64_t)) == sizeof (uint64_t);
}

static uint64_t s_take (int file)
{
    uint64_t signals;
    return read (file, &signals, sizeof signals) == sizeof signals ? signals : 0;
}

static int s_ppoll (int file, time_t seconds)
{
    struct pollfd items[] = {{.fd = -1}, {.fd = file, .events = POLLIN}};
    return ppoll (items, 2, &(struct timespec){.tv_sec = seconds}, NULL);
}

static int s_epoll (int file)
{
    int epoll = epoll_create1 (EPOLL_CLOEXEC);
    struct epoll_event event = {.events = EPOLLIN};
    epoll_ctl (epoll, EPOLL_CTL_ADD, file, &event);
    int ready = epoll_wait (epoll, &event, 1, WAIT_S * 1000);
    close (epoll);
    return ready;
}

static int s_wait (int file, wait_t way)
{
    struct pollfd item = {.fd = file, .events = POLLIN};
    if (way == BY_POLL)
        return poll (&item, 1, WAIT_S * 1000);
    if (way == BY_POLL_CHK)
        return checked_poll (&item, 1, WAIT_S * 1000, sizeof item);
    if (way == BY_PPOLL_CHK)
        return checked_ppoll (&item, 1, &(struct timespec){.tv_sec = WAIT_S}, NULL, sizeof item);
    return way == BY_EPOLL ? s_epoll (file) : s_ppoll (file, WAIT_S);
}

static bool s_kernel_has_signal (int file)
{
    struct pollfd item = {.fd = file, .events = POLLIN};
    return syscall (SYS_ppoll, &item, 1, &(struct timespec){0}, NULL, 0) == 1;
}

Test (syscall_shim, signals_for_a_ppoll_stay_in_the_process)
{
    int file = s_eventfd ();
    cr_assert_eq (s_ppoll (file, 0), 0);
    cr_assert (s_signal (file) && s_signal (file));
    cr_assert_not (s_kernel_has_signal (file));
    cr_assert_eq (s_ppoll (file, WAIT_S), 1);
    cr_assert_eq (s_take (file), 2);
    cr_assert_eq (s_take (file), 0);
    cr_assert_eq (errno, EAGAIN);
    cr_assert_eq (s_ppoll (file, 0), 0);
}

Test (syscall_shim, a_signal_passes_between_all_ways_to_wait)
{
    for (wait_t first = 0; first < BY_COUNT; first++)
        for (wait_t second = 0; second < BY_COUNT; second++) {
            int file = s_eventfd ();
            cr_assert (s_signal (file));
            cr_assert_eq (s_wait (file, first), 1);
            cr_assert_eq (s_take (file), 1);
            cr_assert (s_signal (file));
            cr_assert_eq (s_wait (file, second), 1, "%d after %d", second, first);
            cr_assert_eq (s_take (file), 1);
            close (file);
        }
}

Test (syscall_shim, a_checked_read_takes_a_held_signal)
{
    int file = s_eventfd ();
    uint64_t signals = 0;
    cr_assert_eq (s_ppoll (file, 0), 0);
    cr_assert (s_signal (file) && !s_kernel_has_signal (file));
    cr_assert_eq (checked_read (file, &signals, sizeof signals, sizeof signals), sizeof signals);
    cr_assert_eq (signals, 1);
}

Test (syscall_shim, a_checked_poll_refuses_too_many_items, .signal = SIGABRT)
{
    checked_poll (&(struct pollfd){.fd = -1}, 2, 0, sizeof (struct pollfd));
}

Test (syscall_shim, a_checked_ppoll_refuses_too_many_items, .signal = SIGABRT)
{
    checked_ppoll (&(struct pollfd){.fd = -1}, 2, &(struct timespec){0}, NULL,
                   sizeof (struct pollfd));
}

Test (syscall_shim, a_ppoll_with_another_descriptor_sees_held_signals)
{
    int file = s_eventfd (), ends[2];
    cr_assert_eq (pipe (ends), 0);
    cr_assert_eq (s_ppoll (file, 0), 0);
    cr_assert (s_signal (file));
    struct pollfd items[] = {{.fd = ends[0], .events = POLLIN}, {.fd = file, .events = POLLIN}};
    cr_assert_eq (ppoll (items, 2, &(struct timespec){.tv_sec = WAIT_S}, NULL), 1);
    cr_assert_eq (items[1].revents, POLLIN);
}

Test (syscall_shim, a_new_eventfd_has_no_signal_of_a_closed_one)
{
    int file = s_eventfd ();
    cr_assert_eq (s_ppoll (file, 0), 0);
    cr_assert (s_signal (file));
    close (file);
    cr_assert_eq (s_ppoll (s_eventfd (), 0), 0);
}

Test (syscall_shim, a_dead_connection_is_silent_until_it_is_read)
{
    int ends[2], epoll = epoll_create1 (0);
    struct epoll_event wanted = {0}, got = {0};
    cr_assert_eq (socketpair (AF_UNIX, SOCK_STREAM, 0, ends), 0);
    cr_assert_eq (epoll_ctl (epoll, EPOLL_CTL_ADD, ends[0], &wanted), 0);
    close (ends[1]);
    epoll_wait (epoll, &got, 1, 0);
    cr_assert_eq (got.events, 0);
    cr_assert_eq (epoll_wait (epoll, &got, 1, 0), 0, "the thread would never sleep");
    wanted.events = EPOLLIN;
    cr_assert_eq (epoll_ctl (epoll, EPOLL_CTL_MOD, ends[0], &wanted), 0);
    for (int i = 0; i < 2; i++) {
        cr_assert_eq (epoll_wait (epoll, &got, 1, 0), 1);
        cr_assert_eq (got.events, EPOLLIN);
    }
}

/*  A full pipe without a reader has EPOLLERR alone, like a connect that a firewall rejects. */
Test (syscall_shim, an_error_without_a_hang_up_wakes_the_writer)
{
    int ends[2], epoll = epoll_create1 (0);
    struct epoll_event wanted = {.events = EPOLLOUT}, got = {0};
    cr_assert_eq (pipe2 (ends, O_NONBLOCK), 0);
    while (write (ends[1], &got, sizeof got) > 0)
        continue;
    cr_assert_eq (epoll_ctl (epoll, EPOLL_CTL_ADD, ends[1], &wanted), 0);
    cr_assert_eq (epoll_wait (epoll, &got, 1, 0), 0);
    close (ends[0]);
    cr_assert_eq (epoll_wait (epoll, &got, 1, 0), 1);
    cr_assert_eq (got.events, EPOLLOUT, "nobody would take the error, so the thread would spin");
}

Test (syscall_shim, a_ppoll_ends_with_its_time_out)
{
    struct pollfd item = {.fd = s_eventfd (), .events = POLLIN};
    cr_assert_eq (ppoll (&item, 1, &(struct timespec){.tv_nsec = 1000}, NULL), 0);
    cr_assert_eq (item.revents, 0);
}

typedef struct {
    int own;
    int other;
    wait_t ways;      /* how many ways to wait it uses in turn */
    unsigned signals; /* that it received in time */
} player_t;

static void *s_play (void *argument)
{
    player_t *self = argument;
    for (time_t began = time (NULL); self->signals < ROUNDS; began = time (NULL)) {
        while (s_take (self->own) == 0 && time (NULL) - began < WAIT_S)
            s_wait (self->own, self->signals / 2 % self->ways);
        if (time (NULL) - began >= WAIT_S - 1)
            break;
        self->signals++;
        s_signal (self->other);
    }
    return NULL;
}

/*  Once the second thread has used epoll, it defers its wakes as an I/O thread does. */
Test (syscall_shim, two_threads_lose_no_wake)
{
    for (wait_t ways = 1; ways <= BY_EPOLL + 1; ways++) {
        player_t first = {.own = s_eventfd (), .other = s_eventfd (), .ways = BY_POLL + 1};
        player_t second = {.own = first.other, .other = first.own, .ways = ways};
        pthread_t threads[2];
        cr_assert_eq (pthread_create (&threads[0], NULL, s_play, &first), 0);
        cr_assert_eq (pthread_create (&threads[1], NULL, s_play, &second), 0);
        cr_assert (s_signal (first.own));
        pthread_join (threads[0], NULL);
        pthread_join (threads[1], NULL);
        cr_assert_eq (first.signals, ROUNDS);
        cr_assert_eq (second.signals, ROUNDS);
    }
}
