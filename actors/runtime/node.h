/*  node.h - one node of Cartwheel: a store and its actors.
 *
 *  Nodes share nothing, so a process may run several. If a role halts, the whole node fails: the
 *  cluster copes better with a missing node than with half of one. If the store is damaged or an
 *  older copy, the node replaces it and goes on (store_replacement.h).
 */
#ifndef CARTWHEEL_NODE_H
#define CARTWHEEL_NODE_H

#include "actors/runtime/config/config.h"

typedef struct node node_t;

/*  Pins the data folder (folder_pin.h) for the life of the process, and puts the pin's path into
 *  `config->data`. With `create`, a missing folder is made. 0, or -1 with a sentence in `why`. */
int node_pin_folder (config_t *config, bool create, char *why);
/*  Prepares the last sentence of a node for the operator. If the folder has left its place, that is
 *  the cause of all else: the function then replaces the sentence, and returns true. */
bool node_explain_end (const config_t *config, char *why);

/*  Opens the store and starts all roles; the node serves when this returns. A damaged store is
 *  replaced as below. `config` and `version` (of the program) stay the caller's and must outlive
 *  the node. After a failure the result is NULL, and nothing is left running. `why`
 *  (LIMIT_SENTENCE_BYTES) then says what is wrong and what to do. */
node_t *node_new (const config_t *config, const char *version, char *why);

typedef enum {
    NODE_RUNS,
    NODE_FAILED, /* to be destroyed: it cannot go on */
    NODE_UNFIT,  /* as NODE_FAILED, and no restart helps: its folder or cluster refuses it */
    NODE_ASIDE   /* to be renewed: its store is damaged, or an older copy */
} node_state_t;

/*  Waits until a role halts, `fd` is readable (-1: none), or `timeout_ms` are over (-1: never).
 *  Unless the node runs, `why` has the reason. */
node_state_t node_wait (node_t *self, int fd, int timeout_ms, char *why);

/*  To be called after NODE_ASIDE, with its `why`. Stops all roles, replaces the store while the
 *  data folder stays locked, and starts again. After 0 the node serves. After -1, `why` has a
 *  sentence, and the node must be destroyed. */
int node_renew (node_t *self, char *why);

/*  Salvages the folder of a node that does not run, even if keys are lost that no other node has.
 *  0, or -1 with a sentence in `why`. */
int node_salvage (const config_t *config, char *why);

/*  Reads the secret and the folders of certificates again, and logs that. Connections stay. */
void node_reload (node_t *self);

/*  A line in the node's log, and so on its monitor stream. */
void node_log (const node_t *self, level_t level, const char *format, ...)
    __attribute__ ((format (printf, 3, 4)));

/*  Stops the node. Unless it has failed, requests in progress are finished first, within a time
 *  limit. Acknowledged writes are on disk afterwards. 0, or -1 with a sentence in `why`. */
int node_destroy (node_t **self_p, char *why);

#endif
