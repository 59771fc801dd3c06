/*  package_index.h - the tour's input: the machine's Debian package index.
 *
 *  It is real data that this project did not choose. It has about 60,000 records of about 1 KB, a
 *  few far larger, separated by blank lines.
 */
#ifndef CARTWHEEL_PACKAGE_INDEX_H
#define CARTWHEEL_PACKAGE_INDEX_H

#include "tour.h"

#include "messages/bytes.h"

typedef struct {
    char *key; /* owned */
    const uint8_t *value;
    size_t size;
} record_t;

typedef struct {
    record_t *items;
    size_t count;
    bytes_t text;   /* the whole input, which the values point into; owned */
    uint64_t bytes; /* of all values */
} package_index_t;

/*  Reads at most tour->limit records from tour->file or `apt-cache dumpavail`. A record's key is
 *  its Package/Version/Architecture, with #2, #3 ... for duplicates. On failure, prints the error
 *  and returns -1. Always call package_index_clear afterwards. */
int package_index_read (package_index_t *self, const tour_t *tour);
void package_index_clear (package_index_t *self);

#endif
