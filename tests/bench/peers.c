/*  peers.c - see peers.h. */
#include "peers.h"

#include <arpa/inet.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#include "tests/loopback.h"

#define MEMBERS 3
#define READY_TRIES 600u
constexpr uint64_t READY_PAUSE_NS = 50'000'000;

/*  An endpoint in the ways that programs want it. */
typedef struct {
    char host[32];
    char port[8];
    char url[64];
} address_text_t;

static address_text_t s_address (void)
{
    address_text_t address;
    endpoint_text_t endpoint = loopback_endpoint ();
    const char *colon = strrchr (endpoint.text, ':');
    snprintf (address.host, sizeof address.host, "%.*s", (int) (colon - endpoint.text - 6),
              endpoint.text + 6);
    snprintf (address.port, sizeof address.port, "%s", colon + 1);
    snprintf (address.url, sizeof address.url, "http://%s:%s", address.host, address.port);
    return address;
}

static void s_reach (servers_t *self, const address_text_t *address)
{
    snprintf (self->endpoints[self->reached++], sizeof *self->endpoints, "tcp://%s:%s",
              address->host, address->port);
}

const char *peers_missing (peer_t peer)
{
    static const char *const PROGRAMS[] = {
        [PEER_ETCD] = "/usr/bin/etcd",
        [PEER_REDIS] = "/usr/bin/redis-server",
        [PEER_REDIS_TWO] = "/usr/bin/redis-server",
        [PEER_REDIS_PRIMARY] = "/usr/bin/redis-server",
        [PEER_REDIS_MEMORY] = "/usr/bin/redis-server",
        [PEER_MEMCACHED] = "/usr/bin/memcached",
    };
    return access (PROGRAMS[peer], X_OK) == 0 ? NULL
                                              : "not installed here: bash tools/install peers";
}

/* ---- etcd ---- */

static void s_start_etcd (servers_t *self)
{
    address_text_t clients[MEMBERS], members[MEMBERS];
    char all[MEMBERS * 80] = "";
    for (size_t i = 0; i < MEMBERS; i++) {
        clients[i] = s_address ();
        members[i] = s_address ();
        size_t used = strlen (all);
        snprintf (all + used, sizeof all - used, "%sm%zu=%s", i ? "," : "", i, members[i].url);
    }
    for (size_t i = 0; i < MEMBERS; i++) {
        servers_run (self,
                     "/usr/bin/etcd --name m%zu --log-level error --listen-client-urls %s "
                     "--advertise-client-urls %s --listen-peer-urls %s "
                     "--initial-advertise-peer-urls %s --initial-cluster %s",
                     i, clients[i].url, clients[i].url, members[i].url, members[i].url, all);
        s_reach (self, &clients[i]);
    }
    self->protocol = &protocol_etcd;
}

/* ---- Redis ---- */

/*  The first one, or a replica of `first`. Each has a folder for itself. */
static void s_start_redis_one (servers_t *self, const address_text_t *own,
                               const address_text_t *first, peer_t peer)
{
    bool flushes = own == first || peer != PEER_REDIS_PRIMARY;
    char replica[64] = "";
    servers_make_data (self, self->count);
    if (own != first)
        snprintf (replica, sizeof replica, "--replicaof %s %s", first->host, first->port);
    servers_run (self,
                 "/usr/bin/redis-server --bind %s --port %s --dir data%zu --save \"\" "
                 "--repl-diskless-sync-delay 0 --appendfsync %s --appendonly %s %s",
                 own->host, own->port, self->count + 1, flushes ? "always" : "no",
                 peer == PEER_REDIS_MEMORY ? "no" : "yes", replica);
}

static void s_start_redis (servers_t *self, peer_t peer)
{
    size_t replicas = peer == PEER_REDIS ? 0 : 2;
    address_text_t first = s_address ();
    s_start_redis_one (self, &first, &first, peer);
    s_reach (self, &first);
    for (size_t i = 0; i < replicas; i++) {
        address_text_t own = s_address ();
        s_start_redis_one (self, &own, &first, peer);
    }
    self->protocol = replicas > 0 ? &protocol_redis_two : &protocol_redis;
}

/* ---- memcached ---- */

static void s_start_memcached (servers_t *self)
{
    address_text_t own = s_address ();
    /* It refuses to be root unless told so. */
    servers_run (self, "/usr/bin/memcached -l %s -p %s -U 0 -m 256 %s", own.host, own.port,
                 geteuid () == 0 ? "-u root" : "");
    s_reach (self, &own);
    self->protocol = &protocol_memcached;
}

/* ---- until they answer ---- */

static bool s_listens (const char *endpoint)
{
    struct sockaddr_in address = {.sin_family = AF_INET};
    char host[32];
    const char *colon = strrchr (endpoint, ':');
    snprintf (host, sizeof host, "%.*s", (int) (colon - endpoint - 6), endpoint + 6);
    address.sin_port = htons ((uint16_t) strtoul (colon + 1, NULL, 10));
    inet_pton (AF_INET, host, &address.sin_addr);
    int probe = socket (AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
    int rc = connect (probe, (struct sockaddr *) &address, sizeof address);
    close (probe);
    return rc == 0;
}

/*  Whether a put is answered well. */
static bool s_serves (const servers_t *self, size_t number)
{
    address_t address = {.endpoint = self->endpoints[number], .public_key = "", .secret_key = ""};
    question_t question = {.put = true, .key = bytes_text ("ready"), .value = bytes_text ("yes")};
    answer_t answer = {0};
    if (!s_listens (address.endpoint))
        return false;
    void *line = self->protocol->open (&address);
    self->protocol->ask (line, &question);
    bool good = self->protocol->hear (line, true, &answer) && answer.good;
    self->protocol->close (line);
    return good;
}

void peers_start (servers_t *self, peer_t peer)
{
    *self = (servers_t){0};
    servers_make_folder (self);
    if (peer == PEER_ETCD)
        s_start_etcd (self);
    else if (peer == PEER_MEMCACHED)
        s_start_memcached (self);
    else
        s_start_redis (self, peer);
    peers_await (self);
}

void peers_await (const servers_t *self)
{
    unsigned tries = 0;
    for (size_t i = 0; i < self->reached; i++)
        while (!s_serves (self, i)) {
            if (++tries == READY_TRIES)
                servers_fail (self, i, "a server did not become ready");
            nanosleep (&(struct timespec){.tv_nsec = READY_PAUSE_NS}, NULL);
        }
}
