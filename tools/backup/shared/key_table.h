/*  key_table.h - a compact hash table from keys to a few numbers, for all keys of a cluster.
 *
 *  The rows lie in one block, in the order of their insertion. A row takes 23 bytes and its key,
 *  rounded up to a multiple of 8. The index adds 5 to 11 bytes.
 *
 *  uthash is not used, because its handle alone takes 56 bytes a row.
 */
#ifndef CARTWHEEL_KEY_TABLE_H
#define CARTWHEEL_KEY_TABLE_H

#include "messages/bytes.h"

constexpr uint64_t KEY_TABLE_KEY_BYTES = UINT16_MAX;

/*  The caller may use all fields except `size` and `key`. They are 0 in a new row. */
typedef struct {
    uint64_t digest;
    union {
        uint64_t contents;
        uint64_t time_ms;
        void *data;
    };
    uint32_t pass;
    uint16_t size;
    bool flagged;
    uint8_t key[];
} key_row_t;

/*  A zeroed table is empty. A pointer to a row is valid until rows are added or removed. */
typedef struct {
    uint64_t *words; /* the block of rows */
    size_t used, capacity;
    uint32_t *index; /* An item is 1 more than the position of a row, or 0. */
    size_t width;    /* of the index; a power of two */
    size_t count;    /* of rows */
} key_table_t;

void key_table_clear (key_table_t *self);

/*  Returns the key's row, or NULL. */
key_row_t *key_table_find (const key_table_t *self, bytes_t key);
/*  Returns the key's row, which is new if there was none. Beyond 32 GB of rows, the process ends as
 *  it does without memory. */
key_row_t *key_table_add (key_table_t *self, bytes_t key);

/*  Returns the row at `position` and moves on, or returns NULL at the end. The first position is 0.
 *  Positions stay valid while rows are added. */
key_row_t *key_table_next (const key_table_t *self, size_t *position);
bytes_t key_table_key (const key_row_t *row);

/*  Removes the rows for which `stays` returns false. */
void key_table_retain (key_table_t *self, bool (*stays) (const key_row_t *row, void *argument),
                       void *argument);

#endif
