/*  test_witness.c - which versions get a witness, and what that costs. */
#include <criterion/criterion.h>

#include "core/key/witness.h"

#define PUT_ID bytes_text ("0123456789abcdef")

/*  Whether a version gets a witness, in a context with so many entries. */
static bool s_gets_one (uint8_t flags, uint64_t entries)
{
    sibling_t version = {
        .dot = {1, 1}, .put_id = PUT_ID, .flags = flags, .value = bytes_text ("12345678")};
    object_t object = {.siblings = {&version, 1}}, after;
    context_t reply = {0};
    for (uint64_t actor = 1; actor <= entries; actor++)
        context_add (&object.context, (dot_t){actor, 1});
    bytes_t state = object_encode (&object), grown = witness_add (state, PUT_ID, NULL, &reply);
    bool gets = grown.size > 0;
    cr_assert_eq (reply.vv.count, gets);
    cr_assert_eq (witness_add (grown, PUT_ID, NULL, &reply).size, 0, "one is enough");
    cr_assert_eq (object_decode (grown, &after), 0);
    cr_assert_eq (object_live (&after), gets);
    cr_assert_not (object_typed (&after), "it needs no capability in use");
    object_clear (&after);
    bytes_clear (&grown);
    bytes_clear (&state);
    context_clear (&reply);
    context_clear (&object.context);
    return gets;
}

Test (witness, only_plain_values_get_one_while_the_context_has_room)
{
    cr_assert (s_gets_one (0, WITNESS_ENTRIES_COUNT - 1));
    cr_assert_not (s_gets_one (0, WITNESS_ENTRIES_COUNT));
    cr_assert_not (s_gets_one (SIBLING_LATEST, 1));
    cr_assert_not (s_gets_one (SIBLING_SHARE, 1));
}

Test (witness, a_scope_has_only_those_of_its_field)
{
    context_t all = {0}, own;
    dot_t milk = witness_dot (PUT_ID, bytes_text ("milk"));
    context_add (&all, milk);
    context_add (&all, witness_dot (PUT_ID, bytes_text ("eggs")));
    context_restrict (&all, bytes_text ("milk"), &own);
    cr_assert_eq (own.scopes.items[0].vv.count, 1);
    cr_assert (context_covers_in (&own, bytes_text ("milk"), milk));
    context_clear (&own);
    context_clear (&all);
}

Test (witness, its_dot_is_part_of_the_format)
{
    dot_t dot = witness_dot (PUT_ID, bytes_text ("milk"));
    cr_assert_eq (dot.actor, 0xb0a5e614b9b6c793u);
    cr_assert_eq (dot.counter, 0x7242840fa49815b6u);
}
