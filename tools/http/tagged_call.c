/*  tagged_call.c - see tagged_call.h. */
#include "tagged_call.h"

#include <stdlib.h>
#include <string.h>

#include "client/hot_key.h"
#include "client/many.h"
#include "messages/memory.h"
#include "seen.h"
#include "siblings.h"

void tagged_call_clear (tagged_call_t *item)
{
    cw_result_clear (&item->call.result);
    cw_result_clear (&item->found);
    input_clear (&item->input);
    cw_fields_clear (&item->fields);
    tag_clear (&item->tag);
    free (item->why);
}

/*  Whether the call is a write that has to read its context first. */
static bool s_is_over (const tagged_call_t *item)
{
    bool replaces = item->call.op == CW_PUT || item->call.op == CW_DELETE;
    for (size_t i = 0; i < item->with.changes_count && !replaces; i++)
        replaces = item->with.changes[i].op != CW_ADD;
    return !item->input.wrong && replaces && item->tag.kind != TAG_CONTEXT;
}

static void s_refuse (tagged_call_t *item, const char *why)
{
    item->call.status = CW_UNAVAILABLE;
    free (item->why);
    item->why = memory_string (why);
}

/*  Consumes the result of the read, and its reason. */
static void s_take_read (tagged_call_t *item, const cw_call_t *get, char *why, bool optional_fields)
{
    const prior_read_t read = {.purpose = prior_read_purpose (item->call.op, &item->with),
                               .optional_fields = optional_fields,
                               .over_damage = true};
    cw_result_clear (&item->found);
    item->found = get->result;
    item->verdict = prior_read_judge_reply (read, get->status, item->found.reply);
    item->call.options.context = item->found.context;
    item->call.status = get->status;
    free (item->why);
    item->why = why;
    item->changed = item->tag.kind == TAG_HASH && item->found.context.size &&
                    item->verdict != PRIOR_REFUSE &&
                    seen_hash (item->call.key, item->found.context) != item->tag.hash;
    if (item->verdict == PRIOR_REFUSE)
        s_refuse (item, PRIOR_READ_REFUSAL);
}

/*  Reads the values that the writes without a tag replace. If a read fails, its write is skipped. A
 *  delete of a key reads its fields too. A node of 0.3.0 refuses that, so `again` repeats those
 *  reads without fields. It also repeats a read with all fields, if its tag's hash has not
 *  matched. */
static void s_find (cw_client_t *client, tagged_call_t *items, size_t count, bool again)
{
    cw_call_t gets[TAGGED_CALL_COUNT];
    cw_call_options_t with[TAGGED_CALL_COUNT];
    tagged_call_t *readers[TAGGED_CALL_COUNT];
    size_t gets_count = 0;
    for (tagged_call_t *item = items; item < items + count; item++) {
        const cw_call_t *call = &item->call;
        bool hashed = item->tag.kind == TAG_HASH;
        bool whole = call->op == CW_DELETE && !item->with.field.size && !hashed;
        bool repeats = item->changed || item->verdict == PRIOR_AGAIN_WITHOUT_FIELDS;
        if (!s_is_over (item) || (again && !repeats))
            continue;
        gets[gets_count] =
            (cw_call_t){.op = CW_GET,
                        .key = call->key,
                        .options = {.r = call->options.r, .strict = call->options.strict}};
        with[gets_count] = (cw_call_options_t){.size = sizeof *with, .times = item->with.keep_ttl};
        if (again ? hashed : whole || (call->op == CW_WRITE && !hashed))
            with[gets_count].fields = &item->fields;
        else
            with[gets_count].field = item->with.field;
        readers[gets_count++] = item;
    }
    if (!gets_count)
        return;
    char *reasons[TAGGED_CALL_COUNT] = {0};
    many_run (client, gets, with, gets_count, reasons);
    for (size_t i = 0; i < gets_count; i++)
        s_take_read (readers[i], &gets[i], reasons[i],
                     !again && with[i].fields && readers[i]->call.op == CW_DELETE);
}

/*  Whether to run the call after the reads. */
static bool s_is_due (const tagged_call_t *item)
{
    if (item->input.wrong || item->changed)
        return false;
    return !s_is_over (item) || prior_read_allows_write (item->verdict);
}

static void s_carry_out (cw_client_t *client, tagged_call_t *items, size_t count)
{
    cw_call_t calls[TAGGED_CALL_COUNT];
    cw_call_options_t with[TAGGED_CALL_COUNT];
    size_t calls_count = 0;
    s_find (client, items, count, false);
    s_find (client, items, count, true);
    for (size_t i = 0; i < count; i++)
        if (s_is_due (&items[i])) {
            with[calls_count] = items[i].with;
            calls[calls_count++] = items[i].call;
        }
    if (!calls_count)
        return;
    char *reasons[TAGGED_CALL_COUNT] = {0};
    many_run (client, calls, with, calls_count, reasons);
    for (size_t i = 0, next = 0; i < count; i++)
        if (s_is_due (&items[i])) {
            free (items[i].why);
            items[i].why = reasons[next];
            items[i].call = calls[next++];
        }
}

void tagged_call_run (cw_client_t *client, tagged_call_t *items, size_t count)
{
    for (tagged_call_t *item = items; item < items + count; item++) {
        item->call.options.context = (cw_bytes_t){item->tag.context.data, item->tag.context.size};
        if (!item->input.wrong && item->tag.kind == TAG_CONTEXT && seen_lacks_shares (&item->call))
            item->changed =
                !seen_restore_shares (client, &item->call, &item->with, &item->tag.context);
    }
    s_carry_out (client, items, count);
    uint64_t deadline_ms = call_deadline_ms (client, 0);
    for (tagged_call_t *item = items; item < items + count; item++) {
        hot_key_t hot = {.deadline_ms = deadline_ms};
        while (s_is_over (item) && hot_key_retry (&hot, item->call.status, item->found.context))
            s_carry_out (client, item, 1);
        if (item->call.result.stale)
            s_refuse (item, EXCHANGE_STALE);
    }
}

/*  The digest for the tag, as in the answer to a GET or PUT. `shown` is NULL for a write. */
static uint64_t s_digest (const tagged_call_t *item, const json_t *shown)
{
    const cw_call_t *call = &item->call;
    if (!shown)
        return tag_digest (&call->value, call->op == CW_PUT, SIBLINGS_NONE);
    if (!item->with.fields && !item->with.times)
        return tag_digest (call->result.values, call->result.count, SIBLINGS_NONE);
    char *text = json_dumps (shown, JSON_COMPACT);
    uint64_t digest =
        tag_digest (&(cw_bytes_t){text, text ? strlen (text) : 0}, 1, SIBLINGS_FIELDS);
    free (text);
    return digest;
}

char *tagged_call_tag (cw_client_t *client, const tagged_call_t *item, const json_t *shown)
{
    const cw_call_t *call = &item->call;
    bytes_t context = shown || tag_holds (call->result.context.size)
                          ? bytes_view (call->result.context.data, call->result.context.size)
                          : seen_shorten (client, call, item->with.field);
    char *tag =
        seen_tag (call->key, (cw_bytes_t){context.data, context.size}, s_digest (item, shown));
    bytes_clear (&context);
    return tag;
}
