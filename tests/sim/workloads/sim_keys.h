/*  sim_keys.h - the nodes' files of secrets, and the keys of their connections.
 *
 *  Nothing is encrypted. A frame passes if the node that connects has the key of the other one's
 *  port, by the rules of core/secret_change.h. A node that binds its ports again loses frames for a
 *  moment. The checker `secret` fails if two running members have no key in common.
 *
 *  A run needs checkers/tokens.h for this. Unless secret_operator.h changes the secret, it is
 *  offered throughout.
 */
#ifndef CARTWHEEL_SIM_KEYS_H
#define CARTWHEEL_SIM_KEYS_H

#include "simulator/workload.h"
#include "tests/sim/checkers/tokens.h"

/*  A connection id of this size is a client with the former key. All others are operators. */
constexpr uint64_t SIM_KEYS_FORMER_BYTES = 2;

/*  Returns the `access` message for the node's file of secrets, or NULL if it has no secret. */
message_t *sim_keys_read (const sim_t *sim, const node_t *node);

/*  A workload with these keys calls sim_keys_begin when it is created. */
extern const cluster_keys_t sim_keys;
void sim_keys_begin (sim_t *sim);

#endif
