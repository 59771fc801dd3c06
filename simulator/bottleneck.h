/*  bottleneck.h - a link of limited bandwidth, with a bounded queue for each connection.
 *
 *  The connections alternate, a segment each, as those of TCP share a link. So a full queue of
 *  states slows the heartbeats down, and does not stop them. The bounds are those of
 *  actors/runtime/: a full queue loses the new frame, and the last frame may pass the bound.
 */
#ifndef CARTWHEEL_SIM_BOTTLENECK_H
#define CARTWHEEL_SIM_BOTTLENECK_H

#include "queue.h"

constexpr uint64_t BOTTLENECK_SEGMENT_BYTES = 4096;
constexpr uint64_t BOTTLENECK_HEADER_BYTES = 64; /* of ZMTP, TCP and IP, for each frame */

typedef struct {
    letter_t *letter;  /* owned */
    size_t to;         /* the receiving node */
    uint64_t life;     /* of the sender's process */
    uint64_t since_us; /* when it was queued */
} queued_frame_t;

/*  A zeroed bottleneck is empty. */
typedef struct {
    struct connection *first; /* The first connection sends the next segment. */
    struct connection *last;
} bottleneck_t;

/*  Queues the frame on the connection with that number. Takes its letter, also if the queue has
 *  `bound_bytes` or LIMIT_PEER_FRAMES already. Then the frame is lost, and the result is false. */
bool bottleneck_push (bottleneck_t *self, uint64_t number, queued_frame_t frame,
                      size_t bound_bytes);

/*  Returns the size of the next segment in bytes, or 0 if no frame waits. */
size_t bottleneck_segment (const bottleneck_t *self);

/*  Sends that segment. Returns true if it ends a frame, whose letter the caller then owns. */
bool bottleneck_send (bottleneck_t *self, queued_frame_t *frame);

/*  Loses all frames. */
void bottleneck_clear (bottleneck_t *self);

#endif
