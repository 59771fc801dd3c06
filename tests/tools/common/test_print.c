/*  test_print.c - text that cannot control a terminal, quantities and tables. */
#include "messages/memory.h"
#include "tests/tools/cases.h"
#include "tools/common/print.h"

static void s_escape (const char *text)
{
    cases_take (print_text (bytes_text (text), false));
    cases_note (" ");
    cases_take (print_text (bytes_text (text), true));
    cases_note (" ");
    cases_take_json (print_json_bytes (bytes_text (text)));
}

static void s_word (const char *text)
{
    cases_take (print_word (bytes_text (text)));
}

Test (print, a_word_is_quoted_for_the_shell_if_needed)
{
    static const case_t cases[] = {
        {"tcp://a-1.b:7", "tcp://a-1.b:7"}, {"a $b", "'a $b'"}, {"a'b", "'a'\\''b'"}, {"", "''"}};
    CASES_RUN (cases, s_word);
}

Test (print, escapes_what_is_not_printable)
{
    static const case_t cases[] = {
        {"a~", "a~ a~ 'a~'"},
        {"é", "é \\xc3\\xa9 'é'"},
        {"\\", "\\ \\x5c '\\\\'"},
        {"\x1b[2J\x7f", "\\x1b[2J\\x7f \\x1b[2J\\x7f ..."},
        {"\xc2\x9b", "\\xc2\\x9b \\xc2\\x9b ..."},
        {"\xff", "\\xff \\xff {'base64':'/w=='}"},
    };
    CASES_RUN (cases, s_escape);
}

Test (print, chooses_a_unit)
{
    static const struct {
        char *(*print) (uint64_t number);
        uint64_t number;
        const char *wanted;
    } cases[] = {
        {print_bytes, 1023, "1023 bytes"}, {print_bytes, 1024, "1.0 KB"},
        {print_bytes, 3u << 19, "1.5 MB"}, {print_bytes, UINT64_MAX, "16.0 EB"},
        {print_duration, 45, "45 s"},      {print_duration, 720, "12 min"},
        {print_duration, 12600, "3.5 h"},  {print_time, 1896091200999, "2030-01-31T12:00:00Z"},
    };
    EACH_ROW (row, cases) {
        cases_take (row->print (row->number));
        cases_expect ("a number", row->wanted);
    }
}

Test (print, aligns_a_table)
{
    static const char *const cells[] = {"é", "-", "5", "longer", "-", "12345"};
    table_t table;
    table_begin (&table, (const char *const[]){"NAME", "ZONE", ">KEYS", NULL});
    EACH_ROW (cell, cells)
        table_add (&table, memory_string (*cell));
    table_drop (&table, "ZONE");
    FILE *file = cases_file (bytes_text (""));
    table_print (&table, file);
    table_end (&table);
    cases_take_file (file);
    cases_expect ("a table", "NAME     KEYS\n"
                             "é           5\n"
                             "longer  12345\n");
}

Test (print, appends_to_a_text_even_a_part_of_itself)
{
    char *text = memory_string ("");
    print_append (&text, "%s", "");
    cr_assert_str_eq (text, "");
    print_append (&text, "node%d", 1);
    print_append (&text, ", %s", text);
    cr_assert_str_eq (text, "node1, node1");
    free (text);
}
