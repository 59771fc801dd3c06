/*  checksum.h - the checksum of Berkeley DB's pages and log records, computed faster.
 *
 *  Berkeley DB computes h = 33 h + byte, one byte after the other. That takes a quarter of the
 *  store's time if the data is larger than the cache. This function gives the same result, 16 bytes
 *  at a time. It has the symbol of Berkeley DB's function, so the dynamic linker uses it instead.
 *
 *  A Berkeley DB that is linked statically, or binds its own symbols, keeps its function. The files
 *  are the same either way.
 */
#ifndef CARTWHEEL_CHECKSUM_H
#define CARTWHEEL_CHECKSUM_H

#include <stdint.h>

#define CHECKSUM_SYMBOL "__ham_func4"

/*  `database` is not used. */
uint32_t checksum_bytes (void *database, const void *data, uint32_t size) __asm__ (CHECKSUM_SYMBOL);

/*  Returns the amount by which the checksum falls if `size` bytes become zeros. The checksum covers
 *  `behind` further bytes after them. */
uint32_t checksum_share (const void *data, uint32_t size, uint32_t behind);

#endif
