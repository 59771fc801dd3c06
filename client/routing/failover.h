/*  failover.h - while all given nodes fail, their links lead to members from the directory.
 *
 *  To the dispatcher, such a link has merely connected anew. So the tries and time limits are those
 *  of the given nodes, also where a firewall hides the others. See docs/reference/failover.md.
 *
 *  A link alternates between its given node and the next member. A member that answers `status`
 *  with our cluster's id serves for some seconds.
 *
 *  A member must answer again on each new connection. No function blocks.
 */
#ifndef CARTWHEEL_CLIENT_FAILOVER_H
#define CARTWHEEL_CLIENT_FAILOVER_H

#include "client/client.h"

/*  Returns false if the request is about the node that gets it. */
bool failover_is_for_any_member (const request_t *request);
/*  Returns true if discovery is on, and a learned member may get this request. */
bool failover_suits (const cw_client_t *client, const request_t *request);

/*  Refreshes the directory when that is due, and points the link at another node if its node fails.
 *  A link that is `busy` with tries stays where it is. Returns true if the link may carry a request
 *  now. The caller connects the link, and reads its messages. */
bool failover_tend (cw_client_t *client, link_t *link, bool busy, uint64_t now_ms);
/*  Reads the replies to `status` that have come between two calls. */
void failover_catch_up (cw_client_t *client);
/*  Leads the link back to its given node, for a request that no other member can answer. */
void failover_end (cw_client_t *client, link_t *link, uint64_t now_ms);

/*  Returns true if a link has a member to turn to. */
bool failover_knows_members (const cw_client_t *client);

/*  Records a node's refusal. Returns true if its reason is `ask_another` and a learned member is
 *  yet to be tried. The refusal then does not count toward the job's limit. */
bool failover_excuses (cw_client_t *client, link_t *link, reason_t reason);

#endif
