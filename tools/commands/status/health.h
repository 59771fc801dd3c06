/*  health.h - a cluster's health in words, from one node's status.
 *
 *  `status`, `top` and `cartwheel web` share this judgement. It has two texts. Scripts parse the
 *  line: the state and a colon, the effect on clients, the reachable nodes, and each fault. People
 *  read the summary: the main fault, and what another failure would do. The node computes the
 *  availability of the partitions (core/availability.h).
 */
#ifndef CARTWHEEL_HEALTH_H
#define CARTWHEEL_HEALTH_H

#include <stdio.h>

#include "messages/codec.h"

/*  Ordered by severity. */
typedef enum {
    HEALTH_LEFT,               /* the node has left the cluster on request */
    HEALTH_JOINING_OR_LEAVING, /* Other members know more. */
    HEALTH_FINE,
    HEALTH_CATCHING_UP, /* hints are to be delivered */
    HEALTH_MOVING,      /* slots are moving, or n changes */
    HEALTH_DEGRADED,    /* all keys are served, but a node, its disk or its clock has a fault */
    HEALTH_NOT_READY,
    HEALTH_UNAVAILABLE /* some keys cannot be read or written */
} health_t;

/*  Judges a reply to `status`; the caller frees the line. */
health_t health_judge (const status_reply_t *status, char **line);

/*  The line of health_judge in parts, for a reader that shows them apart. */
typedef struct {
    health_t health;
    char *line;    /* owned; the parts are views of it */
    bytes_t cause; /* what follows the state: the effect on clients, and the reachable nodes */
    bytes_t notes; /* each further fault or advice, separated by "; "; may be empty */
} health_parts_t;

health_parts_t health_judge_parts (const status_reply_t *status);

/*  Returns how much of health_judge's line is the headline. That is all of it, unless a long line
 *  names unreachable members: it is then cut after the names. Further parts begin with "; ". */
size_t health_headline (const char *line);

/*  "node2 is down. One more failure stops reads and writes." The caller frees it. */
char *health_summary (const status_reply_t *status);

/*  Writes "; " and the line's part about n, if there is one: n changes, members are too few for
 *  it, or they could keep more copies. */
void health_note_replicas (FILE *out, const status_reply_t *status);

/*  Whether every key can be read and written, in that node's view. */
bool health_serves (const status_reply_t *status);

#endif
