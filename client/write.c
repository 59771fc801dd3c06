/*  write.c - see write.h. */
#include "write.h"

#include <assert.h>

#include "messages/memory.h"

static cw_status_t s_check (cw_client_t *client, const cw_change_t *change)
{
    if (change->op != CW_PUT && change->op != CW_DELETE && change->op != CW_ADD)
        return call_fail (client, CW_BAD_REQUEST,
                          "the op of a change is CW_PUT, CW_DELETE or CW_ADD");
    if (change->op != CW_PUT && (change->ttl > 0 || change->value.size > 0))
        return call_fail (client, CW_BAD_REQUEST,
                          "only a change with CW_PUT has a `value` or a `ttl`");
    const cw_call_options_t more = {
        .ttl = change->ttl, .field = change->field, .amount = change->amount};
    return data_check_options (client, change->op, &more);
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

cw_status_t write_convert (cw_client_t *client, const cw_call_options_t *more, change_list_t *list)
{
    size_t count = more->changes_count;
    if ((count == 0 && !more->if_unchanged.data) || count > LIMIT_CHANGES_COUNT)
        return call_fail (client, CW_BAD_REQUEST, "a write has 1 to %u changes; this one has %zu",
                          LIMIT_CHANGES_COUNT, count);
    assert (more->changes || count == 0);
    for (size_t i = 0; i < count; i++) {
        cw_status_t status = s_check (client, &more->changes[i]);
        if (status != CW_OK)
            return status;
    }
    *list = (change_list_t){.items = memory_new (count, sizeof (change_t)), .count = count};
    for (size_t i = 0; i < count; i++)
        s_convert (&more->changes[i], &list->items[i]);
    return CW_OK;
}

cw_call_options_t write_options (const cw_change_t *changes, size_t count,
                                 const cw_write_options_t *with)
{
    return (cw_call_options_t){.changes = changes,
                               .changes_count = count,
                               .ttl = DATA_HAS_MEMBER (with, ttl) ? with->ttl : 0,
                               .persist = DATA_HAS_MEMBER (with, persist) && with->persist,
                               .keep_ttl = DATA_HAS_MEMBER (with, keep_ttl) && with->keep_ttl,
                               DATA_CONDITION (with)};
}
