/*  slow_list.h - the slow requests of all members, for `cartwheel slow` and the dashboard. */
#ifndef CARTWHEEL_SLOW_LIST_H
#define CARTWHEEL_SLOW_LIST_H

#include <jansson.h>
#include <stdint.h>

#include "tools/cli/options.h"

typedef struct {
    uint64_t since_ms; /* since 1970; earlier requests are left out */
    size_t max_count;
} slow_list_filter_t;

/*  Asks each member that the client's node knows, and waits. After CW_OK, the caller owns
 *  `*list_p`, an object with these members:
 *
 *      requests   the entries of the op `slow` (protocol.md), the slowest first
 *      more       how many further entries `max_count` has left out
 *      nodes      how many members have answered
 *      missing    the names of those that do not answer
 *      too_old    the names of those whose release keeps no slow requests
 *
 *  Otherwise `*list_p` is NULL, and cw_error tells why. */
cw_status_t slow_list_gather (const options_t *options, cw_client_t *client,
                              slow_list_filter_t filter, json_t **list_p);

#endif
