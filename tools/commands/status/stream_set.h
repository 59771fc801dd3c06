/*  stream_set.h - the streams that `cartwheel monitor` and the dashboard follow, one a member.
 *
 *  With --all, members come and go while the command runs. Once a second, the set asks one member
 *  in turn for its `status`, so that no single node must live. It also asks each member whose
 *  stream is not connected, because only that member knows its monitor endpoint. These requests
 *  never block, so a dead member delays no event.
 */
#ifndef CARTWHEEL_STREAM_SET_H
#define CARTWHEEL_STREAM_SET_H

#include "stream.h"
#include "tools/cli/broadcast.h"

typedef struct {
    stream_t stream;
    char *member; /* its node's name; owned; NULL in a set that follows no members */
    bool up;
    bool lost;    /* the stream has ended, and that was reported */
    bool refused; /* The node has refused it since, and that was reported. */
    bool denied;  /* It has refused the token. */
} source_t;

/*  Set `nodes.options` and the topics, and zero the rest. */
typedef struct {
    broadcast_t nodes;         /* that are asked for their streams */
    const char *const *topics; /* borrowed, as in stream_t */
    size_t topics_count;
    source_t *sources;
    size_t count;
    bool asking;     /* A round of requests is under way. */
    uint64_t ask_ms; /* when the next round begins */
    size_t turn;     /* counts the rounds */
} stream_set_t;

/*  Adds a stream. `key` is its node's, with CURVE. Returns NULL if the endpoint is invalid. The
 *  result is valid until the set changes. */
source_t *stream_set_add (stream_set_t *self, const char *endpoint, const uint8_t *key);

/*  Gives a member its stream, unless the one that it has is `up`. `monitor` is the endpoint in its
 *  last `status`, or empty. A member that does not answer takes no stream from another one. */
void stream_set_follow (stream_set_t *self, const callee_t *member, bytes_t monitor, bool answers);
/*  Ends a stream. The sources behind it move up. */
void stream_set_remove (stream_set_t *self, source_t *source);

/*  Follows the members that have joined, and forgets those that are gone. Returns the ms after
 *  which it must be called again. */
int stream_set_track (stream_set_t *self, uint64_t now_ms);

void stream_set_clear (stream_set_t *self);

#endif
