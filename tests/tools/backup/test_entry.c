/*  test_entry.c - the members of a line of JSON, as docs/develop/import-export.md defines them. */
#include "tests/tools/cases.h"
#include "tools/backup/text/entry.h"

static void s_note_end (const char *of, entry_expiry_t end)
{
    if (end.expires_ms > 0)
        cases_note ("%suntil %" PRIu64 " ", of, end.expires_ms);
    if (end.ttl_s > 0)
        cases_note ("%sfor %" PRIu32 " ", of, end.ttl_s);
}

static void s_parse_with (const char *line, const entry_layout_t *layout)
{
    entries_t entries = {0};
    char *error =
        entries_parse (&entries, bytes_text (cases_json (line)), layout, 1, 1800000000000);
    for (size_t i = 0; !error && i < entries.count; i++) {
        const entry_t *entry = &entries.items[i];
        cases_note ("%.*s%s%.*s", SHOWN (entry->key), entry->field.size ? "." : "",
                    SHOWN (entry->field));
        if (entry->is_count)
            cases_note ("+%" PRId64 " ", entry->count);
        else
            cases_note ("=%.*s ", SHOWN (entry->value));
        s_note_end ("", entry->expiry);
        s_note_end ("key ", entry->key_expiry);
    }
    cases_note ("%s", error ? "bad" : "");
    free (error);
    entries_clear (&entries);
}

static void s_parse (const char *line)
{
    s_parse_with (line, &(entry_layout_t){0});
}

Test (entry, reads_values_and_counts)
{
    static const case_t cases[] = {
        {"{'key':'k','value':'a\\u00e9'}", "k=aé"},
        {"{'key':'k','value':{'a': [1.10, 1e400]}}", "k={\"a\":[1.10,1e400]}"},
        {"{'key_base64':'aw==','field_base64':'Zg==','base64':'/w=='}", "k.f=\xff"},
        {"{'key':'k','value':{'base64':'dg=='}}", "k=v"},
        {"{'key':'k','value':'v','base64':'dg==','field':null}", "k=v"},
        {"{'key':'k','value':'w','base64':'dg=='}", "bad"},
        {"{'key':'k','base64':'d!=='}", "bad"},
        {"{'key':'k','count':-9223372036854775807}", "k+-9223372036854775807"},
        {"{'key':'k','count':9223372036854775808}", "bad"},
        {"{'key':'k','count':1.5}", "bad"},
        {"{'key':'k','siblings':['a',{'value':'b'}]}", "k=a k=b"},
        {"{'key':'k','fields':[{'field':'a','value':'2'},{'field':'b','count':7}]}", "k.a=2 k.b+7"},
        {"{'key':'k','fields':{'a':'2'}}", "k.a=2"},
        {"{'key':'k','value':'v','colour':'red'}", "bad"},
        {"{'key':'','value':'v'}", "bad"},
        {"{'value':'v'}", "bad"},
        {"{'key':'k'}", "bad"},
    };
    CASES_RUN (cases, s_parse);
}

Test (entry, reads_expiry_times)
{
    static const case_t cases[] = {
        {"{'key':'k','value':'v','ttl':1800}", "k=v for 1800"},
        {"{'key':{'$oid':'65a1'},'value':'v','ttl':{'$numberDouble':'60.0'}}", "65a1=v for 60"},
        {"{'key':{'$numberInt':'7'},'count':{'$numberLong':'2'}}", "7+2"},
        {"{'key':'k','value':'v','ttl':0}", "k=v"},
        {"{'key':'k','value':'v','ttl':-1}", "k=v"},
        {"{'key':'k','value':'v','ttl':-2}", "bad"},
        {"{'key':'k','value':'v','expires':'2030-01-31T12:00:00Z'}", "k=v until 1896091200000"},
        {"{'key':'k','value':'v','expires':1896091200}", "k=v until 1896091200000"},
        {"{'key':'k','value':'v','expires':'2030-01-31T12:00:00'}", "bad"},
        {"{'key':'k','value':'v','expires':'NULL','ttl':5}", "k=v for 5"},
        {"{'key':'k','count':1,'key_ttl':60}", "k+1 key for 60"},
        {"{'key':'k','count':1,'key_expires':1896091200}", "k+1 key until 1896091200000"},
        {"{'key':'k','ttl':9,'siblings':['a',{'value':'b','ttl':5}]}", "k=a for 9 k=b for 5"},
        {"{'key':'k','ttl':9,'fields':[{'field':'a','value':'1','ttl':0}]}", "k.a=1"},
    };
    CASES_RUN (cases, s_parse);
}

