/*  test_listener.c - which addresses only this machine can reach. None of them is bound. */
#include "tests/tools/cases.h"
#include "tools/gateways/shared/listener.h"

static void s_resolve (const char *text)
{
    listener_t listener;
    capture_t messages = capture_begin (stderr);
    command_exit_t status = listener_resolve (&listener, "--listen", text, "127.0.0.1:80");
    capture_end (&messages, false);
    if (status == COMMAND_DONE)
        cases_note ("%s %u", listener.local ? "local" : "open", listener.endpoint.port);
    else
        cases_note ("exit %d", (int) status);
}

Test (listener, knows_loopback)
{
    static const case_t cases[] = {
        {"127.0.0.1:6379", "local 6379"},
        {"127.255.0.9:1", "local 1"},
        {"[::1]:65535", "local 65535"},
        {"LocalHost:80", "local 80"},
        {"0.0.0.0:80", "open 80"},
        {"[::]:80", "open 80"},
        {"192.0.2.127:80", "open 80"},
        {"127.0.0.1", "exit 2"},
        {"127.0.0.1:65536", "exit 2"},
        {"6379", "exit 2"},
        {"*:80", "open 80"},
        {"*", "exit 2"},
    };
    CASES_RUN (cases, s_resolve);
}
