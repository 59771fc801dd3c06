/*  servers.h - the servers of a benchmark: a bare echo, a cluster of nodes, or a peer (peers.h).
 *  They run as separate processes, with a folder in TMPDIR.
 *
 *  On failure, these functions end the benchmark with a message. If the program has called
 *  keeper_begin, nothing is left behind.
 */
#ifndef CARTWHEEL_BENCH_SERVERS_H
#define CARTWHEEL_BENCH_SERVERS_H

#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>
#include <zmq.h>

#include "protocol.h"

#define SERVERS_NODES_MAX 9u

typedef struct {
    pid_t pids[SERVERS_NODES_MAX]; /* 0: it does not run */
    size_t count;
    char endpoints[SERVERS_NODES_MAX][64]; /* where clients connect ... */
    size_t reached;                        /* ... if they do: to the first so many */
    char folder[256];                      /* of configuration and data; empty: none */
    const protocol_t *protocol;
    char public_key[41]; /* CURVE's, of all nodes and clients; empty: in the clear */
    char secret_key[41];
} servers_t;

/*  The settings of a cluster. */
typedef struct {
    size_t nodes;
    size_t replicas; /* n; r and w are a majority of it */
    const char *durability;
    bool curve;
    unsigned cache_mb;   /* 0: the configuration's default */
    const char *preload; /* a library for the nodes; or NULL */
} servers_shape_t;

/*  A ROUTER that sends everything back. */
void servers_start_echo (servers_t *self);
/*  A new cluster, ready when it returns. */
void servers_start_nodes (servers_t *self, const char *program, const servers_shape_t *shape);
/*  Starts `cartwheel http` or `cartwheel redis`, from the folder of `program`, in front of each of
 *  the first `count` nodes. Clients then connect to those. */
void servers_start_gateways (servers_t *self, const char *program, const char *command,
                             size_t count);
/*  Starts those nodes that do not run, and returns when the cluster is ready. */
void servers_launch (servers_t *self, const char *program, const char *preload);
/*  Sends a request without fields to a node. Returns 0, or -1 if there is no reply. The caller
 *  closes `reply` in both cases. */
int servers_ask (const servers_t *self, size_t index, const char *op, zmq_msg_t *reply);
/*  Stops the last node, which stays a member. Call it before any gateway starts. */
void servers_stop_last (servers_t *self);
/*  Ends all at once, as a crash does. */
void servers_kill (servers_t *self);
/*  Ends them, and removes the folder. */
void servers_stop (servers_t *self);

/*  For a peer's processes. */
void servers_make_folder (servers_t *self);
/*  Makes the folder `dataN` there for a server's files; N is `index` + 1. If BENCH_DISKS has
 *  folders, with colons between them, it is a link to a new folder in the Nth. */
void servers_make_data (const servers_t *self, size_t index);
/*  Starts another server from a command line. It runs in the servers' folder, which also gets its
 *  output. `""` is an empty argument. */
void servers_run (servers_t *self, const char *format, ...) __attribute__ ((format (printf, 2, 3)));
/*  Ends the benchmark, and prints that process's output. */
void servers_fail (const servers_t *self, size_t number, const char *what);

/*  The CPU time of all threads of these processes so far. A process that has ended counts as 0. */
uint64_t servers_cpu_ns (const pid_t *pids, size_t count);

#endif
