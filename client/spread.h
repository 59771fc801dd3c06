/*  spread.h - clients that have only a token spread over its nodes.
 *
 *  All programs of a user have the same token, so its order would send them all to one node. They
 *  spread only within the region of its first node. A token says how many of its nodes are there,
 *  but one of 0.14.0 or earlier does not. Its client begins at the first node, and moves when that
 *  has listed the members. All clients follow the table "spreads" of tests/client/cases.json.
 */
#ifndef CARTWHEEL_CLIENT_SPREAD_H
#define CARTWHEEL_CLIENT_SPREAD_H

#include "call.h"
#include "messages/credentials.h"

/*  Puts the token's `local` nodes into a random order. */
void spread_shuffle (credentials_t *token);
/*  Takes the first node's reply to `status`. If the client `spreads_later` and is still at that
 *  node, it draws its node anew, among the given members that are up in the same region. */
void spread_take_status (cw_client_t *client, const status_reply_t *status);

#endif
