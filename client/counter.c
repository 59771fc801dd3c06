/*  counter.c - cw_add: gets a ticket, then sends the add with it until the outcome is known
 *  (docs/protocol.md, Counts).
 *
 *  If the ticket is void or its node is unreachable, the client gets a new one, unless a try is in
 *  doubt.
 */
#include <assert.h>
#include <poll.h>

#include "data.h"
#include "ticket_cache.h"

#define PAUSE_MS 20 /* first pause after all nodes have refused; it doubles */

typedef struct {
    cw_client_t *client;
    bytes_t key;
    bytes_t field; /* of the key; empty: none */
    int64_t amount;
    cw_options_t options;
    uint64_t deadline_ms;
    bytes_t ticket; /* owned; empty: none */
    int64_t count;
    int pause_ms;
} adding_t;

static bool s_is_whole (const void *reply)
{
    const add_reply_t *added = reply;
    return HAS (add_reply, added, count) && added->ticket.size > 0 &&
           bytes_equal (added->status, bytes_text ("ok"));
}

/*  Sends one request. Without a ticket, it only fetches one and counts nothing. The reply's ticket
 *  replaces the ticket sent. */
static cw_status_t s_send (adding_t *self, bool *is_void)
{
    add_reply_t added;
    call_t call = {.keyed = true, .schema = &add_reply_schema, .reply = &added};
    request_t *request = &call.request;
    uint64_t now_ms = clock_now_ms ();
    call.write = self->ticket.size > 0;
    call.timeout_ms = now_ms < self->deadline_ms ? (int) (self->deadline_ms - now_ms) : 1;
    GIVE (request, request, op, bytes_text ("add"));
    GIVE (request, request, key, self->key);
    GIVE (request, request, amount, call.write ? self->amount : 0);
    if (call.write)
        GIVE (request, request, ticket, bytes_lend (self->ticket));
    if (self->field.size > 0)
        GIVE (request, request, field, self->field);
    if (self->options.w)
        GIVE (request, request, w, self->options.w);
    if (self->options.strict)
        GIVE (request, request, strict, true);
    cw_status_t status = call_run (self->client, &call, s_is_whole);
    *is_void = call.is_void;
    if (status != CW_OK)
        return status;
    self->count = added.count;
    bytes_clear (&self->ticket);
    self->ticket = bytes_copy (added.ticket.data, added.ticket.size);
    codec_clear (&add_reply_schema, &added);
    bytes_clear (&call.frame);
    return CW_OK;
}

/*  Pauses if time remains for another try. A try without time would hide this try's status. */
static bool s_may_wait (adding_t *self)
{
    if (clock_now_ms () + 2 * (uint64_t) self->pause_ms >= self->deadline_ms)
        return false;
    poll (NULL, 0, self->pause_ms);
    self->pause_ms *= 2;
    return true;
}

/*  Whether a retry can help after this status. */
static bool s_is_open (cw_status_t status)
{
    return status == CW_UNKNOWN || status == CW_UNAVAILABLE || status == CW_OVERLOADED ||
           status == CW_READ_ONLY;
}

/*  Retries until the amount is counted or the deadline passes. */
static cw_status_t s_run (adding_t *self)
{
    bool doubtful = false, is_void = false;
    cw_status_t status;
    do {
        status = self->ticket.size == 0 ? s_send (self, &is_void) : CW_OK;
        if (status != CW_OK)
            continue;
        status = s_send (self, &is_void);
        if (status == CW_OK)
            return CW_OK;
        doubtful = doubtful || status == CW_UNKNOWN;
        if (doubtful && is_void)
            break;
        if (!doubtful)
            bytes_clear (&self->ticket);
    } while (s_is_open (status) && s_may_wait (self));
    if (doubtful && call_leaves_doubt (status))
        return call_fail (
            self->client, CW_UNKNOWN,
            "the add was counted once or not at all, and no node can say which; do not "
            "add it again");
    return status;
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
    cw_call_t what = {.op = CW_GET, .key = {key, key_size}};
    cw_status_t status = data_check (self, &what);
    if (status != CW_OK)
        return status;
    if (amount > LIMIT_COUNT_MOST || amount < -LIMIT_COUNT_MOST)
        return call_fail (self, CW_BAD_REQUEST, "an amount is from -2^53 to 2^53");
    adding_t adding = {
        .client = self, .key = bytes_view (key, key_size), .amount = amount, .pause_ms = PAUSE_MS};
    if (DATA_HAS_MEMBER (with, field))
        adding.field = bytes_view (with->field.data, with->field.size);
    if (options)
        adding.options = *options;
    int timeout_ms = adding.options.timeout_ms > 0 ? adding.options.timeout_ms : self->timeout_ms;
    adding.deadline_ms = clock_now_ms () + (uint64_t) timeout_ms;
    adding.ticket = ticket_cache_take (self, adding.key);
    status = s_run (&adding);
    if (status == CW_OK)
        ticket_cache_keep (self, adding.key, &adding.ticket);
    bytes_clear (&adding.ticket);
    if (count)
        *count = adding.count;
    return status;
}
