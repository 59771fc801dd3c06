/*  test_counter_share.c - counts as sums of shares, which merge in any order and as often as they come. */
#include <criterion/criterion.h>

#include "core/key/counter_fold.h"
#include "core/key/counter_mark.h"
#include "core/rng.h"
#include "core/key/counter_share.h"
#include "core/key/view.h"

#define ACTORS 3u

static int64_t s_count (const object_t *object, const char *field)
{
    int64_t sum;
    counter_share_sum (object, bytes_text (field), &sum);
    return sum;
}

/*  Replaces `state`, which is encoded, by itself and an addition. */
static void s_add (bytes_t *state, dot_t dot, const char *field, int64_t amount)
{
    object_t local, result;
    cr_assert_eq (object_decode (*state, &local), 0);
    addition_t addition = {
        .dot = dot, .hlc = dot.counter, .field = bytes_text (field), .amount = amount};
    cr_assert (counter_share_add (&local, &addition, &result));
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
Test (counter_share, each_addition_is_in_the_sum_once)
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

Test (counter_share, stays_within_its_limit)
{
    object_t empty = {.siblings = {NULL, 0}}, full, result;
    addition_t max = {.dot = {.actor = 1, .counter = 1}, .amount = LIMIT_COUNT_MAX};
    cr_assert (counter_share_add (&empty, &max, &full));
    addition_t one = {.dot = {.actor = 1, .counter = 2}, .amount = 1};
    cr_assert_not (counter_share_add (&full, &one, &result));
    cr_assert_eq (result.siblings.count, 0);
    one.amount = -2 * LIMIT_COUNT_MAX;
    cr_assert (counter_share_add (&full, &one, &result));
    cr_assert_eq (s_count (&result, ""), -LIMIT_COUNT_MAX);
    object_clear (&result);
    one.dot.actor = 2; /* has a share of its own */
    one.amount = 1;
    cr_assert (counter_share_add (&full, &one, &result));
    cr_assert_eq (s_count (&result, ""), LIMIT_COUNT_MAX + 1);
    object_clear (&result);
    object_clear (&full);
}

/*  As it may come from a socket or a disk. */
Test (counter_share, of_another_size_is_no_sound_state)
{
    dot_t dot = {.actor = 1, .counter = 1};
    sibling_t sibling = {.dot = dot, .flags = SIBLING_SHARE, .value = bytes_text ("7 bytes")};
    object_t object = {.context = {.vv = {&dot, 1}}, .siblings = {&sibling, 1}}, decoded;
    bytes_t state = object_encode (&object);
    cr_assert_eq (object_decode (state, &decoded), -1);
    bytes_clear (&state);
}

/*  Else an import could not tell whether the share still has the adds of an older one. */
Test (counter_share, keeps_its_origin_until_it_is_deleted)
{
    bytes_t state = {0};
    object_t object;
    for (uint64_t counter = 3; counter <= 5; counter++)
        s_add (&state, (dot_t){7, counter}, "", 1);
    cr_assert_eq (object_decode (state, &object), 0);
    cr_assert_eq (
        context_compare_dots (version_share (object.siblings.items).origin, (dot_t){7, 3}), 0);
    bytes_t tombstone = object_encode (&(object_t){.context = object.context});
    object_clear (&object);
    s_merge (&state, tombstone);
    s_add (&state, (dot_t){7, 6}, "", 1);
    cr_assert_eq (object_decode (state, &object), 0);
    cr_assert_eq (
        context_compare_dots (version_share (object.siblings.items).origin, (dot_t){7, 6}), 0);
    object_clear (&object);
    bytes_clear (&tombstone);
    bytes_clear (&state);
}

Test (counter_share, only_a_newer_value_that_stays_overrules_a_decided_share)
{
    static const struct {
        sibling_t value;
        bool counts;
    } cases[] = {
        {{.hlc = 6}, false},
        {{.hlc = 6, .flags = SIBLING_LATEST}, false},
        {{.hlc = 5}, true},
        {{.hlc = 6, .ends = 50}, true},
        {{.hlc = 6, .ends = 150}, true},
        {{.hlc = 6, .flags = SIBLING_DELETED}, true},
        {{.hlc = 6, .flags = SIBLING_DELETED | SIBLING_LATEST}, true},
    };
    addition_t add = {.dot = {counter_share_decider (1, 2), 1}, .hlc = 5, .amount = 7};
    sibling_t share = counter_share_make (&add, add.dot);
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        object_t object = {.siblings = {(sibling_t[]){cases[i].value, share}, 2}};
        field_values_t shown;
        view_field (&object, share.field, &(reader_view_t){.wall_ms = 100}, &shown);
        cr_assert_eq (shown.count, cases[i].counts ? 7 : 0, "case %zu", i);
        cr_assert_eq (view_is_empty (&object, NULL, 100), shown.values.count + shown.count == 0);
        codec_clear (&field_values_schema, &shown);
    }
    codec_clear (&sibling_schema, &share);
}

