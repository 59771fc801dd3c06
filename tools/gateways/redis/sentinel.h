/*  sentinel.h - --sentinel: a second port, on which the gateway answers as a Redis Sentinel.
 *
 *  It names this gateway as the master, while that reaches a node. Each gateway is a true master,
 *  so nothing is elected, and gateways need not know each other. A client fails over by asking the
 *  next Sentinel of its own list.
 *
 *  The port tells only an address, so it needs no password. It checks one if it gets one.
 */
#ifndef CARTWHEEL_SENTINEL_H
#define CARTWHEEL_SENTINEL_H

#include "job.h"
#include "tools/gateways/shared/listener.h"

typedef struct sentinel {
    listener_t listener;
    const char *name;  /* of the master */
    endpoint_t master; /* If it is a wildcard, a client is told the address that it has reached. */
} sentinel_t;

/*  Reads the options, also if --sentinel is not among them. `data` is the listener of --listen.
 *  Returns like listener_resolve. */
command_exit_t sentinel_begin (sentinel_t *self, const options_t *options, const listener_t *data);
/*  Returns the row of a command on the Sentinel's port, or NULL. */
const verb_t *sentinel_find_verb (bytes_t name);

#endif
