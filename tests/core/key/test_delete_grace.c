/*  test_delete_grace.c - which writes leave a note of the key's former end. */
#include <criterion/criterion.h>

#include "core/hlc.h"
#include "core/key/delete_grace.h"
#include "core/key/key_expiry.h"

constexpr uint64_t NOW_MS = 1'700'000'000'000;
constexpr uint64_t HOUR_MS = 3'600'000;
constexpr uint64_t DAY_MS = 24 * HOUR_MS;

/*  Returns a value of that age. `lives_ms` is its own ttl from now on, or 0. */
static sibling_t s_value (uint64_t counter, uint64_t age_ms, uint64_t lives_ms)
{
    return (sibling_t){.dot = {7, counter},
                       .hlc = hlc_at (NOW_MS - age_ms, 0),
                       .ends = lives_ms > 0 ? NOW_MS + lives_ms : 0};
}

/*  Returns how far ahead the time is that a write notes, or 0 if it notes none. */
static uint64_t s_noted (delete_grace_t write, sibling_list_t before, sibling_list_t after)
{
    object_t local = {.context.vv = {&(dot_t){7, 9}, 1}, .siblings = before};
    object_t result = {.siblings = after};
    write.time_ms = NOW_MS;
    write.grace_ms = DAY_MS;
    if (write.context == NULL)
        write.context = &local.context;
    delete_grace_note (&write, &local, &result);
    uint64_t until_ms = delete_grace_until_ms (&result, UINT64_MAX);
    context_clear (&result.context);
    return until_ms > 0 ? until_ms - NOW_MS : 0;
}

static uint64_t s_replaced (delete_grace_t write, sibling_t old, uint64_t lives_ms)
{
    sibling_t new = s_value (10, 0, lives_ms);
    return s_noted (write, (sibling_list_t){&old, 1}, (sibling_list_t){&new, 1});
}

Test (delete_grace, only_a_write_that_shortens_the_life_leaves_a_note)
{
    const delete_grace_t put = {0};
    cr_assert_eq (s_replaced (put, s_value (1, HOUR_MS, 0), 1000), DAY_MS);
    cr_assert_eq (s_replaced (put, s_value (1, HOUR_MS, HOUR_MS), 1000), HOUR_MS);
    cr_assert_eq (s_replaced (put, s_value (1, HOUR_MS, HOUR_MS), HOUR_MS), 0);
    cr_assert_eq (s_replaced (put, s_value (1, HOUR_MS, HOUR_MS), 2 * HOUR_MS), 0);
    cr_assert_eq (s_replaced (put, s_value (1, HOUR_MS, 0), 0), 0);
    cr_assert_eq (s_replaced (put, s_value (1, HOUR_MS, 0), DAY_MS), 0, "it outlasts the grace");
}

Test (delete_grace, an_expiry_time_owes_nothing_to_a_new_version)
{
    const uint64_t ages_ms[] = {DELETE_GRACE_NEW_MS - 1, DELETE_GRACE_NEW_MS};
    for (size_t old = 0; old < 2; old++) {
        sibling_t both[] = {s_value (1, ages_ms[old], 0),
                            key_expiry_make ((dot_t){7, 10}, hlc_at (NOW_MS, 0), NOW_MS + 1000)};
        cr_assert_eq (
            s_noted ((delete_grace_t){0}, (sibling_list_t){both, 1}, (sibling_list_t){both, 2}),
            old * DAY_MS);
        bytes_clear (&both[1].value);
    }
}

Test (delete_grace, the_removal_of_the_last_lasting_field_leaves_a_note)
{
    sibling_t fields[] = {s_value (1, HOUR_MS, 1000), s_value (2, HOUR_MS, 0)};
    fields[0].field = bytes_text ("brief");
    fields[1].field = bytes_text ("lasting");
    sibling_list_t both = {fields, 2};
    cr_assert_eq (s_noted ((delete_grace_t){0}, both, (sibling_list_t){fields, 1}), DAY_MS);
    cr_assert_eq (s_noted ((delete_grace_t){0}, both, (sibling_list_t){fields + 1, 1}), 0);
}

Test (delete_grace, a_delete_notes_new_versions_too_whatever_it_leaves)
{
    sibling_t both[] = {s_value (1, 0, HOUR_MS), s_value (2, 0, 0)};
    for (size_t left = 0; left < 2; left++)
        cr_assert_eq (s_noted ((delete_grace_t){.deletes_key = true},
                               (sibling_list_t){both, 1 + left}, (sibling_list_t){both + 1, left}),
                      HOUR_MS);
}

Test (delete_grace, an_owner_that_lags_goes_by_the_expiry_time_that_the_client_has_read)
{
    delete_grace_t put = {.context = &(context_t){.vv = {&(dot_t){8, 1}, 1}}};
    sibling_t outdated = s_value (1, HOUR_MS, 1000);
    cr_assert_eq (s_replaced (put, outdated, 1000), DAY_MS);
    put.key_ends_ms = NOW_MS + HOUR_MS;
    cr_assert_eq (s_replaced (put, outdated, 1000), HOUR_MS);
    cr_assert_eq (s_replaced (put, outdated, HOUR_MS), 0);
}
