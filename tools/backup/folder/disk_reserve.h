/*  disk_reserve.h - holds room on a backup's disk, so that thinning can merge when that is full.
 *
 *  The room belongs to the file `.reserve`, but lies behind its end. So the file is empty for
 *  rsync, and its room outlasts a restart. A file system that cannot do this gets no reserve.
 */
#ifndef CARTWHEEL_DISK_RESERVE_H
#define CARTWHEEL_DISK_RESERVE_H

#include <stdint.h>

/*  Returns the room that the disk has beside the reserve, or 0 if that is unknown. */
uint64_t disk_reserve_free_bytes (const char *folder);
/*  Holds about `bytes`. It grows only up to half of the free room, with its own included. */
void disk_reserve_adjust (const char *folder, uint64_t bytes);
/*  Frees the reserve, and returns its size. */
uint64_t disk_reserve_release (const char *folder);
/*  Takes back the size that disk_reserve_release has freed, or as much of it as the disk has. */
void disk_reserve_restore (const char *folder, uint64_t bytes);

#endif
