/*  sentinel.h - --sentinel: a second port, on which the gateway answers as a Redis Sentinel.
 *
 *  It names this gateway as the master, and a client fails over by asking the next Sentinel of its
 *  own list. With --sentinel-group it names the group's master, and lists the other gateways
 *  (sentinel_group.h). A gateway that cannot serve closes the port's connections, because Lettuce
 *  and Ruby ask their next Sentinel only then.
 *
 *  The port tells only an address, so it needs no password. It checks one if it gets one.
 */
#ifndef CARTWHEEL_SENTINEL_H
#define CARTWHEEL_SENTINEL_H

#include "tools/gateways/redis/jobs/job.h"
#include "tools/gateways/shared/listener.h"

#define SENTINEL_NEEDS_CREDENTIALS                                                            \
    "in a secure cluster, --sentinel-group needs credentials of the gateway's own; give all " \
    "gateways of the group a token of one user, in $CARTWHEEL_TOKEN"

typedef struct sentinel {
    listener_t listener;
    const char *name;  /* of the master */
    endpoint_t master; /* If it is a wildcard, a client is told the address that it has reached. */
    const char *group; /* or NULL */
    endpoint_t announced; /* with a group: where clients reach this port */
} sentinel_t;

/*  Reads the options, also if --sentinel is not among them. `data` is the listener of --listen.
 *  Returns like listener_resolve. */
command_exit_t sentinel_begin (sentinel_t *self, const options_t *options, const listener_t *data);
/*  What the data port calls itself in ROLE, HELLO and INFO. Some clients ask their Sentinels again
 *  only if their master says that it is none, so a gateway that is not ready says so. */
typedef enum { SENTINEL_MASTER, SENTINEL_REPLICA, SENTINEL_CUT_OFF } sentinel_role_t;

/*  Also for a gateway without --sentinel. Unless the role is SENTINEL_MASTER, `master` is set to
 *  the address to show; it is "?" and 0 for a gateway that is cut off. */
sentinel_role_t sentinel_role (const service_t *service, endpoint_t *master);
/*  Returns true while a gateway with --sentinel has yet to learn whether it serves, and its group.
 *  The jobs in `pings` are resumed when that ends. */
bool sentinel_is_starting (const service_t *service);
/*  Returns the row of a command on the Sentinel's port, or NULL. */
const verb_t *sentinel_find_verb (bytes_t name);

#endif
