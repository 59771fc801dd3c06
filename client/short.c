/*  short.c - common operations as single calls: set, remove, exists, value, and keys by prefix.
 *
 *  Set and remove read first, then replace exactly the versions read. A value that another client
 *  writes in between survives, so no acknowledged write is lost (docs/consistency.md, Set and
 *  remove).
 */
#include "short.h"

#include <assert.h>

#include "client.h"
#include "hot_key.h"
#include "single.h"
#include "write.h"

bool short_read (cw_client_t *self, const cw_call_t *call, const cw_call_options_t *more,
                 prior_read_t read, cw_result_t *seen, cw_status_t *status)
{
    cw_options_t options = call->options;
    cw_fields_t fields = {0};
    cw_get_options_t what = {.size = sizeof what, .field = more->field, .times = more->keep_ttl};
    prior_verdict_t verdict;
    read.purpose = prior_read_purpose (call->op, more);
    read.optional_fields = call->op != CW_PUT && call->op != CW_WRITE && more->field.size == 0;
    for (;;) {
        what.fields = read.optional_fields || call->op == CW_WRITE ? &fields : NULL;
        *status = cw_get_with (self, call->key.data, call->key.size, &options, &what, seen);
        verdict = prior_read_judge_reply (read, *status, seen->reply);
        if (verdict == PRIOR_AGAIN_WITHOUT_FIELDS)
            read.optional_fields = false;
        else if (verdict == PRIOR_AGAIN_WITH_ONE) {
            read.lowered = true;
            options.r = 1;
        } else
            break;
    }
    cw_fields_clear (&fields);
    if (verdict == PRIOR_WRITE_BLIND)
        cw_result_clear (seen);
    if (verdict == PRIOR_REFUSE)
        *status = call_fail (self, CW_UNAVAILABLE, PRIOR_READ_REFUSAL);
    return prior_read_allows_write (verdict);
}

/*  One read, and the call over it, both within the call's time-out. */
static cw_status_t s_read_and_write (cw_client_t *self, cw_call_t call, cw_call_options_t more,
                                     cw_result_t *seen, cw_result_t *result)
{
    uint64_t deadline_ms = call_deadline_ms (self, call.options.timeout_ms);
    cw_status_t status;
    if (short_read (self, &call, &more, (prior_read_t){0}, seen, &status)) {
        uint64_t now_ms = clock_now_ms ();
        if (now_ms < deadline_ms) {
            call.options.timeout_ms = (int) (deadline_ms - now_ms);
            call.options.context = seen->context;
            return single_run (self, call, more, result);
        }
        status = call_fail (self, CW_TIMEOUT,
                            "the time limit passed before the write was sent; nothing was changed");
    }
    data_conclude (NULL, result, NULL);
    return status;
}

cw_status_t cw_set (cw_client_t *self, const void *key, size_t key_size, const void *value,
                    size_t value_size)
{
    return cw_set_with (self, key, key_size, value, value_size, NULL, NULL, NULL);
}

/*  Reads what a put or a write changes, and sends it over that. */
static cw_status_t s_replace (cw_client_t *self, cw_call_t call, cw_call_options_t more,
                              cw_result_t *result)
{
    hot_key_t hot = {.deadline_ms = call_deadline_ms (self, call.options.timeout_ms),
                     .repeatable = !call.options.put_id};
    cw_result_t seen = {0};
    cw_status_t status;
    for (size_t i = 0; i < more.changes_count; i++)
        hot.repeatable &= more.changes[i].op != CW_ADD;
    uint8_t put_id[CW_PUT_ID_BYTES]; /* one for all rounds, so that a repeat counts as a resend */
    if (hot.repeatable) {
        cw_put_id (put_id);
        call.options.put_id = put_id;
    }
    do {
        uint64_t now_ms = clock_now_ms ();
        call.options.timeout_ms = now_ms < hot.deadline_ms ? (int) (hot.deadline_ms - now_ms) : 1;
        status = s_read_and_write (self, call, more, &seen, result);
    } while (hot_key_retry (&hot, status, seen.context));
    status = hot_key_conclude (&hot, self, status);
    cw_result_clear (&seen);
    return status;
}

cw_status_t cw_set_with (cw_client_t *self, const void *key, size_t key_size, const void *value,
                         size_t value_size, const cw_options_t *options,
                         const cw_put_options_t *with, cw_result_t *result)
{
    assert (self && key && (value || value_size == 0));
    cw_call_t call = single_call (CW_PUT, key, key_size, options);
    call.value = (cw_bytes_t){value, value_size};
    return s_replace (self, call, single_put_options (with), result);
}

