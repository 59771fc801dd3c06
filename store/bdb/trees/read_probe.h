/*  read_probe.h - reads of the B-trees that do not wait for the disk, and note what they will need.
 *
 *  Keys are hashes, so neighbouring leaves lie anywhere in the file, and the kernel cannot read
 *  ahead for a scan. A scan that misses a page therefore notes the following leaves from their
 *  parent page.
 *
 *  The functions return 0, READ_PROBE_COLD, or an error of Berkeley DB. store.h describes their
 *  arguments.
 */
#ifndef CARTWHEEL_READ_PROBE_H
#define CARTWHEEL_READ_PROBE_H

#include "btrees.h"
#include "store/bdb/io/readers.h"

/*  One database. All of it is borrowed. */
typedef struct {
    readers_t *readers;
    btrees_t *trees;
    store_database_t database;
    DB *db;
} read_probe_t;

[[nodiscard]] int read_probe_key (const read_probe_t *self, bytes_t key, size_t put_bytes);
[[nodiscard]] int read_probe_scan (const read_probe_t *self, bytes_t first, bytes_t end,
                                   size_t prefix, store_visit_fn *visit, void *argument);

#endif
