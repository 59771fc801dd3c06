/*  server.h - a mock node with scripted faults, for tests of the client library.
 *
 *  It is a thread with a ROUTER. The nth step decides the reply to the nth request; later requests
 *  get STEP_OK. A server that was given a ring answers `ring` with it, and a greeting with its
 *  cluster id, and with its endpoint as its name. Neither counts as a request. The received
 *  requests can be inspected after server_stop.
 */
#ifndef CARTWHEEL_TESTS_SERVER_H
#define CARTWHEEL_TESTS_SERVER_H

#include <pthread.h>
#include <stdatomic.h>

#include "messages/codec.h"

#define SERVER_REQUESTS 64u

typedef enum {
    STEP_OK,         /* a normal reply; a get has one value, "v1" for the first request, "v2" ... */
    STEP_TWICE,      /* the same, two times */
    STEP_SIBLINGS,   /* a get with three values, one of them empty */
    STEP_NOT_FOUND,  /* a get of a key without a value */
    STEP_SILENT,     /* nothing, nor to the pings that follow; they take no step */
    STEP_LATE,       /* likewise, but the answer comes right before that of the next request */
    STEP_CLOSE,      /* no reply; closes the connection, and binds the same endpoint again */
    STEP_GARBAGE,    /* five frames that are no replies, then a proper one */
    STEP_FLOOD,      /* replies with other ids, until the server is stopped */
    STEP_NO_STATUS,  /* the right id, and no status */
    STEP_ODD_STATUS, /* an unknown status */
    STEP_NO_FIELDS,  /* ok, without the fields that it should have */
    STEP_BAD_REQUEST, /* and the other statuses, with a sentence that holds control bytes */
    STEP_BAD_CONTEXT,
    STEP_TOO_LARGE,
    STEP_TOO_MANY_SIBLINGS,
    STEP_UNAVAILABLE,
    STEP_TIMEOUT,
    STEP_UNKNOWN,
    STEP_OVERLOADED,
    STEP_READ_ONLY,
    STEP_FORBIDDEN,
    STEP_INTERNAL
} step_t;

typedef struct {
    step_t *steps;
    size_t steps_count;
    char endpoint[64];
    void *context;
    void *stop; /* PAIR: a message on it ends the thread */
    pthread_t thread;
    bool running;
    _Atomic (const ring_reply_t *) ring; /* the test's; NULL: `ring` is a request like others */
    atomic_uint rings_told;
    atomic_uint
        value_limit; /* in the reply to `ping`, which takes no step; 0: `ping` takes a step */
    /* After server_stop: */
    request_t requests[SERVER_REQUESTS]; /* views into frames */
    bytes_t frames[SERVER_REQUESTS];
    size_t count;
    /* The thread's own: */
    void *router;
    bytes_t late_client;
    bytes_t late_reply;
} server_t;

/*  Starts a server; STEPS (STEP_SILENT, STEP_OK) gives the steps. */
server_t *server_new (const step_t *steps, size_t count);
#define STEPS(...) \
    (const step_t[]){__VA_ARGS__}, sizeof ((const step_t[]) {__VA_ARGS__}) / sizeof (step_t)

/*  Ends the thread. The received requests can then be read. May be called twice. */
void server_stop (server_t *self);
void server_destroy (server_t **self_p);

#endif
