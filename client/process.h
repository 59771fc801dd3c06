/*  process.h - the id of this process, without a system call for each request, and its limits. */
#ifndef CARTWHEEL_PROCESS_H
#define CARTWHEEL_PROCESS_H

#include <sys/types.h>

/*  As getpid, also in the child of a fork. Any thread may call it. */
pid_t process_id (void);
/*  Returns the number of file descriptors that the process may open. */
size_t process_max_descriptors (void);

#endif
