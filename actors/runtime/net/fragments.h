/*  fragments.h - cuts large frames between nodes into ZeroMQ messages, and joins them again.
 *
 *  ZeroMQ bounds the messages that it has read in number, not in bytes. So a frame of more than
 *  LIMIT_FRAGMENT_BYTES travels in fragments, each a message of its own. Multi-part messages of
 *  ZeroMQ would not help: it keeps their parts without a bound until the last one has come.
 *
 *  A fragment is [0xc1][number of the frame, 8][offset, 8][size of the frame, 8][bytes], with
 *  big-endian numbers. No MessagePack value begins with 0xc1. Fragments of a frame follow each
 *  other on one connection, with only whole frames between them. If one is lost, the frame is lost.
 */
#ifndef CARTWHEEL_FRAGMENTS_H
#define CARTWHEEL_FRAGMENTS_H

#include "send_window.h"

constexpr uint64_t FRAGMENTS_HEAD_BYTES = 25;

/*  Sends a frame to a connection. If `route` is empty, `handle` is a DEALER, else a ROUTER, which
 *  must be `mandatory`. A frame of more than `fragment_bytes` is cut, and `number` tells it from
 *  the frame before it. A smaller frame that owns its bytes is taken. All others are copied. 0, or
 *  -1 if the frame is lost. */
int fragments_send (send_window_t *window, void *handle, bytes_t route, bytes_t *frame,
                    size_t fragment_bytes, uint64_t number);

/* ---- the receiver ---- */

typedef struct fragments fragments_t;

/*  Holds incomplete frames, of `max` bytes together. */
fragments_t *fragments_new (uint64_t max);
void fragments_destroy (fragments_t **self_p);

/*  Whether the message is a fragment and not a frame. */
bool fragments_is_fragment (bytes_t message);
/*  The first bytes of the frame, if this is its first fragment; else empty. */
bytes_t fragments_beginning (bytes_t fragment);

typedef enum {
    FRAGMENTS_WAIT,  /* others have yet to come */
    FRAGMENTS_WHOLE, /* this was the last one */
    FRAGMENTS_LOST   /* another one is missing, there is no room, or this one is malformed */
} fragments_outcome_t;

/*  Takes a fragment from the connection `source`. After FRAGMENTS_WHOLE, the caller owns `frame`.
 *  If there is no room, the frame that has waited longest for its next fragment is dropped. */
fragments_outcome_t fragments_join (fragments_t *self, bytes_t source, bytes_t fragment,
                                    uint64_t now_us, bytes_t *frame);

/*  Drops frames whose next fragment did not come in time. Returns their number. */
size_t fragments_expire (fragments_t *self, uint64_t now_us);
/*  Bytes of incomplete frames. */
uint64_t fragments_held (const fragments_t *self);

#endif
