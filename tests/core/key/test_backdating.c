/*  test_backdating.c - the time of a conditional write. */
#include <criterion/criterion.h>

#include "core/hlc.h"
#include "core/key/counter_share.h"
#include "core/key/key_expiry.h"
#include "core/key/view.h"
#include "core/key/backdating.h"

constexpr uint64_t NOW_MS = 100'000;

/*  The state has a value of the field `f`, and a later expiry version. */
Test (backdating, a_write_has_the_time_of_what_it_has_read)
{
    static const struct {
        uint64_t value_age_ms, read, age_ms, expiry_age_ms;
        bool narrow;
    } cases[] = {
        {500, 2, 500, 100, false},
        {500, 2, 500, 100, true},
        {500, 1, 500, 500, false},
        {500, 1, 500, 500, true},
        {5000, 1, BACKDATING_MS, BACKDATING_MS, false},
        {5000, 0, 5001, 5001, false},
        {40000, 0, BACKDATING_MS, BACKDATING_MS, false},
    };
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        sibling_t versions[] = {
            {.dot = {1, 1},
             .hlc = hlc_at (NOW_MS - cases[i].value_age_ms, 0),
             .field = bytes_text ("f")},
            key_expiry_make ((dot_t){1, 2}, hlc_at (NOW_MS - 100, 0), UINT64_MAX)};
        object_t base = {.context.vv = {&versions[1].dot, 1}, .siblings = {versions, 2}};
        context_t whole = {.vv = {&(dot_t){1, cases[i].read}, cases[i].read > 0}}, scoped;
        context_restrict (&whole, versions[0].field, &scoped);
        backdating_t write = {cases[i].narrow ? &scoped : &whole, 0, NOW_MS, NOW_MS};
        uint64_t hlc = backdating_hlc (&write, &base);
        cr_assert_eq (hlc >> 16, NOW_MS - cases[i].age_ms, "case %zu", i);
        cr_assert_eq (backdating_expiry_hlc (hlc, write.context, &base) >> 16,
                      NOW_MS - cases[i].expiry_age_ms, "case %zu", i);
        context_clear (&scoped);
        bytes_clear (&versions[1].value);
    }
}

/*  A short expiry time has raced with a put, whose own time is newer, and so has never held. */
Test (backdating, an_expiry_time_that_was_overridden_does_not_date_a_write)
{
    uint64_t put_hlc = hlc_at (NOW_MS - 50, 0);
    sibling_t versions[] = {{.dot = {1, 1}, .hlc = put_hlc},
                            key_expiry_make ((dot_t){1, 2}, put_hlc, NOW_MS + 50),
                            key_expiry_make ((dot_t){2, 1}, put_hlc - 1, NOW_MS - 5)};
    dot_t all[] = {{1, 2}, {2, 1}};
    object_t base = {.context.vv = {all, 2}, .siblings = {versions, 3}};
    backdating_t write = {&base.context, 0, NOW_MS, NOW_MS};
    cr_assert_eq (backdating_hlc (&write, &base), put_hlc);
    write.context = &(context_t){.vv = {all, 1}};
    cr_assert_eq (backdating_hlc (&write, &base) >> 16, NOW_MS - 5,
                  "the write has not read it, so a delete of the key would leave it");
    bytes_clear (&versions[1].value);
    bytes_clear (&versions[2].value);
}

/*  The put `a` was minted at 1 and again at 3, and `b` at 2. An increment had read only the later
 *  twin. Readers and the next increment must stay with that value. */
Test (backdating, an_increment_keeps_the_twin_that_it_has_read)
{
    bytes_t id = bytes_text ("0123456789abcdef"), a = bytes_text ("a"), b = bytes_text ("b");
    addition_t add = {.dot = {counter_share_decider (1, 2), 1}, .hlc = hlc_at (NOW_MS, 0) + 3};
    sibling_t versions[] = {{.dot = {1, 1}, .hlc = add.hlc - 2, .put_id = id, .value = a},
                            {.dot = {1, 2}, .hlc = add.hlc - 1, .value = b},
                            {.dot = {1, 3}, .hlc = add.hlc, .put_id = id, .value = a},
                            counter_share_make (&add, add.dot)};
    for (size_t count = 3; count <= 4; count++) {
        object_t base = {.context.vv = {(dot_t[]){{1, 3}, add.dot}, 2},
                         .siblings = {versions, count}};
        field_values_t shown;
        view_field (&base, add.field, &(reader_view_t){.wall_ms = NOW_MS, .newest = true}, &shown);
        cr_assert (bytes_equal (shown.values.items[0].bytes, count == 4 ? a : b));
        cr_assert_eq (backdating_hlc (&(backdating_t){&base.context, 0, NOW_MS, NOW_MS}, &base),
                      versions[count - 2].hlc);
        codec_clear (&field_values_schema, &shown);
    }
    codec_clear (&sibling_schema, &versions[3]);
}