cw_status_t cw_set_fields (cw_client_t *self, const void *key, size_t key_size,
                           const cw_change_t *changes, size_t count, const cw_options_t *options,
                           const cw_write_options_t *with, cw_result_t *result)
{
    assert (self && key);
    return s_replace (self, single_call (CW_WRITE, key, key_size, options),
                      write_options (changes, count, with), result);
}

/*  Without a field, removes the whole key. */
static cw_status_t s_remove (cw_client_t *self, const void *key, size_t key_size, cw_bytes_t field)
{
    cw_result_t seen = {0};
    cw_status_t status = s_read_and_write (self, single_call (CW_DELETE, key, key_size, NULL),
                                           (cw_call_options_t){.field = field}, &seen, NULL);
    cw_result_clear (&seen);
    return status;
}

static cw_status_t s_exists (cw_client_t *self, const void *key, size_t key_size, cw_bytes_t field)
{
    const cw_call_t call = single_call (CW_GET, key, key_size, NULL);
    cw_result_t seen = {0};
    cw_status_t status;
    short_read (self, &call, &(cw_call_options_t){.field = field}, (prior_read_t){0}, &seen,
                &status);
    cw_result_clear (&seen);
    return status;
}

cw_status_t cw_remove_key (cw_client_t *self, const void *key, size_t key_size)
{
    assert (self && key);
    return s_remove (self, key, key_size, (cw_bytes_t){0});
}

cw_status_t cw_exists (cw_client_t *self, const void *key, size_t key_size)
{
    return s_exists (self, key, key_size, (cw_bytes_t){0});
}

/*  An empty name would mean the key's own value. */
static cw_status_t s_refuse_empty_field (cw_client_t *self)
{
    return call_fail (self, CW_BAD_REQUEST, "a field has 1 to %u bytes; this one is empty",
                      LIMIT_FIELD_BYTES);
}

cw_status_t cw_remove_field (cw_client_t *self, const void *key, size_t key_size, const void *field,
                             size_t field_size)
{
    assert (self && key && (field || field_size == 0));
    if (field_size == 0)
        return s_refuse_empty_field (self);
    return s_remove (self, key, key_size, (cw_bytes_t){field, field_size});
}

cw_status_t cw_field_exists (cw_client_t *self, const void *key, size_t key_size, const void *field,
                             size_t field_size)
{
    assert (self && key && (field || field_size == 0));
    if (field_size == 0)
        return s_refuse_empty_field (self);
    return s_exists (self, key, key_size, (cw_bytes_t){field, field_size});
}

const cw_bytes_t *cw_value (cw_client_t *self, const cw_result_t *result)
{
    assert (self && result);
    if (result->count == 1)
        return result->values;
    if (result->reply.size == 0 && self->error[0]) /* the call failed: keep its error */
        return NULL;
    if (result->count == 0)
        data_say_missing (self, cw_has_fields (result));
    else
        call_fail (self, CW_OK,
                   "the key has %zu values, written by clients that had not seen each other's: "
                   "cw_update merges them",
                   result->count);
    return NULL;
}

/* ---- keys by prefix ---- */

static cw_status_t s_count_partitions (cw_client_t *self, uint32_t *partitions)
{
    cw_reply_t reply = {0};
    ring_reply_t ring;
    cw_status_t status = cw_ring (self, &reply);
    if (status == CW_OK &&
        codec_decode (&ring_reply_schema, bytes_view (reply.data, reply.size), &ring, NULL))
        status = call_fail (self, CW_INTERNAL, "the reply to `ring` is malformed");
    else if (status == CW_OK) {
        *partitions = ring.partitions;
        codec_clear (&ring_reply_schema, &ring);
    }
    cw_reply_clear (&reply);
    return status;
}

cw_status_t cw_each_key (cw_client_t *self, const void *prefix, size_t prefix_size,
                         cw_visit_t *visit, void *argument)
{
    assert (self && (prefix || prefix_size == 0) && visit);
    uint32_t partitions = 0;
    cw_status_t status = s_count_partitions (self, &partitions);
    cw_page_t page = {0};
    bool wanted = true;
    for (uint32_t i = 0; i < partitions && status == CW_OK && wanted; i++)
        do {
            status = cw_keys_with_prefix (self, i, (cw_bytes_t){prefix, prefix_size}, page.next, 0,
                                          &page);
            for (size_t j = 0; j < page.count && wanted; j++)
                wanted = visit (argument, page.keys[j].data, page.keys[j].size) == 0;
        } while (status == CW_OK && page.next.size && wanted);
    cw_page_clear (&page);
    return status;
}
