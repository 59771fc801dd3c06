/*  bulk.c - POST /keys: many gets, puts and deletes in one request, answered in order.
 *
 *  The calls go to the store in slices, which bounds a request's memory. Like a PUT, a write
 *  without a tag replaces the current values, so each slice first reads the keys of such writes.
 */
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "gateway.h"
#include "messages/memory.h"
#include "siblings.h"

#define BULK_SLICE_COUNT 64u

typedef struct {
    cw_call_t call;
    cw_result_t found; /* the values that a write without a tag replaces */
    cw_call_options_t with;
    cw_fields_t fields; /* of the last read with all fields */
    bytes_t key, value, field;
    tag_t tag;
    const char *wrong; /* why the call is invalid, or NULL */
} item_t;

/* ---- the calls ---- */

/*  Reads a string, or an object with the member `base64`. Returns NULL, or an error. */
static const char *s_read_bytes (const json_t *json, bytes_t *run)
{
    const json_t *coded = json_object_get (json, "base64");
    const json_t *text = coded ? coded : json;
    if (!json_is_string (text))
        return "a key, a field or a value must be a string, or {\"base64\": \"...\"}";
    *run = bytes_copy (json_string_value (text), json_string_length (text));
    if (coded && run->size &&
        sodium_base642bin (run->data, run->size, json_string_value (text), run->size, NULL,
                           &run->size, NULL, sodium_base64_VARIANT_ORIGINAL))
        return "invalid base64";
    return NULL;
}

static const char *s_read_tag (const json_t *json, tag_t *tag)
{
    if (!json || json_is_null (json))
        return NULL;
    const char *text = json_string_value (json);
    bool good = text && !tag_read (tag, text) && tag->kind == TAG_CONTEXT;
    return good ? NULL : "etag must come from a response for this key, with its quotes";
}

/*  A member of a call; NULL where it is absent or null. */
static const json_t *s_member (const json_t *json, const char *name)
{
    const json_t *member = json_object_get (json, name);
    return json_is_null (member) ? NULL : member;
}

/*  The members `field`, `fields` and `ttl`. */
static const char *s_read_more (const json_t *json, item_t *item)
{
    const json_t *field = s_member (json, "field"), *fields = s_member (json, "fields");
    const json_t *ttl = s_member (json, "ttl");
    json_int_t seconds = json_integer_value (ttl);
    if (ttl && (item->call.op != CW_PUT || seconds < 1 || seconds > LIMIT_TTL_S))
        return "ttl is only for a put, and must be 1 to 315360000 seconds";
    if (fields && !json_is_false (fields) &&
        (!json_is_true (fields) || item->call.op != CW_GET || field))
        return "`fields` must be true or false, and is only for a get without `field`";
    const char *wrong = field ? s_read_bytes (field, &item->field) : NULL;
    if (field && !wrong && (!item->field.size || item->field.size > LIMIT_FIELD_BYTES))
        wrong = "a field's name must have 1 to 255 bytes";
    item->with = (cw_call_options_t){.size = sizeof item->with,
                                     .ttl = (uint32_t) seconds,
                                     .field = {item->field.data, item->field.size},
                                     .fields = json_is_true (fields) ? &item->fields : NULL};
    return wrong;
}

static const char *s_read_item (const json_t *json, item_t *item)
{
    static const char *const ops[] = {[CW_GET] = "get", [CW_PUT] = "put", [CW_DELETE] = "delete"};
    const char *op = json_string_value (json_object_get (json, "op"));
    unsigned found = 0;
    while (found <= CW_DELETE && (!op || strcmp (op, ops[found])))
        found++;
    if (found > CW_DELETE)
        return "a call must be an object whose op is get, put or delete";
    item->call.op = (cw_op_t) found;
    const char *wrong = s_read_bytes (json_object_get (json, "key"), &item->key);
    if (!wrong)
        wrong = s_read_more (json, item);
    if (!wrong && item->call.op == CW_PUT && (!item->field.size || s_member (json, "value")))
        wrong = s_read_bytes (json_object_get (json, "value"), &item->value);
    if (!wrong && item->call.op != CW_GET)
        wrong = s_read_tag (json_object_get (json, "etag"), &item->tag);
    if (!wrong && (!item->key.size || item->key.size > LIMIT_KEY_BYTES))
        wrong = "a key must have 1 to 1024 bytes";
    return wrong;
}

static void s_clear_item (item_t *item)
{
    cw_result_clear (&item->call.result);
    cw_result_clear (&item->found);
    bytes_clear (&item->key);
    bytes_clear (&item->value);
    bytes_clear (&item->field);
    cw_fields_clear (&item->fields);
    tag_clear (&item->tag);
}

