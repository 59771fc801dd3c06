/*  reserve.c - see reserve.h. */
#include "reserve.h"

#include "messages/limits.h"
#include "messages/minmax.h"

constexpr uint64_t LOG_BYTES_MIN = 1024 * 1024;

/* Berkeley DB makes its cache up to a quarter larger than configured. */
#define CACHE_PERCENT 125u

/* For a larger cache than this, the growth of the files is measured. */
constexpr uint64_t ESTIMATED_BYTES = 64 << 20;

uint64_t reserve_bytes (uint64_t waiting, uint64_t grown, uint64_t cache_bytes)
{
    uint64_t used = MAX_OF (waiting, grown);
    used = MAX_OF (used, ESTIMATED_BYTES);
    uint64_t pages = waiting * RESERVE_PAGES_SHARE;
    uint64_t max = MIN_OF (used, cache_bytes) / 100 * CACHE_PERCENT;
    return LIMIT_DISK_RESERVE_BYTES + MIN_OF (pages, max);
}

/*  Half of the space above the reserve is for this checkpoint's pages, and half for the writes that
 *  arrive meanwhile. */
uint64_t reserve_log_bytes (uint64_t max, uint64_t free_bytes)
{
    uint64_t room =
        free_bytes > LIMIT_DISK_RESERVE_BYTES ? free_bytes - LIMIT_DISK_RESERVE_BYTES : 0;
    uint64_t bytes = room / (2 * RESERVE_PAGES_SHARE);
    if (bytes < LOG_BYTES_MIN)
        bytes = LOG_BYTES_MIN;
    return MIN_OF (bytes, max);
}

bool reserve_awaits (uint64_t reserve, uint64_t older, uint64_t free_bytes)
{
    return free_bytes < reserve + LIMIT_DISK_RESUME_BYTES &&
           (reserve > LIMIT_DISK_RESERVE_BYTES || older > 0);
}
