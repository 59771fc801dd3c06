/*  criterion.h - a stand-in for Criterion that takes a tenth of its time; also for ThreadSanitizer.
 *
 *  The same macros, as far as our tests use them. tests/run finds this file first, but for a
 *  release. Criterion starts the program anew for each test, which takes longer than most tests;
 *  here each is a fork.
 *
 *  Criterion's child shares memory at a fixed address, where ThreadSanitizer keeps its own, and so
 *  no test starts at all. With --enable-tsan all tests run in turn in one process, the first failed
 *  assertion ends it, and tests that expect to crash (.signal, .exit_code) are passed over.
 *
 *  CRITERION_TEST_PATTERN chooses tests by SUITE/TEST, as it does with Criterion.
 */
#ifndef CARTWHEEL_PLAIN_CRITERION_H
#define CARTWHEEL_PLAIN_CRITERION_H

#include <fnmatch.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "../../failure_limit.h"

constexpr double PLAIN_SLOW_SECONDS = 0.5; /* of CPU time; a test that takes more is named */

struct criterion_test_extra_data {
    int sentinel_;
    void (*init) (void);
    void (*fini) (void);
    double timeout;
    int signal;
    int exit_code;
    bool disabled;
    const char *description;
};

typedef struct plain_test {
    const char *suite;
    const char *name;
    void (*run) (void);
    struct criterion_test_extra_data options;
    struct plain_test *next;
} plain_test_t;

/*  Weak: a helper of a test may include this file as well, and all of them share one list and one
 *  main. */
#define PLAIN_SHARED __attribute__ ((weak))

PLAIN_SHARED plain_test_t *plain_tests;
PLAIN_SHARED plain_test_t **plain_end = &plain_tests;
PLAIN_SHARED unsigned int plain_failures;
PLAIN_SHARED bool plain_skipped;

