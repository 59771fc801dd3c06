/*  random_clients.h - virtual applications: they get, put with what they were shown, put blindly, delete, ask again after a time-out
 *  with the same put_id, use old contexts and other clients', and make mistakes on purpose.
 */
#ifndef CARTWHEEL_SIM_RANDOM_CLIENTS_H
#define CARTWHEEL_SIM_RANDOM_CLIENTS_H

#include "run.h"

/*  What a request asks, before it is a frame. */
typedef struct {
    op_t op;
    uint32_t client;
    uint32_t key;
    uint8_t field;   /* that a get is about; 0: the key's own value */
    bool fields;     /* it is about all */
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
    bool merge;               /* likewise: from a cluster that holds data */
    const char *member;       /* of remove: its name */
    bool replicated;          /* likewise: it is not to take data along */
    const char *work;         /* of background */
    bool pause;               /* likewise: else it runs again */
    uint32_t add;             /* its number in counter_clients_t, plus one; 0: none */
    int64_t amount;           /* likewise */
    bytes_t ticket;           /* likewise */
    int mistake;              /* mistake_t of client.c, 0: none */
} request_spec_t;

/*  Sends it to the node. The attempt. */
uint32_t random_clients_send (sim_t *sim, const request_spec_t *spec, const node_t *node);

/*  Sends a client's request. Only an impatient client gives up before the node's time-out. */
void random_clients_ask (sim_t *sim, uint32_t client, const request_spec_t *spec,
                         const node_t *node);
/*  The client's operation is over; the next one begins after a while. */
void random_clients_rest (sim_t *sim, uint32_t client);
/*  Mostly its usual node, and mostly one that is up. */
const node_t *random_clients_choose_node (sim_t *sim, uint32_t client);

/*  All clients begin. */
void random_clients_start (sim_t *sim);
/*  The client goes on: with a new operation, or after waiting for too long. */
void random_clients_act (sim_t *sim, uint32_t client);
/*  A reply comes to the client. */
void random_clients_receive (sim_t *sim, const letter_t *letter);

/*  A coordinator took the request of that connection: from now on it owes one answer. */
void random_clients_taken (sim_t *sim, const node_t *node, bytes_t connection);
/*  A coordinator answered it. */
void random_clients_answer (sim_t *sim, const node_t *node, bytes_t connection, bytes_t frame);
/*  It must have been answered by now. */
void random_clients_deadline (sim_t *sim, uint32_t attempt);

#endif
