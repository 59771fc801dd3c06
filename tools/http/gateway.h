/*  gateway.h - the server of `cartwheel http`: who may ask, which path is whose, and the loop.
 *
 *  It keeps nothing between two requests, so that many may run beside each other. docs/http.md is
 *  the contract.
 */
#ifndef CARTWHEEL_GATEWAY_H
#define CARTWHEEL_GATEWAY_H

#include "tools/site.h"
#include "visit.h"

/*  One method of a path. A path that ends with a slash has a key behind it. */
typedef struct {
    const char *path; /* NULL: the end of a table */
    const char *method;
    void (*begin) (visit_t *self);
    size_t body; /* bytes that it may have */
} gateway_route_t;

typedef struct gateway {
    site_t site;
    const gateway_route_t *routes;
    const options_t *options;
    char *token; /* owned; NULL: whoever reaches the address may ask */
    crew_t *crew;
    crew_t *long_crew; /* for what may take seconds, so that nothing else waits behind it */
    lane_t *lane;
    size_t visits; /* requests that have begun and are not answered whole */
    size_t asleep; /* of them, those that wait for the store */
    size_t held;   /* bytes of values that they hold */
    bool ends;     /* no connection is taken any more */
} gateway_t;

/*  Binds `listen`. COMMAND_DONE, or after a sentence what to end with. gateway_end in all cases. */
command_exit_t gateway_begin (gateway_t *self, const char *listen, const options_t *options);
/*  Serves until `signals` (interrupt.h) tell of one; then finishes what has begun. */
void gateway_serve (gateway_t *self, int signals);
void gateway_end (gateway_t *self);

/* ---- for a server with a loop and routes of its own (tools/web/proxy.h) ---- */

/*  Makes the crews and the lane for the nodes of `options`. -1 after a sentence. */
int gateway_connect (gateway_t *self, size_t threads);
/*  Ends them. No request may be asleep. */
void gateway_disconnect (gateway_t *self);

/*  Writes GATEWAY_POLL_COUNT poll items at most, and returns their number. */
#define GATEWAY_POLL_COUNT (2 + LANE_NODES_COUNT)
size_t gateway_poll (const gateway_t *self, struct pollfd *items);
/*  Takes the store's answers, after a poll of these items. */
void gateway_work (gateway_t *self, const struct pollfd *items);

/*  The two callbacks of site_options_t. `argument` is the gateway. */
enum MHD_Result gateway_handle (void *argument, struct MHD_Connection *connection, const char *path,
                                const char *method, const char *version, const char *upload,
                                size_t *upload_size, void **state);
void gateway_completed (void *argument, struct MHD_Connection *connection, void **state,
                        enum MHD_RequestTerminationCode how);

/* ---- the resources: each begins a visit when its request is whole ---- */

/*  /keys/KEY: GET, PUT, DELETE. */
void object_begin (visit_t *self);
/*  POST /keys/KEY: an add to its count. */
void count_begin (visit_t *self);
/*  /keys: the keys with a prefix, page by page. */
void listing_begin (visit_t *self);
/*  POST /keys: many gets, puts and deletes. */
void bulk_begin (visit_t *self);

#endif
