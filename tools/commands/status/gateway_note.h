/*  gateway_note.h - what `status` and the dashboard say about the gateways.
 *
 *  A gateway reports to one node at a time, so the members' reports are merged like those of
 *  followers. They never change the cluster's health.
 */
#ifndef CARTWHEEL_GATEWAY_NOTE_H
#define CARTWHEEL_GATEWAY_NOTE_H

#include <jansson.h>
#include <stdio.h>

/*  Return a new array with the latest report of each gateway, or NULL, as follower_note_merge does.
 *  The second also has the pages and backups that report (tools/cli/cluster_monitor.h). */
json_t *gateway_note_merge (const json_t *view, const json_t *replies);
json_t *gateway_note_merge_services (const json_t *view, const json_t *replies);

/*  Sets `gateways` in the document, which may be a reply to `status`, as follower_note_merge would.
 *  It leaves out a gateway that has ended, and a silent one that needs a client's token to report.
 *  If the running gateways differ in their patterns, it also sets `gateways_warning`. If they fill
 *  the list of a node, it sets `gateways_limit_warning`. */
void gateway_note_add (json_t *document, const json_t *replies);

/*  Prints a line for each gateway that gateway_note_add has put into the document, and the
 *  warnings. */
void gateway_note_print (FILE *out, const json_t *document);

#endif
