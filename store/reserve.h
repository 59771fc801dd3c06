/*  reserve.h - how much of the disk a store needs for what it has already taken, and how often it makes checkpoints for that.
 *
 *  A write that is refused does no harm, and a disk that is full ends the node. So what was taken must find room later:
 *  - Its pages. They are in the cache until a checkpoint writes them. A value of just more than a quarter of a page has a page of its
 *    own where its key is too long for pieces (pieces.h), whatever the page's size.
 *    So a byte that is put takes RESERVE_PAGES_SHARE bytes at most; and no more wait than the cache holds.
 *  - The log. It is on disk when a write is acknowledged. Its rest, with what a node writes that refuses all writes of clients, is in
 *    LIMIT_DISK_RESERVE_BYTES, which holds two files of it.
 *  Where little is left, checkpoints come more often, so that little waits for them. Any disk can therefore be used up to that reserve, whatever
 *  the size of the cache.
 */
#ifndef CARTWHEEL_RESERVE_H
#define CARTWHEEL_RESERVE_H

#include <stdint.h>

#define RESERVE_PAGES_SHARE 5u

/*  What must be free for `waiting` bytes that were put since the last checkpoint began, with a cache of so many bytes. */
uint64_t reserve_bytes (uint64_t waiting, uint64_t cache_bytes);

/*  How much may be logged between two checkpoints with so much free on the disk: `most`, or less. */
uint64_t reserve_log_bytes (uint64_t most, uint64_t free_bytes);

#endif
