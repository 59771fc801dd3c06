/*  single.c - see single.h. */
#include "single.h"

#include <assert.h>
#include <stdlib.h>

#include "blocking.h"
#include "call_report.h"

/*  Initializes `quorum`, `if_unchanged` and `again` from the options of a put, delete or write. */
#define WRITE_OPTIONS(with)                                                                 \
    .if_unchanged = DATA_HAS_MEMBER (with, again) ? (with)->if_unchanged : (cw_bytes_t){0}, \
    .again = DATA_MEMBER (with, again), .quorum = DATA_MEMBER (with, quorum)

/*  The library's own calls may add these to the public options. Each may be NULL. */
typedef struct {
    replace_t *replace;
    absence_t *absence;
    const key_name_list_t *names;
    const rank_span_list_t *spans;
} extras_t;

static cw_status_t s_run (cw_client_t *self, cw_call_t what, cw_call_options_t more,
                          extras_t extras, cw_result_t *result)
{
    uint8_t drawn[CW_PUT_ID_BYTES];
    data_request_t prepared;
    prepared.call.frame = (bytes_t){0}; /* data_request_init zeroes the large rest. */
    change_list_t changes = {0};
    /* The caller of a conditional write has read the key. */
    replace_t *replace = more.if_unchanged.data ? NULL : extras.replace;
    cw_status_t status = data_check (self, &what, &more, &changes);
    if (status == CW_OK) {
        if (data_has_put_id (what.op) && !what.options.put_id) {
            cw_put_id (drawn);
            what.options.put_id = drawn;
        }
        data_request_init (&prepared, &what);
        data_request_add_options (&prepared, &more);
        if (extras.names)
            data_request_select (&prepared, *extras.names, true);
        if (extras.spans)
            GIVE (request, &prepared.call.request, ranks, *extras.spans);
        if (what.op == CW_WRITE)
            GIVE (request, &prepared.call.request, changes, changes);
        prepared.call.replace = replace;
        prepared.call.absence = extras.absence;
        if (replace)
            replace_init (replace, &what, &more);
        status = blocking_call (self, &prepared.call);
        if (replace)
            bytes_clear (&replace->context);
    }
    free (changes.items);
    if (prepared.call.frame.data && status == CW_NOT_FOUND)
        call_set_error (self, REASON_NONE, data_why_missing (&prepared));
    /* Cleared this late because the options may point into the result. */
    data_conclude (prepared.call.frame.data ? &prepared : NULL, result, more.fields);
    return status;
}

cw_status_t single_run (cw_client_t *self, cw_call_t what, cw_call_options_t more,
                        cw_result_t *result)
{
    return s_run (self, what, more, (extras_t){0}, result);
}

cw_status_t single_replace (cw_client_t *self, cw_call_t what, cw_call_options_t more,
                            replace_t *replace, cw_result_t *result)
{
    return s_run (self, what, more, (extras_t){.replace = replace}, result);
}

cw_status_t single_read_fields (cw_client_t *self, cw_call_t get, cw_call_options_t more,
                                key_name_list_t names, const rank_span_list_t *spans,
                                cw_result_t *result)
{
    return s_run (self, get, more, (extras_t){.names = &names, .spans = spans}, result);
}

cw_status_t single_read_before (cw_client_t *self, cw_call_t get, cw_call_options_t more,
                                prior_read_t *read, cw_result_t *result)
{
    if (read->lowered)
        get.options.r = 1;
    absence_t absence = {0};
    cw_status_t status =
        s_run (self, get, more, (extras_t){.absence = read->best_effort ? &absence : NULL}, result);
    prior_read_note (read, absence);
    return status;
}

cw_call_t single_call (cw_op_t op, const void *key, size_t key_size, const cw_options_t *options)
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

static_assert (offsetof (cw_get_options_t, decided) % sizeof (size_t) == 0,
               "not in the padding of 0.5.0");
static_assert (offsetof (cw_get_options_t, sum) % sizeof (size_t) == 0 &&
                   offsetof (cw_call_options_t, sum) % sizeof (size_t) == 0,
               "not in the padding of 0.6.0");

#define IS_NEW_WORD(type) (offsetof (type, quorum) % sizeof (size_t) == 0)
static_assert (IS_NEW_WORD (cw_get_options_t) && IS_NEW_WORD (cw_put_options_t) &&
                   IS_NEW_WORD (cw_delete_options_t) && IS_NEW_WORD (cw_add_options_t) &&
                   IS_NEW_WORD (cw_write_options_t) && IS_NEW_WORD (cw_call_options_t),
               "not in the padding of 0.14.0");

static cw_call_options_t s_get_options (const cw_get_options_t *with)
{
    return (cw_call_options_t){.field = DATA_MEMBER (with, field),
                               .fields = DATA_MEMBER (with, fields),
                               .times = DATA_MEMBER (with, times),
                               .newest = DATA_MEMBER (with, newest),
                               .decided = DATA_MEMBER (with, decided),
                               .sum = DATA_MEMBER (with, sum),
                               .quorum = DATA_MEMBER (with, quorum)};
}

