/*  test_connection_limit.c - while few descriptors are left, a socket refuses new connections.
 *  Existing connections keep working.
 */
#include "toys.h"

#include <dirent.h>
#include <poll.h>
#include <sched.h>
#include <sys/resource.h>

#include "actors/runtime/net/connection_limit.h"

#define COUNT_MAX 1000u /* the guarding thread may be late by an eighth of these */
#define LAST 100u
constexpr uint64_t TEST_SECONDS = 240;

typedef struct {
    void *socket; /* ROUTER */
    connection_limit_t *limit;
    connection_limits_t limits;
    int clients[COUNT_MAX];
    size_t count;
    struct sockaddr_in address;
} rig_t;

static void s_init (rig_t *rig)
{
    alarm (TEST_SECONDS); /* a socket that never shuts must fail the test, and not hang it */
    memset (rig, 0, sizeof *rig);
    struct rlimit limit = {COUNT_MAX, COUNT_MAX};
    cr_assert_eq (setrlimit (RLIMIT_NOFILE, &limit), 0); /* each test is a process of its own */
    rig->socket = socket_new (ZMQ_ROUTER);
    endpoint_text_t endpoint = loopback_endpoint ();
    rig->limits = CONNECTION_LIMITS_NONE;
    const listen_t listen = {
        .setting = "listen", .endpoint = endpoint.text, .limits = &rig->limits};
    rig->limit = connection_limit_new (rig->socket, CONNECTION_LIMIT_CLIENTS, listen);
    char why[LIMIT_SENTENCE_BYTES];
    cr_assert_eq (socket_bind (rig->socket, listen, why), 0, "%s", why);
    char host[64];
    int port = 0;
    cr_assert_eq (sscanf (endpoint.text, "tcp://%63[^:]:%d", host, &port), 2);
    rig->address = (struct sockaddr_in){.sin_family = AF_INET, .sin_port = htons ((uint16_t) port)};
    inet_pton (AF_INET, host, &rig->address.sin_addr);
}

static void s_clear (rig_t *rig)
{
    while (rig->count > 0)
        close (rig->clients[--rig->count]);
    connection_limit_destroy (&rig->limit);
    connection_limit_destroy (&rig->limit);
    socket_close (&rig->socket);
}

/*  Whether a new connection gets ZeroMQ's greeting within `wait_ms`. A successful connect proves
 *  little, because the kernel completes connections before they are accepted. */
