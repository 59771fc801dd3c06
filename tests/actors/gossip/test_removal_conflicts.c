/*  test_removal_conflicts.c - the same removals give the same verdicts in any order, and one side
 *  of a partition stays whole.
 */
#include <criterion/criterion.h>
#include <string.h>

#include "actors/gossip/removal_conflicts.h"
#include "core/rng.h"
#include "messages/memory.h"

#define SIDES 3
#define EACH 3
#define DEAD 4 /* members that were dead when the partition began */
#define COUNT_MAX 256

typedef struct {
    rng_t rng;
    ruling_t rulings[COUNT_MAX];
    exclusion_t items[COUNT_MAX];
    node_id_t sides[COUNT_MAX][EACH];
    size_t count;
    bool gone[SIDES][1 + SIDES * EACH + DEAD]; /* as each side has it */
    exclusion_t last[SIDES];                   /* that the side knows */
} history_t;

static size_t s_side (uint64_t node)
{
    return (size_t) (node - 1) / EACH;
}

/*  A member of the side removes a node. It knows all earlier removals of its side. */
static void s_exclude (history_t *self, size_t side, uint64_t author, uint64_t victim)
{
    exclusion_t *item = &self->items[self->count];
    exclusion_t *last = &self->last[side];
    node_id_t *sides = self->sides[self->count];
    cr_assert_lt (self->count, COUNT_MAX);
    *item = (exclusion_t){.time = last->time + 1 + rng_below (&self->rng, 3),
                          .author = author,
                          .after_time = last->time,
                          .after_author = last->author};
    item->side.items = sides;
    for (uint64_t node = side * EACH + 1; node <= (side + 1) * EACH; node++)
        if (node != author && !self->gone[side][node])
            sides[item->side.count++].node = node;
    *last = *item;
    self->gone[side][victim] = true;
    self->rulings[self->count++] = (ruling_t){.victim = victim, .item = item};
}

/*  A side removes some members of other sides, and some dead ones. */
static void s_quarrel (history_t *self, size_t side)
{
    uint64_t author = side * EACH + 1 + rng_below (&self->rng, EACH);
    uint64_t victim = 1 + rng_below (&self->rng, SIDES * EACH + DEAD);
    if (s_side (victim) != side && !self->gone[side][victim])
        s_exclude (self, side, author, victim);
}

static void s_shuffle (history_t *self)
{
    for (size_t i = self->count; i > 1; i--) {
        size_t k = (size_t) rng_below (&self->rng, i);
        ruling_t ruling = self->rulings[i - 1];
        self->rulings[i - 1] = self->rulings[k];
        self->rulings[k] = ruling;
    }
}

/*  Finds the removed members. `first` gets the side of the first removal. */
static void s_judge (history_t *self, bool *out, size_t *first)
{
    removal_conflicts_judge (self->rulings, self->count);
    memset (out, 0, 1 + SIDES * EACH + DEAD);
    for (size_t i = 0; i < self->count; i++)
        out[self->rulings[i].victim] |= self->rulings[i].stands;
    *first = s_side (self->rulings[0].item->author);
}

Test (removal_conflicts, one_side_stays_whole_and_all_agree)
{
    for (unsigned seed = 1; seed <= 3000; seed++) {
        static history_t history;
        memset (&history, 0, sizeof history);
        rng_seed (&history.rng, seed);
        size_t sides = 2 + seed % 2;
        for (unsigned i = 0; i < 40; i++)
            s_quarrel (&history, (size_t) rng_below (&history.rng, sides));
        if (history.count == 0)
            continue;
        bool out[1 + SIDES * EACH + DEAD], again[1 + SIDES * EACH + DEAD];
        size_t first, other;
        s_judge (&history, out, &first);
        for (uint64_t node = first * EACH + 1; node <= (first + 1) * EACH; node++)
            cr_assert_not (out[node], "seed %u: node %u of the first side", seed, (unsigned) node);
        for (unsigned round = 0; round < 5; round++) {
            s_shuffle (&history);
            s_judge (&history, again, &other);
            cr_assert_eq (other, first);
            cr_assert_eq (memcmp (out, again, sizeof out), 0, "seed %u", seed);
        }
    }
}

/*  Two sides, and each took all of the other out: one is in, the other is out. */
Test (removal_conflicts, of_two_sides_one_goes)
{
    for (unsigned seed = 1; seed <= 500; seed++) {
        static history_t history;
        memset (&history, 0, sizeof history);
        rng_seed (&history.rng, seed);
        for (uint64_t i = 0; i < EACH; i++) {
            s_exclude (&history, 0, 1 + rng_below (&history.rng, EACH), EACH + 1 + i);
            s_exclude (&history, 1, EACH + 1 + rng_below (&history.rng, EACH), 1 + i);
        }
        bool out[1 + SIDES * EACH + DEAD];
        size_t first;
        s_judge (&history, out, &first);
        for (uint64_t node = 1; node <= 2 * EACH; node++)
            cr_assert_eq (out[node], s_side (node) != first, "seed %u", seed);
    }
}

/*  Without a partition no removals conflict, even if their authors die and are removed later. */
Test (removal_conflicts, what_was_known_stands)
{
    for (unsigned seed = 1; seed <= 500; seed++) {
        static history_t history;
        memset (&history, 0, sizeof history);
        rng_seed (&history.rng, seed);
        uint64_t left[EACH] = {1, 2, 3};
        for (size_t count = EACH; count > 1; count--) {
            size_t author = (size_t) rng_below (&history.rng, count);
            size_t victim = (author + 1 + (size_t) rng_below (&history.rng, count - 1)) % count;
            s_exclude (&history, 0, left[author], left[victim]);
            left[victim] = left[count - 1];
        }
        s_shuffle (&history);
        removal_conflicts_judge (history.rulings, history.count);
        for (size_t i = 0; i < history.count; i++)
            cr_assert (history.rulings[i].stands, "seed %u", seed);
    }
}

Test (removal_conflicts, sets_are_united_in_any_order)
{
    exclusion_t items[12];
    rng_t rng;
    rng_seed (&rng, 1);
    for (uint64_t i = 0; i < 12; i++) /* more than there is room for, some without an author */
        items[i] = (exclusion_t){.time = 1 + i / 2, .author = i % 5};
    uint64_t hash = 0;
    for (unsigned round = 0; round < 1000; round++) {
        exclusion_list_t set = {0};
        bool given[12] = {false};
        for (size_t left = 12; left > 0;) {
            size_t i = (size_t) rng_below (&rng, 12);
            const exclusion_list_t one = {.items = &items[i], .count = 1};
            removal_conflicts_unite (&set, &one);
            cr_assert_not (removal_conflicts_unite (&set, &one), "twice is once");
            left -= !given[i];
            given[i] = true;
        }
        cr_assert_leq (set.count, LIMIT_EXCLUSIONS_COUNT);
        cr_assert (hash == 0 || hash == removal_conflicts_hash (&set));
        hash = removal_conflicts_hash (&set);
        free (set.items);
    }
    cr_assert_neq (hash, 0);
}
