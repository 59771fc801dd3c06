/*  host_limits.h - the memory and the cores that this process may use, and how much is left.
 *
 *  The limits are physical memory, those of the process's cgroup and its ancestors (version 1 and
 *  2, mounted at /sys/fs/cgroup), `ulimit -v` and `ulimit -d`. An unreadable file sets no limit.
 */
#ifndef CARTWHEEL_HOST_LIMITS_H
#define CARTWHEEL_HOST_LIMITS_H

#include <stdint.h>

typedef struct {
    uint64_t limit_bytes;     /* the lowest limit */
    uint64_t available_bytes; /* the least that the machine or a cgroup has left, with page cache */
} host_limits_memory_t;

/*  `root` is the folder that holds proc/ and sys/. It is NULL except in tests. */
host_limits_memory_t host_limits_memory (const char *root);

/*  Whether allocated memory counts as used before it is touched (vm.overcommit_memory = 2). */
bool host_limits_strict (const char *root);

typedef struct {
    uint64_t limit_percent; /* of one core: the least of its affinity and its cgroups' quotas */
    uint64_t idle_us;       /* for how long all cores of the machine have been idle, in total */
} host_limits_cores_t;

host_limits_cores_t host_limits_cores (const char *root);

#endif
