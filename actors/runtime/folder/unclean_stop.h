/*  unclean_stop.h - whether the machine stopped while a process had the data folder.
 *
 *  The kernel gives a name to each start of the machine. A file in the data folder holds this name
 *  until the process ends cleanly. If the next process finds another name there, the machine
 *  stopped in between. Acknowledged writes may then be lost, unless each was on disk before its
 *  reply (docs/develop/keys.md, durability).
 */
#ifndef CARTWHEEL_UNCLEAN_STOP_H
#define CARTWHEEL_UNCLEAN_STOP_H

#include "store/store.h"

/*  Writes the file for a process with this durability, and returns when it is on disk. `unclean`:
 *  the machine stopped under a process with `periodic` or `none`. Only a clean end forgets this, so
 *  a kill right after the start does not hide it. 0, or -1 with a sentence in `why`
 *  (LIMIT_SENTENCE_BYTES). */
int unclean_stop_begin (const char *folder, durability_t durability, bool *unclean, char *why);

/*  Removes the file at a clean end, when all acknowledged writes are on disk. */
void unclean_stop_end (const char *folder);

#endif
