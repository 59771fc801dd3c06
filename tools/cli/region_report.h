/*  region_report.h - what the loss of a region would cost, for `status`, `plan` and the dashboard.
 *
 *  A node reports only how far the regions are behind itself (coordinator/reports/lag.h). So a
 *  region's lag is the largest that any member reports. While a member of another region is silent,
 *  the lag is unknown: that member may hold writes for it. The lag is also unknown while a member
 *  has yet to learn that the region has replicas.
 */
#ifndef CARTWHEEL_REGION_REPORT_H
#define CARTWHEEL_REGION_REPORT_H

#include <jansson.h>
#include <stdio.h>

#include "messages/codec.h"

/*  The region of that name, or NULL. */
const region_status_t *region_report_find (const status_reply_t *status, bytes_t name);

/*  The name of the answering node's region; empty in a cluster without regions. */
bytes_t region_report_own (const status_reply_t *status);

/*  Whether the region has members, and the node reaches none of them. */
bool region_report_is_away (const region_status_t *region);

/*  Returns a text such as "region us has been silent for 12 s", which the caller frees. */
char *region_report_silence (const region_status_t *region);

/*  Writes names of regions or zones with commas, but with `last` before the last: "a, b or c". */
void region_report_names (FILE *out, const label_list_t *names, const char *last);

/*  Like health_note_replicas, for a cluster with several regions. */
void region_report_note (FILE *out, const status_reply_t *status);

/*  Adds `can_lose` to each region of `view`, which is `status` as JSON. It is true if another
 *  region has all its replicas, ready, reachable and with room for writes. */
void region_report_mark (json_t *view, const status_reply_t *status);

/*  A copy of the view's `regions`, or NULL if it has none. `replies` maps members' names to their
 *  own status. `lag_least` is the largest lag in those; `lag` is the same, or null if unknown. */
json_t *region_report_merge (const json_t *view, const json_t *replies);

/*  "; us lags 0.1 s", for the result of region_report_merge. The caller frees it. */
char *region_report_lags (const json_t *regions);
/*  Prints the result of region_report_merge as a table. */
void region_report_print (const json_t *regions);

#endif
