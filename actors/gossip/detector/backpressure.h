/*  backpressure.h - tells a node's background work that clients wait at other nodes.
 *
 *  A node that joins or leaves has no clients, but its transfers load the nodes that have some. So
 *  each answer to a probe carries the slices that the sender's throttle withholds (throttle.h). The
 *  coordinator here gets the highest number of the last seconds. A node reports only what its own
 *  clients need, so no report outlives its cause.
 */
#ifndef CARTWHEEL_BACKPRESSURE_H
#define CARTWHEEL_BACKPRESSURE_H

#include <stddef.h>
#include <stdint.h>

constexpr uint64_t BACKPRESSURE_SECONDS = 3; /* for which a report counts, with the present one */

/*  Zeroed: no client waits. */
typedef struct {
    uint32_t slices;       /* The slices that transfers have on this node. */
    uint8_t withheld_here; /* The slices that this node's throttle withholds for its own clients. */
    /* For each recent second, the most slices that a peer has withheld. The present second is
     * first. */
    uint8_t withheld_by_peers[BACKPRESSURE_SECONDS];
} backpressure_t;

void backpressure_hear (backpressure_t *self, uint8_t withheld);
/*  A second is over. */
void backpressure_beat (backpressure_t *self);
/*  The most slices that a peer has lately withheld. */
uint8_t backpressure_max (const backpressure_t *self);
/*  Whether clients wait here or at a peer. */
bool backpressure_is_on (const backpressure_t *self);
/*  How many slots may move at once, at most `max`: one for each slice while clients wait. */
size_t backpressure_window (const backpressure_t *self, size_t max);

#endif
