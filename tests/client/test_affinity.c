/*  test_affinity.c - the rule for a client's cluster follows the table in cases.json. */
#include <criterion/criterion.h>
#include <string.h>

#include "cases.h"
#include "client/routing/affinity.h"

#define GIVEN_COUNT 4u

static size_t s_parse (const char *words, affinity_cluster_t *clusters)
{
    size_t count = 0;
    for (; *words; words += strspn (words, " ")) {
        size_t size = strcspn (words, " ");
        cr_assert_lt (count, GIVEN_COUNT);
        affinity_cluster_t *one = &clusters[count++];
        *one = (affinity_cluster_t){0};
        memcpy (one->id, words, *words == '-' ? 0 : size);
        memcpy (one->name, words, size - 1);
        words += size;
    }
    return count;
}

static void s_play (json_t *row)
{
    static const char *const verdicts[] = {"stays", "adopts",  "follows", "silent",
                                           "waits", "refuses", "avoids",  "split"};
    affinity_cluster_t given[GIVEN_COUNT] = {0};
    s_parse (json_string_value (json_object_get (row, "own")), given);
    affinity_t affinity = {.own = given[0], .starting = json_object_get (row, "starts") != NULL};
    const json_t *calls = json_object_get (row, "calls");
    for (size_t i = 0; i < json_array_size (calls); i++) {
        int second;
        json_t *member;
        const char *words, *expected, *own;
        cr_assert_eq (json_unpack (json_array_get (calls, i), "[isoss]", &second, &words, &member,
                                   &expected, &own),
                      0);
        affinity_answers_t heard = {given, s_parse (words, given), json_is_true (member),
                                    json_is_null (member)};
        const char *verdict =
            verdicts[affinity_decide (&affinity, heard, 1000 * (uint64_t) second)];
        cr_expect (strcmp (verdict, expected) == 0 && strcmp (affinity.own.id, own) == 0,
                   "%s, at %d s: %s %s", json_string_value (json_object_get (row, "name")), second,
                   verdict, affinity.own.id);
    }
}

Test (affinity, follows_the_table)
{
    cases_play ("affinity", s_play);
}
