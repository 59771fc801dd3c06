/*  tickets.h - the tickets that this replica has given out (core/key/counter_ticket.h), and which
 *  of them were taken.
 *
 *  Tickets are numbered from 1 on. Of the last LIMIT_TICKETS_COUNT it is known whether they were
 *  taken: a bit each, in memory alone, since a ticket ends with its process.
 */
#ifndef CARTWHEEL_TICKETS_H
#define CARTWHEEL_TICKETS_H

#include <stdint.h>

typedef enum {
    TICKET_OPEN,     /* its add was not counted */
    TICKET_TAKEN,    /* its add was counted */
    TICKET_FORGOTTEN /* too old to know, or never given out */
} ticket_outcome_t;

/*  Zeroed: none was given out. */
typedef struct {
    uint64_t given; /* The number of the last ticket that was given out. */
    /* An owned ring buffer with a bit for each ticket that was taken; NULL if none was given
     * out. */
    uint64_t *taken;
} tickets_t;

void tickets_clear (tickets_t *self);

/*  The number of a new ticket. */
uint64_t tickets_give (tickets_t *self);

ticket_outcome_t tickets_outcome (const tickets_t *self, uint64_t number);

/*  The add of an open ticket was counted. */
void tickets_take (tickets_t *self, uint64_t number);

#endif
