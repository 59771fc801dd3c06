/*  ranking.c - see ranking.h. */
#include "ranking.h"

#include <stdlib.h>

#include "messages/memory.h"
#include "messages/minmax.h"
#include "tools/common/redis_layout.h"

static ranked_t s_ranked (const item_t *item)
{
    return (ranked_t){score_sum (item->value, item->count), item->name};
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

size_t ranking_count (const key_copy_t *key)
{
    return key->count + key->omitted;
}

static bool s_read_landmark (const field_values_t *field, ranked_t *landmark)
{
    bytes_t value = field->values.count > 0 ? field->values.items[0].bytes : (bytes_t){0};
    landmark->score = score_sum (value, field->count);
    return redis_layout_read_field (field->name, &landmark->name) == REDIS_LAYOUT_ZSET &&
           HAS (field_values, field, rank);
}

/*  Gives the ranking the landmarks of the read, unless their ranks contradict their scores. */
static void s_find_landmarks (ranking_t *self, key_copy_t *key)
{
    field_values_list_t fields = key->read->fields;
    ranked_t *landmarks = memory_new (fields.count, sizeof *landmarks);
    size_t *omitted = memory_new (fields.count, sizeof *omitted);
    key_copy_keep (key, landmarks, 0);
    key_copy_keep (key, omitted, 0);
    self->landmarks = landmarks;
    self->omitted = omitted;
    for (size_t i = 0; i < fields.count; i++)
        if (!s_read_landmark (&fields.items[i], &landmarks[i]))
            return;
    qsort (landmarks, fields.count, sizeof *landmarks, score_compare);
    for (size_t i = 0; i < fields.count; i++) {
        ranked_t landmark;
        s_read_landmark (&fields.items[i], &landmark);
        size_t place = score_count_before (landmarks, fields.count, landmark, false);
        omitted[place] = fields.items[i].rank - place;
    }
    for (size_t i = 0; i < fields.count; i++)
        if (omitted[i] > (i + 1 < fields.count ? omitted[i + 1] : key->omitted))
            return;
    self->landmarks_count = fields.count;
}

static ranking_t *s_ranking (key_copy_t *key)
{
    if (key->ranking)
        return key->ranking;
    ranking_t *self = key->ranking = s_resize (NULL, key->count + 1);
    for (self->count = 0; self->count < key->count; self->count++)
        self->members[self->count] = s_ranked (&key->items[self->count]);
    qsort (self->members, self->count, sizeof (ranked_t), score_compare);
    self->landmarks_count = 0;
    if (key->omitted > 0)
        s_find_landmarks (self, key);
    return self;
}

/*  Returns the least number of members before `limit`, with `ties` as in score_count_before. It is
 *  `exact` unless the limit lies among omitted members. */
static size_t s_count_before (key_copy_t *key, ranked_t limit, bool ties, bool *exact)
{
    const ranking_t *self = s_ranking (key);
    size_t next = score_count_before (self->landmarks, self->landmarks_count, limit, ties);
    bool inner = next < self->landmarks_count;
    size_t min = next > 0 ? self->omitted[next - 1] : 0;
    size_t max = inner ? self->omitted[next] : key->omitted;
    if (inner && score_compare (&self->landmarks[next], &limit) == 0)
        min = max;
    *exact = min == max;
    return min + score_count_before (self->members, self->count, limit, ties);
}

static size_t s_count_exactly (key_copy_t *key, ranked_t limit, bool ties)
{
    bool exact;
    size_t count = s_count_before (key, limit, ties, &exact);
    key->needs_omitted |= !exact;
    return count;
}

size_t ranking_place (key_copy_t *key, ranked_t member)
{
    return s_count_exactly (key, member, false);
}

ranks_t ranking_between (key_copy_t *key, redis_score_bound_t min, redis_score_bound_t max)
{
    size_t first = s_count_exactly (key, (ranked_t){.score = min.score}, min.open);
    size_t end = s_count_exactly (key, (ranked_t){.score = max.score}, !max.open);
    return (ranks_t){first, MAX_OF (first, end)};
}

const ranked_t *ranking_members (key_copy_t *key, ranks_t ranks)
{
    const ranking_t *self = s_ranking (key);
    size_t first = 0, count = ranks.end - ranks.first;
    bool exact;
    for (size_t end = self->count; first < end;) {
        size_t middle = (first + end) / 2;
        if (s_count_before (key, self->members[middle], false, &exact) < ranks.first)
            first = middle + 1;
        else
            end = middle;
    }
    if (count > 0 &&
        (first + count > self->count || ranking_place (key, self->members[first]) != ranks.first ||
         ranking_place (key, self->members[first + count - 1]) != ranks.end - 1))
        key->needs_omitted = true;
    return key->needs_omitted ? NULL : self->members + first;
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
        size_t place = score_count_before (self->members, self->count, s_ranked (item), false);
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
        size_t place = score_count_before (self->members, self->count, member, false);
        if (self->count == self->capacity)
            self = s_resize (self, 2 * self->capacity);
        memmove (self->members + place + 1, self->members + place,
                 (self->count++ - place) * sizeof member);
        self->members[place] = member;
    }
    key->ranking = self;
}

static void s_put (key_copy_t *key, bytes_t name, double score, typeof (key_copy_put) *put)
{
    char room[REDIS_SCORE_BYTES];
    bytes_t value = redis_score_value (room, score);
    ranking_t *self = s_begin_change (key, name);
    put (key, KEY_ZSET, name, bytes_copy (value.data, value.size));
    s_end_change (key, name, self);
}

void ranking_put (key_copy_t *key, bytes_t name, double score)
{
    s_put (key, name, score, key_copy_put);
}

void ranking_put_sum (key_copy_t *key, bytes_t name, double score)
{
    s_put (key, name, score, key_copy_put_sum);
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
    const ranked_t *members = ranking_members (key, ranks);
    size_t count = ranks.end - ranks.first;
    if (!members || count == 0)
        return;
    ranking_t *self = key->ranking;
    bool *marked = memory_new (key->count, sizeof *marked);
    for (size_t i = 0; i < count; i++)
        marked[key_copy_find (key, members[i].name) - key->items] = true;
    size_t first = (size_t) (members - self->members);
    s_cut (self, (ranks_t){first, first + count});
    key->ranking = NULL;
    key_copy_remove_marked (key, marked);
    key->ranking = self;
    free (marked);
}
