/*  counter_span.c - see counter_span.h. */
#include "counter_span.h"

#include "messages/memory.h"

counter_span_t counter_span_of (const object_t *field, const sibling_t *share)
{
    dot_t origin = version_share (share).origin;
    counter_span_t span = {.to.at = share->dot.counter, .share = share};
    if (origin.counter == 0)
        span.to.at = share->hlc > 0 ? share->hlc : 1;
    for (size_t i = 0; i < field->siblings.count && origin.counter > 0; i++) {
        const sibling_t *mark = &field->siblings.items[i];
        if (!sibling_is (mark, KIND_MARK))
            continue;
        read_share_t read = counter_share_read (mark);
        uint64_t at = read.dot.counter;
        if (read.dot.actor == share->dot.actor && at >= origin.counter && at > span.from.at &&
            at < span.to.at) {
            span.from = (counter_span_point_t){at, (uint64_t) read.sum};
            span.mark = version_share (share).restored ? mark : NULL;
        }
    }
    span.to.sum = span.from.sum + (uint64_t) counter_share_net (field, share);
    return span;
}

static bool s_precedes (const counter_span_t *one, const counter_span_t *other)
{
    if (one->to.at != other->to.at)
        return one->to.at > other->to.at;
    return one->growing != other->growing ? one->growing : one->from.at < other->from.at;
}

void counter_spans_add (counter_spans_t *self, counter_span_t span)
{
    self->items = memory_grow (self->items, self->count, sizeof span);
    size_t at = self->count++;
    for (; at > 0 && s_precedes (&span, &self->items[at - 1]); at--)
        self->items[at] = self->items[at - 1];
    self->items[at] = span;
}

void counter_spans_trim (counter_spans_t *self)
{
    size_t kept = 0;
    for (size_t i = 0; i < self->count; i++) {
        counter_span_t span = self->items[i];
        if (kept > 0 && self->items[kept - 1].from.at < span.to.at)
            span.to = self->items[kept - 1].from;
        if (span.from.at < span.to.at)
            self->items[kept++] = span;
    }
    self->count = kept;
}

const counter_span_t *counter_spans_find (const counter_spans_t *self, const counter_span_t *span)
{
    for (size_t i = 0; i < self->count; i++)
        if (self->items[i].from.at == span->from.at && self->items[i].to.at == span->to.at)
            return &self->items[i];
    return NULL;
}

bool counter_spans_meet (const counter_spans_t *self, const counter_span_t *span)
{
    for (size_t i = 0; i < self->count; i++)
        if (self->items[i].from.at < span->to.at && span->from.at < self->items[i].to.at)
            return true;
    return false;
}

bool counter_spans_cover (const counter_spans_t *self, const counter_spans_t *others)
{
    for (size_t k = 0; k < others->count; k++) {
        uint64_t missing = others->items[k].to.at; /* the latest add that is not found yet */
        for (size_t i = 0; i < self->count; i++)
            if (self->items[i].from.at < missing && missing <= self->items[i].to.at)
                missing = self->items[i].from.at;
        if (missing > others->items[k].from.at)
            return false;
    }
    return true;
}
