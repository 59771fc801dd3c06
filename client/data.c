/*  data.c - see data.h. */
#include "data.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "messages/memory.h"
#include "messages/minmax.h"
#include "messages/number.h"

/*  The most that names, numbers and MessagePack add to a request, and to each of its changes. */
constexpr uint64_t REQUEST_BYTES = 512;
constexpr uint64_t CHANGE_BYTES = 40;

static cw_bytes_t s_bytes (bytes_t run)
{
    return (cw_bytes_t){.data = run.data, .size = run.size};
}

static bytes_t s_view (cw_bytes_t run)
{
    return bytes_view (run.data, run.size);
}

/* ---- the request ---- */

static bool s_got_whole (const void *reply)
{
    const get_reply_t *got = reply;
    bool any = got->values.count + got->fields.count > 0 || HAS (get_reply, got, count) ||
               got->has_value || (got->omitted.count > 0 && got->omitted.items[0].count > 0);
    status_t found = any ? STATUS_OK : STATUS_NOT_FOUND;
    return HAS (get_reply, got, values) && HAS (get_reply, got, context) &&
           bytes_equal (got->status, bytes_text (status_name (found)));
}

static bool s_written_whole (const void *reply)
{
    const write_reply_t *written = reply;
    return HAS (write_reply, written, context) && bytes_equal (written->status, bytes_text ("ok"));
}

static bool s_added_whole (const void *reply)
{
    const add_reply_t *added = reply;
    return HAS (add_reply, added, count) && added->ticket.size > 0 &&
           bytes_equal (added->status, bytes_text ("ok"));
}

static const struct {
    const char *name;
    const schema_t *schema;
    bool (*check) (const void *reply);
} s_ops[] = {
    [CW_GET] = {"get", &get_reply_schema, s_got_whole},
    [CW_PUT] = {"put", &write_reply_schema, s_written_whole},
    [CW_DELETE] = {"delete", &write_reply_schema, s_written_whole},
    [CW_ADD] = {"add", &add_reply_schema, s_added_whole},
    [CW_WRITE] = {"write", &write_reply_schema, s_written_whole},
    [CW_EXPIRE] = {"expire", &write_reply_schema, NULL},
    [CW_PERSIST] = {"persist", &write_reply_schema, NULL},
    [CW_TTL] = {"ttl", &get_reply_schema, NULL},
    [CW_SET] = {.name = "set"}, /* These two are sent as other ops. */
    [CW_REMOVE] = {.name = "remove"},
};

const char *data_op_name (cw_op_t op)
{
    return (unsigned) op <= CW_REMOVE ? s_ops[op].name : "invalid";
}

bool data_has_put_id (cw_op_t op)
{
    return s_ops[op].schema == &write_reply_schema;
}

static void s_init_write (request_t *request, const cw_call_t *what)
{
    if (what->op == CW_PUT)
        GIVE (request, request, value, s_view (what->value));
    if (what->op == CW_ADD)
        GIVE (request, request, amount, 0);
    else
        GIVE (request, request, put_id, bytes_view (what->options.put_id, CW_PUT_ID_BYTES));
    /* The protocol requires a context in a delete; an empty context covers nothing. */
    if (what->op == CW_DELETE ||
        ((what->op == CW_PUT || what->op == CW_WRITE) && what->options.context.size))
        GIVE (request, request, context, s_view (what->options.context));
    if (what->options.w)
        GIVE (request, request, w, what->options.w);
}

void data_request_init (data_request_t *self, const cw_call_t *what)
{
    *self = (data_request_t){.call.check = s_ops[what->op].check};
    request_t *request = &self->call.request;
    self->call.schema = s_ops[what->op].schema;
    self->call.write = self->call.schema != &get_reply_schema;
    self->call.reply = &self->reply;
    self->call.keyed = true;
    self->call.timeout_ms = what->options.timeout_ms;
    if (self->call.write)
        s_init_write (request, what);
    if (!self->call.write && what->options.floor.size)
        GIVE (request, request, floor, s_view (what->options.floor));
    if (!self->call.write && what->options.r)
        GIVE (request, request, r, what->options.r);
    GIVE (request, request, op, bytes_text (s_ops[what->op].name));
    GIVE (request, request, key, s_view (what->key));
    if (what->options.strict)
        GIVE (request, request, strict, true);
    if (what->options.explain)
        GIVE (request, request, explain, true);
}

