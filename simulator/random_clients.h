/*  random_clients.h - virtual applications. They get, put with and without a context, and delete.
 *  After a time-out they repeat a write with the same put_id. They also use old contexts and those
 *  of other clients, and send invalid requests on purpose.
 */
#ifndef CARTWHEEL_SIM_RANDOM_CLIENTS_H
#define CARTWHEEL_SIM_RANDOM_CLIENTS_H

#include "sim_state.h"

/*  The description of a request, before it is encoded. */
typedef struct {
    op_t op;
    uint32_t client;
    uint32_t key;
    uint8_t field;   /* that a get reads; 0: the key's own value */
    bool fields;     /* the get reads all fields */
    bool times;      /* the get asks for the values' times */
    bool newest;     /* the get asks only for the newest value */
    uint32_t change; /* of put and delete */
    uint8_t r;       /* 0: the default */
    bool strict;
    bool explain;
    uint32_t timeout_ms;      /* 0: the default */
    const knowledge_t *floor; /* NULL: none */
    uint32_t partition;       /* of keys */
    bytes_t after;            /* of keys */
    uint32_t limit;           /* of keys; 0: the default */
    const char *seed;         /* of join */
    bool merge;               /* of join: even from a cluster that holds data */
    const char *member;       /* of remove: its name */
    bool replicated;          /* of remove: refuse if data would be lost */
    uint8_t n;                /* of replicas */
    const char *work;         /* of background */
    bool pause;               /* of background; false: resume the work */
    uint32_t add;             /* its number in counter_clients_t, plus one; 0: none */
    int64_t amount;           /* of add */
    bytes_t ticket;           /* of add */
    uint32_t own_write;       /* its number in shop_key_t, plus one; 0: none */
    const request_t *rest;    /* the fields of such a write, or the `only` of a get */
    int mistake;              /* mistake_t of random_clients.c; 0: none */
} request_spec_t;

/*  Sends the request to the node. Returns the number of the attempt. */
uint32_t random_clients_send (sim_t *sim, const request_spec_t *spec, const node_t *node);

/*  Sends a client's request. Only an impatient client gives up before the node's time-out. */
void random_clients_ask (sim_t *sim, uint32_t client, const request_spec_t *spec,
                         const node_t *node);
/*  Counts a new operation of the client. If none is left, the client is done: returns false. */
bool random_clients_take_op (sim_t *sim, uint32_t client);
/*  Ends the client's operation. The next one begins after a while. */
void random_clients_rest (sim_t *sim, uint32_t client);
/*  Chooses a node: mostly the client's usual one, and mostly one that is up. */
const node_t *random_clients_choose_node (sim_t *sim, uint32_t client);

/*  Starts all clients. */
void random_clients_start (sim_t *sim);
/*  The client's timer fires: it begins a new operation, or its request has timed out. */
void random_clients_act (sim_t *sim, uint32_t client);
/*  Delivers a reply to its client. */
void random_clients_receive (sim_t *sim, const letter_t *letter);

/*  Call when a coordinator takes the request of that connection. It must send exactly one reply. */
void random_clients_taken (sim_t *sim, const node_t *node, bytes_t connection);
/*  Call when a coordinator replies. */
void random_clients_answer (sim_t *sim, const node_t *node, bytes_t connection, bytes_t frame);
/*  Checks that the attempt has been answered. */
void random_clients_deadline (sim_t *sim, uint32_t attempt);

#endif
