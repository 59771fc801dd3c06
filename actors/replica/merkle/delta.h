/*  delta.h - a change of the census in one Merkle leaf, and its bytes on disk (summary.h).
 *
 *  Hashes are XORs, counts are sums, and due times are minima. So changes can be logged without a
 *  look at the result, and the whole census is the change from an empty one.
 *  docs/internals/disk-format.md has the layout.
 */
#ifndef CARTWHEEL_REPLICA_DELTA_H
#define CARTWHEEL_REPLICA_DELTA_H

#include "due.h"

/*  The counts of records, by name and as an array. Their order is part of the layout. */
#define DELTA_COUNTS 7u
#define DELTA_COUNTS_FIELDS                                                    \
    union {                                                                    \
        struct {                                                               \
            uint64_t bytes; /* of states and headers, without their keys */    \
            uint64_t key_bytes;                                                \
            uint64_t keys;                                                     \
            uint64_t tombstones;                                               \
            uint64_t ending; /* records with a value that ends (expiry.h) */   \
            uint64_t wide;   /* records that are WIDE */                       \
            uint64_t stable; /* STABLE records of both kinds (tombstones.h) */ \
        };                                                                     \
        uint64_t counts[DELTA_COUNTS];                                         \
    }

typedef struct {
    uint32_t partition;
    uint32_t leaf;
    uint32_t emptied;        /* This many partitions, from `partition` on, are emptied first. */
    uint64_t hash;           /* The value that is XORed into the leaf's hash. */
    DELTA_COUNTS_FIELDS;     /* These counts are added to those of the partition, modulo 2^64. */
    uint32_t due[DUE_KINDS]; /* the leaf's times are lowered to these */
} delta_t;

/*  Deltas in their order. Each one names its leaf by the distance from the one before. */
typedef struct {
    buffer_t bytes;
    /* The leaf of the last delta, counted over all partitions; 0 at the beginning. */
    uint64_t last;
} deltas_t;

/*  Appends a delta, unless it changes nothing. A partition has 2^leaf_bits leaves. */
void delta_write (deltas_t *deltas, unsigned leaf_bits, const delta_t *delta);
/*  Takes the first delta off the view `bytes`. `last` is as in deltas_t. False if the bytes are
 *  malformed, or name a partition from `partitions` on. */
bool delta_read (bytes_t *bytes, uint64_t *last, unsigned leaf_bits, uint32_t partitions,
                 delta_t *delta);

#endif
