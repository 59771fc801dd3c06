/*  reply_sizes.h - guesses the size of a read's reply from earlier ones; pure.
 *
 *  A read is expected to be as large as the last one of its kind and key. For an unknown key, the
 *  recent first reads of its *family* count. That is the key without its last word, and without the
 *  words that have a digit: `v2:page:home` and `v3:page:17` are of one family. A key of one word
 *  counts up to its first digit. The table is a cache, and has no family with only small replies.
 */
#ifndef CARTWHEEL_REPLY_SIZES_H
#define CARTWHEEL_REPLY_SIZES_H

#include "messages/bytes.h"

constexpr uint64_t REPLY_SIZES_LARGE_BYTES = 4096;
#define REPLY_SIZES_COUNT 16384u

/*  Zeroed: empty. */
typedef struct {
    struct reply_size {
        uint32_t tag, bytes;
    } items[REPLY_SIZES_COUNT];
} reply_sizes_t;

typedef struct {
    uint64_t key, family; /* hashes */
} read_id_t;

/*  `kind` tells apart the reads of one key that may differ in size. */
read_id_t reply_sizes_id (uint64_t kind, bytes_t key);
/*  Returns 0 if nothing is known. */
uint32_t reply_sizes_guess (const reply_sizes_t *self, read_id_t id);
void reply_sizes_note (reply_sizes_t *self, read_id_t id, size_t bytes);

#endif
