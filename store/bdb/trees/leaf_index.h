/*  leaf_index.h - a hash table from a key to the leaf in which it was last found.
 *
 *  A search of the B-tree waits for memory about ten times, one after the other. With the table, a
 *  read fetches one page, and the lines of memory that it needs load together. InnoDB's adaptive
 *  hash index has the same purpose.
 *
 *  An entry is only a guess: a read checks that the page is a leaf and has the key. So no write,
 *  split or compaction needs to change the table. It rests while pages come from the file, because
 *  a wrong guess would then cost a read, and the inner pages would leave the cache.
 */
#ifndef CARTWHEEL_LEAF_INDEX_H
#define CARTWHEEL_LEAF_INDEX_H

#include <db.h>

#include "messages/bytes.h"

typedef struct leaf_index leaf_index_t;

/*  The table serves one database. It grows with the file, up to `max_bytes`. */
leaf_index_t *leaf_index_new (size_t max_bytes);
void leaf_index_destroy (leaf_index_t **self_p);

/*  Works as the cursor's get with DB_SET, and leaves the cursor on the key. `entry` has
 *  DB_DBT_USERMEM, and may have DB_DBT_PARTIAL from offset 0. The cursor must not be on a deleted
 *  entry. With `self` NULL, this is that get. */
[[nodiscard]] int leaf_index_get (leaf_index_t *self, DBC *cursor, DBT *key, DBT *entry);

/*  Returns true if the loaded library keeps a cursor's position where this module writes it. */
bool leaf_index_fits_library (void);

#endif
