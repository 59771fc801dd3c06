/*  reserve.h - the free disk space that a store needs for writes that it has accepted.
 *
 *  A refused write does no harm, but a full disk ends the node. So space is reserved for:
 *  - Dirty pages, which stay in the cache until a checkpoint. At worst a key or value of just over
 *    a quarter of a page takes a whole page. So a byte takes at most RESERVE_PAGES_SHARE bytes, and
 *    the size of the cache bounds the sum. Beyond the first 80 MB only the bytes that were put
 *    count, or the growth of the files if that is more.
 *  - The log. LIMIT_DISK_RESERVE_BYTES holds two log files, for the unflushed rest and for the
 *    node's own writes while it refuses those of clients.
 *
 *  If little space is left, checkpoints come more often and fewer pages are dirty. A disk can
 *  therefore be filled up to the fixed reserve, whatever the size of the cache.
 */
#ifndef CARTWHEEL_RESERVE_H
#define CARTWHEEL_RESERVE_H

#include <stdint.h>

#define RESERVE_PAGES_SHARE 5u

/*  The free bytes needed for `waiting` bytes that were put since the last checkpoint began.
 *  The databases have `grown` by so many bytes since then. */
uint64_t reserve_bytes (uint64_t waiting, uint64_t grown, uint64_t cache_bytes);

/*  The bytes of log between two checkpoints: `max`, or less if the disk is nearly full. */
uint64_t reserve_log_bytes (uint64_t max, uint64_t free_bytes);

/*  Whether writes are refused for room that a checkpoint would give: that of dirty pages, or of
 *  `older` bytes in log files before the current one. No write would come to make it due. */
bool reserve_awaits (uint64_t reserve, uint64_t older, uint64_t free_bytes);

#endif
