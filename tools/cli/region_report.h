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

#include "replies.h"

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

typedef struct {
    region_status_t region; /* Its `lag` is the largest that a member reports. */
    bool lag_known;
    bool can_lose; /* Another region has all its replicas ready, reachable and writable. */
} region_row_t;

typedef struct {
    region_row_t *items;
    size_t count;
} region_rows_t;

/*  Returns the regions of `view`, with the lags in the members' replies to `status`. The rows
 *  borrow from the view, and the caller frees `items`. */
region_rows_t region_report_merge (const status_reply_t *view, const replies_t *replies);

/*  Returns a new array. `lag_least` is the largest lag; `lag` is the same, or null if unknown. */
json_t *region_report_json (region_rows_t rows);
/*  Returns a text such as "; us lags 0.1 s", which the caller frees. */
char *region_report_lags (region_rows_t rows);
/*  Prints the rows as a table. */
void region_report_print (region_rows_t rows);

#endif
