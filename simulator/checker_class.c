/*  checker_class.c - see checker_class.h. */
#include "checker_class.h"

#include <assert.h>
#include <string.h>

static const char *const s_liveness[] = {
    "answered",      "available",    "change-ends", "converge",      "data-path",
    "decides",       "delivered",    "folded",      "hints-drained", "names-shortage",
    "names-slow",    "near-rebuild", "outlives",    "purged",        "reached",
    "ready",         "recovers",     "removed",     "rest",          "second-cluster",
    "session-waits", "space",        "stuck",       "turn-comes",    "voters",
};

/*  checkers/README.md derives the shares. */
static const measure_t s_measures[] = {
    {"catches-up", 4},    {"crosses-once", 4}, {"fair-share", 8},     {"goodput", 6},
    {"in-time", 2},       {"leaves-slow", 8},  {"local", 3},          {"no-overload", 6},
    {"recovery-time", 4}, {"sent-on", 8},      {"shares-the-key", 6}, {"small-pass", 8},
};

static_assert (sizeof s_measures / sizeof *s_measures <= MEASURES_MAX_COUNT, "too many measures");

grade_t checker_class_grade_rate (uint64_t rate, uint64_t min)
{
    return rate >= min ? GRADE_MET : 2 * rate >= min ? GRADE_MISSED : GRADE_BELOW_FLOOR;
}

grade_t checker_class_grade_cost (uint64_t cost, uint64_t max, uint64_t floor_max)
{
    assert (max <= floor_max);
    return cost <= max ? GRADE_MET : cost <= floor_max ? GRADE_MISSED : GRADE_BELOW_FLOOR;
}

const char *checker_class_name (const char *checker)
{
    for (size_t i = 0; i < sizeof s_liveness / sizeof *s_liveness; i++)
        if (strcmp (s_liveness[i], checker) == 0)
            return "liveness";
    return checker_class_measure_index (checker) >= 0 ? "measure" : "safety";
}

const measure_t *checker_class_measure_at (size_t index)
{
    return index < sizeof s_measures / sizeof *s_measures ? &s_measures[index] : NULL;
}

int checker_class_measure_index (const char *checker)
{
    for (size_t i = 0; checker_class_measure_at (i); i++)
        if (strcmp (s_measures[i].name, checker) == 0)
            return (int) i;
    return -1;
}

uint64_t checker_class_max_misses (const measure_t *measure, uint64_t runs)
{
    return (runs * measure->max_percent + 99) / 100;
}
