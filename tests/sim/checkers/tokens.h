/*  tokens.h - the checker `users`: which tokens each node serves, against the operator's replies.
 *
 *  A node that a reply does not name as pending has that change for good. A node that has missed a
 *  removal does not serve the user after its start, unless no member answers. At rest, all nodes
 *  have all acknowledged changes. No name is used twice, and no disk is lost. The tokens of a
 *  former secret end with a node's switch, but its users and its removals last.
 */
#ifndef CARTWHEEL_TOKENS_H
#define CARTWHEEL_TOKENS_H

#include "core/user_table.h"
#include "simulator/sim_state.h"

#define TOKENS_CHANGES_COUNT 64u
#define TOKENS_USER_NAME "user%u"

/*  A request of the operator. Its number is also its id, and the first byte of its token's key. */
typedef struct {
    unsigned user;
    bool removes;
    bool former;    /* The node that took the request did not have the new secret yet. */
    unsigned nodes; /* the nodes that have the change according to the reply, as bits */
    uint64_t acked_us;
} token_change_t;

/*  The lines in a node's file of secrets. */
typedef enum { FILE_FORMER, FILE_BOTH, FILE_NEW } secret_file_t;

typedef struct token_history {
    rng_t rng;
    token_change_t changes[TOKENS_CHANGES_COUNT];
    size_t count;
    unsigned newest;         /* the number of the newest user */
    bool was_open;           /* The cluster had no secret before the change. */
    uint8_t asked;           /* the number of the present request of secret_operator.h */
    const node_t *went_back; /* This node starts as if its folder were older than its switch. */
    struct {
        secret_file_t file;
        key_stage_t stage; /* the stage of the new secret on the node's sockets */
        bool started_new;  /* The node had the new secret when it started. */
        bool confirmed;
        uint64_t served; /* the changes whose tokens it serves, as bits */
        uint64_t listed; /* the changes whose users it knows, as bits */
        uint64_t started_us;
    } nodes[SIM_NODES];
} token_history_t;

/*  Adds this checker to the run, and returns its empty history. */
token_history_t *tokens_begin (sim_t *sim);
token_history_t *tokens_of (const sim_t *sim);

/*  Call when a node starts. */
void tokens_start (sim_t *sim, const node_t *node);
void tokens_check_at_rest (sim_t *sim);

#endif
