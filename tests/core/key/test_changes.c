/*  test_changes.c - several changes, marks and renewals, on replicas that merge in any order. */
#include <criterion/criterion.h>

#include "messages/memory.h"
#include "core/key/changes.h"
#include "core/key/key_expiry.h"
#include "core/key/counter_mark.h"
#include "core/rng.h"

#define STEPS 50u

typedef struct {
    bytes_t state;
    dot_t last;  /* of its actor */
    bool spares; /* of its writes */
} home_t;

static object_t s_open (bytes_t state)
{
    object_t object;
    cr_assert_eq (object_decode (state, &object), 0);
    return object;
}

/*  Takes the object. */
static void s_store (bytes_t *state, object_t *object)
{
    bytes_t next = object_encode (object);
    object_clear (object);
    bytes_clear (state);
    *state = next;
}

static void s_merge (bytes_t *state, bytes_t other)
{
    bytes_t merged = object_merge_states (*state, other);
    if (merged.size > 0) {
        bytes_clear (state);
        *state = merged;
    }
}

/*  A write by a client that has read the state `read`. */
static void s_write (home_t *home, changes_t changes, bytes_t read)
{
    object_t local = s_open (home->state), seen = s_open (read), result;
    changer_t changer = {
        .context = &seen.context,
        .shares = counter_mark_carry (&seen, NULL),
        .put_id = context_dot_as_id ((dot_t){home->last.counter + 1000, home->last.actor}),
        .spares = home->spares,
        .dots = {home->last.actor, &home->last.counter, NULL},
        .hlc = object_hlc (&local) + object_hlc (&seen) + 1};
    cr_assert (changes_apply (&changes, &changer, &local, &result));
    s_store (&home->state, &result);
    bytes_clear (&changer.shares);
    bytes_clear (&changer.put_id);
    object_clear (&local);
    object_clear (&seen);
}

static int64_t s_count (bytes_t state, bytes_t field)
{
    object_t object = s_open (state);
    int64_t sum;
    counter_share_sum (&object, field, &sum);
    object_clear (&object);
    return sum;
}

/*  Each add has a bit of its own, so a count says which adds it holds. */
static void s_count_at_random (rng_t *rng)
{
    home_t homes[3] = {{.last.actor = 1}, {.last.actor = 2}, {.last.actor = 3}};
    bytes_t past[STEPS + 1] = {{0}}, fields[2] = {bytes_text ("a"), bytes_text ("b")};
    int64_t wanted[2] = {0, 0};
    for (unsigned step = 0; step < STEPS; step++) {
        home_t *home = &homes[rng_below (rng, 3)];
        uint64_t chance = rng_below (rng, 20), which = rng_below (rng, 2);
        bytes_t read = past[step - rng_below (rng, step < 8 ? step + 1 : 8)], all = {0};
        edit_t edit = {.kind = chance < 8 ? EDIT_ADD : EDIT_DELETE,
                       .field = fields[which],
                       .amount = 1ll << step};
        if (chance == 8) {
            edit.field = (bytes_t){0};
            wanted[!which] &= ~s_count (read, fields[!which]);
        }
        if (chance < 12) {
            s_write (home, (changes_t){.edits = {&edit, 1}}, read);
            wanted[which] = chance < 8 ? wanted[which] | edit.amount
                                       : wanted[which] & ~s_count (read, fields[which]);
        } else if (chance == 12)
            home->last = (dot_t){.actor = 10 + step};
        else
            s_merge (&home->state, read);
        s_merge (&past[step + 1], home->state);
        for (unsigned i = 0; i < 3; i++)
            s_merge (&all, homes[(step + i) % 3].state);
        for (unsigned i = 0; i < 2; i++)
            cr_assert_eq (s_count (all, fields[i]), wanted[i]);
        bytes_clear (&all);
    }
    for (unsigned i = 0; i <= STEPS; i++)
        bytes_clear (&past[i]);
    for (unsigned i = 0; i < 3; i++)
        bytes_clear (&homes[i].state);
}

Test (changes, a_count_has_the_adds_that_no_delete_has_read)
{
    rng_t rng;
    rng_seed (&rng, 1);
    for (int round = 0; round < 1000; round++)
        s_count_at_random (&rng);
}

/*  A conditional write adds to the key's counter. It has the time of the state's newest version. */
static void s_decide (home_t *home, dot_t *decided, int64_t amount)
{
    object_t local = s_open (home->state), result;
    edit_t add = {.kind = EDIT_ADD, .amount = amount};
    changer_t changer = {.context = &local.context,
                         .dots = {home->last.actor, &home->last.counter, decided},
                         .hlc = object_hlc (&local)};
    cr_assert (changes_apply (&(changes_t){.edits = {&add, 1}}, &changer, &local, &result));
    s_store (&home->state, &result);
    object_clear (&local);
}