/* ---- folds ---- */

constexpr uint64_t GRACE_MS = 1'000;
#define PRESENT 9u /* the actor that is not past */

/*  One step of a fold. Returns its digest. */
static uint64_t s_fold (bytes_t *state, uint64_t actor, uint64_t wall_ms)
{
    object_t local, result;
    counter_fold_step_t step = {{&(hash_t){PRESENT}, 1}, actor, wall_ms, GRACE_MS};
    cr_assert_eq (object_decode (*state, &local), 0);
    uint64_t digest = counter_fold_advance (&local, &step, &result);
    bytes_t next = object_encode (digest != 0 ? &result : &local);
    object_clear (&result);
    object_clear (&local);
    bytes_clear (state);
    *state = next;
    return digest;
}

/*  The delete of a client that has read the state `read`. */
static void s_reset (bytes_t *state, bytes_t read)
{
    static uint64_t counter = 100;
    object_t local, seen, result;
    context_t reply;
    cr_assert (object_decode (*state, &local) == 0 && object_decode (read, &seen) == 0);
    bytes_t shares = counter_mark_carry (&seen, NULL);
    write_t write = {.context = &seen.context};
    object_delete (&local, &seen.context, &result, &reply);
    counter_mark_leave (
        &result, &(marking_t){shares, object_is_replaced, &write, {PRESENT, &counter, NULL}, 0});
    bytes_t next = object_encode (&result);
    context_clear (&reply);
    object_clear (&result);
    object_clear (&seen);
    object_clear (&local);
    bytes_clear (&shares);
    bytes_clear (state);
    *state = next;
}

/*  Checks the count, and returns the number of siblings. */
static size_t s_shows (bytes_t state, int64_t count)
{
    object_t object;
    cr_assert_eq (object_decode (state, &object), 0);
    cr_assert_eq (s_count (&object, ""), count);
    size_t siblings = object.siblings.count;
    object_clear (&object);
    return siblings;
}

Test (counter_share, a_fold_leaves_the_newest_decided_share)
{
    bytes_t state = {0};
    dot_t decided = {counter_share_decider (1, 2), 5};
    s_add (&state, (dot_t){1, 1}, "", 1);
    s_add (&state, (dot_t){2, 1}, "", 10);
    s_add (&state, decided, "", 100);
    bytes_t base = bytes_copy (state.data, state.size);
    cr_assert (s_fold (&state, 50, 0) != 0 && s_fold (&state, 51, GRACE_MS) != 0);
    decided.counter++;
    s_add (&base, decided, "", 1000);
    s_merge (&state, base);
    cr_assert_eq (s_shows (state, 1111), 2);
    bytes_clear (&base);
    bytes_clear (&state);
}

