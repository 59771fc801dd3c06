/*  name_table.h - a set of digests, each of which is forgotten after a minute.
 *
 *  It is a row of hash tables with linear probing. Only the newest takes digests, for a quarter of
 *  a minute or until it is full. Its successor gets a size that fits the rate. No table is ever
 *  rehashed, so growth stalls nothing, and the memory is returned table by table.
 *
 *  If the memory does not suffice for a minute, the oldest table goes early.
 */
#ifndef CARTWHEEL_NAME_TABLE_H
#define CARTWHEEL_NAME_TABLE_H

#include <stddef.h>
#include <stdint.h>

constexpr uint64_t NAME_TABLE_KEEP_S = 60;
#define NAME_TABLE_PARTS_COUNT 24u

/*  All bits must be random to whoever chooses the names. `spot` only chooses the entry. */
typedef struct {
    uint64_t tag;
    uint32_t check;
    uint32_t spot;
} name_digest_t;

typedef struct {
    uint64_t tag;
    uint32_t check;
    uint32_t until_s; /* The last second in which the entry counts, or 0 if the entry is free. */
} name_entry_t;

typedef struct {
    name_entry_t *entries;    /* The part's hash table, which is owned. */
    uint32_t size, count;     /* The number of all entries, and of those in use. */
    uint32_t first_s, last_s; /* When the part's first and last digests were added. */
} name_part_t;

/*  Zero it, and set `max_bytes`. Times are on a steady clock. */
typedef struct {
    uint64_t max_bytes;
    uint64_t bytes; /* The size of the entries of all parts. */
    size_t count;
    name_part_t parts[NAME_TABLE_PARTS_COUNT]; /* The hash tables, the oldest first. */
} name_table_t;

void name_table_add (name_table_t *self, name_digest_t digest, uint64_t now_us);
bool name_table_has (const name_table_t *self, name_digest_t digest, uint64_t now_us);

/*  Frees the tables whose digests are all forgotten. Returns the age of the oldest digest that may
 *  be left, in seconds. */
uint32_t name_table_expire (name_table_t *self, uint64_t now_us);

void name_table_clear (name_table_t *self);

#endif
