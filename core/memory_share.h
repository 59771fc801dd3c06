/*  memory_share.h - fits the bounds on requests and queues to the memory that a node may use.
 *
 *  The bounds in messages/limits.h hold from MEMORY_SHARE_FULL_BYTES on. Below that they all shrink
 *  in proportion, so a request is still refused before a queue behind it overflows. Each bound
 *  admits one item of any size.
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
