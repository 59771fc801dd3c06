/*  sim_keys.h - the nodes' files of secrets, and the keys of their connections.
 *
 *  Nothing is encrypted. A frame passes if the node that connects has the key of the other one's
 *  port, by the rules of core/secret_change.h. A node that binds its ports again loses frames for a
 *  moment. The checker `secret` fails if two running members have no key in common.
 *
 *  A run needs sim->tokens for this. Without plan.secrets, the secret is offered throughout.
 */
#ifndef CARTWHEEL_SIM_KEYS_H
#define CARTWHEEL_SIM_KEYS_H

#include "simulator/checkers/tokens.h"

/*  A connection id of this size is a client with the former key. All others are operators. */
#define SIM_KEYS_FORMER_BYTES 2u

/*  Returns the `access` message for the node's file of secrets, or NULL if it has no secret. */
message_t *sim_keys_read (const sim_t *sim, const node_t *node);
/*  Does the same for a node that starts, and resumes the stage that is stored on its disk. */
message_t *sim_keys_start (sim_t *sim, const node_t *node);
/*  Call for each message that an actor of the node sends. It also calls tokens_sent. */
void sim_keys_sent (sim_t *sim, const node_t *node, const effect_t *effect);

/*  Returns true if the keys of the two nodes let a frame for that role pass. */
bool sim_keys_connect (const sim_t *sim, const node_t *from, const node_t *to, role_id_t role,
                       bytes_t frame);
/*  Returns the public key of a client's connection. */
bytes_t sim_keys_of_client (bytes_t connection);

#endif
