/*  test_text_export.c - a key as a line of JSON and as rows of CSV (import-export.md). */
#include "core/key/counter_share.h"
#include "tests/tools/cases.h"
#include "tools/backup/text/text_export.h"

constexpr uint64_t NOW_MS = 1'800'000'000'000;
constexpr uint64_t LATER_MS = 1'896'091'200'000;
#define LATER "2030-01-31T12:00:00...Z"
#define HEADER "key,value,base64,field,count,expires,key_base64,field_base64,key_expires\r\n"

typedef struct {
    const char *field, *value; /* no value: a count of -7 */
    uint64_t ends_ms;
} version_t;

/*  The versions are concurrent, and end at one without a field. */
static void s_export (const version_t *versions, bool csv, bool raw)
{
    object_t states[3] = {0};
    size_t count = 0;
    for (; count < 2 && versions[count].field; count++) {
        const version_t *one = &versions[count];
        dot_t dot = {.actor = count + 1, .counter = 1};
        context_t unseen = {0}, reply = {0};
        write_t put = {.context = &unseen,
                       .dot = dot,
                       .field = bytes_text (one->field),
                       .value = bytes_text (one->value ? one->value : ""),
                       .ends = one->ends_ms};
        addition_t add = {.dot = dot, .field = put.field, .amount = -7};
        if (one->value)
            object_mint (&states[count], &put, &states[count + 1], &reply);
        else
            counter_share_add (&states[count], &add, &states[count + 1]);
        context_clear (&reply);
    }
    FILE *file = cases_file (bytes_text (""));
    text_export_t export;
    text_export_begin (&export, file, csv, raw);
    text_export_add (&export, bytes_text ("k"), &states[count], NOW_MS);
    cases_take_file (file);
    for (; count > 0; count--)
        object_clear (&states[count]);
}

Test (text_export, writes_json_lines)
{
    static const struct {
        version_t versions[2];
        const char *wanted;
    } cases[] = {
        {{{"", "milk", 0}}, "{'key':'k','value':'milk'}\n"},
        {{{"", "\xff\xd8", 0}}, "{'key':'k','base64':'/9g='}\n"},
        {{{"", NULL, 0}}, "{'key':'k','count':-7}\n"},
        {{{"", "v", LATER_MS}}, "{'key':'k','value':'v','expires':'" LATER "'}\n"},
        {{{"", "v", NOW_MS}}, ""},
        {{{"", "a", 0}, {"", "b", 0}}, "{'key':'k','siblings':[{'value':'a'},{'value':'b'}]}\n"},
        {{{"f", "2", 0}, {"g", NULL, 0}},
         "{'key':'k','fields':[{'field':'f','value':'2'},{'field':'g','count':-7}]}\n"},
        {{{"", "v", LATER_MS}, {"f", "2", 0}},
         "...'fields':[{'field':'f','value':'2','ttl':0}]}\n"},
    };
    EACH_ROW (row, cases) {
        s_export (row->versions, false, false);
        cases_expect ("a key", cases_json (row->wanted));
    }
}

Test (text_export, writes_cells_that_no_spreadsheet_runs)
{
    static const struct {
        version_t versions[2];
        bool raw;
        const char *wanted;
    } cases[] = {
        {{{"", "a,\"b\"", 0}}, false, HEADER "\"k\",\"a,\"\"b\"\"\",,,,,,,\r\n"},
        {{{"", "+49 30 1234", 0}}, false, HEADER "\"k\",\"'+49 30 1234\",\"KzQ5IDMwIDEyMzQ=\",..."},
        {{{"", "=1", 0}}, false, HEADER "\"k\",\"'=1\",\"PTE=\",,,,,,\r\n"},
        {{{"", "@1", 0}}, false, HEADER "\"k\",\"'@1\",\"QDE=\",,,,,,\r\n"},
        {{{"", "-5", 0}}, false, HEADER "\"k\",\"-5\",,,,,,,\r\n"},
        {{{"", "=1", 0}}, true, HEADER "\"k\",\"=1\",,,,,,,\r\n"},
        {{{"f", "2", 0}, {"f", NULL, 0}},
         false,
         HEADER "\"k\",\"2\",,\"f\",,,,,\r\n\"k\",,,\"f\",...-7...,,,,\r\n"},
    };
    EACH_ROW (row, cases) {
        s_export (row->versions, true, row->raw);
        cases_expect (row->versions[0].value, row->wanted);
    }
}
