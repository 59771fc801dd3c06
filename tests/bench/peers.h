/*  peers.h - other stores from Debian, run as their makers intend, and their guarantees. */
#ifndef CARTWHEEL_BENCH_PEERS_H
#define CARTWHEEL_BENCH_PEERS_H

#include "servers.h"

typedef enum {
    PEER_ETCD,
    PEER_REDIS,         /* alone; it flushes each write */
    PEER_REDIS_TWO,     /* with two replicas; all three flush each write */
    PEER_REDIS_PRIMARY, /* with two replicas, which leave their flushes to the kernel */
    PEER_REDIS_MEMORY,  /* with two replicas, and no disk */
    PEER_MEMCACHED
} peer_t;

/*  NULL when it is installed, else a sentence. */
const char *peers_missing (peer_t peer);
/*  Returns when it answers. */
void peers_start (servers_t *self, peer_t peer);
/*  Returns when all servers that clients connect to answer. */
void peers_await (const servers_t *self);

#endif
