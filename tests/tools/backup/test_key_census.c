/*  test_key_census.c - the groups of a look at a Redis, and the exclusions that it proposes. */
#include <criterion/criterion.h>
#include <stdio.h>
#include <string.h>

#include "tools/backup/redis/key_census.h"

/*  The format makes `count` names, with a number in place of its #. Lists and streams stay. */
typedef struct {
    const char *format;
    redis_type_t kind;
    unsigned count;
} keys_t;

static void s_scan (key_census_t *census, const keys_t *keys, bool first)
{
    for (; keys->format; keys++)
        for (unsigned i = 0; i < keys->count; i++) {
            char name[64];
            const char *number = strchr (keys->format, '#');
            if (number)
                snprintf (name, sizeof name, "%.*s%u%s", (int) (number - keys->format),
                          keys->format, i, number + 1);
            redis_key_t key = {.name = bytes_text (number ? name : keys->format),
                               .kind = keys->kind};
            if (!first) {
                key_census_cover (census, &key);
                continue;
            }
            key_census_count (census, &key);
            if (key.kind >= REDIS_TYPE_LIST)
                key_census_keep (census, &key, "its type");
        }
}

/*  A $ follows the exclusion of a name alone. */
static void s_expect (const keys_t *keys, const char *exclusions, uint64_t uncovered)
{
    key_census_t census = {0};
    s_scan (&census, keys, true);
    key_census_propose (&census);
    s_scan (&census, keys, false);
    char found[1024] = "";
    size_t position = 0;
    for (const key_row_t *row; (row = key_table_next (&census.proposals, &position));)
        if (key_census_is_chosen (&census, row))
            snprintf (found + strlen (found), sizeof found - strlen (found), "%.*s%s ",
                      (int) row->size, (const char *) row->key,
                      key_census_is_exact (row) ? "$" : "");
    if (exclusions)
        cr_assert_str_eq (found, exclusions);
    cr_assert_eq (key_census_uncovered (&census), uncovered);
    key_census_clear (&census);
}

Test (key_census, a_queue_stays_with_all_its_keys)
{
    s_expect (
        (keys_t[]){{"session:#", REDIS_TYPE_STRING, 9}, {"bull:mail:#", REDIS_TYPE_HASH, 9}, {0}},
        "bull: ", 0);
    s_expect (
        (keys_t[]){{"app:cart:#", REDIS_TYPE_HASH, 9}, {"app:mail:wait", REDIS_TYPE_LIST, 1}, {0}},
        "app:mail: ", 0);
    s_expect ((keys_t[]){{"queues", REDIS_TYPE_SET, 1}, {"deadline:#", REDIS_TYPE_STRING, 2}, {0}},
              "queue: queues schedule retry dead$ processes stat: j| h| ", 0);
}

Test (key_census, an_exclusion_spares_the_keys_that_can_move)
{
    s_expect (
        (keys_t[]){{"app:cart:#", REDIS_TYPE_HASH, 99}, {"app:feed:#", REDIS_TYPE_LIST, 99}, {0}},
        "app:feed: ", 0);
    s_expect ((keys_t[]){{"user:#", REDIS_TYPE_HASH, 9}, {"user:#:tasks", REDIS_TYPE_LIST, 2}, {0}},
              "user:0:tasks user:1:tasks ", 0);
    s_expect ((keys_t[]){{"user:#", REDIS_TYPE_HASH, 9}, {"user:#:feed", REDIS_TYPE_LIST, 40}, {0}},
              NULL, 40 - KEY_CENSUS_GROUP_NAMES_COUNT);
}

Test (key_census, a_name_that_begins_others_is_excluded_alone)
{
    s_expect ((keys_t[]){{"log", REDIS_TYPE_LIST, 1},
                         {"login:#", REDIS_TYPE_STRING, 9},
                         {"login:all", REDIS_TYPE_LIST, 1},
                         {0}},
              "log$ login:all ", 0);
    s_expect ((keys_t[]){{"jobs", REDIS_TYPE_LIST, 1}, {"jobs:#", REDIS_TYPE_HASH, 9}, {0}},
              "jobs ", 0);
}

Test (key_census, its_memory_is_bounded)
{
    key_census_t census = {0};
    s_scan (&census, (keys_t[]){{"session:#", REDIS_TYPE_STRING, 100}, {0}}, true);
    for (unsigned i = 0; i < 26 * 26 * 26; i++) {
        char name[] = {(char) ('a' + i % 26), (char) ('a' + i / 26 % 26), (char) ('a' + i / 676),
                       0};
        s_scan (&census, (keys_t[]){{name, REDIS_TYPE_LIST, 1}, {0}}, true);
    }
    cr_assert_leq (census.groups.count, KEY_CENSUS_GROUPS_COUNT);
    cr_assert_leq (census.proposals.count, 2 * KEY_CENSUS_NAMES_COUNT);
    uint64_t keys = census.rest.keys;
    size_t position = 0;
    for (const key_row_t *row; (row = key_table_next (&census.groups, &position));)
        keys += ((const key_group_t *) row->data)->keys;
    cr_assert_eq (keys, 100 + 26 * 26 * 26);
    const key_group_t *first = key_table_next (&census.groups, &(size_t){0})->data;
    cr_assert (bytes_equal (first->prefix, bytes_text ("session:")) && first->keys == 100);
    key_census_clear (&census);
}
