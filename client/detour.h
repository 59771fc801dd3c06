/*  detour.h - while all given nodes fail, their links lead to members from the directory.
 *
 *  To the dispatcher, such a link has merely connected anew. So the tries and time limits
 *  are those of the given nodes, also where a firewall hides the others. README.md has the rules.
 *
 *  A link alternates between its given node and the next member. A member that answers `status`
 *  with our cluster's id serves for some seconds.
 *
 *  The answer holds for one connection. No function blocks.
 */
#ifndef CARTWHEEL_CLIENT_DETOUR_H
#define CARTWHEEL_CLIENT_DETOUR_H

#include "client.h"

/*  Whether the client learns, and any member can answer this request. */
bool detour_suits (const cw_client_t *client, const request_t *request);

/*  Learns, and changes where the link leads, unless it is `busy` with tries. Returns whether it may
 *  carry a request now. The caller connects the link, and reads its messages. */
bool detour_tend (cw_client_t *client, link_t *link, bool busy, uint64_t now_ms);
/*  Reads the replies that have come between two calls. */
void detour_catch_up (cw_client_t *client);
/*  Leads the link back to its given node, for a request that no other member can answer. */
void detour_end (cw_client_t *client, link_t *link, uint64_t now_ms);

/*  Takes a refusal. Returns true if it does not count, because a member is yet to be tried. */
bool detour_excuses (cw_client_t *client, link_t *link, cw_status_t status, const char *message);

#endif
