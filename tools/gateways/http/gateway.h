/*  gateway.h - the server of `cartwheel http`: access control, routing, and the event loop.
 *
 *  It keeps no state between requests, so several servers may run side by side. http.md
 *  defines the interface.
 */
#ifndef CARTWHEEL_GATEWAY_H
#define CARTWHEEL_GATEWAY_H

#include "tools/gateways/shared/http_server.h"
#include "tools/gateways/shared/gateway_monitor.h"
#include "exchange.h"
#include "health_checks.h"
#include "watches.h"

/*  This message explains CW_OVERLOADED while `gateway_t.held_bytes` exceeds its limit. */
#define GATEWAY_BUSY "the gateway is busy with too many large values"

/*  One method of a path. If the path ends with a slash, a key follows it. */
typedef struct {
    const char *path; /* NULL: the end of a table */
    const char *method;
    void (*begin) (exchange_t *self);
    unsigned on; /* the kind of request, which decides what it may carry (input.h) */
} gateway_route_t;

typedef struct gateway {
    http_server_t http;
    const gateway_route_t *routes;
    const options_t *options;
    char *token;           /* owned; NULL: no token is required */
    login_table_t *logins; /* with --users; else NULL */
    bool users;
    workers_t *workers;
    workers_t *slow_workers; /* for tasks that may take seconds, so that they block no others */
    multiplexer_t *multiplexer;
    gateway_monitor_t monitor; /* zero in `cartwheel web` */
    cluster_facts_t cluster;   /* from `monitor` */
    request_t ping;            /* for GET /ping */
    health_checks_t checks;
    watches_t watches;
    gateway_counts_t counts;
    histogram_t latencies;    /* since the last report */
    size_t exchanges;         /* requests in progress */
    size_t suspended;         /* the number of requests that wait for the store */
    atomic_size_t held_bytes; /* of the values that requests hold; workers read it */
    bool stopping;            /* the server accepts no more connections */
} gateway_t;

/*  Binds `listen`. Returns COMMAND_DONE, or prints the error and returns the exit status. Always
 *  call gateway_end. */
command_exit_t gateway_begin (gateway_t *self, const char *listen, const options_t *options);
/*  Serves until a signal arrives on `signals` (interrupt.h), then finishes the open requests. */
void gateway_serve (gateway_t *self, int signals);
void gateway_end (gateway_t *self);

/* ---- for a server with a loop and routes of its own (tools/gateways/web/proxy.h) ---- */

/*  Creates the worker pools and the pipeline. On failure, prints the error and returns -1. */
int gateway_connect (gateway_t *self, size_t threads);
/*  Destroys the worker pools and the pipeline. No request may be suspended. */
void gateway_disconnect (gateway_t *self);

/*  Writes GATEWAY_POLL_COUNT poll items at most, and returns their number. */
#define GATEWAY_POLL_COUNT (2 + MULTIPLEXER_POLL_COUNT)
size_t gateway_poll (const gateway_t *self, struct pollfd *items);
/*  Handles the store's replies, after a poll of the items of gateway_poll. */
void gateway_work (gateway_t *self, const struct pollfd *items);

/*  The two callbacks of http_server_options_t. `argument` is the gateway. */
enum MHD_Result gateway_handle (void *argument, struct MHD_Connection *connection, const char *path,
                                const char *method, const char *version, const char *upload,
                                size_t *upload_size, void **state);
void gateway_completed (void *argument, struct MHD_Connection *connection, void **state,
                        enum MHD_RequestTerminationCode how);

/* ---- the handlers, called when a request is complete ---- */

/*  /keys/KEY: GET, PUT, DELETE. */
void object_begin (exchange_t *self);
/*  POST /keys/KEY: an add to its count. */
void count_begin (exchange_t *self);
/*  PATCH /keys/KEY: several changes in one write. */
void patch_begin (exchange_t *self);
/*  /ttl/KEY: GET, PUT, DELETE. */
void ttl_begin (exchange_t *self);
/*  GET /top/KEY and GET /rank/KEY. */
void ranks_begin (exchange_t *self);
/*  /keys: the keys with a prefix, page by page. */
void listing_begin (exchange_t *self);
/*  POST /keys: many gets, puts, deletes and adds. */
void bulk_begin (exchange_t *self);

#endif
