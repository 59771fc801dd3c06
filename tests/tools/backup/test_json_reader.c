/*  test_json_reader.c - the forms of a file that `import --json-lines` reads. */
#include "tests/tools/cases.h"
#include "tools/backup/text/json_reader.h"

constexpr uint64_t RECORD_BYTES = 32;

/*  Notes each record without white space, after its line and its place in an array. */
static void s_read (const char *text)
{
    FILE *file = cases_file (bytes_text (text));
    line_reader_t lines;
    json_reader_t reader;
    line_reader_open (&lines, file, NULL);
    json_reader_init (&reader, &lines, RECORD_BYTES);
    for (text_record_t record; json_reader_next (&reader, &record);) {
        cases_note ("%" PRIu64 ".%" PRIu64 ":", record.line, record.item);
        if (record.error || record.too_long)
            cases_note ("%s", record.too_long ? "long" : "bad");
        else
            for (size_t i = 0; i < record.json.size; i++)
                if (!strchr (" \r\n", record.json.data[i]))
                    cases_note ("%c", record.json.data[i]);
        cases_note (" ");
    }
    json_reader_clear (&reader);
    line_reader_close (&lines);
    fclose (file);
}

Test (json_reader, splits_lines_and_arrays)
{
    static const case_t cases[] = {
        {" \n\n", ""},
        {"{\"a\":1}\n\n{\"b\":2}", "1.0:{\"a\":1} 3.0:{\"b\":2}"},
        {"{\n \"a\": [\n1]\n}\n{}\n", "1.0:{\"a\":[1]} 5.0:{}"},
        {"{\"a\":1,\n{\"b\":2}\n", "1.0:{\"a\":1, 2.0:{\"b\":2}"},
        {"[]", ""},
        {"[{\"a\":[1,2]},{}]", "1.1:{\"a\":[1,2]} 1.2:{}"},
        {"[\n{},\n\n{}\n]\n", "2.1:{} 4.2:{}"},
        {"[{\"a\":\"]},\\\"\"},{}]", "1.1:{\"a\":\"]},\\\"\"} 1.2:{}"},
        {"[{}]\n[{}]", "1.1:{} 2.1:{}"},
        {"[{},{\"a\"", "1.1:{} 1.2:bad"},
        {"{\"a\":\"123456789012345678901234567890\"}\n{}", "1.0:long 2.0:{}"},
        {"[{\"a\":\"123456789012345678901234567890\"},{}]", "1.1:long 1.2:{}"},
    };
    CASES_RUN (cases, s_read);
}
