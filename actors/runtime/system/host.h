/*  host.h - the clocks, entropy, and the machine's memory and disk.
 *
 *  The five actors are pure, so the shell calls these functions and puts the results into events.
 *  The steady clock is CLOCK_BOOTTIME. It runs while the machine sleeps, so deadlines pass then
 *  too.
 */
#ifndef CARTWHEEL_HOST_H
#define CARTWHEEL_HOST_H

#include <stddef.h>
#include <stdint.h>

#include "core/rng.h"
#include "messages/message.h"

/*  Microseconds since the machine started; never goes back. */
uint64_t host_now_us (void);
/*  Microseconds, or milliseconds, since 1970; may jump. */
uint64_t host_wall_us (void);
uint64_t host_wall_ms (void);

/*  Fills `data` from the kernel's generator; ends the process when there is none. */
void host_random (void *data, size_t size);
/*  A generator whose whole state comes from the kernel, so that no other one repeats it. */
rng_t host_rng (void);

/*  Bytes of memory that this process has resident; 0 when the kernel does not say. */
uint64_t host_rss (void);
/*  Microseconds of processor time that this process has used. */
uint64_t host_cpu_us (void);
/*  Microseconds that the calling thread has waited for a CPU; 0 when the kernel does not say. */
uint64_t host_cpu_wait_us (void);
/*  Whether a thread with the role's name runs, or waits for a CPU. */
bool host_is_runnable (role_id_t role);
/*  Microseconds of processor time of the role's thread; 0 when the kernel does not say. */
uint64_t host_role_cpu_us (role_id_t role);
/*  Returns free memory to the kernel, if the C library can. Takes some milliseconds. */
void host_trim (void);

/*  Creates `folder`, for its owner alone, and its missing parents. 0, or -1 with errno. */
int host_make_folder (const char *folder);

#endif
