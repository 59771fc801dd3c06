/*  test_share.c - counts as sums of shares, which merge in any order and as often as they come. */
#include <criterion/criterion.h>

#include "core/rng.h"
#include "core/share.h"

#define ACTORS 3u

static int64_t s_count (const object_t *object, const char *field)
{
    int64_t sum;
    share_sum (object, bytes_text (field), &sum);
    return sum;
}

/*  Replaces `state`, which is encoded, by itself and an addition. */
static void s_add (bytes_t *state, dot_t dot, const char *field, int64_t amount)
{
    object_t local, result;
    cr_assert_eq (object_decode (*state, &local), 0);
    addition_t addition = {
        .dot = dot, .hlc = dot.counter, .field = bytes_text (field), .amount = amount};
    cr_assert (share_add (&local, &addition, &result));
    bytes_t next = object_encode (&result);
    object_clear (&result);
    object_clear (&local);
    bytes_clear (state);
    *state = next;
}

static void s_merge (bytes_t *state, bytes_t other)
{
    object_t a, b, both;
    cr_assert_eq (object_decode (*state, &a), 0);
    cr_assert_eq (object_decode (other, &b), 0);
    object_merge (&a, &b, &both);
    bytes_t next = object_encode (&both);
    object_clear (&both);
    object_clear (&a);
    object_clear (&b);
    bytes_clear (state);
    *state = next;
}

/*  Each actor adds to its own replica, and replicas are merged at random. */
Test (share, each_addition_is_in_the_sum_once)
{
    rng_t rng;
    rng_seed (&rng, 1);
    for (int round = 0; round < 200; round++) {
        bytes_t states[ACTORS] = {{0}};
        uint64_t counters[ACTORS] = {0};
        int64_t own = 0, milk = 0;
        for (int step = 0; step < 40; step++) {
            uint64_t who = rng_below (&rng, ACTORS), other = rng_below (&rng, ACTORS);
            int64_t amount = (int64_t) rng_below (&rng, 2000) - 1000;
            bool field = rng_below (&rng, 2);
            if (rng_below (&rng, 2)) {
                s_merge (&states[who], states[other]);
                continue;
            }
            s_add (&states[who], (dot_t){.actor = who + 7, .counter = ++counters[who]},
                   field ? "milk" : "", amount);
            *(field ? &milk : &own) += amount;
        }
        for (size_t i = 1; i < ACTORS; i++)
            s_merge (&states[0], states[i]);
        object_t object;
        cr_assert_eq (object_decode (states[0], &object), 0);
        cr_assert_eq (s_count (&object, ""), own);
        cr_assert_eq (s_count (&object, "milk"), milk);
        cr_assert_eq (s_count (&object, "eggs"), 0);
        cr_assert_leq (object.siblings.count, 2 * ACTORS);
        object_clear (&object);
        for (size_t i = 0; i < ACTORS; i++)
            bytes_clear (&states[i]);
    }
}

Test (share, stays_within_its_limit)
{
    object_t empty = {.siblings = {NULL, 0}}, full, result;
    addition_t most = {.dot = {.actor = 1, .counter = 1}, .amount = LIMIT_COUNT_MOST};
    cr_assert (share_add (&empty, &most, &full));
    addition_t one = {.dot = {.actor = 1, .counter = 2}, .amount = 1};
    cr_assert_not (share_add (&full, &one, &result));
    cr_assert_eq (result.siblings.count, 0);
    one.amount = -2 * LIMIT_COUNT_MOST;
    cr_assert (share_add (&full, &one, &result));
    cr_assert_eq (s_count (&result, ""), -LIMIT_COUNT_MOST);
    object_clear (&result);
    one.dot.actor = 2; /* has a share of its own */
    one.amount = 1;
    cr_assert (share_add (&full, &one, &result));
    cr_assert_eq (s_count (&result, ""), LIMIT_COUNT_MOST + 1);
    object_clear (&result);
    object_clear (&full);
}

/*  As it may come from a socket or a disk. */
Test (share, of_another_size_is_no_sound_state)
{
    dot_t dot = {.actor = 1, .counter = 1};
    sibling_t sibling = {.dot = dot, .flags = SIBLING_SHARE, .value = bytes_text ("7 bytes")};
    object_t object = {.context = {.vv = {&dot, 1}}, .siblings = {&sibling, 1}}, decoded;
    bytes_t state = object_encode (&object);
    cr_assert_eq (object_decode (state, &decoded), -1);
    bytes_clear (&state);
}

/*  Else an import could not tell whether the share still has the adds of an older one. */
Test (share, keeps_its_origin_until_it_is_deleted)
{
    bytes_t state = {0};
    object_t object;
    for (uint64_t counter = 3; counter <= 5; counter++)
        s_add (&state, (dot_t){7, counter}, "", 1);
    cr_assert_eq (object_decode (state, &object), 0);
    cr_assert_eq (context_compare_dots (share_origin (object.siblings.items), (dot_t){7, 3}), 0);
    bytes_t tombstone = object_encode (&(object_t){.context = object.context});
    object_clear (&object);
    s_merge (&state, tombstone);
    s_add (&state, (dot_t){7, 6}, "", 1);
    cr_assert_eq (object_decode (state, &object), 0);
    cr_assert_eq (context_compare_dots (share_origin (object.siblings.items), (dot_t){7, 6}), 0);
    object_clear (&object);
    bytes_clear (&tombstone);
    bytes_clear (&state);
}
