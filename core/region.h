/*  region.h - the names of regions: data centres that have replicas and quorums of their own.
 *
 *  A node that names none is in the region `default`. Rows hold that as an empty name or as 0, so a
 *  cluster without regions has the bytes of older releases.
 */
#ifndef CARTWHEEL_REGION_H
#define CARTWHEEL_REGION_H

#include "messages/bytes.h"

/*  A view of the name as rows hold it, and as users see it. */
bytes_t region_stored (bytes_t name);
bytes_t region_shown (bytes_t name);

/*  The number that stands for either form in the rows of slots: a hash, or 0 for the default. */
uint32_t region_id (bytes_t name);

#endif
