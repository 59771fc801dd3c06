/*  counter_clients.h - clients that count, in place of those of random_clients.h: they add with tickets, send
 *  again what was not answered, through other nodes, and read.
 *
 *  Add number i of a key is of 4 to the power of i. So each digit of a count to the base 4 says how
 *  often that add was counted (checkers/counts.h).
 */
#ifndef CARTWHEEL_SIM_COUNTER_CLIENTS_H
#define CARTWHEEL_SIM_COUNTER_CLIENTS_H

#include "trial_clients.h"

#define COUNTER_CLIENTS_MOST 26u /* adds of one key: more are beyond the limit of a count */

/*  An add, however often it was sent. */
typedef struct {
    uint32_t key;
    uint32_t place;     /* of its digit */
    uint32_t sent;      /* tries */
    uint32_t refused;   /* tries of which the node said that they counted nothing */
    uint64_t acked_us;  /* when a node first answered `ok`; 0: never */
    uint64_t strict_us; /* likewise, by owners alone */
} added_once_t;

typedef struct {
    uint32_t add;   /* number; NO_CHANGE: it reads */
    bytes_t ticket; /* owned; empty: none */
    bool asks;      /* for a ticket */
    bool blind;     /* it adds without one, and cannot send it again */
    bool doubtful;  /* some try may have been counted */
    uint32_t tries;
    bytes_t next; /* a ticket that came with a reply, owned */
    uint32_t next_key;
} counter_client_t;

typedef struct counter_clients {
    users_t users; /* their callers */
    added_once_t *adds;
    uint32_t adds_count;
    uint32_t *places;        /* by key: the next digit */
    counter_client_t *items; /* by client */
} counter_clients_t;

/*  Makes them the sim's clients. */
void counter_clients_init (sim_t *sim);
void counter_clients_clear (sim_t *sim);

#endif
