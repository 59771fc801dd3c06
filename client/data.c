/*  data.c - get, put and delete of one key. */
#include "data.h"

#include <assert.h>
#include <stdlib.h>

#include "messages/memory.h"

void cw_result_clear (cw_result_t *result)
{
    assert (result);
    free (result->values);
    free ((void *) result->reply.data);
    *result = (cw_result_t){0};
}

void cw_fields_clear (cw_fields_t *fields)
{
    assert (fields);
    for (size_t i = 0; i < fields->count; i++)
        free (fields->items[i].values);
    free (fields->items);
    *fields = (cw_fields_t){0};
}

static cw_bytes_t s_bytes (bytes_t run)
{
    return (cw_bytes_t){.data = run.data, .size = run.size};
}

static bytes_t s_view (cw_bytes_t run)
{
    return bytes_view (run.data, run.size);
}

/* ---- the request ---- */

cw_status_t data_check (cw_client_t *client, const cw_call_t *what)
{
    size_t contexts = what->options.context.size + what->options.floor.size;
    if (what->key.size == 0)
        return call_fail (client, CW_BAD_REQUEST, "a key has 1 to %u bytes; this one is empty",
                          LIMIT_KEY_BYTES);
    if (what->key.size > LIMIT_KEY_BYTES)
        return call_fail (client, CW_TOO_LARGE, "a key has 1 to %u bytes; this one has %zu",
                          LIMIT_KEY_BYTES, what->key.size);
    if (what->op == CW_PUT && what->value.size > LIMIT_VALUE_BYTES)
        return call_fail (client, CW_TOO_LARGE, "a value has at most %u bytes; this one has %zu",
                          LIMIT_VALUE_BYTES, what->value.size);
    if (what->options.context.size > LIMIT_CONTEXT_BYTES ||
        what->options.floor.size > LIMIT_CONTEXT_BYTES)
        return call_fail (client, CW_BAD_CONTEXT,
                          "invalid context of %zu bytes; send the context of a reply unchanged",
                          contexts);
    return CW_OK;
}

static bool s_got_whole (const void *reply)
{
    const get_reply_t *got = reply;
    bool any = got->values.count + got->fields.count > 0 || HAS (get_reply, got, count);
    status_t found = any ? STATUS_OK : STATUS_NOT_FOUND;
    return HAS (get_reply, got, values) && HAS (get_reply, got, context) &&
           bytes_equal (got->status, bytes_text (status_name (found)));
}

static bool s_written_whole (const void *reply)
{
    const write_reply_t *written = reply;
    return HAS (write_reply, written, context) && bytes_equal (written->status, bytes_text ("ok"));
}

static void s_init_get (data_request_t *self, const cw_options_t *options)
{
    request_t *request = &self->call.request;
    self->call.schema = &get_reply_schema;
    self->check = s_got_whole;
    GIVE (request, request, op, bytes_text ("get"));
    if (options->floor.size)
        GIVE (request, request, floor, s_view (options->floor));
    if (options->r)
        GIVE (request, request, r, options->r);
}

static void s_init_write (data_request_t *self, const cw_call_t *what)
{
    request_t *request = &self->call.request;
    self->call.schema = &write_reply_schema;
    self->call.write = true;
    self->check = s_written_whole;
    GIVE (request, request, op, bytes_text (what->op == CW_PUT ? "put" : "delete"));
    if (what->op == CW_PUT)
        GIVE (request, request, value, s_view (what->value));
    GIVE (request, request, put_id, bytes_view (what->options.put_id, CW_PUT_ID_BYTES));
    /* The protocol requires a context in a delete; an empty context covers nothing. */
    if (what->op == CW_DELETE || what->options.context.size)
        GIVE (request, request, context, s_view (what->options.context));
    if (what->options.w)
        GIVE (request, request, w, what->options.w);
}

