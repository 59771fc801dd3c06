/*  test_contents.c - what two states have in common, and a restore beside other writes. */
#include <criterion/criterion.h>
#include <stdio.h>
#include <string.h>

#include "core/key/counter_share.h"
#include "core/key/contents.h"
#include "history.h"

Test (contents, a_concurrent_increment_counts_once_and_a_concurrent_restore_not_at_all)
{
    static const int64_t amounts[] = {10, 5000, 1};
    import_rules_t rules = {.limits = {1024, 8}};
    object_t states[6] = {0}, restored[2];
    state_draft_parts_t parts[2];
    for (size_t i = 0; i < 3; i++)
        counter_share_add (&states[i], &(addition_t){.dot = {7, i + 1}, .amount = amounts[i]},
                           &states[i + 1]);
    for (size_t i = 0; i < 2; i++) {
        int64_t sum;
        rules.wall_ms = 1000 + i;
        cr_assert_eq (contents_replace (&states[2], &states[1], rules, &parts[i]), 0);
        cr_assert_eq (object_decode (parts[i].items[0], &restored[i]), 0);
        object_merge (&states[3 + i], &restored[i], &states[4 + i]);
        cr_assert (counter_share_sum (&states[4 + i], bytes_view (NULL, 0), &sum));
        cr_assert_eq (sum, 11);
    }
    for (size_t i = 0; i < 6; i++)
        object_clear (&states[i]);
    for (size_t i = 0; i < 2; i++) {
        object_clear (&restored[i]);
        state_draft_parts_clear (&parts[i]);
    }
}

Test (contents, a_restore_shows_what_was_wanted_and_spares_a_write_that_it_has_not_read)
{
    static const struct {
        const char *wanted, *since, *meanwhile; /* the words of history.h */
        bool latest, equal;
        const char *shown;
    } rows[] = {
        {"=milk", "=eggs", "", false, false, "=milk"},
        {"=milk", "=eggs =milk", "", false, true, "=milk"},
        {"=milk", "=eggs", "+tea", false, false, "=milk =tea"},
        {"=milk +eggs a=x #5", "-", "", false, false, "=eggs =milk #5 a=x"},
        {"=milk@2000", "=milk", "", false, false, "=milk@2000"},
        {"=milk@900", "-", "", false, true, ""},
        {"a=x @2000", "@3000", "", false, false, "a=x@2000"},
        {"=milk @500 t600 +eggs", "-", "", false, false, "=eggs"},
        {"#5 ! #2", "#1 #-1", "", false, true, "#7"},
        {"#5", "#10", "#1", false, false, "#6"},
        {"", "=milk #3", "", false, false, ""},
        {"=milk", "=eggs", "", true, false, "=milk"},
        {"", "=eggs", "", true, false, ""},
    };
    import_rules_t rules = {.wall_ms = 1000, .limits = {64, 3}};
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        char text[HISTORY_TEXT_BYTES];
        object_t wanted, present;
        state_draft_parts_t parts;
        history_t then = {.actor = 1, .wall_ms = 100, .latest = rows[i].latest};
        history_write (&then, rows[i].wanted);
        history_t now = history_fork (&then, then.actor, 700);
        history_write (&now, rows[i].since);
        cr_assert (!object_decode (then.state, &wanted) && !object_decode (now.state, &present));
        bool equal = contents_hash (&wanted, 1000) == contents_hash (&present, 1000);
        cr_assert_eq (contents_replace (&present, &wanted, rules, &parts), 0);
        object_clear (&present);
        object_clear (&wanted);
        history_write (&now, rows[i].meanwhile);
        history_restore (&now, &parts);
        history_show (&now, 1000, text);
        cr_assert (equal == rows[i].equal && strcmp (text, rows[i].shown) == 0,
                   "row %zu shows '%s'", i, text);
        bytes_clear (&now.state);
        bytes_clear (&then.state);
    }
}

Test (contents, a_count_beyond_increments_is_set_exactly_and_again)
{
    char text[HISTORY_TEXT_BYTES];
    history_t key = {.actor = 1, .wall_ms = 100};
    history_write (&key, "=milk #5");
    static const int64_t counts[] = {INT64_C (1) << 62, INT64_C (1) << 62, -(INT64_C (1) << 60)};
    for (size_t i = 0; i < 3; i++) {
        char expected[HISTORY_TEXT_BYTES];
        state_draft_parts_t parts;
        cr_assert_eq (contents_set_count (key.state, bytes_view (NULL, 0), counts[i],
                                          (state_draft_limits_t){64, 3}, 1000, &parts),
                      0);
        history_restore (&key, &parts);
        snprintf (expected, sizeof expected, "=milk #%lld", (long long) counts[i]);
        cr_assert_str_eq (history_show (&key, 1000, text), expected);
    }
    bytes_clear (&key.state);
}