/* ---- a slice ---- */

static bool s_is_over (const item_t *item)
{
    return !item->wrong && item->call.op != CW_GET && item->tag.kind == TAG_NONE;
}

/*  Reads the values that the writes without a tag replace. If a read fails, its write is skipped. A
 *  delete of a key reads its fields too. A node of 0.3.0 refuses that, so `again` repeats those
 *  reads without fields. */
static void s_find (cw_client_t *client, item_t *items, size_t count, bool again)
{
    cw_call_t gets[BULK_SLICE_COUNT];
    cw_call_options_t with[BULK_SLICE_COUNT];
    item_t *readers[BULK_SLICE_COUNT];
    size_t gets_count = 0;
    for (item_t *item = items; item < items + count; item++) {
        const cw_call_t *call = &item->call;
        bool whole = call->op == CW_DELETE && !item->field.size;
        if (!s_is_over (item) || (again && !(whole && call->status == CW_BAD_REQUEST)))
            continue;
        gets[gets_count] =
            (cw_call_t){.op = CW_GET,
                        .key = call->key,
                        .options = {.r = call->options.r, .strict = call->options.strict}};
        with[gets_count] = (cw_call_options_t){.size = sizeof *with,
                                               .field = item->with.field,
                                               .fields = whole && !again ? &item->fields : NULL};
        readers[gets_count++] = item;
    }
    if (!gets_count)
        return;
    cw_many_with (client, gets, with, gets_count);
    for (size_t i = 0; i < gets_count; i++) {
        readers[i]->found = gets[i].result;
        readers[i]->call.options.context = gets[i].result.context;
        readers[i]->call.status = gets[i].status;
    }
}

/*  Whether to run the call after the reads. A write replaces a damaged key. A missing key needs no
 *  delete. */
static bool s_is_due (const item_t *item)
{
    cw_status_t status = item->call.status;
    if (item->wrong)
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
    cw_many_with (client, calls, with, calls_count);
    for (size_t i = 0, next = 0; i < count; i++) {
        bool due = s_is_due (&items[i]);
        if (due)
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

static json_t *s_describe (const item_t *item)
{
    const cw_call_t *call = &item->call;
    const cw_result_t *result = &call->result;
    if (item->wrong)
        return s_refusal ("bad_request", item->wrong);
    if (call->status != CW_OK)
        return s_refusal (cw_status_name (call->status), exchange_advice (call->status));
    json_t *answer = json_pack ("{s:s}", "status", "ok");
    if (call->op == CW_DELETE)
        return answer;
    json_t *shown = call->op == CW_GET ? siblings_json (result) : NULL;
    char *tag = tag_make (result->context, s_digest (item, shown));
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
    for (size_t i = 0; i < count; i++) {
        item_t *item = &items[i];
        item->wrong = s_read_item (json_array_get (calls, first + i), item);
        item->call.key = (cw_bytes_t){item->key.data, item->key.size};
        item->call.value = (cw_bytes_t){item->value.data, item->value.size};
        item->call.options = self->order.call.options;
        item->call.options.context = (cw_bytes_t){item->tag.context.data, item->tag.context.size};
    }
    s_carry_out (client, items, count);
    for (size_t i = 0; i < count; i++) {
        bytes += items[i].call.result.reply.size;
        json_array_append_new (answers, s_describe (&items[i]));
        s_clear_item (&items[i]);
    }
    return bytes;
}

static void s_run (task_t *task, cw_client_t *client)
{
    exchange_t *self = (exchange_t *) task;
    json_error_t error;
    json_t *calls =
        json_loadb ((const char *) self->body.data, self->body.size, JSON_ALLOW_NUL, &error);
    size_t count = json_array_size (calls), bytes = 0;
    buffer_clear (&self->body);
    if (!json_is_array (calls) || !count || count > LIMIT_HTTP_BULK_COUNT) {
        self->order.call.status = CW_BAD_REQUEST;
        snprintf (self->order.why, sizeof self->order.why,
                  "the body must be a JSON array of 1 to %u calls%s%s", LIMIT_HTTP_BULK_COUNT,
                  calls ? "" : "; it cannot be read: ", calls ? "" : error.text);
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
    if (!type || strncmp (type, "application/json", 16)) {
        exchange_refuse (self, MHD_HTTP_UNSUPPORTED_MEDIA_TYPE, "bad_request",
                         "send the calls as JSON: Content-Type: application/json");
        return;
    }
    if (exchange_quorum (self))
        return;
    self->order.task = (task_t){.run = s_run, .done = exchange_show_text};
    workers_submit (self->gateway->slow_workers, &self->order.task);
}
