/*  cluster_time.h - the median of the members' clocks, by which exports and imports judge expiry.
 *
 *  A node is asked once, and this machine's monotonic clock advances the time from there. The
 *  result lags by the travel time of one reply, so nothing expires early. This machine's wall clock
 *  is consulted only if no majority of the members is known to agree.
 */
#ifndef CARTWHEEL_CLUSTER_TIME_H
#define CARTWHEEL_CLUSTER_TIME_H

#include "messages/limits.h"
#include "tools/cli/command.h"

/*  A node judges expiry by the median of the members' clocks, but with only two members that is its
 *  own clock. `fast` and `slow` name such a node that has a wrong clock and may get the command's
 *  requests, or are empty. */
typedef struct {
    uint64_t ahead_ms; /* the cluster's time minus this machine's monotonic clock */
    uint64_t lead_ms;  /* The median comes from late reports, so it may be later by this much. */
    uint64_t took_ms;  /* the round trip of the question, by which it may lag in addition */
    char fast[LIMIT_NAME_BYTES + 1];
    char slow[LIMIT_NAME_BYTES + 1];
} cluster_time_t;

/*  This message refuses a `ttl`. Its argument is `fast` or `slow`. */
#define CLUSTER_TIME_WRONG                                                  \
    "%s would set the expiry by its wrong clock; set that clock (NTP), or " \
    "choose one other node with --node"

/*  Reports a failure on standard error, also if the clocks leave the time in doubt. `self` then has
 *  the time of the node that was asked. After any other failure it is zeroed. */
command_exit_t cluster_time_ask (cluster_time_t *self, cw_client_t *client);

/*  Works like cluster_time_ask, but prints nothing. Returns false if there is no answer. */
bool cluster_time_read (cluster_time_t *self, cw_client_t *client, bool *doubtful);

/*  Returns the cluster's current time, in ms since 1970. */
uint64_t cluster_time_ms (const cluster_time_t *self);

#endif
