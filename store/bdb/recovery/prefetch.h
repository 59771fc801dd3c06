/*  prefetch.h - has the kernel read the pages that a start is about to need, many at once.
 *
 *  Recovery reads each page that the log names, and waits for one at a time. So the log is searched
 *  for their numbers first. These are only hints: a wrong or missing one costs time, nothing else.
 */
#ifndef CARTWHEEL_PREFETCH_H
#define CARTWHEEL_PREFETCH_H

#include "store/store.h"

/*  The pages for the recovery from the checkpoint in the control file, and members.db with its
 *  summary. Does nothing without `options->recovering`. Sets `options->recovery_bytes`. */
void prefetch_start (store_options_t *options, int control_file);

#endif
