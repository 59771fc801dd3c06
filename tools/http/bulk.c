/*  bulk.c - POST /keys: many gets, puts and deletes in one request, answered in order.
 *
 *  The calls go to the store in slices, which bounds a request's memory. Like a PUT, a write
 *  without a tag replaces the current values, so each slice first reads the keys of such writes.
 */
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "client/many.h"
#include "gateway.h"
#include "messages/memory.h"
#include "seen.h"
#include "siblings.h"

#define BULK_SLICE_COUNT 64u

typedef struct {
    cw_call_t call;
    cw_result_t found; /* the values that a write without a tag replaces */
    cw_call_options_t with;
    cw_fields_t fields; /* of the last read with all fields */
    input_t input;      /* if it is refused, the call is not run */
    tag_t tag;
    bool changed; /* the tag has a hash, and the read shows another context */
    char *why;    /* of the last request, if it failed; owned */
} item_t;

/* ---- the calls ---- */

static cw_bytes_t s_member (const item_t *item, const char *name)
{
    bytes_t run = input_bytes (&item->input, name);
    return (cw_bytes_t){run.data, run.size};
}

static void s_read_item (item_t *item, json_t *json, const cw_options_t *options)
{
    input_t *input = &item->input;
    input_take_call (input, json);
    bool fields = input_number (input, "fields", 0);
    const char *tag = input_text (input, "etag");
    if (!input_has (input, "key"))
        input_refuse (input, "the call has no key");
    if (input->on == ON_CALL_PUT && !input_has (input, "value") && !input_has (input, "field"))
        input_refuse (input, "the put has no value");
    if (fields && input_has (input, "field"))
        input_refuse (input, "field and fields cannot be used together");
    if (tag && (strlen (tag) != s_member (item, "etag").size || tag_read (&item->tag, tag) ||
                item->tag.kind == TAG_ANY))
        input_refuse (input, "etag must come from a response for this key, with its quotes");
    item->call = (cw_call_t){.op = input->on == ON_CALL_GET   ? CW_GET
                                   : input->on == ON_CALL_PUT ? CW_PUT
                                                              : CW_DELETE,
                             .key = s_member (item, "key"),
                             .value = s_member (item, "value"),
                             .options = *options};
    item->call.options.context = (cw_bytes_t){item->tag.context.data, item->tag.context.size};
    item->with = (cw_call_options_t){.size = sizeof item->with,
                                     .ttl = (uint32_t) input_number (input, "ttl", 0),
                                     .field = s_member (item, "field"),
                                     .fields = fields ? &item->fields : NULL};
}

static void s_clear_item (item_t *item)
{
    cw_result_clear (&item->call.result);
    cw_result_clear (&item->found);
    input_clear (&item->input);
    cw_fields_clear (&item->fields);
    tag_clear (&item->tag);
    free (item->why);
}

/* ---- a slice ---- */

/*  Whether the call is a write that has to read its context first. */
static bool s_is_over (const item_t *item)
{
    return !item->input.wrong && item->call.op != CW_GET && item->tag.kind != TAG_CONTEXT;
}

/*  Reads the values that the writes without a tag replace. If a read fails, its write is skipped. A
 *  delete of a key reads its fields too. A node of 0.3.0 refuses that, so `again` repeats those
 *  reads without fields. It also repeats a read with all fields, if its tag's hash has not
 *  matched. */
static void s_find (cw_client_t *client, item_t *items, size_t count, bool again)
{
    cw_call_t gets[BULK_SLICE_COUNT];
    cw_call_options_t with[BULK_SLICE_COUNT];
    item_t *readers[BULK_SLICE_COUNT];
    size_t gets_count = 0;
    for (item_t *item = items; item < items + count; item++) {
        const cw_call_t *call = &item->call;
        bool hashed = item->tag.kind == TAG_HASH;
        bool whole = call->op == CW_DELETE && !item->with.field.size && !hashed;
        bool repeats = item->changed || (whole && call->status == CW_BAD_REQUEST);
        if (!s_is_over (item) || (again && !repeats))
            continue;
        gets[gets_count] =
            (cw_call_t){.op = CW_GET,
                        .key = call->key,
                        .options = {.r = call->options.r, .strict = call->options.strict}};
        with[gets_count] = (cw_call_options_t){.size = sizeof *with};
        if (again ? hashed : whole)
            with[gets_count].fields = &item->fields;
        else
            with[gets_count].field = item->with.field;
        readers[gets_count++] = item;
    }
    if (!gets_count)
        return;
    char *reasons[BULK_SLICE_COUNT] = {0};
    many_run (client, gets, with, gets_count, reasons);
    for (size_t i = 0; i < gets_count; i++) {
        item_t *item = readers[i];
        cw_result_clear (&item->found);
        item->found = gets[i].result;
        item->call.options.context = item->found.context;
        item->call.status = gets[i].status;
        free (item->why);
        item->why = reasons[i];
        item->changed = item->tag.kind == TAG_HASH && item->found.context.size &&
                        tag_hash (item->found.context) != item->tag.hash;
    }
}

/*  Whether to run the call after the reads. A write replaces a damaged key. A missing key needs no
 *  delete. */
static bool s_is_due (const item_t *item)
{
    cw_status_t status = item->call.status;
    if (item->input.wrong || item->changed)
        return false;
    return !s_is_over (item) || status == CW_OK || status == CW_INTERNAL ||
           (status == CW_NOT_FOUND && item->call.op == CW_PUT);
}

