/*  places.c - see places.h. */
#include "places.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "bare.h"
#include "client/routing/routing_table.h"
#include "messages/memory.h"
#include "messages/minmax.h"

/*  Large values have fewer keys, so that the cache holds all. */
constexpr uint64_t STOCK_BYTES = 32 * 1024 * 1024;
#define CACHE_MB_MANY 4096u /* holds ten million keys with values of 100 bytes */

#define SETTLE_TRIES 300u
constexpr uint64_t SETTLED_NS = 20'000'000; /* of CPU time in a second */

#define NODES(count, n, how, ...) \
    .kind = PLACE_NODES, .shape = {.nodes = count, .replicas = n, .durability = how, __VA_ARGS__}

#define PEER(which, ...) .kind = PLACE_PEER, .peer = which, .promise = __VA_ARGS__

/*  A new row is something that loads can name. */
static const place_t PLACES[] = {
    {"echo", "a bare ROUTER that sends back what it gets", .kind = PLACE_ECHO},
    {"store", "Berkeley DB as a node has it configured, without a node", .kind = PLACE_STORE},
    {"one", "one node, periodic", NODES (1, 1, "periodic"),
     .promise = "a put survives the process; a power cut may take the last 100 ms. Concurrent puts "
                "are all kept, as siblings"},
    {"one batch", "one node, batch", NODES (1, 1, "batch"),
     .promise = "a put is on one disk. Concurrent puts are all kept"},
    {"one none", "one node, none", NODES (1, 1, "none")},
    {"one curve", "one node, periodic, CURVE", NODES (1, 1, "periodic", .curve = true)},
    {"one http", "one node, periodic, behind `cartwheel http`", NODES (1, 1, "periodic"),
     .gateway = "http"},
    {"one large", "one node, periodic, with many keys",
     NODES (1, 1, "periodic", .cache_mb = CACHE_MB_MANY), .keys = PLACES_MANY},
    {"three", "three nodes, n = 3, r = w = 2, periodic", NODES (3, 3, "periodic"),
     .promise = "a put survives two processes on two nodes, and a get asks two. Each node goes on "
                "alone if asked with r = w = 1; what was written apart is kept as siblings"},
    {"three batch", "three nodes, n = 3, r = w = 2, batch", NODES (3, 3, "batch"),
     .promise = "likewise, and a put is on two disks. A swap is a conditional put: those of a key "
                "have one order, and need a majority"},
    {"three down", "three nodes, batch, of which one is down", NODES (3, 3, "batch"), .down = true},
    {"three shop down", "three nodes, batch, of which one is down, behind `cartwheel redis`",
     NODES (3, 3, "batch"), .down = true, .gateway = "redis"},
    {"three cold", "three nodes, periodic, with ten times more data than cache",
     NODES (3, 3, "periodic", .cache_mb = 2), .keys = 20000},
    {"three redis", "three nodes, periodic, behind `cartwheel redis`", NODES (3, 3, "periodic"),
     .gateway = "redis",
     .promise = "as of three nodes, but the last put wins. Any node may die, and no other one has "
                "to be named"},
    {"three shop", "three nodes, batch, behind `cartwheel redis`", NODES (3, 3, "batch"),
     .gateway = "redis", .promise = "likewise, and a put is on two disks"},
    /* Large sessions have their own servers, so that their checkpoints add to no other load. */
    {"three shop large", "three nodes, batch, behind `cartwheel redis`, for large sessions",
     NODES (3, 3, "batch"), .gateway = "redis"},
    {"three gateways", "three nodes, batch, each behind a `cartwheel redis`", NODES (3, 3, "batch"),
     .gateway = "redis", .each = true},
    {"three relaxed", "three nodes, batch, behind `cartwheel redis --relaxed`",
     NODES (3, 3, "batch"),
     .gateway = "redis --relaxed session:* --relaxed cart:* --relaxed limit:*"},
    {"three lazy", "three nodes, batch, behind `cartwheel redis --lazy-renewal`",
     NODES (3, 3, "batch"), .gateway = "redis --lazy-renewal session:*"},
    {"five", "five nodes, n = 3, r = w = 2, periodic", NODES (5, 3, "periodic")},
    {"five direct", "five nodes, n = 3, r = w = 2, periodic; requests go to a home",
     NODES (5, 3, "periodic"), .direct = true},
    {"nine", "nine nodes, n = 3, r = w = 2, periodic; requests go to a home",
     NODES (9, 3, "periodic"), .direct = true},
    {"etcd", "etcd, three members",
     PEER (PEER_ETCD,
           "a put is on two disks. All puts have one order, and a get sees the last one; "
           "transactions. Without a majority there are no writes, and no such gets")},
    {"redis", "Redis, appendfsync always",
     PEER (PEER_REDIS, "a put is on one disk. The last put wins")},
    {"redis two", "Redis with two replicas, WAIT 1, appendfsync always",
     PEER (PEER_REDIS_TWO,
           "a put is on two disks, which flush one after the other. The last put wins; only one "
           "node takes puts, and when it dies another one has to be named")},
    {"redis two large", "Redis with two replicas, WAIT 1, appendfsync always, for large sessions",
     .kind = PLACE_PEER, .peer = PEER_REDIS_TWO},
    {"redis primary", "Redis with two replicas, WAIT 1, appendfsync always on the primary alone",
     PEER (PEER_REDIS_PRIMARY, "likewise, on one disk and in one more process")},
    {"redis memory", "Redis with two replicas, WAIT 1, nothing on disk",
     PEER (PEER_REDIS_MEMORY, "likewise, in the memory of two processes")},
    {"memcached", "memcached",
     PEER (PEER_MEMCACHED, "a put is in the memory of one process until that is full. The last put "
                           "wins")},
};

