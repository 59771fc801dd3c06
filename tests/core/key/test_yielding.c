/*  test_yielding.c - the time of a conditional write. */
#include <criterion/criterion.h>

#include "core/hlc.h"
#include "core/key/key_expiry.h"
#include "core/key/yielding.h"

#define NOW_MS 100000u

/*  The state has a value of the field `f`, and a later expiry version. */
Test (yielding, a_write_has_the_time_of_what_it_has_read)
{
    static const struct {
        uint64_t value_age_ms, read, age_ms;
        bool narrow;
    } cases[] = {
        {500, 2, 100, false},           {500, 2, 100, true},
        {500, 1, 500, false},           {500, 1, 500, true},
        {5000, 1, YIELDING_MS, false},  {5000, 0, 5001, false},
        {40000, 0, YIELDING_MS, false},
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
        yielding_t write = {cases[i].narrow ? &scoped : &whole, 0, NOW_MS, NOW_MS};
        cr_assert_eq (yielding_hlc (&write, &base) >> 16, NOW_MS - cases[i].age_ms, "case %zu", i);
        context_clear (&scoped);
        bytes_clear (&versions[1].value);
    }
}
