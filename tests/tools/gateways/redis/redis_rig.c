/*  redis_rig.c - see redis_rig.h. */
#include "redis_rig.h"

#include "messages/memory.h"
#include "tools/common/redis_layout.h"
#include "tools/gateways/redis/jobs/resp_parser.h"
#include "tools/gateways/redis/lua/script.h"

constexpr uint64_t TIMEOUT_MS = 2'000;
#define MEMBER "\xffs"
#define SCORED "\xffz"

static sandbox_t s_sandbox; /* All scripts of a test share it, as those of a gateway do. */

static void s_give_value (value_list_t *values, const char *text, size_t size)
{
    *values = (value_list_t){.items = memory_new (1, sizeof (value_t)), .count = 1};
    values->items[0].bytes = bytes_copy (text, size);
}

static void s_give_item (get_reply_t *read, const char *word)
{
    size_t name = strcspn (word, "=+ "), count = strcspn (word, "+ ");
    field_values_t field = {.count = word[count] == '+' ? strtoll (word + count + 1, NULL, 10) : 0};
    if (word[name] == '=')
        s_give_value (&field.values, word + name + 1, count - name - 1);
    if (name == 0) {
        read->values = field.values;
        if (word[count] == '+')
            GIVE (get_reply, read, count, field.count);
        return;
    }
    char stored[32];
    bool member = *word == '#', marked = member || *word == '^';
    snprintf (stored, sizeof stored, "%s%.*s",
              member   ? MEMBER
              : marked ? SCORED
                       : "",
              (int) name - marked, word + marked);
    field.name = bytes_copy (stored, strlen (stored));
    if (member)
        s_give_value (&field.values, "", 0);
    read->fields.items = memory_grow (read->fields.items, read->fields.count, sizeof field);
    read->fields.items[read->fields.count++] = field;
}

get_reply_t redis_rig_read (const char *key)
{
    get_reply_t read = {.context = bytes_text ("context"), .tag = bytes_text ("tag")};
    if (*key != '<')
        GIVE (get_reply, &read, sums, true);
    key += *key == '<' ? 2 : 0;
    for (; *key; key += strcspn (key, " "), key += *key == ' ')
        if (*key == '@') {
            read.ttl_ms = strtoull (key + 1, NULL, 10);
            read.ends = RIG_NOW_MS + read.ttl_ms;
        } else if (*key == '*') {
            key_name_list_t prefixes = redis_layout_prefixes ();
            free (prefixes.items);
            read.omitted.count = 1 + prefixes.count;
            read.omitted.items = memory_new (read.omitted.count, sizeof (count_t));
            read.omitted.items[0].count = strtoll (key + 1, NULL, 10);
        } else if (*key == '!') {
            value_times_list_t *times = &read.fields.items[read.fields.count - 1].times;
            times->items = memory_new (times->count = 1, sizeof (value_times_t));
            times->items[0].ends = RIG_NOW_MS + strtoull (key + 1, NULL, 10);
        } else if (*key == '~') {
            read.times.items = memory_new (read.times.count = 1, sizeof (value_times_t));
            read.times.items[0].written = strtoull (key + 1, NULL, 10);
        } else
            s_give_item (&read, key);
    return read;
}

static void s_run (words_t words, key_copy_t *key)
{
    bool script = resp_is (words.items[0], "eval");
    action_t action = {.words = words.items, .count = words.count, .value_bytes = RIG_VALUE_BYTES};
    action.verb = script ? on_scripts : verb_find_for_data (words.items[0]);
    buffer_init (&action.reply.buffer, CASES_OUTCOME_BYTES);
    if (!action.verb || !verb_takes (action.verb, words.count))
        cases_note ("no such command ");
    else if (script)
        script_run (&s_sandbox, &action, words.items[1], action_key (&action, 0) ? key : NULL);
    else
        action_run (&action, key);
    for (size_t i = 0; i < action.reply.buffer.size; i++)
        if (action.reply.buffer.data[i] != '\r')
            cases_note ("%c",
                        action.reply.buffer.data[i] == '\n' ? ' ' : action.reply.buffer.data[i]);
    buffer_clear (&action.reply.buffer);
}

