/*  ticket_holder.c - see ticket_holder.h. */
#include "ticket_holder.h"

#include "ticket_cache.h"

void ticket_holder_prepare (ticket_holder_t *self, cw_client_t *client, data_request_t *prepared)
{
    request_t *request = &prepared->call.request;
    if (!counter_needs_ticket (request))
        return;
    if (!self->needed)
        self->ticket = ticket_cache_take (client, request->key);
    self->needed = true;
    if (self->ticket.size > 0)
        GIVE (request, request, ticket, bytes_lend (self->ticket));
    else
        counter_ask_ticket (prepared);
}

bool ticket_holder_take (ticket_holder_t *self, cw_client_t *client, data_request_t *prepared,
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
            ticket_cache_keep (client, prepared->call.request.key, &self->ticket);
        return fetched;
    }
    if (fetched || doubtful || status == CW_UNKNOWN)
        return false;
    bytes_clear (&self->ticket);
    prepared->call.is_void = false; /* that does not end this job */
    bool first = status == CW_UNAVAILABLE && !self->renewed;
    self->renewed |= first;
    return first;
}