Test (changes, a_put_spares_the_decided_adds_that_its_home_has_not_seen)
{
    for (int spares = 0; spares < 2; spares++) {
        home_t shop = {.last.actor = 1}, job = {.last.actor = 2, .spares = spares};
        dot_t decided = {.actor = counter_share_decider (1, 1)};
        edit_t put = {.kind = EDIT_PUT, .value = bytes_text ("1000")};
        s_decide (&shop, &decided, 1000);
        s_write (&job, (changes_t){.edits = {&put, 1}}, shop.state);
        s_write (&job, (changes_t){.ends = UINT64_MAX}, (bytes_t){0});
        s_decide (&shop, &decided, 7);
        s_merge (&shop.state, job.state);
        cr_assert_eq (s_count (shop.state, (bytes_t){0}), spares ? 7 : 0);
        bytes_clear (&shop.state);
        bytes_clear (&job.state);
    }
}

Test (changes, of_two_renewals_that_wins_which_has_met_decided_adds)
{
    home_t met = {.last.actor = 1}, missed = {.last.actor = 2};
    dot_t decided = {.actor = counter_share_decider (1, 1)};
    edit_t put = {.kind = EDIT_PUT, .value = bytes_text ("1000"), .ends = 100};
    s_decide (&met, &decided, 7);
    s_write (&missed, (changes_t){.edits = {&put, 1}}, (bytes_t){0});
    s_merge (&met.state, missed.state);
    s_write (&met, (changes_t){.ends = 500}, (bytes_t){0});
    s_write (&missed, (changes_t){.ends = 500}, (bytes_t){0});
    s_merge (&missed.state, met.state);
    s_merge (&met.state, missed.state);
    cr_assert (bytes_equal (met.state, missed.state));
    cr_assert_eq (s_count (missed.state, (bytes_t){0}), 7);
    bytes_clear (&met.state);
    bytes_clear (&missed.state);
}

static uint64_t s_last_of_both (bytes_t a, bytes_t b)
{
    object_t one = s_open (a), other = s_open (b), both;
    object_merge (&one, &other, &both);
    uint64_t last_ms = key_expiry_last (&both, NULL);
    object_clear (&both);
    object_clear (&one);
    object_clear (&other);
    return last_ms;
}

Test (changes, a_renewal_wins_over_an_owner_that_missed_it_but_not_over_a_delete)
{
    home_t renewed = {.last.actor = 1}, deleted = {.last.actor = 2};
    edit_t login = {.kind = EDIT_PUT, .value = bytes_text ("anna"), .ends = 100}, logout = {0};
    bytes_t away = {0};
    s_write (&renewed, (changes_t){.edits = {&login, 1}}, away);
    s_write (&deleted, (changes_t){.edits = {&logout, 1}}, renewed.state);
    object_t before = s_open (renewed.state), expired;
    object_expire (&before, 100, &expired);
    s_store (&away, &expired);
    object_clear (&before);
    cr_assert_eq (s_last_of_both (renewed.state, away), 0);
    s_write (&renewed, (changes_t){.ends = 500}, (bytes_t){0});
    cr_assert_eq (s_last_of_both (renewed.state, away), 500);
    cr_assert_eq (s_last_of_both (away, renewed.state), 500);
    cr_assert_eq (s_last_of_both (renewed.state, deleted.state), 0);
    bytes_clear (&away);
    bytes_clear (&renewed.state);
    bytes_clear (&deleted.state);
}

Test (changes, the_largest_states_of_all_homes_merge)
{
    bytes_t all = {0}, field = bytes_text ("views");
    sibling_t *shares = memory_new (LIMIT_VERSIONS_COUNT, sizeof *shares);
    sibling_t one = counter_share_make (&(addition_t){.field = field, .amount = 1}, (dot_t){0});
    for (uint64_t actor = 1; actor <= LIMIT_REPLICAS; actor++) {
        dot_t last = {.actor = actor};
        for (size_t i = 0; i < LIMIT_VERSIONS_COUNT; i++) {
            shares[i] = one;
            shares[i].dot = (dot_t){actor, ++last.counter};
        }
        bytes_t state = object_encode (
            &(object_t){.context.vv = {&last, 1}, .siblings = {shares, LIMIT_VERSIONS_COUNT}});
        s_merge (&all, state);
        bytes_clear (&state);
    }
    cr_assert_eq (s_count (all, field), LIMIT_REPLICAS * LIMIT_VERSIONS_COUNT);
    codec_clear (&sibling_schema, &one);
    bytes_clear (&all);
    free (shares);
}