static void s_note_change (const change_t *change)
{
    bytes_t field = change->field;
    cases_note ("%.*s", SHOWN (change->op));
    if (bytes_begin (field, bytes_text (MEMBER)))
        cases_note (" #%.*s", (int) field.size - 2, (const char *) field.data + 2);
    else if (bytes_begin (field, bytes_text (SCORED)))
        cases_note (" ^%.*s", (int) field.size - 2, (const char *) field.data + 2);
    else if (field.size > 0)
        cases_note (" %.*s", SHOWN (field));
    if (change->value.size > 0)
        cases_note (" %.*s", SHOWN (change->value));
    if (HAS (change, change, amount))
        cases_note (" %" PRId64, change->amount);
    if (HAS (change, change, keep_ends))
        cases_note (" keeping %" PRIu64, change->keep_ends - RIG_NOW_MS);
    if (change->persist)
        cases_note (" persist");
    if (HAS (change, change, ttl))
        cases_note (" ttl %" PRIu32, change->ttl);
}

static void s_note_changes (const request_t *write)
{
    for (size_t i = 0; i < write->changes.count; i++) {
        cases_note ("%s", i > 0 ? ", " : "");
        s_note_change (&write->changes.items[i]);
    }
    if (HAS (request, write, ttl_ms))
        cases_note (" for %" PRIu64, write->ttl_ms);
    if (HAS (request, write, ends))
        cases_note (" until %" PRIu64, write->ends);
    cases_note ("%s%s", write->persist ? " persist" : "", write->keep_ttl ? " keep_ttl" : "");
}

char *redis_rig_show_changes (const request_t *write)
{
    s_note_changes (write);
    char *text = memory_string (cases_outcome ());
    cases_outcome ()[0] = '\0';
    return text;
}

static void s_note_write (key_copy_t *key)
{
    request_t write = {0};
    bool differs = key_copy_write (key, TIMEOUT_MS, &write);
    if (differs && !bytes_equal (write.op, bytes_text ("write")))
        cases_note ("%.*s", SHOWN (write.op));
    s_note_changes (&write);
    if (HAS (request, &write, if_unchanged))
        cases_note (" if %.*s", SHOWN (write.if_unchanged));
    else if (write.changes.count > 0 && !bytes_equal (write.context, key->read->context))
        cases_note (" without the context");
    codec_clear (&request_schema, &write);
}

void redis_rig_run (const redis_case_t *cases, size_t count, void (*adjust) (key_copy_t *key))
{
    for (const redis_case_t *row = cases; row < cases + count; row++) {
        char lines[1024], label[sizeof lines + 128];
        snprintf (lines, sizeof lines, "%s\n", row->commands);
        snprintf (label, sizeof label, "%s` on `%s", row->commands, row->key);
        get_reply_t read = redis_rig_read (row->key);
        key_copy_t key;
        key_copy_init (&key, &read, (key_details_t){0}, RIG_NOW_MS);
        resp_parser_t parser;
        resp_parser_init (&parser);
        for (size_t at = 0; lines[at] && !parser.error;) {
            words_t words;
            at += resp_parser_feed (&parser, bytes_text (lines + at), &words);
            if (words.count > 0)
                s_run (words, &key);
            key_copy_keep (&key, words.items, 0);
        }
        cases_expect (label, row->replies);
        if (adjust)
            adjust (&key);
        s_note_write (&key);
        cases_expect (label, row->write);
        resp_parser_clear (&parser);
        key_copy_clear (&key);
        codec_clear (&get_reply_schema, &read);
    }
    sandbox_clear (&s_sandbox);
}
