/*  file_limit.h - opens a file although the process is out of file descriptors for a moment.
 *
 *  A burst of connections can take the last descriptor before the node shuts its listening sockets.
 *  The node then frees a reserve (actors/runtime/net/connection_limit.h). Berkeley DB gives up a
 *  store whose next log file does not open, so the store waits for that reserve.
 */
#ifndef CARTWHEEL_FILE_LIMIT_H
#define CARTWHEEL_FILE_LIMIT_H

#include <sys/types.h>

/*  Whether a call that failed with `error` is to be made again. If no descriptor was free, this
 *  sleeps and returns true, for 10 s in all. `*tries` begins as 0. errno is kept. */
bool file_limit_wait (int error, unsigned *tries);

/*  open(2) with O_CLOEXEC, which waits so. */
[[nodiscard]] int file_limit_open (const char *path, int flags, mode_t mode);

/*  Opens a placeholder descriptor for the reserve, without a wait; -1 if none is left. */
[[nodiscard]] int file_limit_take (void);

#endif
