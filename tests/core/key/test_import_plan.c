/*  test_import_plan.c - which values and increments an import restores. */
#include "import_case.h"

Test (import_plan, values)
{
    static const import_case_t rows[] = {
        {"", "=milk", "", 0, "=milk", 1, NULL},
        {"=milk", "", "", 0, "=milk", 0, NULL},
        {"", "=milk", "=eggs", MERGE, "=eggs =milk", 1, NULL},
        {"", "=milk", "=milk", 0, "=milk", 0, NULL},
        {"=milk", "=tea", "", MERGE, "=tea", 1, NULL},
        {"=milk", "", "=eggs", 0, "=eggs =milk", 1, NULL},
        {"=milk", "", "=eggs", MERGE | NEWER, "=eggs", 0, NULL},
        {"=milk", "", "-", 0, "=milk", 1, NULL},
        {"=milk", "", "-", MERGE | NEWER, "", 0, NULL},
        {"=milk", "-", "", MERGE | DELETES, "", 0, NULL},
        {"=milk", "-", "+eggs", MERGE, "=eggs", 0, NULL},
        {"a=x b=y", "", "a=z", 0, "a=x a=z b=y", 1, NULL},
        {"a=x", "b=y", "c=z", MERGE, "a=x b=y c=z", 1, NULL},
    };
    IMPORT_CASES (rows);
}

Test (import_plan, a_value_stays_until_the_later_of_its_expiry_times)
{
    static const import_case_t rows[] = {
        {"", "=milk@2000", "", 0, "=milk@2000", 1, NULL},
        {"", "=milk@900", "", 0, "", 0, NULL},
        {"=milk@2000", "", "-", 0, "=milk@2000", 1, NULL},
        {"=milk@3000", "", "=milk@2000", MERGE, "=milk@3000", 1, NULL},
        {"=milk@2000", "", "=milk@3000", 0, "=milk@3000", 0, NULL},
        {"=milk@3000", "=milk@2000", "", MERGE, "=milk@3000", 0, NULL},
        {"=milk", "", "=milk@2000", MERGE, "=milk", 1, NULL},
    };
    IMPORT_CASES (rows);
}

Test (import_plan, under_last_write_wins_a_value_returns_only_to_an_empty_key)
{
    static const import_case_t rows[] = {
        {"=milk", "", "=eggs", LATEST | NEWER, "=eggs", 0, NULL},
        {"=milk", "", "-", LATEST, "=milk", 1, NULL},
        {"=milk", "", "- #4", LATEST, "=milk #4", 1, NULL},
        {"=milk", "", "-", LATEST | MERGE | NEWER, "", 0, NULL},
        {"a=x", "", "a=z", LATEST, "a=x a=z", 1, NULL},
    };
    IMPORT_CASES (rows);
}

Test (import_plan, each_increment_is_in_a_counter_once)
{
    static const import_case_t rows[] = {
        {"", "#5", "", 0, "#5", 1, NULL},
        {"#5", "", "", 0, "#5", 0, NULL},
        {"#5", "", "#2", SAME_NODE, "#7", 0, NULL},
        {"#5", "#10", "#2", 0, "#17", 1, NULL},
        {"#5", "", "-", 0, "#5", 1, NULL},
        {"#5", "", "-", MERGE | NEWER, "", 0, NULL},
        {"#5", "", "#2 - #1", SAME_NODE, "#6", 1, NULL},
        {"#5 ! #-3", "", "- #1", 0, "#3", 1, NULL},
        {"#5", "-", "#2", MERGE | SAME_NODE, "#2", 0, NULL},
    };
    IMPORT_CASES (rows);
}

#define LARGE "=a-value-of-more-than-the-sixty-four-bytes-that-the-cluster-allows"

Test (import_plan, what_exceeds_a_limit_is_named_and_the_rest_is_restored)
{
    static const import_case_t rows[] = {
        {"", LARGE " a=x", "", 0, "a=x", 1, "larger than limits/value"},
        {"=milk", LARGE, "", MERGE, "=milk", 0, "larger than limits/value"},
        {"=milk a=x", "", "- +a +b +c", 0, "=a =b =c a=x", 1, "limits/siblings"},
    };
    IMPORT_CASES (rows);
}

Test (import_plan, a_file_without_versions_adds_the_values_that_the_key_lacks)
{
    static const struct {
        const char *present, *shown;
        bool revive;
    } rows[] = {{"", "=eggs =milk", false},
                {"=milk", "=eggs =milk", true},
                {"=tea", "=eggs =milk =tea", true},
                {"=tea", "=tea", false}};
    value_t values[] = {{bytes_text ("milk")}, {bytes_text ("eggs")}};
    for (size_t i = 0; i < sizeof rows / sizeof *rows; i++) {
        char text[HISTORY_TEXT_BYTES];
        import_plan_t plan;
        history_t present = {.actor = 1, .wall_ms = 100};
        history_write (&present, rows[i].present);
        import_rules_t rules = {.revive = rows[i].revive, .wall_ms = IMPORT_MS, .limits = {64, 3}};
        cr_assert_eq (import_plan_make (bytes_view (NULL, 0), &(value_list_t){values, 2},
                                        present.state, rules, &plan),
                      0);
        history_restore (&present, &plan.parts);
        cr_assert_str_eq (history_show (&present, IMPORT_MS, text), rows[i].shown);
        import_plan_clear (&plan);
        bytes_clear (&present.state);
    }
}

Test (import_plan, a_malformed_state_is_refused)
{
    import_plan_t plan;
    bytes_t bad = bytes_text ("no state"), none = bytes_view (NULL, 0);
    cr_assert_eq (import_plan_make (bad, NULL, none, (import_rules_t){0}, &plan), -1);
    cr_assert_eq (import_plan_make (none, &(value_list_t){0}, bad, (import_rules_t){0}, &plan), -1);
}
