/*  group_list.h - the gateways of a Sentinel group, from the nodes' replies to a search; pure.
 *
 *  Clients send their password to the master that is named. So a report counts only if its node
 *  says that it has come from this gateway's own user. A gateway whose token is refused later
 *  searches with that of a client, and still trusts only its own user.
 */
#ifndef CARTWHEEL_GROUP_LIST_H
#define CARTWHEEL_GROUP_LIST_H

#include "group_choice.h"
#include "messages/endpoint.h"
#include "tools/cli/cluster_monitor.h"

typedef struct {
    uint64_t instance;         /* a random number of its process */
    endpoint_t data, sentinel; /* where clients reach its two ports */
} group_member_t;

/*  Set `group`, and zero the rest. */
typedef struct {
    const char *group;
    bool has_user; /* A node has told `user`. */
    uint64_t user; /* of the gateway's own credentials */
    /* The results: */
    group_member_t found[LIMIT_GATEWAYS_COUNT]; /* by the last search, perhaps with the own one */
    group_result_t result;                      /* Its `found` is their number. */
} group_list_t;

void group_list_read (group_list_t *self, const monitor_search_t *search);

#endif
