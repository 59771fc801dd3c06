/*  test_csv_reader.c - the dialects of CSV that an import reads (docs/develop/import-export.md). */
#include "tests/tools/cases.h"
#include "tools/backup/text/csv_reader.h"

constexpr uint64_t ROW_BYTES = 64;

/*  Notes each row as the entries that it stands for, after its line. */
static void s_note_row (const text_record_t *row, const entry_layout_t *layout)
{
    entries_t entries = {0};
    bool bad = row->error || row->too_long;
    char *error = bad ? NULL : entries_parse (&entries, row->json, layout, row->line, 0);
    cases_note ("%" PRIu64 ":%s", row->line, bad || error ? "bad " : "");
    for (size_t i = 0; !error && i < entries.count; i++) {
        const entry_t *entry = &entries.items[i];
        cases_note ("%.*s%s%.*s", SHOWN (entry->key), entry->field.size ? "." : "",
                    SHOWN (entry->field));
        if (entry->is_count)
            cases_note ("+%" PRId64 " ", entry->count);
        else
            cases_note ("=<%.*s> ", SHOWN (entry->value));
    }
    free (error);
    entries_clear (&entries);
}

static void s_read_with (const char *text, const entry_layout_t *layout)
{
    FILE *file = cases_file (bytes_text (text));
    line_reader_t lines;
    line_reader_open (&lines, file, NULL);
    capture_t messages = capture_begin (stderr);
    csv_reader_t *reader = csv_reader_new (&lines, "file", layout, ROW_BYTES);
    for (text_record_t row; reader && csv_reader_next (reader, &row);)
        s_note_row (&row, layout);
    if (reader && csv_reader_escaped_line (reader) > 0)
        cases_note ("escapes in %" PRIu64, csv_reader_escaped_line (reader));
    cases_note ("%s", reader ? "" : "refused");
    capture_end (&messages, false);
    csv_reader_destroy (&reader);
    line_reader_close (&lines);
    fclose (file);
}

static void s_read (const char *text)
{
    s_read_with (text, &(entry_layout_t){0});
}

#define TITLES_19 "t\nt\nt\nt\nt\nt\nt\nt\nt\nt\nt\nt\nt\nt\nt\nt\nt\nt\nt\n"

Test (csv_reader, reads_dialects)
{
    static const case_t cases[] = {
        {"key,value\r\na,1\r\n\r\nb,\r\n", "2:a=<1> 4:b=<>"},
        {"key;value\ra;1,5\r", "2:a=<1,5>"},
        {"key\tvalue\na\t007", "2:a=<007>"},
        {"key|value\na|1", "2:a=<1>"},
        {"Value,note,KEY\n1,x,a", "2:a=<1>"},
        {"key,value\na,\"1,\"\"2\"\"\n3\"\nb,4", "2:a=<1,\"2\"\n3> 4:b=<4>"},
        {"key,value\na, 1 ", "2:a=< 1 >"},
        {"key, value\na, 1 ", "2:a=<1>"},
        {"key,value,count\na,,5\nb,,\nc,NA,NA", "2:a+5 3:b=<> 4:c=<NA>"},
        {",key,value\n0,a,1", "2:a=<1>"},
        {"key,value\na,1\nkey,value\n\"key\",value", "2:a=<1> 4:key=<value>"},
        {"key,value,base64\na,'+49,KzQ5\nb,'+49,", "2:a=<+49> 3:b=<'+49>"},
        {"key,value,base64\na,'+50,KzQ5", "2:bad"},
        {"key,value\na,1,2\nb,\xff\nc,3", "2:bad 3:bad 4:c=<3>"},
        {"key,value\na,\"1", "2:bad"},
        {"key\tvalue\na\t\"1\nb\t2\"\n", "2:bad..."},
        {TITLES_19 "key,value\na,1", "21:a=<1>"},
        {TITLES_19 "t\nkey,value\na,1", "refused"},
        {"sku,price\nA1,1.10", "refused"},
    };
    CASES_RUN (cases, s_read);
}

Test (csv_reader, notices_backslash_escapes)
{
    static const case_t cases[] = {
        {"key\tvalue\na\t1\nb\tx\\ny", "...escapes in 3"},
        {"key|value\na|x\\\\Y", "...escapes in 2"},
        {"key\tvalue\na\t\\N", "...escapes in 2"},
        {"key\tvalue\na\tx\\\ny", "...escapes in 2"},
        {"key\tvalue\tttl\na\t\"x\"\t\\N", "...escapes in 2"},
        {"key\tvalue\tttl\na\tx\t\\N", "2:a=<x>"},
        {"key\tvalue\tnote\na\tx\ty\\n", "2:a=<x>"},
        {"key\tvalue\na\tC:\\new\nb\tC:\\New", "2:a=<C:\\new> 3:b=<C:\\New>"},
        {"key,value\na,x\\ny", "...escapes in 2"},
        {"key;value\na;\\N", "...escapes in 2"},
        {"key,value\na,x\\,\"y\"\nb,x\\ny", "...escapes in 2"},
        {"key,value\na,x\\ny\nb,\"1\"", "2:a=<x\\ny> 3:b=<1>"},
        {"\"key\",\"value\"\na,x\\ny", "2:a=<x\\ny>"},
        {"key, value\na, \"x\\ny\"", "2:a=<x\\ny>"},
        {"key,value\na,C:\\new\\York", "2:a=<C:\\new\\York>"},
        {"key,value,ttl\na,x,\\N", "2:a=<x>"},
    };
    CASES_RUN (cases, s_read);
}

Test (csv_reader, reads_a_files_own_columns)
{
    static const struct {
        entry_layout_t layout;
        const char *wanted;
    } cases[] = {
        {{.key = "sku", .value = "count"}, "2:A1=<1.10> 3:bad"},
        {{.key = "sku", .fields = true}, "2:A1.name=<Milk> A1.count=<1.10> 3:bad"},
        {{.key = "sku", .json = true, .prefix = "p:"},
         "2:p:A1=<{\"name\":\"Milk\",\"count\":\"1.10\"}> 3:bad"},
        {{.key = "id", .fields = true}, "refused"},
    };
    EACH_ROW (row, cases) {
        s_read_with ("sku,name,count\nA1,Milk,1.10\nA2,Tea\n", &row->layout);
        cases_expect ("products.csv", row->wanted);
    }
}
