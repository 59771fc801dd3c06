/*  cut_connections.c - see cut_connections.h. */
#include "cut_connections.h"

#include <czmq.h>
#include <netinet/tcp.h>

#include "messages/memory.h"
#include "messages/minmax.h"
#include "store/folder.h"

constexpr int MARK_IDLE_S = 59; /* The mark is a keepalive time that no other socket has. */
#define TIMEOUTS_COUNT 4
constexpr uint64_t SLOW_US = 500'000; /* a round trip that shows a queue */
constexpr uint64_t RECENT_MS = 3'000;
constexpr uint64_t QUIET_US = 2'500'000; /* less than TIMEOUTS_COUNT time-outs take */
#define TABLE_FIELD "\nFDSize:"

typedef struct {
    int file;
    struct sockaddr_in6 host; /* or an IPv4 address; without a port */
    uint8_t timeouts;         /* in a row */
    bool slow;                /* Its acknowledgements come, but late. */
    bool receives;            /* The peer's data still comes. */
} connection_t;

void cut_connections_mark (void *socket)
{
    zsock_set_tcp_keepalive_idle (socket, MARK_IDLE_S);
}

/*  False unless the descriptor is a marked connection with at least so many time-outs. */
static bool s_read (int file, unsigned timeouts, connection_t *self)
{
    int idle_s = 0;
    struct tcp_info info;
    if (getsockopt (file, IPPROTO_TCP, TCP_INFO, &info, &(socklen_t){sizeof info}) != 0)
        return false;
    /* Without a route, the kernel counts probes in place of retransmissions. */
    *self = (connection_t){.file = file,
                           .timeouts = (uint8_t) MIN_OF (
                               info.tcpi_backoff, MAX_OF (info.tcpi_retransmits, info.tcpi_probes)),
                           .slow = info.tcpi_rtt >= SLOW_US && info.tcpi_last_ack_recv < RECENT_MS,
                           .receives = info.tcpi_last_data_recv < RECENT_MS};
    if (self->timeouts < timeouts ||
        getsockopt (file, IPPROTO_TCP, TCP_KEEPIDLE, &idle_s, &(socklen_t){sizeof idle_s}) != 0 ||
        idle_s != MARK_IDLE_S ||
        getpeername (file, (void *) &self->host, &(socklen_t){sizeof self->host}) != 0)
        return false;
    self->host.sin6_port = 0; /* An IPv4 address has its port at the same place. */
    return true;
}

static bool s_is_cut (const connection_t *self, const connection_t *all, size_t count)
{
    bool silent = self->timeouts >= TIMEOUTS_COUNT;
    for (size_t i = 0; silent && i < count; i++)
        if ((all[i].slow || (all[i].receives && self->timeouts == TIMEOUTS_COUNT)) &&
            memcmp (&all[i].host, &self->host, sizeof self->host) == 0)
            return false;
    return silent;
}

/*  libzmq may close the descriptor at any time, and its number may be reused. So this works on a
 *  copy. libzmq then reads the end of the stream, and its close discards the unsent bytes. */
static void s_reset (int file)
{
    int copy = fcntl (file, F_DUPFD_CLOEXEC, 0);
    if (copy < 0)
        return;
    connection_t now;
    if (s_read (copy, TIMEOUTS_COUNT, &now)) {
        const struct linger none = {.l_onoff = 1};
        setsockopt (copy, SOL_SOCKET, SO_LINGER, &none, sizeof none);
        shutdown (copy, SHUT_RDWR);
    }
    close (copy);
}

static unsigned s_most_timeouts (long files)
{
    unsigned most = 0;
    connection_t one;
    for (int file = 0; file < files; file++)
        if (s_read (file, most + 1, &one))
            most = one.timeouts;
    return most;
}

uint64_t cut_connections_reset (void)
{
    char status[1024];
    folder_load ("/proc/self", "status", status, sizeof status);
    const char *field = strstr (status, TABLE_FIELD);
    long files = field ? strtol (field + strlen (TABLE_FIELD), NULL, 10) : FD_SETSIZE;
    unsigned most = s_most_timeouts (files);
    if (most < TIMEOUTS_COUNT)
        return most > 0 ? 0 : QUIET_US;
    connection_t one, *all = NULL;
    size_t count = 0;
    for (int file = 0; file < files; file++)
        if (s_read (file, 0, &one)) {
            all = memory_grow (all, count, sizeof *all);
            all[count++] = one;
        }
    for (size_t i = 0; i < count; i++)
        if (s_is_cut (&all[i], all, count))
            s_reset (all[i].file);
    free (all);
    return 0;
}
