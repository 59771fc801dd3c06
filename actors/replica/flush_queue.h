/*  flush_queue.h - how long the disk needs for the bytes that wait for a flush.
 *
 *  A flush may be slow whatever it holds. Group commit then serves any load, and refusals would
 *  shorten no wait. Or the disk lacks bandwidth, and each flush is longer than the one before.
 *  Only the second is a queue. It shows when two slow flushes in a row take much longer than the
 *  last small one. It ends with a flush that contradicts them.
 */
#ifndef CARTWHEEL_FLUSH_QUEUE_H
#define CARTWHEEL_FLUSH_QUEUE_H

#include <stdint.h>

#define FLUSH_QUEUE_SIZES_COUNT 32u

/*  It begins zeroed. Each `written` is a value of store_written. */
typedef struct {
    uint64_t flushed; /* How many of the bytes that the store has written are on disk. */
    /* The bytes of an earlier flush that counts together with the next one. */
    uint64_t carried_bytes;
    uint64_t carried_us; /* How long the flush of `carried_bytes` took. */
    bool stalled;        /* flush_queue_stall was called since the last flush. */
    /* At index i, the time of the last flush of under 2^(i + 1) bytes; 0: there was none. */
    uint64_t took_us[FLUSH_QUEUE_SIZES_COUNT];
    /* The time per byte in each of the last two slow flushes, or 0 if bytes were not the cause. */
    double byte_us[2];
} flush_queue_t;

/*  Call after each flush, with `written` at its start. */
void flush_queue_note (flush_queue_t *self, uint64_t written, uint64_t took_us);
/*  Call after the replica has made a flush of its own (store_stalled_us). The running flush has
 *  then waited for bytes of the next one, so the two count as one. */
void flush_queue_stall (flush_queue_t *self);

/*  Returns the time for all bytes that are not on disk yet, or 0 if the disk has bandwidth left. */
uint64_t flush_queue_delay_us (const flush_queue_t *self, uint64_t written);

#endif
