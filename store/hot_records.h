/*  hot_records.h - copies of the records that clients read again and again (a row cache).
 *
 *  A transfer or an export pushes all pages through the caches within seconds. The clients' pages
 *  would leave with them, and their gets would queue at a busy disk. Only clients' reads enter this
 *  table or age it, so its records stay. A get of one also needs no search in the B-tree.
 *
 *  Only a random sample of the misses is copied, so keys that are read rarely or written often cost
 *  little. A write outdates the copy. Copies lie in a ring, where new ones overwrite the oldest. An
 *  old copy that is read moves to the front. On the heap, they would slow down each malloc.
 */
#ifndef CARTWHEEL_HOT_RECORDS_H
#define CARTWHEEL_HOT_RECORDS_H

#include "messages/bytes.h"

#define HOT_RECORDS_SHARE 16u /* of the store's cache: so much memory is taken beside it */
constexpr uint64_t HOT_RECORDS_BYTES_MAX = 8 << 20;
constexpr uint64_t HOT_RECORDS_BYTES_MIN = 64 << 10;
constexpr uint64_t HOT_RECORDS_RECORD_BYTES = 8192; /* with its key; a larger one is not copied */

typedef struct hot_records hot_records_t;

hot_records_t *hot_records_new (uint64_t cache_bytes);
void hot_records_destroy (hot_records_t **self_p);

/*  A client reads the key. Returns how often its copy was found, now included; 0: there is none. */
uint64_t hot_records_find (hot_records_t *self, bytes_t key);
/*  Whether the last hot_records_find found this key. It answers so once. The value is lent until
 *  the next hot_records_find or hot_records_offer. */
bool hot_records_get (hot_records_t *self, bytes_t key, bytes_t *value);

/*  After a miss: whether it belongs to the sample. If so, the caller offers the key's record. */
bool hot_records_admits (hot_records_t *self);
void hot_records_offer (hot_records_t *self, bytes_t key, bytes_t value);
/*  Call it for each write of a key. */
void hot_records_forget (hot_records_t *self, bytes_t key);

#endif
