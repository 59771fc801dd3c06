/*  local_cluster.h - the tour's three nodes: n = 3, r = w = 2, so any one of them may fail.
 *
 *  They listen on a loopback address (127.0.0.0/8) that only this process uses. So no other program
 *  takes a dead node's ports, and a client on 127.0.0.1 cannot connect to itself.
 *
 *  A function that fails prints the error.
 */
#ifndef CARTWHEEL_LOCAL_CLUSTER_H
#define CARTWHEEL_LOCAL_CLUSTER_H

#include "data_folder.h"
#include "node_process.h"

#define CLUSTER_NODES 3u

typedef struct {
    char *program;
    folder_t folder;
    node_t nodes[CLUSTER_NODES];
    char *endpoints[CLUSTER_NODES]; /* lists of all client endpoints, each in another order */
} cluster_t;

/*  Finds cartwheeld, and creates the folder and the configurations. Returns 0 or -1. Always call
 *  cluster_clear afterwards. */
int cluster_create (cluster_t *self, const tour_t *tour);
/*  Starts the stopped nodes, and waits until each is ready and reaches all. Returns -1 on failure
 *  or after a signal. */
int cluster_start (cluster_t *self, const tour_t *tour);
/*  Returns false if a node has exited unexpectedly. */
bool cluster_runs (cluster_t *self);
/*  Counts the hints on the running nodes. Returns false, silently, if a node did not reply. */
bool cluster_hints (const cluster_t *self, uint64_t *hints);
/*  Sends SIGTERM to all nodes. Returns 0 if each exits with status 0, else -1. */
int cluster_stop (cluster_t *self, const tour_t *tour);
/*  Kills the running nodes, and removes the folder if it is temporary. */
void cluster_clear (cluster_t *self);

#endif
