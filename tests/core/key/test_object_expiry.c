/*  test_object_expiry.c - the versions of a key that object_expire removes and keeps. */
#include <criterion/criterion.h>

#include "core/key/object.h"

/*  `twin`: of one put, whichever dot it has. */
static sibling_t s_sibling (uint64_t actor, uint64_t counter, bool twin)
{
    return (sibling_t){.dot = {.actor = actor, .counter = counter},
                       .put_id = bytes_text (twin ? "sixteen bytes id" : ""),
                       .hlc = 1000 + counter,
                       .value = bytes_text ("value")};
}

Test (object_expiry, what_has_ended_goes_and_its_context_stays)
{
    sibling_t siblings[] = {s_sibling (1, 1, true), s_sibling (1, 2, false),
                            s_sibling (1, 3, false), s_sibling (2, 3, true)};
    dot_t reach[] = {{.actor = 1, .counter = 3}, {.actor = 2, .counter = 3}};
    object_t local = {.context = {.vv = {reach, 2}}, .siblings = {siblings, 4}}, result;
    cr_assert_eq (object_ends (&local), UINT64_MAX);
    siblings[0].ends = 100;
    siblings[2].ends = 101;
    siblings[3].ends = 102; /* of the same put as the first */
    cr_assert_eq (object_ends (&local), 100);
    object_expire (&local, 99, &result);
    cr_assert (codec_equal (&object_schema, &local, &result));
    object_clear (&result);
    object_expire (&local, 100, &result);
    cr_assert_eq (object_live (&result), 2);
    cr_assert_eq (object_ends (&result), 101);
    cr_assert (codec_equal (&context_schema, &local.context, &result.context));
    object_clear (&result);
}

/*  Else an older version that comes late would win. */
Test (object_expiry, where_the_latest_wins_its_version_stays)
{
    sibling_t old = s_sibling (1, 1, false), new = s_sibling (1, 2, false);
    old.flags = new.flags = SIBLING_LATEST;
    new.ends = 100;
    dot_t reach = {.actor = 1, .counter = 2}, first = {.actor = 1, .counter = 1};
    object_t local = {.context = {.vv = {&reach, 1}}, .siblings = {&new, 1}}, ended, merged;
    object_t late = {.context = {.vv = {&first, 1}}, .siblings = {&old, 1}};
    object_expire (&local, 100, &ended);
    cr_assert_eq (ended.siblings.count, 1);
    cr_assert_eq (object_live (&ended), 0);
    cr_assert_eq (object_value_bytes (&ended), 0);
    const object_t *others[] = {&late, &local};
    for (int i = 0; i < 4; i++) {
        object_merge (i % 2 ? &ended : others[i / 2], i % 2 ? others[i / 2] : &ended, &merged);
        cr_assert (codec_equal (&object_schema, &merged, &ended), "%d", i);
        object_clear (&merged);
    }
    object_clear (&ended);
}