const place_t *places_find (const char *name)
{
    for (size_t i = 0; i < sizeof PLACES / sizeof *PLACES; i++)
        if (strcmp (PLACES[i].name, name) == 0)
            return &PLACES[i];
    fprintf (stderr, "bench: places.c has no \"%s\"\n", name);
    exit (1);
}

const char *places_missing (const place_t *place)
{
    return place->kind == PLACE_PEER ? peers_missing (place->peer) : NULL;
}

void site_open (site_t *self, const place_t *place, const char *program)
{
    *self = (site_t){.place = place, .program = program};
    if (place->kind == PLACE_ECHO)
        servers_start_echo (&self->servers);
    if (place->kind == PLACE_STORE)
        self->store = bare_open ();
    if (place->kind == PLACE_NODES)
        servers_start_nodes (&self->servers, program, &place->shape);
    if (place->down)
        servers_stop_last (&self->servers);
    if (place->gateway) {
        servers_start_gateways (&self->servers, program, place->gateway,
                                place->each ? place->shape.nodes : 1);
        peers_await (&self->servers);
    }
    if (place->kind == PLACE_PEER)
        peers_start (&self->servers, place->peer);
}

/*  Where clients begin that know the ring. */
static void s_find_homes (const servers_t *servers, stock_t *stock)
{
    routing_table_t route = {0};
    zmq_msg_t reply;
    const char *why = "no reply";
    if (servers_ask (servers, 0, "ring", &reply) != 0 ||
        routing_table_read (&route, bytes_view (zmq_msg_data (&reply), zmq_msg_size (&reply)),
                            &why) != 0) {
        fprintf (stderr, "bench: the ring: %s\n", why);
        exit (1);
    }
    zmq_msg_close (&reply);
    stock->homes = memory_new (stock->count, 1);
    for (uint32_t i = 0; i < stock->count; i++) {
        uint16_t homes[LIMIT_N] = {0};
        char key[STOCK_KEY_BYTES];
        uint8_t server = 0;
        stock_key (stock, i, key);
        routing_table_homes (&route, bytes_text (key), homes);
        while (server + 1u < servers->reached &&
               strcmp (servers->endpoints[server], route.nodes[homes[0]].endpoint) != 0)
            server++;
        stock->homes[i] = server;
    }
    routing_table_clear (&route);
}

/*  Until a checkpoint of what was just written is over, at most some minutes. */
static void s_settle (const servers_t *servers)
{
    for (unsigned i = 0; i < SETTLE_TRIES; i++) {
        struct timespec second = {.tv_sec = 1};
        uint64_t cpu_ns = servers_cpu_ns (servers->pids, servers->count);
        nanosleep (&second, NULL);
        if (servers_cpu_ns (servers->pids, servers->count) - cpu_ns < SETTLED_NS)
            return;
    }
}

stock_t *site_stock (site_t *self, uint32_t bytes, bool swaps, uint32_t many, uint64_t max)
{
    for (size_t i = 0; i < self->stocks_count; i++)
        if (self->stocks[i].bytes == bytes && self->stocks[i].swaps == swaps)
            return &self->stocks[i];
    if (self->stocks_count == PLACES_SIZES) {
        fprintf (stderr, "bench: raise PLACES_SIZES\n");
        exit (1);
    }
    stock_t *stock = &self->stocks[self->stocks_count++];
    uint32_t keys = (uint32_t) MIN_OF (PLACES_KEYS, STOCK_BYTES / bytes);
    if (self->place->keys > 0)
        keys = self->place->keys == PLACES_MANY ? many : self->place->keys;
    stock_init (stock, max > 0 && max < keys ? (uint32_t) max : keys, bytes);
    stock->swaps = swaps;
    if (swaps) /* a node's first pass only reads the tags */
        drive_fill (&self->servers, stock);
    drive_t fill = {.stock = stock, .ask = ASK_PUT, .operations = stock->count, .seconds = 86400};
    outcome_t *outcome = memory_new (1, sizeof *outcome);
    if (self->place->kind == PLACE_STORE)
        bare_drive (self->store, &fill, outcome);
    else
        drive_fill (&self->servers, stock);
    free (outcome);
    if (self->place->keys == PLACES_MANY)
        s_settle (&self->servers);
    if (self->place->direct)
        s_find_homes (&self->servers, stock);
    return stock;
}

void site_drive (site_t *self, drive_t *load, outcome_t *outcome)
{
    load->servers = &self->servers;
    if (self->place->kind == PLACE_STORE)
        bare_drive (self->store, load, outcome);
    else
        drive (load, outcome);
}

void site_close (site_t *self)
{
    if (self->store != NULL)
        store_destroy (&self->store);
    else
        servers_stop (&self->servers);
    for (size_t i = 0; i < self->stocks_count; i++)
        stock_clear (&self->stocks[i]);
}
