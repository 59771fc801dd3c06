/*  span.h - which increments a counter's share holds, so that an import restores each once.
 *
 *  All shares with one origin are sums over one row of adds (core/key/share.h). A share counts the
 *  adds after its mark, up to its own dot: that is its *span*.
 *
 *  A restored share has a new actor, but keeps its origin and its last add's counter. Its value
 *  is the sum of its span. If that begins after the origin, a mark of the new actor says where.
 *  Readers do not subtract such a mark, because the origin is of another actor.
 */
#ifndef CARTWHEEL_SPAN_H
#define CARTWHEEL_SPAN_H

#include "share.h"

/*  A place in the row of adds. */
typedef struct {
    uint64_t at;  /* an add's counter, or its hlc if 0.4.0 made it; 0: before the first */
    uint64_t sum; /* of all adds up to it, modulo 2^64 */
} span_point_t;

typedef struct {
    span_point_t from, to; /* the add at `from` is not in it */
    const sibling_t *share;
    const sibling_t *note; /* the mark of a restored share, or NULL */
    bool growing;          /* its actor may still add to it, so it is not to be replaced */
} span_t;

/*  Sorted, the latest first. The owner frees `items`. */
typedef struct {
    span_t *items;
    size_t count;
} spans_t;

/*  `field` has the versions of the share's field. */
span_t span_of (const object_t *field, const sibling_t *share);

void spans_add (spans_t *self, span_t span);
/*  Shortens and removes spans, until each add is in one of them. */
void spans_trim (spans_t *self);

/*  The first span with the same bounds, or NULL. */
const span_t *spans_find (const spans_t *self, const span_t *span);
/*  Whether they have an add of the span. */
bool spans_meet (const spans_t *self, const span_t *span);
/*  Whether they have all adds of the others. */
bool spans_cover (const spans_t *self, const spans_t *others);

#endif
