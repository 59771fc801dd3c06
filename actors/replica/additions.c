/*  additions.c - see additions.h. */
#include "additions.h"

#include "core/share.h"
#include "core/ticket.h"

status_t additions_open (const replica_t *self, place_t place, const mint_t *mint,
                         addition_ticket_t *ticket)
{
    ticket_t record;
    if (ticket_open (mint->ticket, place.hash, &record) != 0)
        return STATUS_BAD_CONTEXT;
    ticket_fate_t fate = tickets_fate (&self->tickets, record.number);
    if (record.nonce != self->nonce || fate == TICKET_FORGOTTEN)
        return STATUS_UNKNOWN;
    *ticket = (addition_ticket_t){.number = record.number, .counted = fate == TICKET_TAKEN};
    /* The share that counted it may be lost here, and exist on no other node. */
    bool remembered = record.actor == minter_actor (&self->minter, place.partition);
    return ticket->counted && !remembered ? STATUS_UNKNOWN : STATUS_OK;
}

void additions_answer (replica_t *self, place_t place, const mint_t *mint, const object_t *object,
                       mint_reply_t *reply)
{
    ticket_t next = {.key_hash = place.hash,
                     .node = ring_self (self->ring),
                     .nonce = self->nonce,
                     .actor = minter_actor (&self->minter, place.partition),
                     .number = tickets_give (&self->tickets)};
    reply->ticket = ticket_seal (&next);
    share_sum (object, mint->field, &reply->sum);
}
