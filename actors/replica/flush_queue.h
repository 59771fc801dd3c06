/*  flush_queue.h - how long the disk needs for the bytes that wait for a flush.
 *
 *  A flush may be slow whatever it holds. Group commit then serves any load, and refusals would
 *  shorten no wait. Or the disk lacks bandwidth, and each flush is longer than the one before.
 *  Only the second is a queue. It shows when two slow flushes in a row take much longer than the
 *  last small one. It ends with a flush that contradicts them.
 */
#ifndef CARTWHEEL_FLUSH_QUEUE_H
#define CARTWHEEL_FLUSH_QUEUE_H

#include <stdbool.h>
#include <stdint.h>

#define FLUSH_QUEUE_SIZES_COUNT 32u

/*  It begins zeroed. Each `written` is a value of store_written. */
typedef struct {
    uint64_t flushed;  /* `written` that is on disk */
    uint64_t flushing; /* likewise after the running flush */
    uint64_t began_us; /* of that flush; 0: none runs */
    /* At index i, the time of the last flush of under 2^(i + 1) bytes; 0: there was none. */
    uint64_t took_us[FLUSH_QUEUE_SIZES_COUNT];
    double
        byte_us[2]; /* the time for a byte in the last two slow flushes; 0: bytes were no cause */
} flush_queue_t;

/*  Call when a reply needs a flush. While one runs, the call does nothing. */
void flush_queue_begin (flush_queue_t *self, uint64_t written, uint64_t now_us);
/*  Call after each flush. */
void flush_queue_end (flush_queue_t *self, uint64_t written, uint64_t now_us);

/*  Returns the time for all bytes that are not on disk yet, or 0 if the disk has bandwidth left. */
uint64_t flush_queue_delay_us (const flush_queue_t *self, uint64_t written);

#endif