static bool s_connect (rig_t *rig, int wait_ms)
{
    int client = socket (AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
    cr_assert_geq (client, 0, "the last descriptor was taken");
    (void) connect (client, (struct sockaddr *) &rig->address, sizeof rig->address);
    struct pollfd made = {.fd = client, .events = POLLIN};
    if (poll (&made, 1, wait_ms) != 1) {
        close (client);
        return false;
    }
    cr_assert_eq (made.revents & (POLLERR | POLLHUP), 0);
    rig->clients[rig->count++] = client;
    return true;
}

/*  Connects until the socket closes to new connections. Slows down for the last descriptors: the
 *  guarding thread may be late, and each connection takes a descriptor on both sides. */
static void s_crowd (rig_t *rig)
{
    while (connection_limit_news (rig->limit) == 0) {
        bool made = s_connect (rig, 100);
        if (made && rig->clients[rig->count - 1] > (int) (COUNT_MAX - LAST))
            poll (NULL, 0, 20);
    }
}

static int s_listener (const rig_t *rig)
{
    for (int fd = 0; fd < (int) COUNT_MAX; fd++) {
        struct sockaddr_in own = {0};
        int accepts;
        if (getsockname (fd, (struct sockaddr *) &own, &(socklen_t){sizeof own}) == 0 &&
            own.sin_family == AF_INET && own.sin_port == rig->address.sin_port &&
            getsockopt (fd, SOL_SOCKET, SO_ACCEPTCONN, &accepts, &(socklen_t){sizeof accepts}) ==
                0 &&
            accepts)
            return fd;
    }
    cr_assert_fail ("the process does not listen at its port");
    return -1;
}

/*  A locked socket refuses a filter with EPERM, as recent kernels do for an ordinary user. */
static void s_forbid_filter (const rig_t *rig)
{
    cr_assert_eq (
        setsockopt (s_listener (rig), SOL_SOCKET, SO_LOCK_FILTER, &(int){1}, sizeof (int)), 0);
}

static void s_check_shuts_and_opens (bool may_filter)
{
    rig_t rig;
    s_init (&rig);
    if (!may_filter)
        s_forbid_filter (&rig);
    cr_assert_eq (connection_limit_news (rig.limit), 0);
    s_crowd (&rig);
    /* An accepted connection is greeted at once. A refused one retries after a second. */
    cr_assert_not (s_connect (&rig, 100));
    cr_assert_eq (connection_limit_news (rig.limit), 0);
    cr_assert_gt (rig.count, 20);
    /* Each took two of them here: this process is on both sides. */
    int next = dup (0);
    cr_assert_geq (next, 0);
    cr_assert_lt (next, (int) COUNT_MAX - 20, "some are left for others");
    close (next);

    size_t left = rig.count / 2;
    while (rig.count > left)
        close (rig.clients[--rig.count]);
    cr_assert (s_connect (&rig, 20000));
    for (size_t i = 0; i < left; i++) { /* earlier connections still work */
        struct pollfd client = {.fd = rig.clients[i], .events = POLLHUP};
        cr_assert_eq (poll (&client, 1, 0), 0);
    }
    cr_assert_eq (connection_limit_refusal (rig.limit), 0);
    s_clear (&rig);
}

Test (connection_limit, it_shuts_before_the_last_descriptor_and_opens_again)
{
    s_check_shuts_and_opens (true);
}

Test (connection_limit, it_shuts_and_opens_where_a_filter_is_forbidden)
{
    s_check_shuts_and_opens (false);
}

/*  A client that sends with the highest TTL gets in, and inherits the socket's demand for it. So
 *  does any client whose handshake was under way. */
Test (connection_limit, a_connection_that_slips_in_does_not_stay_shut)
{
    rig_t rig;
    s_init (&rig);
    s_forbid_filter (&rig);
    do
        rig.clients[rig.count] = dup (0);
    while (rig.clients[rig.count++] < (int) (COUNT_MAX - LAST));
    s_crowd (&rig);
    int client = socket (AF_INET, SOCK_STREAM, 0);
    rig.clients[rig.count++] = client;
    cr_assert_eq (setsockopt (client, IPPROTO_IP, IP_TTL, &(int){255}, sizeof (int)), 0);
    cr_assert_eq (connect (client, (struct sockaddr *) &rig.address, sizeof rig.address), 0);
    char greeting[64];
    cr_assert_gt (recv (client, greeting, sizeof greeting, 0), 0);
    /* libzmq closes the connection when it learns of its end, from a packet with a usual TTL. */
    cr_assert_eq (setsockopt (client, IPPROTO_IP, IP_TTL, &(int){64}, sizeof (int)), 0);
    cr_assert_eq (shutdown (client, SHUT_WR), 0);
    struct pollfd ended = {.fd = client, .events = POLLRDHUP};
    cr_assert_eq (poll (&ended, 1, 20000), 1, "the socket's end of the connection hears nothing");
    s_clear (&rig);
}

Test (connection_limit, no_connection_keeps_one_of_the_last_descriptors)
{
    rig_t rig;
    s_init (&rig);
    pthread_mutex_lock (&rig.limits.mutex); /* the guarding thread is late */
    do
        rig.clients[rig.count] = dup (0);
    while (rig.clients[rig.count++] < (int) COUNT_MAX - 5);
    cr_assert (s_connect (&rig, 20000));
    pthread_mutex_unlock (&rig.limits.mutex);
    struct pollfd client = {.fd = rig.clients[rig.count - 1], .events = POLLRDHUP};
    cr_assert_eq (poll (&client, 1, 20000), 1);
    s_clear (&rig);
}

Test (connection_limit, a_crowd_at_one_socket_shuts_the_other)
{
    rig_t rig;
    s_init (&rig);
    void *socket = socket_new (ZMQ_ROUTER);
    endpoint_text_t endpoint = loopback_endpoint ();
    const listen_t listen = {.setting = "other", .endpoint = endpoint.text, .limits = &rig.limits};
    connection_limit_t *other = connection_limit_new (socket, CONNECTION_LIMIT_CLIENTS, listen);
    char why[LIMIT_SENTENCE_BYTES];
    cr_assert_eq (socket_bind (socket, listen, why), 0, "%s", why);
    s_crowd (&rig);
    while (connection_limit_news (other) == 0)
        poll (NULL, 0, 10);
    connection_limit_destroy (&other);
    socket_close (&socket);
    s_clear (&rig);
}

Test (connection_limit, those_who_are_connected_go_on)
{
    rig_t rig;
    s_init (&rig);
    void *client = socket_new (ZMQ_DEALER);
    char *endpoint = zsock_last_endpoint (rig.socket);
    zmq_connect (zsock_resolve (client), endpoint);
    zstr_send (client, "before");
    cr_assert (toys_readable (zsock_resolve (rig.socket), 20000));
    s_crowd (&rig);
    zstr_send (client, "after");
    for (int i = 0; i < 2; i++) {
        zmsg_t *message = zmsg_recv (rig.socket);
        zmsg_send (&message, rig.socket);
    }
    char *answers[2] = {zstr_recv (client), zstr_recv (client)};
    cr_assert_str_eq (answers[0], "before");
    cr_assert_str_eq (answers[1], "after");
    zstr_free (&answers[0]);
    zstr_free (&answers[1]);
    zstr_free (&endpoint);
    socket_close (&client);
    s_clear (&rig);
}

static size_t s_count_gates (void)
{
    size_t count = 0;
    DIR *threads = opendir ("/proc/self/task");
    cr_assert_not_null (threads);
    for (struct dirent *thread; (thread = readdir (threads)) != NULL;) {
        char path[300], name[16] = "";
        snprintf (path, sizeof path, "/proc/self/task/%s/comm", thread->d_name);
        FILE *file = fopen (path, "r");
        count += file && fgets (name, sizeof name, file) && strcmp (name, "gate\n") == 0;
        if (file)
            fclose (file);
    }
    closedir (threads);
    return count;
}

Test (connection_limit, its_thread_ends_with_the_context)
{
    rig_t rig;
    s_init (&rig);
    while (s_count_gates () == 0)
        sched_yield ();
    cr_assert_eq (zmq_ctx_shutdown (zsys_init ()), 0);
    while (s_count_gates () > 0)
        sched_yield ();
    s_clear (&rig);
}
