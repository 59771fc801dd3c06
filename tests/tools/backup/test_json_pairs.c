/*  test_json_pairs.c - which JSON objects are read as keys and values, and as which records. */
#include "tests/tools/cases.h"
#include "tools/backup/text/json_pairs.h"
#include "tools/common/json_text.h"

Test (json_pairs, makes_a_record_of_each_member)
{
    static const struct {
        const char *text;
        entry_layout_t layout;
        const char *wanted;
    } cases[] = {
        {"{'a':'x','b':{'c':1}}", {0}, "{'key':'a','value':'x'} {'key':'b','value':{'c':1}}"},
        {"{'a':{'c':1},'b':{}}", {.fields = true}, "{'key':'a','c':1} {'key':'b'}"},
        {"{'a':[1]}", {0}, "{'key':'a','value':[1]}"},
        {"{'a':[{}],'b':[{}]}", {0}, "{'key':'a','value':[{}]} {'key':'b','value':[{}]}"},
        {"{'items':[{}],'total':1}", {0}, ""},
        {"{'key':'a','b':1}", {0}, ""},
        {"{'a':1,'value':1}", {0}, ""},
        {"{'a':1}", {.key = "a"}, ""},
        {"{'a':1}", {.json = true}, ""},
        {"{'a':1", {0}, ""},
        {"['a']", {0}, ""},
    };
    buffer_t record;
    buffer_init (&record, 1024);
    EACH_ROW (row, cases) {
        bytes_t text = bytes_text (cases_json (row->text));
        if (json_pairs_fit (text, &row->layout))
            for (json_text_items_t at = json_text_items (text); json_text_next (&at);) {
                json_pairs_record (&record, at.name, at.value, &row->layout);
                cases_note ("%.*s ", SHOWN (record));
            }
        cases_expect (row->text, cases_json (row->wanted));
    }
    buffer_clear (&record);
}
