/*  regions.h - what the loss of a region would cost, for `status`, `plan` and the page.
 *
 *  A node reports only how far the regions are behind itself (coordinator/lag.h). So a region's lag
 *  is the largest that any member reports. While a member of another region is silent, the lag is
 *  unknown: that member may hold writes for it. The lag is also unknown while a member has yet to
 *  learn that the region has replicas.
 */
#ifndef CARTWHEEL_REGIONS_H
#define CARTWHEEL_REGIONS_H

#include <jansson.h>
#include <stdio.h>

#include "messages/codec.h"

/*  The region of that name, or NULL. */
const region_status_t *regions_find (const status_reply_t *status, bytes_t name);

/*  The name of the answering node's region; empty in a cluster without regions. */
bytes_t regions_own (const status_reply_t *status);

/*  Whether the region has members, and the node reaches none of them. */
bool regions_is_away (const region_status_t *region);

/*  Returns a text such as "region us has been silent for 12 s", which the caller frees. */
char *regions_silence (const region_status_t *region);

/*  Like health_note_replicas, for a cluster with several regions. */
void regions_note (FILE *out, const status_reply_t *status);

/*  Adds `can_lose` to each region of `view`, which is `status` as JSON. It is true if another
 *  region has all its replicas, ready, reachable and with room for writes. */
void regions_mark (json_t *view, const status_reply_t *status);

/*  A copy of the view's `regions`, or NULL if it has none. `replies` maps members' names to their
 *  own status. `lag_least` is the largest lag in those; `lag` is the same, or null if unknown. */
json_t *regions_merge (const json_t *view, const json_t *replies);

/*  "; us lags 0.1 s", for the result of regions_merge. The caller frees it. */
char *regions_lags (const json_t *regions);
/*  Prints that result as a table. */
void regions_print (const json_t *regions);

#endif
