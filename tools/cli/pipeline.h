/*  pipeline.h - many requests in flight, for commands that send thousands.
 *
 *  There is a fixed number of places, each with one request at a time. The places are spread evenly
 *  over connections to the given nodes. client/dispatch/dispatcher.h sends and retries the
 *  requests.
 *
 *  With a `patience_ms` and a depth over 1, requests go to their keys' owners, in bundles. They
 *  leave when pipeline_next has no more completions at hand.
 *
 *  With a `patience_ms`, fewer requests are in flight while the cluster refuses or delays them, so
 *  that other clients are served. A request's time begins when it is first sent.
 */
#ifndef CARTWHEEL_PIPELINE_H
#define CARTWHEEL_PIPELINE_H

#include "client/clock.h"
#include "client/dispatch/replace.h"
#include "messages/codec.h"
#include "command.h"

typedef struct pipeline pipeline_t;

/*  A completed request. The bytes are valid until the next pipeline_next.
 *
 *  STATUS_TIMEOUT and STATUS_UNKNOWN say that the cluster does not serve, and commands stop at
 *  them. So a full key is STATUS_TOO_MANY_SIBLINGS even after a slow try that may have been stored.
 *  The message then states that doubt. */
typedef struct {
    size_t place;
    status_t status; /* STATUS_TIMEOUT also if no node was reached */
    reason_t reason;
    bytes_t message;  /* the node's error message, or ours */
    bytes_t context;  /* of the reply, if it has one */
    bytes_t reply;    /* the whole MessagePack map, well-formed; empty if the time ran out */
    uint64_t sent_us; /* when the request was started, by clock_now_us */
    uint64_t ended_us;
} completion_t;

/*  Connects to the nodes of --node, and returns once a connection is up. On failure, prints the
 *  error and returns NULL. Each connection has `depth` places. A try may take all of --timeout,
 *  and a request `patience_ms`. If that is 0, a request has --timeout, stays with the given nodes,
 *  and fails once all of them have refused it. */
pipeline_t *pipeline_new (const options_t *options, size_t connections, size_t depth,
                          unsigned patience_ms);
/*  Waits for the writes in flight, one try's time at most. */
void pipeline_destroy (pipeline_t **self_p);
/*  Returns the number of places: connections * depth. */
size_t pipeline_places (const pipeline_t *self);
/*  The number of given nodes. */
size_t pipeline_nodes (const pipeline_t *self);
/*  From now on, requests go to the nodes in turn, whatever their places. */
void pipeline_rotate (pipeline_t *self);
/*  From now on, each request is sent at once, however busy the cluster is. */
void pipeline_rush (pipeline_t *self);

bool pipeline_is_idle (const pipeline_t *self, size_t place);
/*  Sends a copy of the request from an idle place. */
void pipeline_start (pipeline_t *self, size_t place, const request_t *request);
/*  Calls pipeline_start after adding the op, the key, a write's `put_id`, --r, --w and --strict. */
void pipeline_send (pipeline_t *self, size_t place, const char *op, bytes_t key,
                    request_t *request);
/*  Reads the whole state of a key from its owners. */
void pipeline_get_whole (pipeline_t *self, size_t place, bytes_t key);
/*  From now on, the writes of that place read their context first. */
void pipeline_set_replace (pipeline_t *self, size_t place, replace_t *replace);
/*  Waits until `until_us` for a request to complete. Returns whether one did. */
bool pipeline_next (pipeline_t *self, completion_t *completion, uint64_t until_us);
/*  Works like pipeline_next without a time limit. Returns false if all places are idle. */
bool pipeline_wait (pipeline_t *self, completion_t *completion);
/*  Prints why a request has failed, and returns the exit status. */
command_exit_t pipeline_fail (const completion_t *completion);

#endif