void data_request_init (data_request_t *self, const cw_call_t *what)
{
    *self = (data_request_t){0};
    request_t *request = &self->call.request;
    self->call.reply = &self->reply;
    self->call.keyed = true;
    self->call.timeout_ms = what->options.timeout_ms;
    if (what->op == CW_GET)
        s_init_get (self, &what->options);
    else
        s_init_write (self, what);
    GIVE (request, request, key, s_view (what->key));
    if (what->options.strict)
        GIVE (request, request, strict, true);
    if (what->options.explain)
        GIVE (request, request, explain, true);
}

/* ---- the reply ---- */

static cw_bytes_t *s_values (const value_list_t *list)
{
    cw_bytes_t *values = memory_new (list->count, sizeof *values);
    for (size_t i = 0; i < list->count; i++)
        values[i] = s_bytes (list->items[i].bytes);
    return values;
}

static void s_deliver_fields (const data_request_t *self, cw_fields_t *fields)
{
    const field_values_list_t *list = &self->reply.got.fields;
    fields->items = memory_new (list->count, sizeof *fields->items);
    for (; fields->count < list->count; fields->count++) {
        const field_values_t *field = &list->items[fields->count];
        fields->items[fields->count] = (cw_field_t){.name = s_bytes (field->name),
                                                    .values = s_values (&field->values),
                                                    .count = field->values.count,
                                                    .counted = HAS (field_values, field, count),
                                                    .sum = field->count};
    }
}

static void s_deliver_got (data_request_t *self, cw_result_t *result)
{
    const get_reply_t *got = &self->reply.got;
    result->values = s_values (&got->values);
    result->count = got->values.count;
    result->context = s_bytes (got->context);
    result->stale = got->stale;
}

void data_deliver (data_request_t *self, cw_result_t *result)
{
    if (result && self->call.write) {
        result->context = s_bytes (self->reply.written.context);
        result->acks = self->reply.written.acks;
    } else if (result)
        s_deliver_got (self, result);
    codec_clear (self->call.schema, &self->reply);
    if (result)
        result->reply = s_bytes (self->call.frame);
    else
        bytes_clear (&self->call.frame);
}

static void s_fail (cw_result_t *result)
{
    if (!result->context.size) {
        cw_result_clear (result);
        return;
    }
    free (result->values);
    result->values = NULL;
    result->count = result->acks = 0;
    result->stale = false;
}

void data_conclude (data_request_t *self, cw_result_t *result, cw_fields_t *fields)
{
    if (fields)
        cw_fields_clear (fields);
    if (fields && self)
        s_deliver_fields (self, fields);
    if (result && self)
        cw_result_clear (result);
    else if (result)
        s_fail (result);
    if (self)
        data_deliver (self, result);
}

/* ---- a ttl and fields ---- */

cw_status_t data_check_options (cw_client_t *self, cw_op_t op, const cw_call_options_t *more)
{
    if ((more->ttl > 0 && op != CW_PUT) || (more->fields && op != CW_GET))
        return call_fail (self, CW_BAD_REQUEST, "`ttl` is for a put, and `fields` for a get");
    if (more->ttl > LIMIT_TTL_S)
        return call_fail (self, CW_BAD_REQUEST, "a ttl has at most %u seconds; this one has %u",
                          LIMIT_TTL_S, more->ttl);
    if (more->field.size > LIMIT_FIELD_BYTES)
        return call_fail (self, CW_TOO_LARGE, "a field has 1 to %u bytes; this one has %zu",
                          LIMIT_FIELD_BYTES, more->field.size);
    return CW_OK;
}

void data_request_add_options (data_request_t *self, const cw_call_options_t *more)
{
    request_t *request = &self->call.request;
    if (more->ttl > 0)
        GIVE (request, request, ttl, more->ttl);
    if (more->field.size > 0)
        GIVE (request, request, field, s_view (more->field));
    if (more->fields)
        GIVE (request, request, fields, true);
}

/* ---- a single call ---- */

