/*  ticket_cache.h - a cache of add tickets for the last 64 keys. A cached ticket saves a round
 *  trip.
 *
 *  A forked child drops the cache: two adds with one ticket would count as one.
 */
#ifndef CARTWHEEL_TICKET_CACHE_H
#define CARTWHEEL_TICKET_CACHE_H

#include "client.h"

/*  Removes and returns a key's ticket, which the caller owns; empty if there is none. */
bytes_t ticket_cache_take (cw_client_t *client, bytes_t key);
/*  Stores a key's ticket, and takes ownership of it. */
void ticket_cache_keep (cw_client_t *client, const link_t *link, bytes_t key, bytes_t *ticket);
/*  Drops the tickets from a node that has failed. An increment with one would end as `unknown`. */
void ticket_cache_drop (cw_client_t *client, const link_t *link);
void ticket_cache_free (cw_client_t *client);

#endif
