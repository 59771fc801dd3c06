/*  rank_plan.c - see rank_plan.h. */
#include "rank_plan.h"

#include <float.h>
#include <math.h>
#include <stdlib.h>

#include "messages/memory.h"
#include "messages/minmax.h"
#include "tools/common/key_copy.h"

typedef struct rank_move {
    bytes_t name;
    double score;
    bool adds;
} rank_move_t;

void rank_plan_clear (rank_plan_t *self)
{
    for (size_t i = 0; i < self->spans.count; i++)
        codec_clear (&rank_span_schema, &self->spans.items[i]);
    free (self->spans.items);
    free (self->moves);
    *self = (rank_plan_t){0};
}

void rank_plan_remove (rank_plan_t *self, uint64_t count)
{
    self->margin = (uint32_t) MIN_OF (self->margin + MIN_OF (count, LIMIT_RANK), LIMIT_RANK);
}

void rank_plan_move (rank_plan_t *self, bytes_t name, double score, bool adds)
{
    self->moves = memory_grow (self->moves, self->moves_count, sizeof *self->moves);
    self->moves[self->moves_count++] = (rank_move_t){name, score, adds};
    rank_plan_remove (self, 1);
}

/*  The protocol has no infinity. */
static double s_finite (double score)
{
    return score > -DBL_MAX ? MIN_OF (score, DBL_MAX) : -DBL_MAX;
}

/*  Takes the span. Many clients ask for the same one, which then gets the widest margin. */
static void s_add (rank_plan_t *self, rank_span_t span, uint32_t margin)
{
    rank_span_list_t *spans = &self->spans;
    self->ranks = true;
    span.has |= CODEC_BIT (rank_span, margin);
    for (size_t i = 0; i < spans->count; i++) {
        span.margin = spans->items[i].margin;
        if (codec_equal (&rank_span_schema, &span, &spans->items[i])) {
            spans->items[i].margin = MAX_OF (span.margin, margin);
            return;
        }
    }
    span.margin = margin;
    self->whole |= spans->count == LIMIT_RANK_SPANS_COUNT;
    if (self->whole)
        return;
    spans->items = memory_grow (spans->items, spans->count, sizeof span);
    codec_copy (&rank_span_schema, &span, &spans->items[spans->count++]);
}

static rank_span_t s_span (double min, double max, int64_t first, int64_t last)
{
    const int64_t limit = LIMIT_RANK;
    rank_span_t span = {0};
    if (min > -HUGE_VAL)
        GIVE (rank_span, &span, min, s_finite (min));
    if (max < HUGE_VAL)
        GIVE (rank_span, &span, max, s_finite (max));
    GIVE (rank_span, &span, first, MAX_OF (MIN_OF (first, limit), -limit));
    GIVE (rank_span, &span, last, MAX_OF (MIN_OF (last, limit), -limit));
    return span;
}

void rank_plan_range (rank_plan_t *self, double min, double max, int64_t first, int64_t last)
{
    self->whole |= min == -HUGE_VAL && max == HUGE_VAL && first == 0 && last == -1;
    s_add (self, s_span (min, max, first, last), self->margin);
}

void rank_plan_bounds (rank_plan_t *self, double min, double max)
{
    s_add (self, s_span (min, HUGE_VAL, 0, 0), 1);
    s_add (self, s_span (-HUGE_VAL, max, -1, -1), 1);
}

/*  The read brings the rank of each member that it shows. One that has moved needs the members on
 *  both sides of its new place. */
void rank_plan_rank (rank_plan_t *self, bytes_t name)
{
    uint8_t room[LIMIT_FIELD_BYTES];
    rank_span_t span = {0};
    self->ranks = true;
    for (size_t i = 0; i < self->moves_count; i++) {
        const rank_move_t *move = &self->moves[i];
        if (!bytes_equal (move->name, name))
            continue;
        if (!move->adds)
            GIVE (rank_span, &span, min, s_finite (move->score));
        GIVE (rank_span, &span, add, move->adds ? s_finite (span.add + move->score) : 0);
        GIVE (rank_span, &span, field, key_copy_stored_name (room, KEY_ZSET, name));
    }
    if (span.field.size > 0)
        s_add (self, span, 1);
}