Test (entry, reads_the_ids_of_mongodb)
{
    static const case_t cases[] = {
        {"{'key':{'$numberDouble':'8.0'},'value':'v'}", "8=v"},
        {"{'key':-1.234567E+06,'value':'v'}", "-1234567=v"},
        {"{'key':{'$binary':{'base64':'AAECAwQFRgeICQoLDA0O/w==','subType':'04'}},'value':'v'}",
         "00010203-0405-4607-8809-0a0b0c0d0eff=v"},
        {"{'key':{'$binary':{'base64':'AAECAwQFRgeICQoLDA0O/w==','subType':'03'}},'value':'v'}",
         "bad"},
        {"{'key':{'$binary':{'base64':'AAEC','subType':'04'}},'value':'v'}", "bad"},
        {"{'key':{'$binary':{'subType':'04'}},'value':'v'}", "bad"},
        {"{'key':8.5,'value':'v'}", "bad"},
        {"{'key':8.0000000000000000001,'value':'v'}", "bad"},
        {"{'key':1e21,'value':'v'}", "bad"},
        {"{'key':[8],'value':'v'}", "bad"},
    };
    CASES_RUN (cases, s_parse);
}

Test (entry, reads_a_files_own_members)
{
    static const struct {
        entry_layout_t layout;
        const char *wanted;
    } cases[] = {
        {{.key = "id", .value = "ttl"}, "7=1.10"},
        {{.key = "id", .fields = true, .prefix = "p:"}, "p:7.ttl=1.10"},
        {{.key = "id", .json = true}, "7={\"ttl\":1.10,\"note\":null}"},
        {{.key = "id", .value = "price"}, "bad"},
    };
    EACH_ROW (row, cases) {
        s_parse_with ("{'id':7,'ttl':1.10,'note':null}", &row->layout);
        cases_expect ("a product", row->wanted);
    }
}

Test (entry, ends_a_key_by_a_chosen_member)
{
    static const entry_layout_t time = {.value = "v", .expiry = "end"},
                                ttl = {.fields = true, .expiry = "end", .expiry_is_ttl = true},
                                plain = {.expiry = "ttl"},
                                dynamodb = {.value = "v", .expiry = "end", .dynamodb = true};
    static const struct {
        const entry_layout_t *layout;
        const char *line, *wanted;
    } cases[] = {
        {&time, "{'key':'k','v':1,'end':1896091200}", "k=1 key until 1896091200000"},
        {&time, "{'key':'k','v':1,'End':'2030-01-31T12:00:00Z'}", "k=1 key until 1896091200000"},
        {&time, "{'key':'k','v':1,'end':'1970-01-01T00:00:00Z'}", "bad"},
        {&time, "{'key':'k','v':1,'end':null}", "k=1"},
        {&time, "{'key':'k','v':1,'end':''}", "k=1"},
        {&time, "{'key':'k','v':1,'end':'NA'}", "k=1"},
        {&time, "{'key':'k','v':1}", "k=1"},
        {&time, "{'key':'k','v':1,'end':3600}", "bad"},
        {&time, "{'key':'k','v':1,'end':1896091200000}", "k=1 key until 1896091200000"},
        {&time, "{'key':'k','v':1,'end':'NULL'}", "k=1"},
        {&time, "{'key':'k','v':1,'end':null,'end':1896091200}", "bad"},
        {&ttl, "{'key':'k','v':1,'end':'60'}", "k.v=1 key for 60 k.end=60 key for 60"},
        {&ttl, "{'key':'k','end':-1}", "k.end=-1"},
        {&ttl, "{'key':'k','end':-2}", "bad"},
        {&dynamodb, "{'key':'k','v':1,'end':1896091200}", "k=1 key until 1896091200000"},
        {&dynamodb, "{'key':'k','v':1,'end':1642320000}", "k=1 key until 1642320000000"},
        {&dynamodb, "{'key':'k','v':1,'end':1642319999}", "k=1"},
        {&dynamodb, "{'key':'k','v':1,'end':1799999999000}", "k=1"},
        {&dynamodb, "{'key':'k','v':1,'end':'1799999999'}", "k=1"},
        {&dynamodb, "{'key':'k','v':1,'End':1799999999}", "k=1"},
        {&dynamodb, "{'key':'k','v':1,'end':0}", "k=1"},
        {&plain, "{'key':'k','count':1,'ttl':1896091200}", "k+1 key until 1896091200000"},
        {&plain, "{'key':'k','count':1,'ttl':1896091200,'key_ttl':5}", "bad"},
    };
    EACH_ROW (row, cases) {
        s_parse_with (row->line, row->layout);
        cases_expect (row->line, row->wanted);
    }
}

Test (entry, expires_with_its_value_or_its_key)
{
    const entry_t own = {.expiry.expires_ms = 9000}, by_key = {.key_expiry.expires_ms = 9000};
    cr_expect (!entry_has_expired (&own, 8000) && entry_has_expired (&own, 9000));
    cr_expect (!entry_has_expired (&by_key, 8000) && entry_has_expired (&by_key, 9000));
    cr_expect (entry_ttl_s (&own, 4000) == 5 && entry_ttl_s (&own, 8999) == 1);
}
