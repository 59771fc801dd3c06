/*  counter_span.h - which increments a counter's share holds, so that an import restores each once.
 *
 *  All shares with one origin are sums over one row of adds (core/key/counter_share.h). A share
 *  counts the adds after its mark, up to its own dot: that is its *span*.
 *
 *  A restored share has a new actor, but keeps its origin and its last add's counter. Its value
 *  is the sum of its span. If that begins after the origin, a mark of the new actor says where.
 *  Readers do not subtract such a mark, because the origin is of another actor.
 */
#ifndef CARTWHEEL_COUNTER_SPAN_H
#define CARTWHEEL_COUNTER_SPAN_H

#include "counter_share.h"

/*  A place in the row of adds. */
typedef struct {
    uint64_t at;  /* an add's counter, or its hlc in folders of 0.4.0; 0: before the first */
    uint64_t sum; /* of all adds up to it, modulo 2^64 */
} counter_span_point_t;

typedef struct {
    counter_span_point_t from, to; /* the add at `from` is not in it */
    const sibling_t *share;
    const sibling_t *mark; /* of a restored share, or NULL */
    bool growing;          /* its actor may still add to it, so it is not to be replaced */
} counter_span_t;

/*  Sorted, the latest first. The owner frees `items`. */
typedef struct {
    counter_span_t *items;
    size_t count;
} counter_spans_t;

/*  `field` has the versions of the share's field. */
counter_span_t counter_span_of (const object_t *field, const sibling_t *share);

void counter_spans_add (counter_spans_t *self, counter_span_t span);
/*  Shortens and removes spans, until each add is in one of them. */
void counter_spans_trim (counter_spans_t *self);

/*  The first span with the same bounds, or NULL. */
const counter_span_t *counter_spans_find (const counter_spans_t *self, const counter_span_t *span);
/*  Whether they have an add of the span. */
bool counter_spans_meet (const counter_spans_t *self, const counter_span_t *span);
/*  Whether they have all adds of the others. */
bool counter_spans_cover (const counter_spans_t *self, const counter_spans_t *others);

#endif
