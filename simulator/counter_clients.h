/*  counter_clients.h - clients that add to counts, in place of those of random_clients.h. They add
 *  with tickets, repeat unanswered adds through other nodes, and read.
 *
 *  Add number i of a key has the amount 4 to the power of i. So each base-4 digit of a count says
 *  how often that add was counted (checkers/counts.h).
 */
#ifndef CARTWHEEL_SIM_COUNTER_CLIENTS_H
#define CARTWHEEL_SIM_COUNTER_CLIENTS_H

#include "trial_clients.h"

#define COUNTER_CLIENTS_MAX 26u /* adds to one key; more would exceed the limit of a count */

/*  One add, with all its tries. */
typedef struct {
    uint32_t key;
    uint32_t place;     /* of its digit */
    uint32_t sent;      /* tries */
    uint32_t refused;   /* tries that the node refused without counting */
    uint32_t lost;      /* disks with it that were lost since its owners were equal */
    uint8_t unnoticed;  /* A node with such a disk may answer reads without the increment. */
    bool forfeit;       /* `lost` has reached w: it may be gone (checkers/lost_disks.h) */
    uint64_t acked_us;  /* when a node first answered `ok`; 0: never */
    uint64_t strict_us; /* when a node first answered `ok` to a strict add; 0: never */
    locality_t scope;   /* of the first answer */
    locality_t strict_scope;
} added_once_t;

typedef struct {
    uint32_t add;   /* its number; NO_CHANGE: the client reads */
    bytes_t ticket; /* owned; empty: none */
    bool asks;      /* the request only asks for a ticket */
    bool blind;     /* the add has no ticket, so it cannot be repeated */
    bool doubtful;  /* some try may have been counted */
    uint32_t tries;
    bytes_t next; /* a ticket that came with a reply, owned */
    uint32_t next_key;
} counter_client_t;

typedef struct counter_clients {
    users_t users; /* their callbacks */
    added_once_t *adds;
    uint32_t adds_count;
    uint32_t *places;        /* by key: the next digit */
    counter_client_t *items; /* by client */
} counter_clients_t;

/*  Installs them as the clients of the run. */
void counter_clients_init (sim_t *sim);
void counter_clients_clear (sim_t *sim);

/*  The ticket in the reply to an add, owned. */
bytes_t counter_clients_ticket (status_t status, bytes_t frame);

#endif