/*  Three deciders of one cluster have added 1, 10 and 100, and one of another cluster 1000. */
Test (counter_share, a_fold_takes_past_deciders_unless_a_value_overrules_them)
{
    static const struct {
        uint64_t value_hlc;
        int64_t count;
        size_t siblings;
    } cases[] = {{0, 1111, 4}, {1, 1111, 4}, {2, 1110, 4}, {3, 1100, 3}, {9, 0, 3}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        sibling_t value = {.dot = {PRESENT, 1}, .hlc = cases[i].value_hlc};
        bytes_t state =
            object_encode (&(object_t){.context.vv = {&value.dot, 1}, .siblings = {&value, 1}});
        addition_t add = {.amount = 1};
        for (uint16_t k = 1; k <= 4; k++, add.amount *= 10) {
            add.dot = (dot_t){counter_share_decider (k / 4, (uint16_t) (9 - k)), add.hlc = k};
            sibling_t share = counter_share_make (&add, add.dot);
            bytes_t one =
                object_encode (&(object_t){.context.vv = {&add.dot, 1}, .siblings = {&share, 1}});
            s_merge (&state, one);
            bytes_clear (&one);
            codec_clear (&sibling_schema, &share);
        }
        s_shows (state, cases[i].count);
        s_fold (&state, 50, 0);
        s_fold (&state, 51, GRACE_MS);
        cr_assert_eq (s_shows (state, cases[i].count), cases[i].siblings, "case %zu", i);
        bytes_clear (&state);
    }
}

/*  Checks what a reader with `sums` gets of the key's own value. */
static void s_reads (bytes_t state, const char *value, int64_t count)
{
    object_t object;
    field_values_t own;
    uint8_t room[NUMBER_TEXT_BYTES];
    cr_assert_eq (object_decode (state, &object), 0);
    view_field (&object, (bytes_t){0}, &(reader_view_t){.sums = true}, &own);
    cr_assert (bytes_equal (own.values.items[0].bytes, bytes_text (value)), "it is not %s", value);
    cr_assert (own.count == count && !HAS (field_values, &own, count) == (count == 0));
    view_items_t all = view_items (&object, 0);
    cr_assert (bytes_equal (view_item_show (all, &all.items[1], room), bytes_text (value)));
    free (all.items);
    codec_clear (&field_values_schema, &own);
    object_clear (&object);
}

static bytes_t s_begin_with (const char *text)
{
    sibling_t value = {.dot = {PRESENT, 1}, .value = bytes_text (text)};
    return object_encode (&(object_t){.context.vv = {&value.dot, 1}, .siblings = {&value, 1}});
}

Test (counter_share, a_count_joins_no_text)
{
    bytes_t state = s_begin_with ("tea");
    s_add (&state, (dot_t){counter_share_decider (1, 2), 5}, "", 1);
    s_reads (state, "tea", 1);
    bytes_clear (&state);
}

/*  The oldest share is a native one, and only the first fold names a decider. */
Test (counter_share, a_count_joins_its_number_through_any_folds)
{
    bytes_t state = s_begin_with ("1000");
    s_add (&state, (dot_t){1, 1}, "", 1);
    s_reads (state, "1000", 1);
    s_add (&state, (dot_t){counter_share_decider (1, 2), 5}, "", 10);
    s_reads (state, "1011", 0);
    s_add (&state, (dot_t){counter_share_decider (1, 3), 6}, "other", 1); /* The first is past. */
    for (uint64_t step = 50; step < 56; step += 2) {
        cr_assert (s_fold (&state, step, 0) && s_fold (&state, step + 1, GRACE_MS));
        cr_assert_eq (s_shows (state, 11), 3);
        s_reads (state, "1011", 0);
        s_add (&state, (dot_t){step + 100, 7}, "", 0);
    }
    bytes_clear (&state);
}

