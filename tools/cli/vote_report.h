/*  vote_report.h - the words of `status`, `plan` and the dashboard about conditional writes. The
 *  node has counted the votes (actors/coordinator/reports/margins.h).
 */
#ifndef CARTWHEEL_VOTE_REPORT_H
#define CARTWHEEL_VOTE_REPORT_H

#include <stdio.h>

#include "messages/codec.h"

/*  Writes "eu", "any two of ap, eu and us", or "each region", for `need` of these voters. */
void vote_report_need (FILE *out, const label_list_t *voters, unsigned need);

/*  Writes "; conditional writes (locks) need eu", for a cluster with several regions. */
void vote_report_note (FILE *out, const status_reply_t *status);

/*  Returns true if the voters change, or are about to. A wait for an upgrade does not count. */
bool vote_report_changes (const status_reply_t *status);

/*  Writes the sentence that conditional writes fail, with the remedy. */
void vote_report_failure (FILE *out, const status_reply_t *status);

#endif
