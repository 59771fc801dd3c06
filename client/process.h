/*  process.h - what all clients of a process share. Any thread may call these functions. */
#ifndef CARTWHEEL_PROCESS_H
#define CARTWHEEL_PROCESS_H

#include <sys/types.h>

#include "messages/resolver.h"

/*  As getpid, also in the child of a fork, but without a system call. */
pid_t process_id (void);
/*  Returns 1, 2, 3 and so on. */
uint64_t process_next_number (void);
/*  Returns the resolver that keeps the addresses of all host names. It is never destroyed. */
resolver_t *process_resolver (void);

#endif
