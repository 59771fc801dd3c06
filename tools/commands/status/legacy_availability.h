/*  legacy_availability.h - computes availability from `status` and `ring`, for nodes of 0.3.0.
 *
 *  Later nodes report it in `status` (core/availability.h). The ring shows neither rebuilds nor
 *  full disks, so the result may be too optimistic.
 */
#ifndef CARTWHEEL_LEGACY_AVAILABILITY_H
#define CARTWHEEL_LEGACY_AVAILABILITY_H

#include "client/answer.h"

/*  Fills in the fields from `partitions` to `spare_writes`. Does nothing if `status_reply` has
 *  them, or if the ring is invalid. */
void legacy_availability_fill (status_reply_t *status, const ring_reply_t *ring);

/*  Like legacy_availability_fill, but fetches the ring from the client's node, and only if it is
 *  needed. */
void legacy_availability_fetch (status_reply_t *status, cw_client_t *client);

#endif
