/*  network.h - the network between virtual nodes: frames are lost, doubled, delayed and reordered.
 *
 *  With the fault SLOW_LINK a frame first waits for its wire (sim_state.h), which has a bandwidth
 *  and queues. Otherwise the bandwidth has no limit.
 *
 *  Each message is encoded here and decoded on arrival, so every run tests the codec.
 */
#ifndef CARTWHEEL_SIM_NETWORK_H
#define CARTWHEEL_SIM_NETWORK_H

#include "sim_state.h"

constexpr uint64_t NETWORK_RETRANSMIT_US = 200'000; /* TCP resends a lost packet after this time. */

/*  Takes the node's id and the members from a snapshot, as an actor's transport does. */
void network_learn (sim_t *sim, actor_t *actor, const snapshot_t *snapshot);

/*  Another endpoint of a node's gossip, by the node's number from 1. */
#define NETWORK_ALIAS "tcp://host%zu:7003"
/*  Whether the endpoint leads to the node's gossip. */
bool network_leads_to (bytes_t endpoint, const node_t *node);

/*  The receiver of an effect; NULL if there is no such node. */
node_t *network_find (sim_t *sim, node_t *self, const actor_t *actor, const effect_t *effect);

/*  Whether a frame is accepted, by its header. Actors other than gossip accept only members of
 *  their own cluster. A frame with an unreadable header is accepted, and becomes EVENT_GARBAGE.
 *  It also notes the delay of a probe in the actor. */
bool network_admits (sim_t *sim, actor_t *actor, const letter_t *letter);

/*  Call when a frame's receiver is down. The sender's queue may keep the frame for the next
 *  process; then this takes the letter. */
void network_keep (sim_t *sim, const node_t *to, letter_t **letter_p);

/*  Returns true if the nodes are in different regions, or only one is in a distant zone. */
bool network_is_remote (const node_t *one, const node_t *other);

/*  Returns the wire that carries the frames between these nodes. */
wire_t *network_wire (sim_t *sim, const node_t *from, const node_t *to);
/*  Carries out an ACTION_SEGMENT. */
void network_segment_sent (sim_t *sim, uint32_t wire);

/*  Lets the held frames arrive now, in their order. */
void network_release (sim_t *sim);
/*  Lets the held frames for this node arrive now. Those for other nodes are lost. */
void network_release_to (sim_t *sim, const node_t *node);

/*  Sends a copy of the message. */
void network_send (sim_t *sim, node_t *from, node_t *to, role_id_t role, const message_t *message);

#endif
