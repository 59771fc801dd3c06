/*  additions.h - adds to a count, each once (core/key/counter_share.h, core/key/counter_ticket.h).
 *
 *  The replica that gave a ticket is the only one that counts its add. It marks the ticket as taken
 *  in the step that writes the share to the open batch. A crash before the commit loses the share,
 *  and also voids all tickets.
 */
#ifndef CARTWHEEL_ADDITIONS_H
#define CARTWHEEL_ADDITIONS_H

#include "minting.h"

/*  An add that comes with a ticket. */
typedef struct {
    uint64_t number; /* The number of the add's ticket. */
    bool counted;    /* An earlier message has counted the add. */
} addition_ticket_t;

/*  Reads the ticket of a mint. STATUS_OK, STATUS_BAD_CONTEXT if it is damaged, or STATUS_UNKNOWN if
 *  it is unknown whether its add was counted. */
status_t additions_open (const replica_t *self, place_t place, const mint_t *mint,
                         addition_ticket_t *ticket);

/*  Fills the answer with the counts in this state of the key, and a ticket for the next add. */
void additions_answer (replica_t *self, const minting_t *minting, const object_t *object,
                       mint_reply_t *reply);

#endif