#define Test(suite_name, test_name, ...)                                                 \
    static void suite_name##_##test_name##_run (void);                                   \
    __attribute__ ((constructor)) static void suite_name##_##test_name##_register (void) \
    {                                                                                    \
        static plain_test_t test = {.suite = #suite_name,                                \
                                    .name = #test_name,                                  \
                                    .run = suite_name##_##test_name##_run,               \
                                    .options = {.sentinel_ = 0, ##__VA_ARGS__}};         \
        *plain_end = &test;                                                              \
        plain_end = &test.next;                                                          \
    }                                                                                    \
    static void suite_name##_##test_name##_run (void)

/*  The options of a suite. Each of its tests has them, beside its own. */
typedef struct plain_suite {
    const char *name;
    struct criterion_test_extra_data options;
    struct plain_suite *next;
} plain_suite_t;

PLAIN_SHARED plain_suite_t *plain_suites;

#define TestSuite(suite_name, ...)                                                 \
    __attribute__ ((constructor)) static void suite_name##_suite_register (void)   \
    {                                                                              \
        static plain_suite_t suite = {.name = #suite_name,                         \
                                      .options = {.sentinel_ = 0, ##__VA_ARGS__}}; \
        suite.next = plain_suites;                                                 \
        plain_suites = &suite;                                                     \
    }                                                                              \
    struct criterion_test_extra_data

/*  Says where and what failed; ends the process unless the test is to go on. */
__attribute__ ((format (printf, 5, 6))) static inline void plain_check (bool holds, bool fatal,
                                                                        const char *place,
                                                                        const char *text,
                                                                        const char *format, ...)
{
    if (holds)
        return;
    printf ("[----] %s: failed: %s", place, text);
    if (format[1]) {
        putchar (':');
        va_list arguments;
        va_start (arguments, format);
        vprintf (format, arguments);
        va_end (arguments);
    }
    putchar ('\n');
    fflush (stdout);
    plain_failures++;
    failure_limit_begin ();
    if (fatal)
        exit (1);
}

#define PLAIN_TEXT(line) #line
#define PLAIN_PLACE(line) __FILE__ ":" PLAIN_TEXT (line)
#define PLAIN_CHECK(condition, fatal, ...) \
    plain_check ((bool) (condition), fatal, PLAIN_PLACE (__LINE__), #condition, " " __VA_ARGS__)
#define PLAIN_STRING(a, op, b) (strcmp (a, b) op 0)

#define cr_expect_lt(a, b, ...) PLAIN_CHECK ((a) < (b), false, __VA_ARGS__)
#define cr_expect_leq(a, b, ...) PLAIN_CHECK ((a) <= (b), false, __VA_ARGS__)
#define cr_expect_gt(a, b, ...) PLAIN_CHECK ((a) > (b), false, __VA_ARGS__)
#define cr_expect_geq(a, b, ...) PLAIN_CHECK ((a) >= (b), false, __VA_ARGS__)
#define cr_assert(condition, ...) PLAIN_CHECK (condition, true, __VA_ARGS__)
#define cr_assert_not(condition, ...) PLAIN_CHECK (!(condition), true, __VA_ARGS__)
#define cr_assert_null(value, ...) PLAIN_CHECK (!(value), true, __VA_ARGS__)
#define cr_assert_not_null(value, ...) PLAIN_CHECK (value, true, __VA_ARGS__)
#define cr_assert_eq(a, b, ...) PLAIN_CHECK ((a) == (b), true, __VA_ARGS__)
#define cr_assert_neq(a, b, ...) PLAIN_CHECK ((a) != (b), true, __VA_ARGS__)
#define cr_assert_lt(a, b, ...) PLAIN_CHECK ((a) < (b), true, __VA_ARGS__)
#define cr_assert_leq(a, b, ...) PLAIN_CHECK ((a) <= (b), true, __VA_ARGS__)
#define cr_assert_gt(a, b, ...) PLAIN_CHECK ((a) > (b), true, __VA_ARGS__)
#define cr_assert_geq(a, b, ...) PLAIN_CHECK ((a) >= (b), true, __VA_ARGS__)
#define cr_assert_str_eq(a, b, ...) PLAIN_CHECK (PLAIN_STRING (a, ==, b), true, __VA_ARGS__)
#define cr_assert_str_neq(a, b, ...) PLAIN_CHECK (PLAIN_STRING (a, !=, b), true, __VA_ARGS__)
#define cr_assert_str_empty(a, ...) PLAIN_CHECK (*(a) == '\0', true, __VA_ARGS__)
#define cr_assert_str_not_empty(a, ...) PLAIN_CHECK (*(a) != '\0', true, __VA_ARGS__)
#define cr_assert_arr_eq(a, b, size, ...) PLAIN_CHECK (!memcmp (a, b, size), true, __VA_ARGS__)
#define cr_assert_float_eq(a, b, epsilon, ...) \
    PLAIN_CHECK ((a) - (b) <= (epsilon) && (b) - (a) <= (epsilon), true, __VA_ARGS__)
#define cr_assert_fail(...) PLAIN_CHECK (false, true, __VA_ARGS__)
#define cr_expect(condition, ...) PLAIN_CHECK (condition, false, __VA_ARGS__)
#define cr_expect_not(condition, ...) PLAIN_CHECK (!(condition), false, __VA_ARGS__)
#define cr_expect_null(value, ...) PLAIN_CHECK (!(value), false, __VA_ARGS__)
#define cr_expect_not_null(value, ...) PLAIN_CHECK (value, false, __VA_ARGS__)
#define cr_expect_eq(a, b, ...) PLAIN_CHECK ((a) == (b), false, __VA_ARGS__)
#define cr_expect_neq(a, b, ...) PLAIN_CHECK ((a) != (b), false, __VA_ARGS__)
#define cr_expect_lt(a, b, ...) PLAIN_CHECK ((a) < (b), false, __VA_ARGS__)
#define cr_expect_leq(a, b, ...) PLAIN_CHECK ((a) <= (b), false, __VA_ARGS__)
#define cr_expect_gt(a, b, ...) PLAIN_CHECK ((a) > (b), false, __VA_ARGS__)
#define cr_expect_geq(a, b, ...) PLAIN_CHECK ((a) >= (b), false, __VA_ARGS__)
#define cr_expect_str_eq(a, b, ...) PLAIN_CHECK (PLAIN_STRING (a, ==, b), false, __VA_ARGS__)
#define cr_expect_str_neq(a, b, ...) PLAIN_CHECK (PLAIN_STRING (a, !=, b), false, __VA_ARGS__)
#define cr_expect_str_empty(a, ...) PLAIN_CHECK (*(a) == '\0', false, __VA_ARGS__)
#define cr_expect_arr_eq(a, b, size, ...) PLAIN_CHECK (!memcmp (a, b, size), false, __VA_ARGS__)
#define cr_expect_float_eq(a, b, epsilon, ...) \
    PLAIN_CHECK ((a) - (b) <= (epsilon) && (b) - (a) <= (epsilon), false, __VA_ARGS__)
#define cr_expect_fail(...) PLAIN_CHECK (false, false, __VA_ARGS__)
#define cr_skip_test(why)                          \
    do {                                           \
        printf ("[SKIP] %s: %s\n", __func__, why); \
        plain_skipped = true;                      \
        return;                                    \
    } while (0)

static inline void plain_run_here (const struct criterion_test_extra_data *suite,
                                   const plain_test_t *test)
{
    plain_skipped = false;
    if (suite->init)
        suite->init ();
    if (test->options.init)
        test->options.init ();
    test->run ();
    if (test->options.fini)
        test->options.fini ();
    if (suite->fini)
        suite->fini ();
}

#ifndef __SANITIZE_THREAD__
/*  In a process of its own, which ends as the test expects. */
static inline void plain_run_apart (const struct criterion_test_extra_data *suite,
                                    const plain_test_t *test)
{
    enum { SKIPPED = 77 };
    int status = 0;
    pid_t child = fork ();
    if (child == 0) {
        double seconds = test->options.timeout > 0 ? test->options.timeout : suite->timeout;
#ifdef INSTRUMENTED
        seconds *= 5; /* the limit is for tests that hang, and a sanitizer slows each down */
#endif
        alarm ((unsigned int) seconds);
        plain_failures = 0; /* of the tests before */
        plain_run_here (suite, test);
        exit (plain_failures > 0 ? 1 : plain_skipped ? SKIPPED : 0);
    }
    struct rusage used = {0};
    bool ended = child > 0 && wait4 (child, &status, 0, &used) == child;
    double cpu = (double) (used.ru_utime.tv_sec + used.ru_stime.tv_sec) +
                 (double) (used.ru_utime.tv_usec + used.ru_stime.tv_usec) / 1e6;
    if (cpu >= PLAIN_SLOW_SECONDS)
        printf ("slow: %.1f s of CPU time in %s/%s\n", cpu, test->suite, test->name);
    int signal = WIFSIGNALED (status) ? WTERMSIG (status) : 0;
    int code = WIFEXITED (status) ? WEXITSTATUS (status) : 0;
    plain_skipped = ended && code == SKIPPED;
    if (!ended || signal != test->options.signal ||
        (code != test->options.exit_code && !plain_skipped)) {
        printf ("[FAIL] %s::%s: signal %d, status %d\n", test->suite, test->name, signal, code);
        plain_failures++;
    }
}
#endif

static inline bool plain_run (const plain_test_t *test)
{
    struct criterion_test_extra_data none = {0};
    const struct criterion_test_extra_data *options = &none;
    for (plain_suite_t *suite = plain_suites; suite; suite = suite->next)
        if (!strcmp (suite->name, test->suite))
            options = &suite->options;
    char name[256];
    snprintf (name, sizeof name, "%s/%s", test->suite, test->name);
    const char *pattern = getenv ("CRITERION_TEST_PATTERN");
    if (test->options.disabled || options->disabled ||
        (pattern && fnmatch (pattern, name, FNM_EXTMATCH) != 0))
        return false;
    printf ("%s::%s\n", test->suite, test->name);
    fflush (stdout);
#ifdef __SANITIZE_THREAD__
    if (test->options.signal || test->options.exit_code)
        return false;
    plain_run_here (options, test);
#else
    plain_run_apart (options, test);
#endif
    return !plain_skipped;
}

PLAIN_SHARED int main (void)
{
    unsigned int ran = 0;
    for (plain_test_t *test = plain_tests; test; test = test->next)
        ran += plain_run (test);
    printf ("Synthesis: Tested: %u | Passing: %u | Failing: %u | Crashing: 0\n", ran,
            ran - plain_failures, plain_failures);
    return plain_failures > 0;
}

#endif