static cw_status_t s_run (cw_client_t *self, cw_call_t what, cw_call_options_t more,
                          cw_result_t *result)
{
    uint8_t drawn[CW_PUT_ID_BYTES];
    data_request_t prepared = {0};
    cw_status_t status = data_check (self, &what);
    if (status == CW_OK)
        status = data_check_options (self, what.op, &more);
    if (status == CW_OK) {
        if (what.op != CW_GET && !what.options.put_id) {
            cw_put_id (drawn);
            what.options.put_id = drawn;
        }
        data_request_init (&prepared, &what);
        data_request_add_options (&prepared, &more);
        status = call_run (self, &prepared.call, prepared.check);
    }
    /* Cleared this late because the options may point into the result. */
    data_conclude (prepared.call.frame.data ? &prepared : NULL, result, more.fields);
    return status;
}

static cw_call_t s_call (cw_op_t op, const void *key, size_t key_size, const cw_options_t *options)
{
    cw_call_t call = {.op = op, .key = {key, key_size}};
    if (options)
        call.options = *options;
    return call;
}

cw_status_t cw_get (cw_client_t *self, const void *key, size_t key_size,
                    const cw_options_t *options, cw_result_t *result)
{
    return cw_get_with (self, key, key_size, options, NULL, result);
}

cw_status_t cw_get_with (cw_client_t *self, const void *key, size_t key_size,
                         const cw_options_t *options, const cw_get_options_t *with,
                         cw_result_t *result)
{
    assert (self && key && result);
    cw_call_options_t more = {0};
    if (DATA_HAS_MEMBER (with, field))
        more.field = with->field;
    if (DATA_HAS_MEMBER (with, fields))
        more.fields = with->fields;
    return s_run (self, s_call (CW_GET, key, key_size, options), more, result);
}

bool cw_count (const cw_result_t *result, int64_t *count)
{
    get_reply_t got;
    assert (result && count);
    *count = 0;
    if (!result->reply.size ||
        codec_decode (&get_reply_schema, s_view (result->reply), &got, NULL) != 0)
        return false;
    bool counted = HAS (get_reply, &got, count);
    *count = got.count;
    codec_clear (&get_reply_schema, &got);
    return counted;
}

cw_status_t cw_put (cw_client_t *self, const void *key, size_t key_size, const void *value,
                    size_t value_size, const cw_options_t *options, cw_result_t *result)
{
    return cw_put_with (self, key, key_size, value, value_size, options, NULL, result);
}

uint32_t data_ttl (const cw_put_options_t *with)
{
    return DATA_HAS_MEMBER (with, ttl) ? with->ttl : 0;
}

cw_bytes_t data_field (const cw_put_options_t *with)
{
    return DATA_HAS_MEMBER (with, field) ? with->field : (cw_bytes_t){0};
}

cw_status_t cw_put_with (cw_client_t *self, const void *key, size_t key_size, const void *value,
                         size_t value_size, const cw_options_t *options,
                         const cw_put_options_t *with, cw_result_t *result)
{
    assert (self && key && (value || value_size == 0));
    cw_call_t call = s_call (CW_PUT, key, key_size, options);
    call.value = (cw_bytes_t){value, value_size};
    cw_call_options_t more = {.ttl = data_ttl (with), .field = data_field (with)};
    return s_run (self, call, more, result);
}

cw_status_t cw_delete (cw_client_t *self, const void *key, size_t key_size,
                       const cw_options_t *options, cw_result_t *result)
{
    return cw_delete_with (self, key, key_size, options, NULL, result);
}

cw_status_t cw_delete_with (cw_client_t *self, const void *key, size_t key_size,
                            const cw_options_t *options, const cw_delete_options_t *with,
                            cw_result_t *result)
{
    assert (self && key);
    cw_call_options_t more = {0};
    if (DATA_HAS_MEMBER (with, field))
        more.field = with->field;
    return s_run (self, s_call (CW_DELETE, key, key_size, options), more, result);
}
