/*  siblings_body.c - see siblings_body.h. */
#include "siblings_body.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "messages/codec.h"
#include "tools/common/print.h"

siblings_body_form_t siblings_body_form (const char *accept)
{
    const char *parts = accept ? strstr (accept, "multipart/") : NULL;
    const char *json = accept ? strstr (accept, "application/json") : NULL;
    return parts && (!json || parts < json) ? SIBLINGS_BODY_MULTIPART : SIBLINGS_BODY_JSON;
}

/*  RFC 2046, 5.1. The boundary is unpredictable, so no value contains it. */
static void s_answer_parts (exchange_t *self, unsigned code)
{
    const cw_result_t *result = &self->order.call.result;
    uint8_t drawn[CW_PUT_ID_BYTES];
    char boundary[2 * sizeof drawn + 1];
    cw_put_id (drawn);
    sodium_bin2hex (boundary, sizeof boundary, drawn, sizeof drawn);
    buffer_t parts;
    buffer_init (&parts, SIZE_MAX / 2);
    for (size_t i = 0; i < result->count; i++) {
        buffer_print (&parts, "--%s\r\nContent-Type: application/octet-stream\r\n\r\n", boundary);
        buffer_append (&parts, result->values[i].data, result->values[i].size);
        buffer_append (&parts, "\r\n", 2);
    }
    buffer_print (&parts, "--%s--\r\n", boundary);
    buffer_clear (&self->body); /* a GET has none */
    self->body = parts;
    char *type = print_format ("multipart/mixed; boundary=%s", boundary);
    exchange_answer (self, code, type, parts.data, parts.size);
    free (type);
}

void siblings_body_answer (exchange_t *self, unsigned code, siblings_body_form_t form)
{
    if (form == SIBLINGS_BODY_MULTIPART)
        s_answer_parts (self, code);
    else
        exchange_answer_json (self, code, siblings_body_json (&self->order.call.result));
}

static json_t *s_json_values (const value_list_t *list)
{
    json_t *values = json_array ();
    for (size_t i = 0; i < list->count; i++)
        json_array_append_new (values, print_json_bytes (list->items[i].bytes));
    return values;
}

static json_t *s_json_times (const value_times_list_t *list)
{
    json_t *times = json_array ();
    for (size_t i = 0; i < list->count; i++) {
        const value_times_t *one = &list->items[i];
        json_t *ends = one->ends ? json_integer ((json_int_t) one->ends) : NULL;
        json_array_append_new (
            times, json_pack ("{s:I,s:o*}", "written", (json_int_t) one->written, "ends", ends));
    }
    return times;
}

static json_t *s_json_fields (const field_values_list_t *list)
{
    json_t *fields = json_array ();
    for (size_t i = 0; i < list->count; i++) {
        const field_values_t *field = &list->items[i];
        json_t *json = json_pack ("{s:o, s:o}", "name", print_json_bytes (field->name), "values",
                                  s_json_values (&field->values));
        if (HAS (field_values, field, times))
            json_object_set_new (json, "times", s_json_times (&field->times));
        if (HAS (field_values, field, count))
            json_object_set_new (json, "count", json_integer (field->count));
        json_array_append_new (fields, json);
    }
    return fields;
}

json_t *siblings_body_json (const cw_result_t *result)
{
    get_reply_t got; /* the client has decoded the same bytes before */
    codec_decode_or_empty (&get_reply_schema, bytes_view (result->reply.data, result->reply.size),
                           &got);
    json_t *json = json_pack ("{s:o}", "values", s_json_values (&got.values));
    if (HAS (get_reply, &got, times))
        json_object_set_new (json, "times", s_json_times (&got.times));
    if (HAS (get_reply, &got, ends)) /* not `ttl_ms`, which would change under one ETag */
        json_object_set_new (json, "ends", json_integer ((json_int_t) got.ends));
    if (HAS (get_reply, &got, fields))
        json_object_set_new (json, "fields", s_json_fields (&got.fields));
    if (HAS (get_reply, &got, count))
        json_object_set_new (json, "count", json_integer (got.count));
    codec_clear (&get_reply_schema, &got);
    return json;
}
