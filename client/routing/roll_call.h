/*  roll_call.h - asks a client's given addresses and learned members for their cluster.
 *
 *  It gathers the input of affinity.h, on connections of its own, and puts the verdict into words.
 *  No function blocks. A blocking client runs only during its calls, so the time between two calls
 *  does not count as a node's silence.
 */
#ifndef CARTWHEEL_CLIENT_ROLL_CALL_H
#define CARTWHEEL_CLIENT_ROLL_CALL_H

#include "affinity.h"
#include "client/call.h"

typedef struct roll_call roll_call_t;

/*  Copies the client's given addresses and credentials, so it may outlive the client. */
roll_call_t *roll_call_new (const cw_client_t *client);
void roll_call_destroy (roll_call_t **self_p);
/*  Adds a learned member. A key of all zeros means that of the first given node. */
void roll_call_add (roll_call_t *self, const char *endpoint, const uint8_t key[CW_KEY_BYTES]);

/*  Advances the connections; any client may lend the ids of the requests. `own` is the id of its
 *  cluster, or empty. Returns true if the roll call is over. `roll` then points into it. */
bool roll_call_work (roll_call_t *self, cw_client_t *client, const char *own, uint64_t now_ms,
                     affinity_roll_t *roll);

/*  Says what the verdict means for a client that belonged to `before`, and now has `after`. The
 *  sentence is empty if there is nothing to tell. */
void roll_call_describe (const roll_call_t *self, affinity_verdict_t verdict,
                         const affinity_cluster_t *before, const affinity_cluster_t *after,
                         char sentence[LIMIT_SENTENCE_BYTES]);

#endif
