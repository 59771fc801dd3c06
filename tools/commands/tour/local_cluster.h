/*  local_cluster.h - the tour's three nodes: n = 3, r = w = 2, so any one of them may fail.
 *
 *  They listen on a loopback address (127.0.0.0/8) that only this process uses. So no other program
 *  takes a dead node's ports, and a client on 127.0.0.1 cannot connect to itself.
 *
 *  A function that fails prints the error.
 */
#ifndef CARTWHEEL_LOCAL_CLUSTER_H
#define CARTWHEEL_LOCAL_CLUSTER_H

#include "node_process.h"

#define CLUSTER_NODES 3u

typedef struct {
    char *path; /* owned */
    bool temporary;
} data_folder_t;

typedef struct {
    char *program;
    data_folder_t folder;
    node_process_t nodes[CLUSTER_NODES];
    char *endpoints[CLUSTER_NODES]; /* lists of all client endpoints, each in another order */
} local_cluster_t;

/*  Finds cartwheeld, and creates the folder and the configurations. Returns 0 or -1. Always call
 *  local_cluster_clear afterwards. */
int local_cluster_create (local_cluster_t *self, const tour_t *tour);
/*  Starts the stopped nodes, and waits until each is ready and reaches all. Returns -1 on failure
 *  or after a signal. */
int local_cluster_start (local_cluster_t *self, const tour_t *tour);
/*  Returns false if a node has exited unexpectedly. */
bool local_cluster_runs (local_cluster_t *self);
/*  Counts the hints on the running nodes. Returns false, silently, if a node did not reply. */
bool local_cluster_hints (const local_cluster_t *self, uint64_t *hints);
/*  Sends SIGTERM to all nodes. Returns 0 if each exits with status 0, else -1. */
int local_cluster_stop (local_cluster_t *self, const tour_t *tour);
/*  Kills the running nodes, and removes the folder if it is temporary. */
void local_cluster_clear (local_cluster_t *self);

#endif
