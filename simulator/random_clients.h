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
    uint8_t field;   /* the field that a get reads, or 0 for the key's own value */
    bool fields;     /* the get reads all fields */
    bool times;      /* the get asks for the values' times */
    bool newest;     /* the get asks only for the newest value */
    uint32_t change; /* the history's number of a put or a delete, or NO_CHANGE */
    uint8_t r;       /* the read quorum, or 0 for the default */
    bool strict;
    bool explain;
    uint32_t timeout_ms;      /* the request's time-out, or 0 for the default */
    const knowledge_t *floor; /* the context that a get has as its floor, or NULL */
    uint32_t partition;       /* the partition that OP_KEYS lists */
    bytes_t after;            /* OP_KEYS lists the keys after this one. */
    uint32_t limit;           /* the most keys that OP_KEYS lists, or 0 for the default */
    const char *seed;         /* the seed that OP_JOIN names */
    bool merge;               /* OP_JOIN may leave a cluster that holds data. */
    const char *member;       /* the name of the member that OP_REMOVE or OP_STATUS is about */
    bool replicated;          /* OP_REMOVE is refused if data would be lost. */
    uint8_t n;                /* the number of replicas that OP_REPLICAS asks for */
    const char *work;         /* the kind of work that OP_BACKGROUND names */
    bool pause;               /* OP_BACKGROUND pauses the work, and does not resume it. */
    uint32_t add;             /* the main clients' own number of an add, plus one, or 0 */
    int64_t amount;           /* the amount of an OP_ADD */
    bytes_t ticket;           /* the ticket of an OP_ADD, or no bytes */
    /* The main clients' own number of a write that is not in the history, plus one, or 0. */
    uint32_t own_write;
    /* Further fields of the request, such as those of an `own_write`, or NULL. */
    const request_t *rest;
    int mistake; /* a deliberate mistake_t of random_clients.c, or 0 */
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
