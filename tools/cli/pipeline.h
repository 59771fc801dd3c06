/*  pipeline.h - many requests in flight, for commands that send thousands.
 *
 *  There is a fixed number of places, each with one request at a time. The places are spread evenly
 *  over connections to the given nodes. A call of libcartwheel waits for its reply, which is too
 *  slow for a benchmark, an export or an import. After a transient error, a request is retried on
 *  another connection.
 *
 *  Each try of a write carries `until`, so that no node carries it out after it was given up. Only
 *  nodes before 0.5.0 get a `restore` without it, because they refuse it there.
 */
#ifndef CARTWHEEL_PIPELINE_H
#define CARTWHEEL_PIPELINE_H

#include "messages/codec.h"
#include "options.h"

typedef struct pipeline pipeline_t;

/*  A completed request. The bytes are valid until the next pipeline_next. */
typedef struct {
    size_t place;
    status_t status;  /* STATUS_TIMEOUT also if no node replied; `reply` is then empty */
    bytes_t message;  /* the node's error message, or ours */
    bytes_t context;  /* of the reply, if it has one */
    bytes_t reply;    /* the whole MessagePack map, checked to be well-formed */
    uint64_t sent_us; /* when the request was started */
    uint64_t ended_us;
} completion_t;

/*  The clock for all times of this module. */
uint64_t pipeline_now_us (void);

/*  Connects to the nodes of --node, and returns once a connection is up. On failure, prints the
 *  error and returns NULL. Each connection has `depth` places. A try may take a third of --timeout,
 *  and retries stop `patience_ms` after a request's start. */
pipeline_t *pipeline_new (const options_t *options, size_t connections, size_t depth,
                          unsigned patience_ms);
/*  Waits for the writes in flight, one try's time at most. */
void pipeline_destroy (pipeline_t **self_p);
/*  connections * depth. */
size_t pipeline_places (const pipeline_t *self);

/*  Sends a copy of the request from a free place, with `id`, `timeout` and `until`. A put or delete
 *  without a `put_id` gets one. */
void pipeline_start (pipeline_t *self, size_t place, request_t *request);
/*  Waits until `until_us` for a request to complete. Returns whether one did. */
bool pipeline_next (pipeline_t *self, completion_t *completion, uint64_t until_us);

#endif
