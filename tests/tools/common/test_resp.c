/*  test_resp.c - replies as the specification of RESP has them, and integers as Redis reads them. */
#include "tests/tools/cases.h"
#include "tools/common/resp.h"

static void s_write_all (bool resp3)
{
    resp_t reply = {.resp3 = resp3};
    buffer_init (&reply.buffer, 1024);
    resp_status (&reply, "OK");
    resp_error (&reply, "ERR a\r\n%s", "b");
    resp_integer (&reply, INT64_MIN);
    resp_text (&reply, "a\r\n");
    resp_array (&reply, 3);
    resp_null (&reply);
    resp_null_array (&reply);
    resp_map (&reply, 2);
    resp_set (&reply, 2);
    resp_verbatim (&reply, bytes_text ("hi"));
    cases_note ("%.*s", SHOWN (reply.buffer));
    buffer_clear (&reply.buffer);
}

Test (resp, writes_both_versions)
{
#define SAME "+OK\r\n-ERR a  b\r\n:-9223372036854775808\r\n$3\r\na\r\n\r\n*3\r\n"
    s_write_all (false);
    cases_expect ("RESP2", SAME "$-1\r\n*-1\r\n*4\r\n*2\r\n$2\r\nhi\r\n");
    s_write_all (true);
    cases_expect ("RESP3", SAME "_\r\n_\r\n%2\r\n~2\r\n=6\r\ntxt:hi\r\n");
}

static void s_read (const char *text)
{
    int64_t number;
    if (resp_read_integer (bytes_text (text), &number))
        cases_note ("%" PRId64, number);
}

Test (resp, reads_only_plain_integers)
{
    static const case_t cases[] = {
        {"0", "0"},
        {"-12", "-12"},
        {"9223372036854775807", "9223372036854775807"},
        {"-9223372036854775808", "-9223372036854775808"},
        {"9223372036854775808", ""},
        {"-9223372036854775809", ""},
        {"18446744073709551617", ""},
        {"", ""},
        {"-", ""},
        {"-0", ""},
        {"+1", ""},
        {"01", ""},
        {" 1", ""},
        {"1 ", ""},
        {"1e3", ""},
    };
    CASES_RUN (cases, s_read);
}