Test (counter_share, the_reply_to_a_write_carries_the_marks_of_its_home)
{
    bytes_t read = {0}, home = {0}, stale = {0};
    s_add (&read, (dot_t){1, 5}, "", 1);
    s_merge (&home, read);
    s_add (&home, (dot_t){1, 6}, "", 10);
    s_reset (&home, read);
    s_merge (&stale, home);
    s_reset (&home, read); /* its mark replaces the one that `stale` has */
    object_t written, local, result;
    cr_assert (object_decode (home, &written) == 0 && object_decode (stale, &local) == 0);
    context_t seen = {0}, reply;
    codec_copy (&context_schema, &written.context, &seen);
    for (size_t i = 0; i < written.siblings.count; i++)
        context_except (&seen, written.siblings.items[i].dot);
    bytes_t shares = counter_mark_carry_on ((bytes_t){0}, &written, &seen);
    cr_assert_eq (counter_mark_carry_on (shares, &written, &seen).size, 0, "these suffice");
    object_delete (&local, &seen, &result, &reply);
    cr_assert_eq (s_count (&result, ""), 11);
    uint64_t counter = 0;
    write_t write = {.context = &seen};
    counter_mark_leave (&result,
                        &(marking_t){shares, object_is_replaced, &write, {77, &counter, NULL}, 0});
    cr_assert_eq (s_count (&result, ""), 10);
    context_clear (&reply);
    context_clear (&seen);
    object_clear (&result);
    object_clear (&local);
    object_clear (&written);
    bytes_clear (&shares);
    bytes_clear (&stale);
    bytes_clear (&home);
    bytes_clear (&read);
}

/*  The states of one count, each after the one before, and a spare one. */
enum { ONE, ALL, PLANNED, FOLDED, OWN, STATES };
static bytes_t s_states[STATES];

static bytes_t *s_copy (unsigned to, unsigned from)
{
    bytes_clear (&s_states[to]);
    s_merge (&s_states[to], s_states[from]);
    return &s_states[to];
}

static void s_make_states (void)
{
    s_add (&s_states[ONE], (dot_t){1, 5}, "", 1);
    s_add (s_copy (ALL, ONE), (dot_t){1, 6}, "", 10);
    s_add (&s_states[ALL], (dot_t){2, 1}, "", 100);
    s_add (&s_states[ALL], (dot_t){PRESENT, 1}, "", 1000);
    cr_assert (s_fold (s_copy (PLANNED, ALL), 20, 0));
    cr_assert_not (s_fold (s_copy (FOLDED, PLANNED), 21, GRACE_MS - 1));
    cr_assert (s_fold (&s_states[FOLDED], 21, GRACE_MS));
}

Test (counter_share, a_fold_wins_each_merge_and_ignores_new_adds, .init = s_make_states)
{
    cr_assert (s_shows (s_states[PLANNED], 1111) == 4 && s_shows (s_states[FOLDED], 1111) == 2);
    for (unsigned i = ONE; i <= FOLDED; i++) {
        s_merge (s_copy (OWN, i), s_states[FOLDED]);
        s_merge (&s_states[OWN], s_states[i]);
        cr_assert (bytes_equal (s_states[OWN], s_states[FOLDED]));
    }
    s_add (s_copy (OWN, ALL), (dot_t){PRESENT, 2}, "", 1);
    cr_assert_eq (s_fold (&s_states[OWN], 20, 0), s_fold (&s_states[ALL], 20, 0));
}

Test (counter_share, a_delete_removes_a_fold_only_if_it_has_read_all_parts, .init = s_make_states)
{
    for (unsigned read = ONE; read <= FOLDED; read++)
        for (unsigned home = PLANNED; home <= FOLDED; home++) {
            s_reset (s_copy (OWN, home), s_states[read]);
            s_merge (&s_states[OWN], s_states[FOLDED]);
            s_fold (&s_states[OWN], 22, GRACE_MS);
            cr_assert_eq (s_shows (s_states[OWN], read == ONE ? 1111 : 0), read == ONE ? 2 : 0);
        }
}

