/*  loads.c - see loads.h. Each row is one load; places.c defines their targets. */
#include "loads.h"

constexpr uint64_t KIB = 1024;

/* clang-format off */
/*  Place, operation, connections, requests in flight on each, bytes of a value. */
const load_t loads_all[] = {
    {"echo", ASK_PUT, 1, 1, 100},
    {"store", ASK_GET, 1, 1, 100},
    {"store", ASK_PUT, 1, 1, 100},
    {"one", ASK_GET, 1, 1, 100},
    {"one", ASK_PUT, 1, 1, 100},
    {"one batch", ASK_PUT, 1, 1, 100},
    {"three", ASK_GET, 1, 1, 100},
    {"three", ASK_PUT, 1, 1, 100},
    {"three batch", ASK_PUT, 1, 1, 100},
    {"five", ASK_GET, 1, 1, 100},
    {"five", ASK_PUT, 1, 1, 100},
    {"five direct", ASK_GET, 1, 1, 100},
    {"five direct", ASK_PUT, 1, 1, 100},
    {"five", ASK_GET, 4, 1, 100},
    {"five", ASK_PUT, 4, 1, 100},
    {"five direct", ASK_GET, 4, 1, 100},
    {"five direct", ASK_PUT, 4, 1, 100},
    {"echo", ASK_PUT, 16, 1, 100},
    {"one", ASK_MIX, 16, 1, 100},
    {"three", ASK_MIX, 16, 1, 100},
    {"echo", ASK_PUT, 64, 1, 100},
    {"one", ASK_GET, 64, 1, 100},
    {"one", ASK_PUT, 64, 1, 100},
    {"one", ASK_MIX, 64, 1, 100},
    {"one http", ASK_GET, 64, 1, 100},
    {"one http", ASK_PUT, 64, 1, 100},
    {"one batch", ASK_PUT, 64, 1, 100},
    {"one none", ASK_PUT, 64, 1, 100},
    {"one curve", ASK_MIX, 64, 1, 100},
    {"one", ASK_GET, 64, 1, KIB},
    {"one", ASK_PUT, 64, 1, KIB},
    {"one", ASK_GET, 64, 1, 64 * KIB},
    {"one", ASK_PUT, 64, 1, 64 * KIB},
    {"three", ASK_GET, 64, 1, 100},
    {"three", ASK_PUT, 64, 1, 100},
    {"three", ASK_MIX, 64, 1, 100},
    {"three batch", ASK_PUT, 64, 1, 100},
    {"three down", ASK_GET, 64, 1, 100},
    {"three down", ASK_PUT, 64, 1, 100},
    {"three shop down", ASK_SHOP, 64, 1, KIB},
    {"three", ASK_PUT, 64, 1, KIB},
    {"three", ASK_PUT, 64, 1, 64 * KIB},
    {"five", ASK_MIX, 64, 1, 100},
    {"one", ASK_MIX, 4, 32, 100},
    {"three", ASK_MIX, 3, 32, 100},
    {"three", ASK_GET, 1, 16, 100},
    {"three", ASK_PUT, 1, 16, 100},
    {"three", ASK_GET, 1, 16, 3000},
    {"three", ASK_PUT, 1, 16, 3000},
    {"three", ASK_EXPIRE, 1, 16, 3000},
    {"three", ASK_GET, 1, 16, 100000},
    {"three", ASK_PUT, 1, 16, 100000},
    {"three", ASK_EXPIRE, 1, 16, 100000},
    {"three cold", ASK_GET, 1, 16, 1000},
};
const size_t loads_all_count = sizeof loads_all / sizeof *loads_all;

const load_t loads_peers[] = {
    {"one", ASK_GET, 64, 1, 100},
    {"one batch", ASK_PUT, 64, 1, 100},
    {"three", ASK_GET, 64, 1, 100},
    {"three", ASK_PUT, 64, 1, 100},
    {"three batch", ASK_PUT, 64, 1, 100},
    {"three batch", ASK_SWAP, 64, 1, 100},
    {"three batch", ASK_PUT, 1, 1, 100},
    {"three batch", ASK_SWAP, 1, 1, 100},
    {"three redis", ASK_GET, 64, 1, 100},
    {"three redis", ASK_PUT, 64, 1, 100},
    {"three shop", ASK_PUT, 64, 1, 100},
    {"three redis", ASK_GET, 64, 16, 100},
    {"three redis", ASK_PUT, 64, 16, 100},
    {"three redis", ASK_GET, 1, 1, 100},
    {"three redis", ASK_PUT, 1, 1, 100},
    {"three redis", ASK_GET, 1, 16, 100},
    {"three redis", ASK_PUT, 1, 16, 100},
    {"three", ASK_PUT, 64, 1, 3 * KIB},
    {"three redis", ASK_EXPIRE, 64, 1, 3 * KIB},
    {"three redis", ASK_SESSION, 64, 1, 3 * KIB},
    {"redis two", ASK_SESSION, 64, 1, 3 * KIB},
    {"redis memory", ASK_SESSION, 64, 1, 3 * KIB},
    {"etcd", ASK_GET, 64, 1, 100},
    {"etcd", ASK_PUT, 64, 1, 100},
    {"etcd", ASK_SWAP, 64, 1, 100},
    {"etcd", ASK_SWAP, 1, 1, 100},
    {"redis", ASK_GET, 64, 1, 100},
    {"redis", ASK_PUT, 64, 1, 100},
    {"redis two", ASK_GET, 64, 1, 100},
    {"redis two", ASK_PUT, 64, 1, 100},
    {"redis primary", ASK_PUT, 64, 1, 100},
    {"redis memory", ASK_PUT, 64, 1, 100},
    {"memcached", ASK_GET, 64, 1, 100},
    {"memcached", ASK_PUT, 64, 1, 100},
};
const size_t loads_peers_count = sizeof loads_peers / sizeof *loads_peers;

#define IN_EACH_STORE(ask, clients) \
    {"three shop", ask, clients, 1, KIB}, {"three relaxed", ask, clients, 1, KIB}, \
    {"redis two", ask, clients, 1, KIB}, {"redis primary", ask, clients, 1, KIB}, \
    {"redis memory", ask, clients, 1, KIB}
const load_t loads_shop[] = {
    IN_EACH_STORE (ASK_SHOP, 64),
    IN_EACH_STORE (ASK_SHOP, 1),
    {"three gateways", ASK_SHOP, 64, 1, KIB},
    {"three gateways", ASK_SHOP, 1, 1, KIB},
    {"three lazy", ASK_SHOP, 64, 1, KIB},
    {"three lazy", ASK_SHOP, 1, 1, KIB},
    {"three shop large", ASK_SHOP, 64, 1, 20000},
    {"three shop large", ASK_SHOP, 1, 1, 20000},
    {"redis two large", ASK_SHOP, 64, 1, 20000},
    {"redis two large", ASK_SHOP, 1, 1, 20000},
    IN_EACH_STORE (ASK_SESSION, 64),
    IN_EACH_STORE (ASK_CART, 64),
    IN_EACH_STORE (ASK_LIMIT, 64),
    IN_EACH_STORE (ASK_LOCK, 64),
};
const size_t loads_shop_count = sizeof loads_shop / sizeof *loads_shop;

const load_t loads_steady[] = {
    {"three shop", ASK_SHOP, 64, 1, KIB},
    {"redis two", ASK_SHOP, 64, 1, KIB},
};
const size_t loads_steady_count = sizeof loads_steady / sizeof *loads_steady;
