/*  outlier.h - finds a node that is much slower than the others, like Envoy's outlier detection.
 *  All clients follow one table of cases, in tests/client/cases.json.
 *
 *  A reply is *late* if it takes far longer than the quickest other node needs for its class. A
 *  node that was never asked counts as quick, so equally slow nodes are compared once. After a few
 *  late replies the node counts as *slow* for a while. After that, one more is enough.
 */
#ifndef CARTWHEEL_CLIENT_OUTLIER_H
#define CARTWHEEL_CLIENT_OUTLIER_H

#include <stddef.h>
#include <stdint.h>

constexpr uint64_t OUTLIER_SLOW_MS = 20'000;

/*  A request's class is a set of these. OUTLIER_WIDE: it is decided, or waits for each region. */
enum { OUTLIER_WRITE = 1, OUTLIER_WIDE = 2, OUTLIER_CLASSES = 4 };

/*  What a client knows of one node's speed. Zeroed: nothing. */
typedef struct {
    uint32_t mean_ms[OUTLIER_CLASSES]; /* 0: unknown */
    unsigned strikes;                  /* late replies that came soon after each other */
    uint64_t struck_ms;                /* when the last one came */
    uint64_t slow_until_ms;
} outlier_t;

bool outlier_is_slow (const outlier_t *self, uint64_t now_ms);
/*  Whether the node is slow, or was so lately that calls of that time may still be in flight. */
bool outlier_was_slow (const outlier_t *self, uint64_t now_ms);
void outlier_mark_slow (outlier_t *self, uint64_t now_ms);
/*  Ends the time as a slow node, and clears the strikes. */
void outlier_forgive (outlier_t *self);
/*  Raises the means of a failed node to those of another, or it would stay the quickest for
 *  ever. */
void outlier_match (outlier_t *self, const outlier_t *other);
/*  Takes the time of a small reply. `others` are the nodes that the client could use instead.
 *  Returns true if the node has just been marked as slow. */
bool outlier_take (outlier_t *self, outlier_t *const *others, size_t count, unsigned class,
                   uint32_t took_ms, uint64_t now_ms);

#endif
