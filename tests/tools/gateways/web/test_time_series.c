/*  test_time_series.c - what a step of the history shows, and when it is forgotten. */
#include "tests/tools/cases.h"
#include "tools/gateways/web/time_series.h"

constexpr uint64_t BEGIN_MS = 1'000'000;

Test (time_series, a_step_has_the_mean_the_sum_or_the_largest)
{
    static const struct {
        unsigned after_ms;
        const char *name, *wanted;
    } cases[] = {
        {4999, "reads", "[...,null,null]"}, /* the step is not complete */
        {5000, "reads", "[null,...,null,20]"},  {5000, "writes", "[...,20]"},
        {5000, "errors", "[...,60]"},           {5000, "read_p99", "[...,30]"},
        {5000, "write_p99", "[...,30]"},        {5000, "hints", "[...,30]"},
        {10000, "reads", "[...,null,20,null]"}, {600000, "reads", "[20,null,...]"},
        {605000, "reads", "[null,...,null]"},
    };
    static const double values[] = {10, 30, 20};
    static history_t history;
    for (history_series_t series = 0; series < HISTORY_COUNT; series++)
        for (unsigned i = 0; i < COUNT_OF (values); i++)
            history_add (&history, BEGIN_MS + 2000 * i, series, values[i]);
    EACH_ROW (row, cases) {
        json_t *all = history_json (&history, HISTORY_MINUTES, BEGIN_MS + row->after_ms);
        cases_take_json (json_incref (json_object_get (all, row->name)));
        cases_expect (row->name, row->wanted);
        json_decref (all);
    }
    history_add (&history, BEGIN_MS + 600000, HISTORY_READS, 4);
    cases_take_json (history_json (&history, HISTORY_MINUTES, BEGIN_MS + 605000));
    cases_expect ("ten minutes later", "{'reads':[null,...,null,4],...");
}

Test (time_series, a_full_table_forgets_the_node_that_is_silent_for_longest)
{
    static history_table_t table;
    for (unsigned i = 0; i <= HISTORY_NODES_COUNT; i++) {
        char name[16];
        snprintf (name, sizeof name, "n%u", i);
        history_add (history_table_open (&table, name, BEGIN_MS + i), BEGIN_MS, HISTORY_READS, i);
        history_table_open (&table, "n0", BEGIN_MS + i);
    }
    static const char *const cases[][2] = {
        {"n0", "{'reads':0,..."}, {"n1", "{}"}, {"n512", "{'reads':512,'writes':null,..."}};
    EACH_ROW (row, cases) {
        cases_take_json (history_table_latest (&table, (*row)[0], BEGIN_MS + 5000));
        cases_expect ((*row)[0], (*row)[1]);
    }
    history_table_clear (&table);
}

Test (time_series, an_hour_and_a_day_keep_a_peak_until_they_have_passed)
{
    static const struct {
        history_span_t span;
        unsigned after_min;
        const char *wanted;
    } cases[] = {
        {HISTORY_HOUR, 1, "[null,...,null,900,null]"},
        {HISTORY_DAY, 1, "[null,...,null,900]"}, /* the step is not complete */
        {HISTORY_HOUR, 60, "[900,null,...,null]"},
        {HISTORY_HOUR, 61, "[null,null,...,null]"},
        {HISTORY_DAY, 10, "[null,...,null,900]"},
        {HISTORY_DAY, 24 * 60, "[900,null,...,null]"},
        {HISTORY_DAY, 24 * 60 + 10, "[null,null,...,null]"},
    };
    static history_t history;
    const uint64_t begin_ms = 600000;
    history_add (&history, begin_ms, HISTORY_READ, 900);
    history_add (&history, begin_ms + 20000, HISTORY_READ, 5);
    EACH_ROW (row, cases) {
        uint64_t now_ms = begin_ms + 60000 * row->after_min;
        history_add (&history, now_ms, HISTORY_HINTS, 0);
        json_t *all = history_json (&history, row->span, now_ms);
        cases_take_json (json_incref (json_object_get (all, "read_p99")));
        cases_expect (row->wanted, row->wanted);
        json_decref (all);
    }
}
