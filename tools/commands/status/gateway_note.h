/*  gateway_note.h - what `status` and the dashboard say about the gateways.
 *
 *  A gateway reports to one node at a time, so the members' reports are merged like those of
 *  followers. They never change the cluster's health.
 */
#ifndef CARTWHEEL_GATEWAY_NOTE_H
#define CARTWHEEL_GATEWAY_NOTE_H

#include <jansson.h>
#include <stdio.h>

#include "tools/cli/replies.h"

/*  These return the latest report of each gateway in these replies to `status`, sorted by host and
 *  address. They leave out one that has ended, and a silent one that needs a client's token to
 *  report. The second also has the dashboards and backups that report (cluster_monitor.h). The rows
 *  borrow from the replies, and the caller frees `items`. */
gateway_status_list_t gateway_note_merge (const replies_t *replies);
gateway_status_list_t gateway_note_merge_services (const replies_t *replies);

/*  Returns true if the report is so old that its service seems to have stopped. */
bool gateway_note_has_stopped (const gateway_status_t *row);

/*  Sets `gateways` in the document, if any reply has such a list. Each also has `stopped`. If the
 *  running gateways differ in their patterns, it also sets `gateways_warning`. If they fill the
 *  list of a node, it sets `gateways_limit_warning`. */
void gateway_note_add (json_t *document, const replies_t *replies);
/*  Prints a line for each gateway, and those warnings. */
void gateway_note_print (FILE *out, const replies_t *replies);

#endif
