/*  tour_node.h - one node of the tour, as a child process.
 *
 *  The kernel kills it when the tour ends for any reason. A function that fails prints the
 *  error.
 */
#ifndef CARTWHEEL_TOUR_NODE_H
#define CARTWHEEL_TOUR_NODE_H

#include <sys/types.h>

#include "tour.h"

typedef struct {
    char *name;
    char *config; /* path of its configuration */
    char *log;    /* path of its standard error */
    char *client; /* its client endpoint */
    pid_t pid;    /* 0: it does not run */
} tour_node_t;

/*  A node's view of itself and of the cluster. */
typedef struct {
    bool ready;
    size_t reached; /* reachable members, including itself */
    uint64_t hints; /* that it holds for others */
} tour_view_t;

/*  Starts the process; returns 0 or -1. Only for the main thread, whose exit kills the node. */
int tour_node_start (tour_node_t *self, const char *program);
/*  Whether it has exited unexpectedly. If so, prints an error and the end of its log. */
bool tour_node_ended (tour_node_t *self);
/*  Sends SIGKILL, and waits for the exit. */
void tour_node_kill (tour_node_t *self);
/*  Sends SIGTERM, and waits. Returns 0 if it exits in time with status 0, else -1. */
int tour_node_stop (tour_node_t *self, const tour_t *tour);
/*  Asks for its view. Returns false, without a message, if it does not reply soon. */
bool tour_node_view (const tour_node_t *self, tour_view_t *view);
void tour_node_show_log (const tour_node_t *self);
/*  Kills it if it runs, and frees its memory. */
void tour_node_clear (tour_node_t *self);

#endif
