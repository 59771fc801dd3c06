/*  node_process.h - one node of the tour, as a child process.
 *
 *  The kernel kills it when the tour ends for any reason. A function that fails prints the
 *  error.
 */
#ifndef CARTWHEEL_NODE_PROCESS_H
#define CARTWHEEL_NODE_PROCESS_H

#include <sys/types.h>

#include "tour.h"

typedef struct {
    char *name;
    char *config; /* path of its configuration */
    char *log;    /* path of its standard error */
    char *client; /* its client endpoint */
    pid_t pid;    /* 0: it does not run */
} node_process_t;

/*  A node's view of itself and of the cluster. */
typedef struct {
    bool ready;
    size_t reached; /* reachable members, including itself */
    uint64_t hints; /* that it holds for others */
} node_view_t;

/*  Starts the process; returns 0 or -1. Only for the main thread, whose exit kills the node. */
int node_process_start (node_process_t *self, const char *program);
/*  Whether the node has exited unexpectedly. If so, prints an error and the end of its log. */
bool node_process_ended (node_process_t *self);
/*  Sends SIGKILL, and waits for the exit. */
void node_process_kill (node_process_t *self);
/*  Sends SIGTERM, and waits. Returns 0 if it exits in time with status 0, else -1. */
int node_process_stop (node_process_t *self, const tour_t *tour);
/*  Asks the node for its view. Returns false, without a message, if it does not reply soon. */
bool node_process_view (const node_process_t *self, node_view_t *view);
void node_process_show_log (const node_process_t *self);
/*  Kills the node if it runs, and frees its memory. */
void node_process_clear (node_process_t *self);

#endif
