/*  bundle.h - small frames that are sent together on one connection, as one ZeroMQ message.
 *
 *  Each ZeroMQ message costs memory, a queue's entry and often a wake on both sides. A bundle is
 *  [0xc2], and then for each frame [its size, 2, big-endian][its bytes]. No frame begins with 0xc2,
 *  which is MessagePack's `false`. A single frame travels as it is. Gossip gets no bundles. A
 *  client sends them only to a node whose `ping` has `bundles`.
 */
#ifndef CARTWHEEL_BUNDLE_H
#define CARTWHEEL_BUNDLE_H

#include "bytes.h"

/*  A client's bundle has at most this many requests, because other clients wait meanwhile. */
#define BUNDLE_REQUESTS_COUNT 64u

/*  Zeroed: empty. */
typedef struct {
    buffer_t buffer;
    size_t count; /* of frames */
} bundle_t;

/*  Frees its memory, and leaves it empty. */
void bundle_clear (bundle_t *self);
/*  Leaves it empty, and keeps its memory. */
void bundle_reset (bundle_t *self);
/*  Copies the frame in. False if the frame is over LIMIT_BUNDLED_BYTES, or the bundle is full. */
bool bundle_add (bundle_t *self, bytes_t frame);
/*  The message to send: a view, until the bundle changes. */
bytes_t bundle_message (const bundle_t *self);

/* ---- the receiver ---- */

/*  Whether the message is a bundle, of LIMIT_BUNDLE_BYTES at most. */
bool bundle_is_bundle (bytes_t message);
/*  A view of the frame at `*offset`, which is 0 at first and the message's size after the last
 *  frame. If the rest is malformed, the frame is empty, and the last one. */
bytes_t bundle_next (bytes_t message, size_t *offset);
/*  Returns the number of frames in a bundle, or 0 if any part of it is malformed. */
size_t bundle_count (bytes_t message);

#endif