cw_status_t cw_get_with (cw_client_t *self, const void *key, size_t key_size,
                         const cw_options_t *options, const cw_get_options_t *with,
                         cw_result_t *result)
{
    assert (self && key && result);
    call_report_t *report = call_report_begin (self, "get", key, key_size);
    return call_report_end (report, single_run (self, single_call (CW_GET, key, key_size, options),
                                                s_get_options (with), result));
}

cw_status_t cw_put (cw_client_t *self, const void *key, size_t key_size, const void *value,
                    size_t value_size, const cw_options_t *options, cw_result_t *result)
{
    return cw_put_with (self, key, key_size, value, value_size, options, NULL, result);
}

cw_call_options_t single_put_options (const cw_put_options_t *with)
{
    return (cw_call_options_t){.ttl = DATA_MEMBER (with, ttl),
                               .field = DATA_MEMBER (with, field),
                               .keep_ttl = DATA_MEMBER (with, keep_ttl),
                               WRITE_OPTIONS (with)};
}

cw_status_t cw_put_with (cw_client_t *self, const void *key, size_t key_size, const void *value,
                         size_t value_size, const cw_options_t *options,
                         const cw_put_options_t *with, cw_result_t *result)
{
    assert (self && key && (value || value_size == 0));
    call_report_t *report = call_report_begin (self, "put", key, key_size);
    cw_call_t call = single_call (CW_PUT, key, key_size, options);
    call.value = (cw_bytes_t){value, value_size};
    return call_report_end (report, single_run (self, call, single_put_options (with), result));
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
    call_report_t *report = call_report_begin (self, "delete", key, key_size);
    cw_call_options_t more = {WRITE_OPTIONS (with), .field = DATA_MEMBER (with, field)};
    return call_report_end (
        report, single_run (self, single_call (CW_DELETE, key, key_size, options), more, result));
}

cw_status_t cw_expire (cw_client_t *self, const void *key, size_t key_size, uint32_t seconds,
                       const cw_options_t *options)
{
    assert (self && key);
    call_report_t *report = call_report_begin (self, "expire", key, key_size);
    return call_report_end (report,
                            single_run (self, single_call (CW_EXPIRE, key, key_size, options),
                                        (cw_call_options_t){.ttl = seconds}, NULL));
}

cw_status_t cw_persist (cw_client_t *self, const void *key, size_t key_size,
                        const cw_options_t *options)
{
    assert (self && key);
    call_report_t *report = call_report_begin (self, "persist", key, key_size);
    return call_report_end (report,
                            single_run (self, single_call (CW_PERSIST, key, key_size, options),
                                        (cw_call_options_t){0}, NULL));
}

cw_status_t cw_ttl (cw_client_t *self, const void *key, size_t key_size,
                    const cw_options_t *options, const cw_get_options_t *with, uint32_t *seconds)
{
    assert (self && key && seconds);
    call_report_t *report = call_report_begin (self, "ttl", key, key_size);
    cw_result_t result = {0};
    cw_times_t times = {0};
    cw_status_t status = single_run (self, single_call (CW_TTL, key, key_size, options),
                                     s_get_options (with), &result);
    cw_times (&result, &times);
    *seconds = (uint32_t) ((times.ttl_ms + 999) / 1000);
    cw_times_clear (&times);
    cw_result_clear (&result);
    return call_report_end (report, status);
}

cw_status_t cw_add (cw_client_t *self, const void *key, size_t key_size, int64_t amount,
                    const cw_options_t *options, int64_t *count)
{
    return cw_add_with (self, key, key_size, amount, options, NULL, count);
}

cw_status_t cw_add_with (cw_client_t *self, const void *key, size_t key_size, int64_t amount,
                         const cw_options_t *options, const cw_add_options_t *with, int64_t *count)
{
    assert (self && key);
    call_report_t *report = call_report_begin (self, "add", key, key_size);
    cw_call_options_t more = {.amount = amount,
                              .ttl = DATA_MEMBER (with, ttl),
                              .field = DATA_MEMBER (with, field),
                              .quorum = DATA_MEMBER (with, quorum)};
    cw_result_t result = {0};
    cw_status_t status =
        single_run (self, single_call (CW_ADD, key, key_size, options), more, &result);
    if (count)
        cw_count (&result, count);
    cw_result_clear (&result);
    return call_report_end (report, status);
}

cw_call_options_t single_write_options (const cw_change_t *changes, size_t count,
                                        const cw_write_options_t *with)
{
    return (cw_call_options_t){.changes = changes,
                               .changes_count = count,
                               .ttl = DATA_MEMBER (with, ttl),
                               .persist = DATA_MEMBER (with, persist),
                               .keep_ttl = DATA_MEMBER (with, keep_ttl),
                               WRITE_OPTIONS (with)};
}

cw_status_t cw_write (cw_client_t *self, const void *key, size_t key_size,
                      const cw_change_t *changes, size_t count, const cw_options_t *options,
                      const cw_write_options_t *with, cw_result_t *result)
{
    assert (self && key);
    call_report_t *report = call_report_begin (self, "write", key, key_size);
    return call_report_end (report,
                            single_run (self, single_call (CW_WRITE, key, key_size, options),
                                        single_write_options (changes, count, with), result));
}
