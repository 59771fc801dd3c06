/*  key_scan.h - lists all keys of the cluster, or those with a prefix, each once and unordered.
 *
 *  A few partitions are listed concurrently, since most of a page's time is waiting. More would
 *  delay other requests, because a replica reads pages one at a time. A failing partition does not
 *  block the others. It is retried until --timeout passes without a page.
 */
#ifndef CARTWHEEL_KEY_SCAN_H
#define CARTWHEEL_KEY_SCAN_H

#include "tools/cli/command.h"

/*  Called for each key, which it borrows. Returns false to stop the listing. */
typedef bool (key_scan_visit_fn) (void *argument, bytes_t key);

/*  `prefix` is as the user typed it (key_begins), or NULL for all keys. Returns COMMAND_DONE, or
 *  prints the error. In that case, `missing` of all `partitions` were not listed completely. */
command_exit_t key_scan_run (const options_t *options, cw_client_t *client, const char *prefix,
                             key_scan_visit_fn *exchange, void *argument, uint32_t *missing,
                             uint32_t *partitions);

#endif
