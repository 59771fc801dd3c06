/*  owners.h - sends a request of a service or a bulk call to an owner of its key.
 *
 *  That saves a hop, and spreads the work of coordinating. The ring and the links are those of
 *  direct_routing.h. A request stays with its given node if that is an owner, so a cluster of n
 *  nodes gets no further connections. An owner in that node's zone comes next: the fewer nodes
 *  coordinate, the fuller are their bundles.
 *
 *  If a key has had a rival writer, a service's decided gets and conditional writes go to its first
 *  owner that is ready, in the order of route_homes. That order is the same at each gateway of a
 *  region. So the writes to a busy key queue at one coordinator, and their ballots do not defeat
 *  each other. For all keys, this would spread the bundles, and double the CPU time of a write.
 *
 *  No request waits for the ring or for a connection. An owner gets requests only after it has
 *  answered a greeting, and after a time-out it must answer another one.
 */
#ifndef CARTWHEEL_CLIENT_OWNERS_H
#define CARTWHEEL_CLIENT_OWNERS_H

#include "client/call.h"

struct link;

/*  Records that a link has served one of several requests. After the first few, the client greets
 *  the node, which starts bundles. After a `bulk` request, it also keeps its ring fresh, and calls
 *  owners_choose_usual. */
void owners_learn (cw_client_t *client, size_t link, bool bulk, uint64_t now_ms);

/*  Returns true if the request goes to its key's first owner, once that key has a rival. */
bool owners_prefers_first (const cw_client_t *client, const request_t *request);

/*  Notes that a conditional write of the key with this hash was answered `changed`. */
void owners_note_rival (cw_client_t *client, uint64_t hash, uint64_t now_ms);

/*  Notes that the key has a step of a turn. The client then learns the ring at once. */
void owners_note_turn (cw_client_t *client, bytes_t key, uint64_t now_ms);

/*  Returns true if owners_note_rival or owners_note_turn has noted the key lately. */
bool owners_has_rival (const cw_client_t *client, bytes_t key, uint64_t now_ms);

/*  Returns the link for a request that would otherwise take the link `given`. Only the first
 *  `watched` links are used. It starts to connect to an owner that has no connection. */
size_t owners_choose (cw_client_t *client, const request_t *request, size_t given, size_t watched,
                      uint64_t now_ms);

/*  Closes a link that was not given and has no tries, if it is unused. An owner's is closed too if
 *  it leads nowhere or to another cluster, and the node is then avoided for a while. */
void owners_tend (cw_client_t *client, struct link *link, uint64_t now_ms);

/*  A gateway chooses its *usual* given node, so that gateways with one list spread out. It takes
 *  a home of its own machine, or else any, at random. It chooses once, because requests that stay
 *  together fill their bundles. After a failure it returns once that node is ready, or a rolling
 *  restart would leave all gateways on one node. Without discovery, it takes the first.
 *  It greets the given nodes, and changes `client->current` when they have answered, or have had
 *  their time, and to return. */
void owners_choose_usual (cw_client_t *client, uint64_t now_ms);
/*  Moves a gateway from its current node, which is slow, to the next one of its region that has not
 *  failed. It moves once a second at most. Each move costs throughput, so when a backlog has met
 *  all nodes, the gateway stays with the one that has served it fastest. */
void owners_leave_usual (cw_client_t *client, uint64_t now_ms);

#endif