static void s_carry_out (cw_client_t *client, item_t *items, size_t count)
{
    cw_call_t calls[BULK_SLICE_COUNT];
    cw_call_options_t with[BULK_SLICE_COUNT];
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
    char *reasons[BULK_SLICE_COUNT] = {0};
    many_run (client, calls, with, calls_count, reasons);
    for (size_t i = 0, next = 0; i < count; i++)
        if (s_is_due (&items[i])) {
            free (items[i].why);
            items[i].why = reasons[next];
            items[i].call = calls[next++];
        }
}

/* ---- the results ---- */

static json_t *s_refusal (const char *status, const char *sentence)
{
    return json_pack ("{s:s,s:s}", "status", status, "message", sentence);
}

/*  The digest for the tag, as in the answer to a GET or PUT. `shown` is NULL for a put. */
static uint64_t s_digest (const item_t *item, const json_t *shown)
{
    const cw_call_t *call = &item->call;
    if (!shown)
        return tag_digest (&call->value, 1, SIBLINGS_NONE);
    if (!item->with.fields)
        return tag_digest (call->result.values, call->result.count, SIBLINGS_NONE);
    char *text = json_dumps (shown, JSON_COMPACT);
    uint64_t digest =
        tag_digest (&(cw_bytes_t){text, text ? strlen (text) : 0}, 1, SIBLINGS_FIELDS);
    free (text);
    return digest;
}

static json_t *s_describe (const item_t *item, cw_client_t *client)
{
    const cw_call_t *call = &item->call;
    const cw_result_t *result = &call->result;
    if (item->input.wrong)
        return s_refusal ("bad_request", item->input.wrong);
    if (item->changed)
        return s_refusal ("precondition_failed", TAG_CHANGED);
    if (call->status != CW_OK) {
        char *sentence = exchange_explain (call->status, item->why ? item->why : "");
        json_t *refusal = s_refusal (cw_status_name (call->status), sentence);
        free (sentence);
        return refusal;
    }
    json_t *answer = json_pack ("{s:s}", "status", "ok");
    if (call->op == CW_DELETE)
        return answer;
    json_t *shown = call->op == CW_GET ? siblings_json (result) : NULL;
    bytes_t context = shown || tag_holds (result->context.size)
                          ? bytes_view (result->context.data, result->context.size)
                          : seen_shorten (client, call, item->with.field);
    char *tag = tag_make ((cw_bytes_t){context.data, context.size}, s_digest (item, shown));
    bytes_clear (&context);
    json_object_set_new (answer, "etag", json_string (tag));
    free (tag);
    if (shown)
        json_object_update_new (answer, shown);
    return answer;
}

/*  Runs a slice of calls from `first`, and appends the results. Returns the size of their
 *  values. */
static size_t s_do_slice (exchange_t *self, cw_client_t *client, const json_t *calls, size_t first,
                          json_t *answers)
{
    item_t items[BULK_SLICE_COUNT] = {0};
    size_t count = json_array_size (calls) - first, bytes = 0;
    if (count > BULK_SLICE_COUNT)
        count = BULK_SLICE_COUNT;
    for (size_t i = 0; i < count; i++)
        s_read_item (&items[i], json_array_get (calls, first + i), &self->order.call.options);
    s_carry_out (client, items, count);
    for (size_t i = 0; i < count; i++) {
        bytes += items[i].call.result.reply.size;
        json_array_append_new (answers, s_describe (&items[i], client));
        s_clear_item (&items[i]);
    }
    return bytes;
}

static void s_run (task_t *task, cw_client_t *client)
{
    exchange_t *self = (exchange_t *) task;
    json_error_t error;
    json_t *calls = json_loadb ((const char *) self->body.data, self->body.size,
                                JSON_ALLOW_NUL | JSON_REJECT_DUPLICATES, &error);
    size_t count = json_array_size (calls), bytes = 0;
    buffer_clear (&self->body);
    if (!json_is_array (calls) || !count || count > LIMIT_HTTP_BULK_COUNT) {
        self->order.call.status = CW_BAD_REQUEST;
        snprintf (self->order.why, sizeof self->order.why,
                  "the body must be a JSON array of 1 to %u calls%s%s", LIMIT_HTTP_BULK_COUNT,
                  calls ? "" : "; it is not valid: ", calls ? "" : error.text);
        json_decref (calls);
        return;
    }
    json_t *answers = json_array ();
    for (size_t i = 0; i < count; i = json_array_size (answers))
        if (bytes < LIMIT_HTTP_BULK_BYTES)
            bytes += s_do_slice (self, client, calls, i, answers);
        else
            json_array_append_new (
                answers, s_refusal ("too_large", "the response is full, so this call was not run; "
                                                 "send it again in a smaller batch"));
    json_decref (calls);
    self->order.call.status = CW_OK;
    exchange_write_json (self, answers);
}

void bulk_begin (exchange_t *self)
{
    const char *type = exchange_header (self, MHD_HTTP_HEADER_CONTENT_TYPE);
    if (!type || strncasecmp (type, "application/json", 16)) {
        exchange_refuse (self, MHD_HTTP_UNSUPPORTED_MEDIA_TYPE, "bad_request",
                         "send the calls as JSON, with the header Content-Type: application/json");
        return;
    }
    exchange_fill_order (self);
    self->order.task = (task_t){.run = s_run, .done = exchange_show_text};
    workers_submit (self->gateway->slow_workers, &self->order.task);
}
