/*  usage.h - the resources that processes have used so far, by thread name (/proc/PID/task). The
 *  difference of two samples is the cost of a load. Unlike latencies, these figures hold on a busy
 *  machine.
 */
#ifndef CARTWHEEL_BENCH_USAGE_H
#define CARTWHEEL_BENCH_USAGE_H

#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#define USAGE_THREADS_MAX 32 /* names */
#define USAGE_CALLS_MAX 512  /* threads whose system calls are counted at a time */

typedef struct {
    char name[16];
    uint64_t cpu_ns;
    uint64_t switches; /* of both kinds */
} usage_thread_t;

typedef struct {
    usage_thread_t threads[USAGE_THREADS_MAX];
    size_t count;
    uint64_t read_bytes;    /* by `read` and `pread`; a node's sockets do not count */
    uint64_t written_bytes; /* for the disk, in whole pages; a file in memory does not count */
} usage_t;

void usage_read (const pid_t *pids, size_t count, usage_t *usage);
/*  Turns `usage` into the difference from `before`. */
void usage_since (usage_t *usage, const usage_t *before);
void usage_add (usage_t *usage, const usage_t *other);
uint64_t usage_cpu_ns (const usage_t *usage);
uint64_t usage_switches (const usage_t *usage);

/*  Memory in use, in bytes, of all together. */
uint64_t usage_memory (const pid_t *pids, size_t count);

/*  Counts system calls of all their threads, which itself costs some 0.1 us a call. */
typedef struct {
    int fds[USAGE_CALLS_MAX];
    size_t count;
} usage_calls_t;

void usage_count_calls (usage_calls_t *self, const pid_t *pids, size_t count);
/*  Ends the count. Returns -1 if the kernel does not allow counting. */
int64_t usage_calls (usage_calls_t *self);

/*  Pins all their threads, and the calling thread, to the first allowed processor. Without
 *  `together`, allows all processors again. */
void usage_gather (const pid_t *pids, size_t count, bool together);

#endif
