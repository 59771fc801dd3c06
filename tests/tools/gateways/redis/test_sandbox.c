/*  test_sandbox.c - which state is kept between runs, and that it costs a run none of its limits. */
#include <criterion/criterion.h>
#include <time.h>

#include "tools/gateways/redis/lua/sandbox_library.h"

static sandbox_t s_sandbox;
static unsigned s_opened;
static const void *s_function; /* the last compiled script */

static int s_open (lua_State *lua)
{
    s_opened++;
    sandbox_library_push (lua);
    return 1;
}

static int s_evaluate (lua_State *lua)
{
    sandbox_load (lua, bytes_text (sandbox_of (lua)->run.argument));
    s_function = lua_topointer (lua, -1);
    lua_call (lua, 0, 0);
    return 0;
}

static sandbox_outcome_t s_run (char *source)
{
    return sandbox_run (&s_sandbox, s_open, s_evaluate, source);
}

static void s_clear (void)
{
    sandbox_clear (&s_sandbox);
    cr_expect_eq (s_sandbox.bytes, 0);
}

Test (sandbox, keeps_its_state_and_compiles_once)
{
    cr_expect_eq (s_run ("return 1"), SANDBOX_DONE);
    const void *first = s_function;
    cr_expect_eq (s_run ("error('no')"), SANDBOX_FAILED);
    cr_expect_neq (s_function, first);
    cr_expect_eq (s_run ("return ("), SANDBOX_FAILED);
    for (int i = 0; i < 2000; i++)
        s_run ("local t = {} for i = 1, 100 do t[i] = {} end");
    cr_expect_eq (s_run ("return 1"), SANDBOX_DONE);
    cr_expect_eq (s_function, first);
    cr_expect_eq (s_opened, 1);
    s_clear ();
}

Test (sandbox, keeps_no_large_state)
{
    char source[20000];
    for (int i = 0; i < 400; i++) {
        snprintf (source, sizeof source, "return %19000d", i);
        cr_assert_eq (s_run (source), SANDBOX_DONE);
        cr_assert_leq (s_sandbox.bytes, SANDBOX_KEPT_BYTES);
    }
    cr_expect (s_opened > 1 && s_opened < 10);
    cr_expect_eq (s_run ("return ('x'):rep(1e5)"), SANDBOX_DONE);
    cr_expect_eq (s_sandbox.bytes, 0);
    cr_expect_eq (s_run ("return load"), SANDBOX_REFUSED);
    cr_expect_eq (s_run ("return 1"), SANDBOX_DONE);
    s_clear ();
}

/*  Uses twice a run's CPU time without a check, which is how a pause of the machine looks. */
static void s_pause (void)
{
    for (clock_t began = clock ();
         clock () - began < 2 * (clock_t) SANDBOX_CPU_MS * CLOCKS_PER_SEC / 1000;)
        ;
}

static int s_evaluate_after_pauses (lua_State *lua)
{
    for (int i = 0; i < 2; i++) {
        s_pause ();
        sandbox_charge (lua, 0);
    }
    return s_evaluate (lua);
}

Test (sandbox, a_pause_of_the_machine_fails_no_short_script)
{
    cr_expect_eq (sandbox_run (&s_sandbox, s_open, s_evaluate_after_pauses, "return 1"),
                  SANDBOX_DONE);
    cr_expect_eq (sandbox_run (&s_sandbox, s_open, s_evaluate_after_pauses, "while true do end"),
                  SANDBOX_REFUSED);
    s_clear ();
}
