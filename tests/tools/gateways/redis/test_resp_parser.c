/*  test_resp_parser.c - a client's bytes give the same commands, however they are cut. */

#include "messages/minmax.h"
#include "tests/tools/cases.h"
#include "tools/gateways/redis/jobs/resp_parser.h"

/*  Notes each word in brackets, a semicolon after each command, and `!` before an error. */
static void s_parse (const char *input, size_t step, bool before_auth)
{
    resp_parser_t parser;
    resp_parser_init (&parser);
    parser.before_auth = before_auth;
    while (*input && !parser.error) {
        words_t words;
        input +=
            resp_parser_feed (&parser, bytes_view (input, MIN_OF (step, strlen (input))), &words);
        for (size_t i = 0; i < words.count; i++)
            cases_note ("[%.*s]%s", SHOWN (words.items[i]), i + 1 == words.count ? ";" : "");
        free (words.items);
    }
    if (parser.error)
        cases_note ("!%s", parser.error);
    resp_parser_clear (&parser);
}

Test (resp_parser, cuts_commands)
{
    static const case_t cases[] = {
        {"*2\r\n$3\r\nGET\r\n$1\r\nk\r\n", "[GET][k];"},
        {"*2\r\n$0\r\n\r\n$2\r\n\r\n\r\n*1\r\n$1\r\na\r\n", "[][\r\n];[a];"},
        {"*2\r\n$3\r\nGET\r\n$1\r\nk\r", ""},
        {"*0\r\n*-1\r\n\r\nPING\r\n", "[PING];"},
        {"  set\tk  v \nget k\r\n", "[set][k][v];[get][k];"},
        {"a \"b c\" '' 'it\\'s'\n", "[a][b c][][it's];"},
        {"\"\\x41\\n\\\"\\xZ\" '\\n'\n", "[A\n\"xZ][\\n];"},
        {"a \"b\n", "!unbalanced quotes in request"},
        {"a \"b\"c\n", "!unbalanced quotes in request"},
        {"*x\r\n", "!invalid multibulk length..."},
        {"*1048576\r\n", ""},
        {"*1048577\r\n", "!invalid multibulk length..."},
        {"*1\r\n:1\r\n", "!expected '$'..."},
        {"*1\r\n$-1\r\n", "!invalid bulk length"},
        {"*1\r\n$1\r\nab\r\n", "!...CRLF"},
        {"*1\r\n$33554000\r\n", ""},
        {"*1\r\n$33554432\r\n", "!...32 MiB"},
        {"GET / HTTP/1.1\r\nPING\r\n", "!...HTTP..."},
        {"Host: a\r\n", "!...HTTP..."},
        {"\x16\x03\x01", "!...TLS..."},
    };
    static const size_t steps[] = {1, 2, 3, 7, SIZE_MAX};
    EACH_ROW (row, cases)
        EACH_ROW (step, steps) {
            s_parse (row->given, *step, false);
            cases_expect (row->given, row->wanted);
        }
}

Test (resp_parser, takes_only_small_requests_before_auth)
{
    s_parse ("*1\r\n$16000\r\n", SIZE_MAX, true);
    cases_expect ("16000 bytes", "");
    s_parse ("*1\r\n$16384\r\n", SIZE_MAX, true);
    cases_expect ("16384 bytes", "!...AUTH...");
}
