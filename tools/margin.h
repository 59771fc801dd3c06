/*  margin.h - what clients can have of a cluster, worked out from the replies to `status` and `ring`: nodes of 0.3.0 do not say it
 *  in `status` themselves (core/availability.h).
 *
 *  The ring does not tell which slots are being rebuilt, nor whose disk is full: so this may be too hopeful.
 */
#ifndef CARTWHEEL_MARGIN_H
#define CARTWHEEL_MARGIN_H

#include "client/cartwheel.h"
#include "messages/codec.h"

/*  Gives `condition` the fields from `partitions` to `spare_writes` that it lacks. Leaves it alone where it has them, or where
 *  the ring is not what the contract says. */
void margin_fill (condition_t *condition, const rings_t *ring);

/*  The same, with the ring of the node that the client reaches: it is asked only where it is needed. */
void margin_ask (condition_t *condition, cw_client_t *client);

#endif
