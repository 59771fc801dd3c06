/*  memory_share.h - fits the bounds on requests and queues to the memory that a node may use.
 *
 *  The bounds in messages/limits.h hold from MEMORY_SHARE_FULL_BYTES on. Below that they all shrink
 *  in proportion, so a request is still refused before a queue behind it overflows. Each bound
 *  admits one item of any size.
 *
 *  Beside its cache and the requests in progress, a node bounds these uses of its memory:
 *  - Requests over 8 KB that are still arriving get a 24th, up to 128 MB. Beyond that, a connection
 *    that stalls for 2 s is closed.
 *  - Large keys of which clients read single fields get a 96th, from 1.3 to 32 MB.
 *  - The writes of the last minute, which are kept for their retries, get a 64th, from 2 to 48 MB.
 *    48 MB suffice for about 25,000 writes per second.
 */
#ifndef CARTWHEEL_MEMORY_SHARE_H
#define CARTWHEEL_MEMORY_SHARE_H

#include <stdint.h>

constexpr uint64_t MEMORY_SHARE_FULL_BYTES = UINT64_C (3) << 30;
constexpr uint64_t MEMORY_SHARE_MIN_BYTES = 128 << 20; /* Bounds shrink no further below this. */

/*  Returns `bound` scaled to the node's memory. If `memory_bytes` is 0, memory is not limited. */
static inline uint64_t memory_share (uint64_t memory_bytes, uint32_t bound)
{
    if (memory_bytes == 0 || memory_bytes >= MEMORY_SHARE_FULL_BYTES)
        return bound;
    if (memory_bytes < MEMORY_SHARE_MIN_BYTES)
        memory_bytes = MEMORY_SHARE_MIN_BYTES;
    return bound * memory_bytes / MEMORY_SHARE_FULL_BYTES;
}

#endif
