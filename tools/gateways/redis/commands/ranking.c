/*  ranking.c - see ranking.h. */
#include "ranking.h"

#include <stdlib.h>
#include <sys/param.h>

#include "messages/memory.h"

static ranked_t s_ranked (const item_t *item)
{
    return (ranked_t){redis_score_sum (item->value, item->count), item->name};
}

static int s_compare (const void *one, const void *other)
{
    const ranked_t *a = one, *b = other;
    return a->score < b->score ? -1 : a->score > b->score ? 1 : bytes_compare (a->name, b->name);
}

static ranking_t *s_resize (ranking_t *self, size_t capacity)
{
    self = memory_resize (self, 1, sizeof *self + capacity * sizeof (ranked_t));
    self->capacity = capacity;
    return self;
}

/* ---- reading ---- */

bool ranking_find (const key_copy_t *key, bytes_t name, double *score)
{
    const item_t *item = key_copy_find (key, name);
    *score = item ? s_ranked (item).score : 0;
    return item != NULL;
}

const ranking_t *ranking_of (key_copy_t *key)
{
    if (key->ranking)
        return key->ranking;
    ranking_t *self = key->ranking = s_resize (NULL, key->count + 1);
    for (self->count = 0; self->count < key->count; self->count++)
        self->members[self->count] = s_ranked (&key->items[self->count]);
    qsort (self->members, self->count, sizeof (ranked_t), s_compare);
    return self;
}

/*  Counts the members before `limit`. With `ties`, all that have its score count too. */
static size_t s_count_before (const ranking_t *self, ranked_t limit, bool ties)
{
    size_t first = 0;
    for (size_t end = self->count; first < end;) {
        size_t middle = (first + end) / 2;
        const ranked_t *member = &self->members[middle];
        if (ties ? member->score <= limit.score : s_compare (member, &limit) < 0)
            first = middle + 1;
        else
            end = middle;
    }
    return first;
}

size_t ranking_place (const ranking_t *self, ranked_t member)
{
    return s_count_before (self, member, false);
}

ranks_t ranking_between (const ranking_t *self, redis_score_bound_t min, redis_score_bound_t max)
{
    size_t first = s_count_before (self, (ranked_t){.score = min.score}, min.open);
    size_t end = s_count_before (self, (ranked_t){.score = max.score}, !max.open);
    return (ranks_t){first, MAX (first, end)};
}

/* ---- changes ---- */

static void s_cut (ranking_t *self, ranks_t ranks)
{
    memmove (self->members + ranks.first, self->members + ranks.end,
             (self->count - ranks.end) * sizeof (ranked_t));
    self->count -= ranks.end - ranks.first;
}

/*  Takes the ranking from the copy before a member changes, and leaves that member out of it.
 *  Returns NULL if the copy has none. */
static ranking_t *s_begin_change (key_copy_t *key, bytes_t name)
{
    ranking_t *self = key->ranking;
    const item_t *item = self ? key_copy_find (key, name) : NULL;
    key->ranking = NULL;
    if (item) {
        size_t place = ranking_place (self, s_ranked (item));
        s_cut (self, (ranks_t){place, place + 1});
    }
    return self;
}

/*  Gives it back, with the member in its new place. */
static void s_end_change (key_copy_t *key, bytes_t name, ranking_t *self)
{
    const item_t *item = self ? key_copy_find (key, name) : NULL;
    if (item) {
        ranked_t member = s_ranked (item);
        size_t place = ranking_place (self, member);
        if (self->count == self->capacity)
            self = s_resize (self, 2 * self->capacity);
        memmove (self->members + place + 1, self->members + place,
                 (self->count++ - place) * sizeof member);
        self->members[place] = member;
    }
    key->ranking = self;
}

void ranking_put (key_copy_t *key, bytes_t name, double score)
{
    char room[REDIS_SCORE_BYTES];
    bytes_t value = redis_score_value (room, score);
    ranking_t *self = s_begin_change (key, name);
    key_copy_put (key, KEY_ZSET, name, bytes_copy (value.data, value.size));
    s_end_change (key, name, self);
}

void ranking_add (key_copy_t *key, bytes_t name, double amount)
{
    ranking_t *self = s_begin_change (key, name);
    key_copy_add (key, KEY_ZSET, name, (int64_t) amount);
    s_end_change (key, name, self);
}

bool ranking_remove (key_copy_t *key, bytes_t name)
{
    ranking_t *self = s_begin_change (key, name);
    bool found = key_copy_remove (key, name);
    s_end_change (key, name, self);
    return found;
}

void ranking_remove_ranks (key_copy_t *key, ranks_t ranks)
{
    if (ranks.first == ranks.end)
        return;
    ranking_t *self = key->ranking;
    bool *marked = memory_new (key->count, sizeof *marked);
    for (size_t rank = ranks.first; rank < ranks.end; rank++)
        marked[key_copy_find (key, self->members[rank].name) - key->items] = true;
    s_cut (self, ranks);
    key->ranking = NULL;
    key_copy_remove_marked (key, marked);
    key->ranking = self;
    free (marked);
}
