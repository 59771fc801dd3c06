/*  tagged_call.c - see tagged_call.h. */
#include "tagged_call.h"

#include <stdlib.h>
#include <string.h>

#include "client/many.h"
#include "client/short.h"
#include "core/bytes_map.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "seen.h"
#include "siblings_body.h"

/*  A tag has no room for more shares of counters than this, so a write need not read them. */
#define TAG_SHARES_COUNT (LIMIT_HTTP_TAG_BYTES / 12)

void tagged_call_clear (tagged_call_t *item)
{
    cw_result_clear (&item->call.result);
    bytes_clear (&item->replace.context);
    free (item->replace.names.items);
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
    return !item->input.refusal && replaces && item->tag.kind != TAG_CONTEXT &&
           !item->with.if_unchanged.data;
}

/*  The calls that go to the store together. */
typedef struct {
    cw_call_t calls[TAGGED_CALL_COUNT];
    size_t count, room_bytes, answer_bytes;
    size_t round; /* of its items */
} batch_t;

/*  Replies come in any order, and their sizes are not known before. So this follows each one. */
static void s_drop_surplus (void *argument)
{
    batch_t *batch = argument;
    size_t bytes = 0;
    for (cw_call_t *call = batch->calls; call < batch->calls + batch->count; call++)
        if (bytes < batch->room_bytes)
            bytes += call->result.reply.size;
        else if (call->op == CW_GET)
            cw_result_clear (&call->result);
}

/*  With REPLACE_READING, sends the reads of all writes that need a context. With REPLACE_HELD,
 *  sends those writes together with all other calls, so that the order of the request is kept. */
static void s_carry_out (cw_client_t *client, tagged_call_t *items, size_t count, batch_t *batch,
                         replace_phase_t phase)
{
    cw_call_t *calls = batch->calls;
    cw_call_options_t with[TAGGED_CALL_COUNT];
    replace_t *replaces[TAGGED_CALL_COUNT];
    tagged_call_t *chosen[TAGGED_CALL_COUNT];
    many_failure_t failures[TAGGED_CALL_COUNT] = {0};
    size_t due = 0;
    for (tagged_call_t *item = items; item < items + count; item++) {
        replace_t *replace = s_is_over (item) ? &item->replace : NULL;
        if (item->input.refusal || item->changed || item->round != batch->round ||
            phase != (replace ? replace->phase : REPLACE_HELD))
            continue;
        item->replace.holds = phase == REPLACE_READING;
        item->replace.hot.deadline_ms = call_deadline_ms (client, 0);
        calls[due] = item->call;
        with[due] = item->with;
        replaces[due] = replace;
        chosen[due++] = item;
    }
    batch->count = due;
    if (due > 0)
        many_run (client, calls, with, due,
                  (many_options_t){failures, replaces, batch->answer_bytes, s_drop_surplus, batch});
    for (size_t i = 0; i < due; i++) {
        free (chosen[i]->why);
        chosen[i]->why = failures[i].message;
        chosen[i]->reason = failures[i].reason;
        chosen[i]->call = calls[i];
        chosen[i]->changed =
            chosen[i]->replace.phase == REPLACE_UNMET || calls[i].status == CW_CHANGED;
    }
}

/*  Decided writes of one key would defeat each other, so each gets a round of its own. Returns the
 *  last round. */
static size_t s_assign_rounds (tagged_call_t *items, size_t count)
{
    size_t last = 0;
    bytes_map_t keys;
    bytes_map_init (&keys, count);
    for (tagged_call_t *item = items; item < items + count; item++) {
        bytes_t key = bytes_view (item->call.key.data, item->call.key.size);
        bool decides = s_is_over (item) && item->replace.method != REPLACE_MERGES;
        item->round = decides ? (*bytes_map_add (&keys, key, 0))++ : 0;
        last = MAX_OF (item->round, last);
    }
    bytes_map_clear (&keys);
    return last;
}

void tagged_call_run (cw_client_t *client, tagged_call_t *items, size_t count, size_t room_bytes,
                      size_t answer_bytes)
{
    for (tagged_call_t *item = items; item < items + count; item++) {
        item->call.options.context = (cw_bytes_t){item->tag.context.data, item->tag.context.size};
        if (!item->input.refusal && item->tag.kind == TAG_CONTEXT &&
            seen_lacks_shares (&item->call))
            item->changed =
                !seen_restore_shares (client, &item->call, &item->with, &item->tag.context);
        item->replace =
            (replace_t){.read.over_damage = true,
                        .condition = item->tag.kind == TAG_HASH ? REPLACE_SAME : REPLACE_ANY,
                        .method = tag_method (&item->tag, item->call.op),
                        .hash = item->tag.hash,
                        .hash_of = seen_hash,
                        .spare_shares = TAG_SHARES_COUNT};
        if (item->tag.kind == TAG_NONE)
            item->replace.names =
                short_changed_fields (item->with.changes, item->with.changes_count);
        replace_init (&item->replace, &item->call, &item->with);
    }
    batch_t batch = {.room_bytes = room_bytes, .answer_bytes = answer_bytes};
    for (size_t last = s_assign_rounds (items, count); batch.round <= last; batch.round++) {
        s_carry_out (client, items, count, &batch, REPLACE_READING);
        s_carry_out (client, items, count, &batch, REPLACE_HELD);
    }
    for (tagged_call_t *item = items; item < items + count; item++)
        if (item->call.result.stale) {
            item->call.status = CW_UNAVAILABLE;
            item->why = memory_string (EXCHANGE_STALE);
        }
}

/*  The digest for the tag, as in the answer to a GET or PUT. `shown` is NULL for a write. */
static uint64_t s_digest (const tagged_call_t *item, const json_t *shown)
{
    const cw_call_t *call = &item->call;
    if (!shown)
        return tag_digest (&call->value, call->op == CW_PUT, SIBLINGS_BODY_NONE);
    if (!item->with.fields && !item->with.times)
        return tag_digest (call->result.values, call->result.count, SIBLINGS_BODY_NONE);
    char *text = json_dumps (shown, JSON_COMPACT);
    uint64_t digest =
        tag_digest (&(cw_bytes_t){text, text ? strlen (text) : 0}, 1, SIBLINGS_BODY_FIELDS);
    free (text);
    return digest;
}

char *tagged_call_tag (cw_client_t *client, const tagged_call_t *item, const json_t *shown)
{
    cw_call_t call = item->call;
    bytes_t marked = {0};
    if (item->replace.narrow) {
        marked = seen_mark_no_shares (call.key, call.result.context);
        call.result.context = (cw_bytes_t){marked.data, marked.size};
    }
    bytes_t context = shown || tag_holds (call.result.context.size)
                          ? bytes_view (call.result.context.data, call.result.context.size)
                          : seen_shorten (client, &call, item->with.field);
    char *tag =
        seen_tag (call.key, (cw_bytes_t){context.data, context.size}, s_digest (item, shown));
    bytes_clear (&context);
    bytes_clear (&marked);
    return tag;
}
