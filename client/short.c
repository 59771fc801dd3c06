/*  short.c - common operations as single calls: set, remove, exists and value.
 *
 *  Set and remove read first, then replace exactly the versions read. A value that another client
 *  writes in between survives, so no acknowledged write is lost (keys.md, Set and
 *  remove).
 */
#include "short.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>

#include "call_report.h"
#include "client.h"
#include "client/routing/try_limits.h"
#include "messages/memory.h"
#include "single.h"

/*  An empty name would mean the key's own value. */
#define EMPTY_FIELD "a field has 1 to %" PRIu64 " bytes; this one is empty"
/*  A read names at most so many fields, which fit into a message of any node. */
#define NAMES_COUNT 2048u

cw_status_t cw_set (cw_client_t *self, const void *key, size_t key_size, const void *value,
                    size_t value_size)
{
    return cw_set_with (self, key, key_size, value, value_size, NULL, NULL, NULL);
}

key_name_list_t short_changed_fields (const cw_change_t *changes, size_t count)
{
    if (count == 0 || count > NAMES_COUNT)
        return (key_name_list_t){0};
    size_t bytes = 0; /* A read gets no time for an upload, so it must be a small request. */
    for (size_t i = 0; i < count; i++) {
        bytes += changes[i].field.size + 2;
        if (bytes >= TRY_LARGE_BYTES || (changes[i].op == CW_DELETE && changes[i].field.size == 0))
            return (key_name_list_t){0};
    }
    key_name_list_t names = {.items = memory_new (count, sizeof *names.items), .count = count};
    for (size_t i = 0; i < count; i++)
        names.items[i].bytes = bytes_view (changes[i].field.data, changes[i].field.size);
    return names;
}

replace_t short_plan_replace (const cw_client_t *self, const cw_call_t *call,
                              const cw_call_options_t *more)
{
    replace_t replace = {.hot = {.deadline_ms = call_deadline_ms (self, call->options.timeout_ms),
                                 .repeatable = !call->options.put_id && call->op != CW_DELETE},
                         .shares_time = true};
    for (size_t i = 0; i < more->changes_count; i++)
        replace.hot.repeatable &= more->changes[i].op != CW_ADD;
    replace.is_skippable = call->op == CW_PUT && !call->options.put_id && !more->keep_ttl &&
                           call->options.floor.size == 0 && !call->options.explain;
    return replace;
}

cw_status_t short_replace (cw_client_t *self, cw_call_t call, cw_call_options_t more, bool narrow,
                           cw_result_t *result)
{
    replace_t replace = short_plan_replace (self, &call, &more);
    replace.is_skippable &= !result;
    call.options.context = (cw_bytes_t){0};
    if (narrow)
        replace.names = short_changed_fields (more.changes, more.changes_count);
    cw_status_t status = single_replace (self, call, more, &replace, result);
    free (replace.names.items);
    return status;
}

cw_status_t cw_set_with (cw_client_t *self, const void *key, size_t key_size, const void *value,
                         size_t value_size, const cw_options_t *options,
                         const cw_put_options_t *with, cw_result_t *result)
{
    assert (self && key && (value || value_size == 0));
    call_report_t *report = call_report_begin (self, "set", key, key_size);
    cw_call_t call = single_call (CW_PUT, key, key_size, options);
    call.value = (cw_bytes_t){value, value_size};
    return call_report_end (report,
                            short_replace (self, call, single_put_options (with), false, result));
}

cw_status_t cw_set_fields (cw_client_t *self, const void *key, size_t key_size,
                           const cw_change_t *changes, size_t count, const cw_options_t *options,
                           const cw_write_options_t *with, cw_result_t *result)
{
    assert (self && key);
    call_report_t *report = call_report_begin (self, "set_fields", key, key_size);
    return call_report_end (
        report, short_replace (self, single_call (CW_WRITE, key, key_size, options),
                               single_write_options (changes, count, with), !result, result));
}

/*  The reply to `ttl` has the status of a get, and no values. */
static cw_status_t s_exists (cw_client_t *self, const void *key, size_t key_size, cw_bytes_t field)
{
    return single_run (self, single_call (CW_TTL, key, key_size, NULL),
                       (cw_call_options_t){.field = field}, NULL);
}

cw_status_t cw_remove_key (cw_client_t *self, const void *key, size_t key_size)
{
    assert (self && key);
    call_report_t *report = call_report_begin (self, "remove_key", key, key_size);
    return call_report_end (report,
                            short_replace (self, single_call (CW_DELETE, key, key_size, NULL),
                                           (cw_call_options_t){0}, false, NULL));
}

cw_status_t cw_exists (cw_client_t *self, const void *key, size_t key_size)
{
    assert (self);
    call_report_t *report = call_report_begin (self, "exists", key, key_size);
    return call_report_end (report, s_exists (self, key, key_size, (cw_bytes_t){0}));
}

cw_status_t cw_remove_field (cw_client_t *self, const void *key, size_t key_size, const void *field,
                             size_t field_size)
{
    assert (self && key && (field || field_size == 0));
    call_report_t *report = call_report_begin (self, "remove_field", key, key_size);
    if (field_size == 0)
        return call_report_end (report,
                                call_fail (self, CW_BAD_REQUEST, EMPTY_FIELD, LIMIT_FIELD_BYTES));
    return call_report_end (
        report, short_replace (self, single_call (CW_DELETE, key, key_size, NULL),
                               (cw_call_options_t){.field = {field, field_size}}, false, NULL));
}

cw_status_t cw_field_exists (cw_client_t *self, const void *key, size_t key_size, const void *field,
                             size_t field_size)
{
    assert (self && key && (field || field_size == 0));
    call_report_t *report = call_report_begin (self, "field_exists", key, key_size);
    if (field_size == 0)
        return call_report_end (report,
                                call_fail (self, CW_BAD_REQUEST, EMPTY_FIELD, LIMIT_FIELD_BYTES));
    return call_report_end (report,
                            s_exists (self, key, key_size, (cw_bytes_t){field, field_size}));
}

const cw_bytes_t *cw_value (cw_client_t *self, const cw_result_t *result)
{
    assert (self && result);
    if (result->count == 1)
        return result->values;
    if (result->reply.size == 0 && cw_error (self)[0]) /* the call failed: keep its error */
        return NULL;
    if (result->count == 0)
        call_set_error (self, REASON_NONE,
                        cw_has_fields (result) ? DATA_ONLY_FIELDS : DATA_NO_VALUE);
    else
        call_fail (self, CW_OK,
                   "the key has %zu values, written by clients that had not seen each other's: "
                   "cw_update merges them",
                   result->count);
    return NULL;
}
