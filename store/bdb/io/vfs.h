/*  vfs.h - replacements for the system calls that Berkeley DB makes on files, and for its pauses.
 *
 *  They add five guarantees:
 *  - A file's name is synced before anything relies on its content.
 *  - No call is retried or made after an I/O error (io_error.h).
 *  - A page of zeros, of a wrong type or at a wrong offset fails its checksum.
 *  - A probe does not wait for a read (readers.h).
 *  - A page is written with zeros in its unused space. Berkeley DB leaves deleted items there. It
 *    also clears only the header of a new page, whose memory may have held any other file's page.
 *
 *  They also write the log past the kernel's cache (direct_log.h), and zeros ahead of its end
 *  (log_ahead.h).
 */
#ifndef CARTWHEEL_VFS_H
#define CARTWHEEL_VFS_H

#include <stdint.h>

/*  Installs the functions for the whole process. While `recovering`, pages that were never written
 *  are valid; otherwise they are damage. `overlay`: the folder is a shadow (overlay.h). */
void vfs_install (bool recovering, bool overlay);

/*  Counts the pages that this thread has read into a cache. */
unsigned vfs_pages_read (void);
/*  Returns the time that this thread has spent in flushes. */
uint64_t vfs_synced_us (void);

#endif
