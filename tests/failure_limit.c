/*  failure_limit.c - ends the process of a failed unit test in time.
 *
 *  A failed assertion leaves the test's sockets open, and CZMQ's exit handler waits for them for
 *  ever. Criterion's macros call these two functions after a failure. The programs of unit tests
 *  link this file before Criterion, so each call first sets an alarm.
 */
#include <dlfcn.h>
#include <stdlib.h>

#include "failure_limit.h"

/*  As in <criterion/abort.h>, which a build without Criterion lacks. */
void criterion_continue_test (void);
[[noreturn]] void criterion_abort_test (void);

static void s_pass_on (const char *name)
{
    void (*function) (void);
    failure_limit_begin ();
    *(void **) &function = dlsym (RTLD_NEXT, name);
    function ();
}

void criterion_continue_test (void)
{
    s_pass_on ("criterion_continue_test");
}

void criterion_abort_test (void)
{
    s_pass_on ("criterion_abort_test");
    abort ();
}
