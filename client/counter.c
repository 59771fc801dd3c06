/*  counter.c - see counter.h. */
#include "counter.h"

#include <poll.h>

#include "ticket_cache.h"

#define PAUSE_MS 20 /* first pause after all nodes have refused; it doubles */

typedef struct {
    cw_client_t *client;
    data_request_t *prepared;
    uint64_t deadline_ms;
    bytes_t ticket; /* owned; empty: none */
    int pause_ms;
} adding_t;

bool counter_needs_ticket (const request_t *request)
{
    if (HAS (request, request, ticket))
        return false;
    for (size_t i = 0; i < request->changes.count; i++)
        if (bytes_equal (request->changes.items[i].op, bytes_text ("add")))
            return true;
    return bytes_equal (request->op, bytes_text ("add")) &&
           (request->amount != 0 || !HAS (request, request, amount) || request->ttl > 0 ||
            request->ttl_ms > 0 || request->ends > 0);
}

void counter_ask_ticket (data_request_t *prepared)
{
    const request_t *request = &prepared->call.request;
    const cw_call_t fetch = {.op = CW_ADD,
                             .key = {request->key.data, request->key.size},
                             .options = {.w = request->w, .strict = request->strict}};
    data_request_init (prepared, &fetch);
    prepared->call.write = false;
}

/*  Sends one request. The reply's ticket replaces the present one. */
static cw_status_t s_send (adding_t *self, data_request_t *prepared)
{
    call_t *call = &prepared->call;
    uint64_t now_ms = clock_now_ms ();
    call->timeout_ms = now_ms < self->deadline_ms ? (int) (self->deadline_ms - now_ms) : 1;
    cw_status_t status = call_run (self->client, call, prepared->check);
    if (status != CW_OK)
        return status;
    bytes_t next = call->schema == &add_reply_schema ? prepared->reply.added.ticket
                                                     : prepared->reply.written.ticket;
    bytes_clear (&self->ticket);
    self->ticket = bytes_copy (next.data, next.size);
    return CW_OK;
}

static cw_status_t s_fetch (adding_t *self)
{
    data_request_t fetch = {.call.request = self->prepared->call.request};
    counter_ask_ticket (&fetch);
    cw_status_t status = s_send (self, &fetch);
    if (status == CW_OK)
        data_deliver (&fetch, NULL);
    return status == CW_UNKNOWN ? call_fail (self->client, CW_UNAVAILABLE, COUNTER_NO_TICKET)
                                : status;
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
    call_t *call = &self->prepared->call;
    bool doubtful = false;
    cw_status_t status;
    do {
        status = self->ticket.size == 0 ? s_fetch (self) : CW_OK;
        if (status != CW_OK)
            continue;
        GIVE (request, &call->request, ticket, bytes_lend (self->ticket));
        call->is_void = false;
        status = s_send (self, self->prepared);
        if (status == CW_OK)
            return CW_OK;
        doubtful = doubtful || status == CW_UNKNOWN;
        if (doubtful && call->is_void)
            break;
        if (!doubtful)
            bytes_clear (&self->ticket);
    } while (s_is_open (status) && s_may_wait (self));
    if (doubtful && call_leaves_doubt (status))
        return call_fail (self->client, CW_UNKNOWN, COUNTER_DOUBT);
    return status;
}

cw_status_t counter_run (cw_client_t *client, data_request_t *prepared)
{
    bytes_t key = prepared->call.request.key;
    adding_t adding = {.client = client,
                       .prepared = prepared,
                       .deadline_ms = call_deadline_ms (client, prepared->call.timeout_ms),
                       .pause_ms = PAUSE_MS};
    call_begin (client);
    adding.ticket = ticket_cache_take (client, key);
    cw_status_t status = s_run (&adding);
    if (status == CW_OK)
        ticket_cache_keep (client, key, &adding.ticket);
    bytes_clear (&adding.ticket);
    return status;
}
