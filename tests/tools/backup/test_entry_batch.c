/*  test_entry_batch.c - the writes into which an import puts the entries of one key. */
#include "tests/tools/cases.h"
#include "tools/backup/text/entry_batch.h"

constexpr uint64_t NOW_MS = 1'800'000'000'000;
constexpr uint64_t ROOM_BYTES = 4096;

/*  The key has a count of 10, and a field `f` with a count of 100. A semicolon ends a write. */
static void s_write_with (const char *members, size_t room_bytes)
{
    char line[256];
    snprintf (line, sizeof line, "{'key':'k',%s}", members);
    field_values_t field = {.name = bytes_text ("f"), .count = 100};
    get_reply_t got = {.count = 10, .fields = {.items = &field, .count = 1}};
    entries_t entries = {0};
    free (
        entries_parse (&entries, bytes_text (cases_json (line)), &(entry_layout_t){0}, 1, NOW_MS));
    entry_batch_plan (&entries, &got, NOW_MS);
    for (change_list_t write;
         (write = entry_batch_next (&entries, room_bytes, NOW_MS)).count > 0;) {
        for (const change_t *one = write.items; one < write.items + write.count; one++) {
            cases_note ("%.*s %.*s:%.*s", SHOWN (one->op), SHOWN (one->field), SHOWN (one->value));
            if (HAS (change, one, amount))
                cases_note ("%" PRId64, one->amount);
            if (HAS (change, one, ttl))
                cases_note (" for %" PRIu32, one->ttl);
            cases_note ("%s", one + 1 < write.items + write.count ? ", " : "; ");
        }
        free (write.items);
    }
    for (size_t i = 0; i < entries.count; i++)
        cases_note ("%s", entries.items[i].batch == ENTRY_SINGLE ? "single " : "");
    entries_clear (&entries);
}

static void s_write (const char *members)
{
    s_write_with (members, ROOM_BYTES);
}

Test (entry_batch, reaches_the_files_values_and_counts)
{
    static const case_t cases[] = {
        {"'value':'v','ttl':60", "put :v for 60;"},
        {"'count':3", "add :-7;"},
        {"'value':'v','count':3", "put :v, add :3;"},
        {"'fields':[{'field':'e','count':3},{'field':'f','count':3}]", "add e:3, add f:-97;"},
        {"'fields':[{'field':'f','count':1},{'field':'f','count':102}]", "add f:2;"},
        {"'siblings':['a','b'],'fields':{'f':'c'}", "put :a, put f:c; put :b;"},
        {"'count':9007199254740992", "add :9007199254740982;"},
        {"'count':9007199254740993", "single"},
        {"'count':-9007199254740992", "single"},
        {"'value':'v','expires':1700000000", "single"},
    };
    CASES_RUN (cases, s_write);
}

Test (entry_batch, a_full_write_leaves_the_rest_to_the_next)
{
    s_write_with ("'fields':{'a':'1','b':'2'}", 1);
    cases_expect ("no room", "put a:1; put b:2;");
}
