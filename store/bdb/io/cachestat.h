/*  cachestat.h - asks the kernel whether its page cache has a part of a file, and starts no read.
 *
 *  The system call is in Linux from 6.5 on. mincore would need a mapping, which takes as long to
 *  make as a read takes to start.
 */
#ifndef CARTWHEEL_CACHESTAT_H
#define CARTWHEEL_CACHESTAT_H

#include <sys/types.h>

/*  Returns true if those bytes are in memory, or their read is under way. Returns false also if the
 *  kernel or the file system cannot tell. */
bool cachestat_has (int file, off_t offset, size_t size);

#endif