Test (counter_share, an_outdated_or_rival_plan_is_made_again, .init = s_make_states)
{
    s_fold (&s_states[ALL], 30, 0);
    s_merge (&s_states[ALL], s_states[PLANNED]);
    s_reset (&s_states[PLANNED], s_states[ONE]);
    for (uint64_t step = 1; step <= 3; step++) {
        cr_assert (s_fold (&s_states[ALL], 30 + step, step * GRACE_MS));
        cr_assert (s_fold (&s_states[PLANNED], 30 + step, step * GRACE_MS));
    }
    cr_assert (s_shows (s_states[ALL], 1111) == 2 && s_shows (s_states[PLANNED], 1110) == 2);
}

/*  Whether a key wants a fold if each of its counters has a share of so many actors. */
static bool s_wants_fold (size_t counters, size_t actors, size_t owners)
{
    static uint8_t names[LIMIT_FIELDS_COUNT][2];
    object_t object = {.siblings = {calloc (counters * actors, sizeof (sibling_t)), 0}};
    for (size_t actor = 1; actor <= actors; actor++)
        for (size_t i = 0; i < counters; i++) {
            bytes_write_number (names[i], i, 2);
            object.siblings.items[object.siblings.count++] = (sibling_t){
                .dot = {actor, i + 1}, .flags = SIBLING_SHARE, .field = bytes_view (names[i], 2)};
        }
    bool wanted = counter_fold_is_wanted (&object, owners + COUNTER_FOLD_SPARE_COUNT);
    free (object.siblings.items);
    return wanted;
}

Test (counter_share, the_counters_of_a_key_draw_on_the_same_spare_shares)
{
    static const struct {
        size_t counters, owners, most; /* `most` shares of each counter want no fold yet */
    } rows[] = {{1, 3, 11},   {2, 3, 7},    {7, 3, 5},   {8, 3, 4},
                {1000, 1, 2}, {9000, 3, 4}, {9000, 7, 6}};
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        cr_expect_not (s_wants_fold (rows[i].counters, rows[i].most, rows[i].owners),
                       "row %zu wants a fold too early", i);
        cr_expect (s_wants_fold (rows[i].counters, rows[i].most + 1, rows[i].owners),
                   "row %zu wants no fold", i);
    }
}

Test (counter_share, the_shares_of_one_actor_from_several_lifetimes_want_a_fold)
{
    sibling_t shares[3];
    for (uint64_t i = 0; i < 3; i++) {
        shares[i] =
            counter_share_make (&(addition_t){.dot = {7, i + 1}, .amount = 1}, (dot_t){7, i + 1});
        shares[i].note = 1000 * (i + 1);
    }
    cr_assert (counter_fold_is_wanted (&(object_t){.siblings = {shares, 3}}, 2));
    cr_assert_not (counter_fold_is_wanted (&(object_t){.siblings = {shares, 3}}, 3));
    for (size_t i = 0; i < 3; i++)
        codec_clear (&sibling_schema, &shares[i]);
}

/*  A renewal that arrives later may apply to only some of the shares that expire earlier. */
Test (counter_share, a_fold_takes_only_the_shares_that_expire_last)
{
    for (size_t last_count = 1; last_count <= 2; last_count++) {
        sibling_t shares[5];
        object_t object = {.siblings = {shares, 5}}, result;
        for (uint64_t i = 0; i < 5; i++) {
            dot_t dot = {i + 1, 1};
            shares[i] = counter_share_make (&(addition_t){.dot = dot, .amount = 1}, dot);
            shares[i].note = i < last_count ? 2000 : 1000;
        }
        counter_fold_step_t step = {.actor = 20, .grace_ms = GRACE_MS};
        cr_assert_eq (counter_fold_advance (&object, &step, &result) != 0, last_count == 2);
        for (uint64_t actor = 1; actor <= 5; actor++) {
            bool named = false;
            for (size_t i = 0; i < result.siblings.count; i++)
                named = named || counter_fold_names (&result.siblings.items[i], actor);
            cr_assert_eq (named, last_count == 2 && actor <= 2);
        }
        object_clear (&result);
        for (size_t i = 0; i < 5; i++)
            codec_clear (&sibling_schema, &shares[i]);
    }
}
