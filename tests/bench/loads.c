/*  loads.c - see loads.h. Each row is one load; places.c defines their targets. */
#include "loads.h"

#define KIB 1024u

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
    {"three", ASK_PUT, 64, 1, KIB},
    {"three", ASK_PUT, 64, 1, 64 * KIB},
    {"five", ASK_MIX, 64, 1, 100},
    {"one", ASK_MIX, 4, 32, 100},
    {"three", ASK_MIX, 3, 32, 100},
};
const size_t loads_all_count = sizeof loads_all / sizeof *loads_all;

const load_t loads_peers[] = {
    {"one", ASK_GET, 64, 1, 100},
    {"one batch", ASK_PUT, 64, 1, 100},
    {"three", ASK_GET, 64, 1, 100},
    {"three", ASK_PUT, 64, 1, 100},
    {"three batch", ASK_PUT, 64, 1, 100},
    {"three redis", ASK_GET, 64, 1, 100},
    {"three redis", ASK_PUT, 64, 1, 100},
    {"three redis", ASK_GET, 64, 16, 100},
    {"three redis", ASK_PUT, 64, 16, 100},
    {"three redis", ASK_GET, 1, 1, 100},
    {"three redis", ASK_PUT, 1, 1, 100},
    {"three redis", ASK_GET, 1, 16, 100},
    {"three redis", ASK_PUT, 1, 16, 100},
    {"etcd", ASK_GET, 64, 1, 100},
    {"etcd", ASK_PUT, 64, 1, 100},
    {"redis", ASK_GET, 64, 1, 100},
    {"redis", ASK_PUT, 64, 1, 100},
    {"redis two", ASK_GET, 64, 1, 100},
    {"redis two", ASK_PUT, 64, 1, 100},
    {"redis memory", ASK_PUT, 64, 1, 100},
    {"memcached", ASK_GET, 64, 1, 100},
    {"memcached", ASK_PUT, 64, 1, 100},
};
const size_t loads_peers_count = sizeof loads_peers / sizeof *loads_peers;