void data_request_add_options (data_request_t *self, const cw_call_options_t *more)
{
    request_t *request = &self->call.request;
    self->sums = more->sum;
    self->call.quorum = more->quorum;
    if (more->ttl > 0)
        GIVE (request, request, ttl, more->ttl);
    if (more->field.size > 0)
        GIVE (request, request, field, s_view (more->field));
    if (more->fields)
        GIVE (request, request, fields, true);
    if (more->times)
        GIVE (request, request, times, true);
    if (more->newest)
        GIVE (request, request, newest, true);
    if (more->keep_ttl)
        GIVE (request, request, keep_ttl, true);
    if (more->persist)
        GIVE (request, request, persist, true);
    if (more->amount != 0)
        GIVE (request, request, amount, more->amount);
    if (more->decided)
        GIVE (request, request, decided, true);
    if (!more->if_unchanged.data)
        return;
    GIVE (request, request, if_unchanged, s_view (more->if_unchanged));
    if (more->again)
        GIVE (request, request, again, true);
    if (request->context.size == 0)
        request->has &= ~CODEC_BIT (request, context);
}

void data_request_select (data_request_t *self, key_name_list_t names, bool narrow)
{
    request_t *request = &self->call.request;
    OMIT (request, request, fields);
    GIVE (request, request, only, names);
    if (narrow)
        GIVE (request, request, limit, 1);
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

/*  Moves the reply into `result`. */
static void s_deliver (data_request_t *self, cw_result_t *result)
{
    cw_result_clear (result);
    result->reply = s_bytes (bytes_take (&self->call.frame));
    if (self->call.schema == &add_reply_schema)
        result->acks = self->reply.added.acks;
    else if (self->call.write) {
        result->context = s_bytes (self->reply.written.context);
        result->acks = self->reply.written.acks;
    } else {
        result->values = s_values (&self->reply.got.values);
        result->count = self->reply.got.values.count;
        result->context = s_bytes (self->reply.got.context);
        result->stale = self->reply.got.stale;
    }
}

const char *data_why_missing (const data_request_t *self)
{
    bool is_get = self && bytes_equal (self->call.request.op, bytes_text ("get"));
    return is_get && self->reply.got.has_fields ? DATA_ONLY_FIELDS : DATA_NO_VALUE;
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

static void s_add_count (value_list_t *values, int64_t count)
{
    if (values->count == 0) {
        values->items = memory_resize (values->items, ++values->count, sizeof *values->items);
        values->items[0] = (value_t){.bytes = bytes_text ("0")};
    }
    for (value_t *value = values->items; value < values->items + values->count; value++) {
        uint8_t room[NUMBER_TEXT_BYTES];
        bytes_t sum = number_add (value->bytes, count, room);
        if (sum.data == room)
            value->bytes = bytes_copy (sum.data, sum.size);
    }
}

/*  Rewrites the reply and its frame, because a result owns only that frame. */
static void s_add_counts (data_request_t *self)
{
    get_reply_t *got = &self->reply.got;
    if (HAS (get_reply, got, count))
        s_add_count (&got->values, got->count);
    for (size_t i = 0; i < got->fields.count; i++)
        if (HAS (field_values, &got->fields.items[i], count))
            s_add_count (&got->fields.items[i].values, got->fields.items[i].count);
    buffer_t frame = {.maximum = SIZE_MAX / 2};
    (void) codec_encode (&get_reply_schema, got, &frame); /* A failure shows below. */
    codec_clear (&get_reply_schema, got);
    if (codec_decode (&get_reply_schema, buffer_view (&frame), got, NULL) == 0) {
        bytes_clear (&self->call.frame);
        self->call.frame = buffer_take (&frame);
    } else /* A strange reply stays as it came. */
        codec_decode_or_empty (&get_reply_schema, self->call.frame, got);
    buffer_clear (&frame);
}

void data_conclude (data_request_t *self, cw_result_t *result, cw_fields_t *fields)
{
    if (self && self->sums)
        s_add_counts (self);
    if (fields)
        cw_fields_clear (fields);
    if (fields && self)
        s_deliver_fields (self, fields);
    if (result && self)
        s_deliver (self, result);
    else if (result)
        s_fail (result);
    if (!self)
        return;
    codec_clear (self->call.schema, &self->reply);
    bytes_clear (&self->call.frame);
}

/* ---- the checks ---- */

/*  Rejects sizes that no node accepts. A node's transport would drop them without a reply. */
static cw_status_t s_check_sizes (cw_client_t *client, const cw_call_t *what)
{
    size_t contexts = what->options.context.size + what->options.floor.size;
    if ((unsigned) what->op > CW_TTL)
        return call_fail (client, CW_BAD_REQUEST, "there is no op %u", (unsigned) what->op);
    if (what->key.size == 0)
        return call_fail (client, CW_BAD_REQUEST,
                          "a key has 1 to %" PRIu64 " bytes; this one is empty", LIMIT_KEY_BYTES);
    if (what->key.size > LIMIT_KEY_BYTES)
        return call_fail (client, CW_TOO_LARGE,
                          "a key has 1 to %" PRIu64 " bytes; this one has %zu", LIMIT_KEY_BYTES,
                          what->key.size);
    if (what->op == CW_PUT && what->value.size > LIMIT_VALUE_BYTES)
        return call_fail (client, CW_TOO_LARGE,
                          "a value has at most %" PRIu64 " bytes; this one has %zu",
                          LIMIT_VALUE_BYTES, what->value.size);
    if (what->options.context.size > LIMIT_CONTEXT_BYTES ||
        what->options.floor.size > LIMIT_CONTEXT_BYTES)
        return call_fail (client, CW_BAD_CONTEXT,
                          "invalid context of %zu bytes; send the context of a reply unchanged",
                          contexts);
    return CW_OK;
}

/*  The name of a member that is set, and is not for this op; else NULL. */
static const char *s_misplaced (cw_op_t op, const cw_call_options_t *more)
{
    if (op != CW_GET && (more->fields || more->times || more->newest))
        return more->fields ? "fields" : more->times ? "times" : "newest";
    if (op != CW_WRITE && (more->changes_count > 0 || more->persist))
        return more->persist ? "persist" : "changes";
    if (op != CW_GET && (more->decided || more->sum))
        return more->decided ? "decided" : "sum";
    if (op != CW_PUT && op != CW_DELETE && op != CW_WRITE && more->if_unchanged.data)
        return "if_unchanged";
    if (op != CW_ADD && more->amount != 0)
        return "amount";
    if (more->field.size > 0 && (op == CW_WRITE || op == CW_EXPIRE || op == CW_PERSIST))
        return "field";
    if (op == CW_PUT || op == CW_WRITE)
        return NULL;
    if (more->keep_ttl)
        return "keep_ttl";
    return more->ttl > 0 && op != CW_ADD && op != CW_EXPIRE ? "ttl" : NULL;
}

static cw_status_t s_check_options (cw_client_t *self, cw_op_t op, const cw_call_options_t *more)
{
    const char *misplaced = s_misplaced (op, more);
    if (misplaced)
        return call_fail (self, CW_BAD_REQUEST, "`%s` is not an option of `%s`", misplaced,
                          s_ops[op].name);
    if ((more->if_unchanged.data || more->again) && more->if_unchanged.size != LIMIT_TAG_BYTES)
        return call_fail (self, CW_BAD_REQUEST,
                          "`if_unchanged` needs the tag of a linearizable get (`decided`) or a "
                          "conditional write");
    if ((unsigned) more->quorum > CW_QUORUM_ALWAYS_LOCAL)
        return call_fail (self, CW_BAD_REQUEST, "there is no quorum %u", (unsigned) more->quorum);
    if (more->amount > LIMIT_COUNT_MAX || more->amount < -LIMIT_COUNT_MAX)
        return call_fail (self, CW_BAD_REQUEST, "an amount is from -2^53 to 2^53");
    if (op == CW_EXPIRE && more->ttl == 0)
        return call_fail (self, CW_BAD_REQUEST, "`expire` needs a ttl of 1 second or more");
    if (more->ttl > LIMIT_TTL_S)
        return call_fail (self, CW_BAD_REQUEST,
                          "a ttl has at most %" PRId64 " seconds; this one has %u", LIMIT_TTL_S,
                          more->ttl);
    if (more->field.size > LIMIT_FIELD_BYTES)
        return call_fail (self, CW_TOO_LARGE,
                          "a field has 1 to %" PRIu64 " bytes; this one has %zu", LIMIT_FIELD_BYTES,
                          more->field.size);
    return CW_OK;
}

static cw_status_t s_check_change (cw_client_t *client, const cw_change_t *change)
{
    if (change->op != CW_PUT && change->op != CW_DELETE && change->op != CW_ADD)
        return call_fail (client, CW_BAD_REQUEST,
                          "the op of a change is CW_PUT, CW_DELETE or CW_ADD");
    if (change->op != CW_PUT && (change->ttl > 0 || change->value.size > 0))
        return call_fail (client, CW_BAD_REQUEST,
                          "only a change with CW_PUT has a `value` or a `ttl`");
    const cw_call_options_t more = {
        .ttl = change->ttl, .field = change->field, .amount = change->amount};
    return s_check_options (client, change->op, &more);
}

static void s_convert (const cw_change_t *from, change_t *to)
{
    GIVE (change, to, op,
          bytes_text (from->op == CW_PUT   ? "put"
                      : from->op == CW_ADD ? "add"
                                           : "delete"));
    if (from->field.size > 0)
        GIVE (change, to, field, bytes_view (from->field.data, from->field.size));
    if (from->op == CW_PUT)
        GIVE (change, to, value, bytes_view (from->value.data, from->value.size));
    if (from->op == CW_ADD)
        GIVE (change, to, amount, from->amount);
    if (from->ttl > 0)
        GIVE (change, to, ttl, from->ttl);
}

static cw_status_t s_convert_changes (cw_client_t *client, const cw_call_options_t *more,
                                      change_list_t *list)
{
    size_t count = more->changes_count;
    if ((count == 0 && !more->if_unchanged.data) || count > LIMIT_CHANGES_COUNT)
        return call_fail (client, CW_BAD_REQUEST, "a write has 1 to %u changes; this one has %zu",
                          LIMIT_CHANGES_COUNT, count);
    assert (more->changes || count == 0);
    for (size_t i = 0; i < count; i++) {
        cw_status_t status = s_check_change (client, &more->changes[i]);
        if (status != CW_OK)
            return status;
    }
    *list = (change_list_t){.items = memory_new (count, sizeof (change_t)), .count = count};
    for (size_t i = 0; i < count; i++)
        s_convert (&more->changes[i], &list->items[i]);
    return CW_OK;
}

cw_status_t data_check (cw_client_t *client, const cw_call_t *what, const cw_call_options_t *more,
                        change_list_t *changes)
{
    cw_status_t status = s_check_sizes (client, what);
    if (status == CW_OK)
        status = s_check_options (client, what->op, more);
    return status == CW_OK && what->op == CW_WRITE ? s_convert_changes (client, more, changes)
                                                   : status;
}

uint64_t data_value_bytes (const request_t *request)
{
    const change_list_t *changes = &request->changes;
    if (changes->count == 0)
        return request->value.size;
    uint64_t size = REQUEST_BYTES + request->key.size + request->context.size;
    for (size_t i = 0; i < changes->count; i++)
        size += CHANGE_BYTES + changes->items[i].field.size + changes->items[i].value.size;
    return size;
}

bool data_exceeds (const request_t *request, uint64_t max, char message[CALL_MESSAGE_CHARS])
{
    bool several = request->changes.count > 0;
    uint64_t size = data_value_bytes (request);
    if (several) { /* the limit of a message: docs/reference/protocol.md, Transport */
        max = MIN_OF (max, LIMIT_VALUE_BYTES);
        max += MAX_OF (max, 1u << 20);
    }
    if (size > max)
        snprintf (message, CALL_MESSAGE_CHARS,
                  "the %s has %" PRIu64 " bytes, but the setting limits/value allows only %" PRIu64,
                  several ? "write" : "value", size, max);
    return size > max;
}
