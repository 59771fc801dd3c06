/*  counter.c - see counter.h. */
#include "counter.h"

#include "ticket_cache.h"

bool counter_needs_ticket (const request_t *request)
{
    if (HAS (request, request, ticket) || HAS (request, request, if_unchanged))
        return false;
    for (size_t i = 0; i < request->changes.count; i++)
        if (bytes_equal (request->changes.items[i].op, bytes_text ("add")))
            return true;
    return bytes_equal (request->op, bytes_text ("add")) &&
           (request->amount != 0 || !HAS (request, request, amount) || request->ttl > 0 ||
            request->ttl_ms > 0 || request->ends > 0);
}

/*  Replaces the request by one that only fetches a ticket, and leaves the counter unchanged. */
static void s_ask_ticket (data_request_t *prepared)
{
    const request_t *request = &prepared->call.request;
    const cw_call_t fetch = {.op = CW_ADD,
                             .key = {request->key.data, request->key.size},
                             .options = {.w = request->w, .strict = request->strict}};
    bytes_t quorum = request->quorum;
    data_request_init (prepared, &fetch);
    if (quorum.size > 0)
        GIVE (request, &prepared->call.request, quorum, quorum);
    prepared->call.write = false;
}

void counter_prepare (counter_t *self, cw_client_t *client, data_request_t *prepared)
{
    request_t *request = &prepared->call.request;
    if (!prepared->call.increments && !counter_needs_ticket (request))
        return;
    if (!self->needed)
        self->ticket = ticket_cache_take (client, request->key);
    self->needed = true;
    if (self->ticket.size > 0)
        GIVE (request, request, ticket, bytes_lend (self->ticket));
    else
        s_ask_ticket (prepared);
}

bool counter_take (counter_t *self, cw_client_t *client, size_t link, data_request_t *prepared,
                   cw_status_t status, bytes_t ticket, bool doubtful)
{
    bool fetched = self->ticket.size == 0;
    if (!self->needed)
        return false;
    if (status == CW_OK) {
        bytes_clear (&self->ticket);
        self->ticket = bytes_copy (ticket.data, ticket.size);
        if (fetched)
            data_deliver (prepared, NULL);
        else
            ticket_cache_keep (client, &client->links[link], prepared->call.request.key,
                               &self->ticket);
        return fetched;
    }
    if (fetched || doubtful || status == CW_UNKNOWN)
        return false;
    bytes_clear (&self->ticket);
    prepared->call.is_void = false; /* The job goes on with a new ticket. */
    bool first = status == CW_UNAVAILABLE && !self->refused;
    self->refused |= first;
    return first;
}
