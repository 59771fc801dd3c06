/*  redis_layout.h - the names under which Redis's databases, fields and members are stored; pure.
 *
 *      a key of database 0      itself; after FF 00 if it begins with FF
 *      a key of database N      FF N key
 *      a field of a hash        itself; after FF 'h' if it is empty or begins with FF
 *      a member of a set        FF 's' member, a field with an empty value
 *      one of a sorted set      FF 'z' member, a field with its score (redis_score.h)
 *
 *  If the prefix FF N would make a key too long, a hash replaces its last bytes, the *tail*. The
 *  foreign field REDIS_LAYOUT_TAIL_FIELD keeps that tail for listings.
 *
 *  UTF-8 has no byte FF, so native clients see the usual keys and hashes under their own names.
 *  Each Redis name has one stored name, but plain fields with empty values are members too. Other
 *  stored names that begin with FF are *foreign*: no Redis command writes or shows them.
 */
#ifndef CARTWHEEL_REDIS_LAYOUT_H
#define CARTWHEEL_REDIS_LAYOUT_H

#include "messages/codec.h"

#define REDIS_LAYOUT_DATABASES_COUNT 16u
#define REDIS_LAYOUT_TAIL_FIELD "\xfft"
constexpr uint64_t REDIS_LAYOUT_TAIL_BYTES = 42; /* at most */
constexpr uint64_t REDIS_LAYOUT_WHOLE_BYTES = LIMIT_KEY_BYTES + REDIS_LAYOUT_TAIL_BYTES;

typedef enum {
    REDIS_LAYOUT_FOREIGN,
    REDIS_LAYOUT_HASH,
    REDIS_LAYOUT_SET,
    REDIS_LAYOUT_ZSET
} redis_layout_kind_t;

/*  The stored key, as a view of `key` or of `room`. Empty if `key` is empty, or has more
 *  than LIMIT_KEY_BYTES. */
bytes_t redis_layout_key (uint8_t room[LIMIT_KEY_BYTES], unsigned database, bytes_t key);
/*  Reverses redis_layout_key; `key` is a view of `stored`. False if the key is foreign. */
bool redis_layout_read_key (bytes_t stored, unsigned *database, bytes_t *key);
/*  Returns the end of `key` that its stored key lacks. It is empty for all but the longest keys. */
bytes_t redis_layout_tail (unsigned database, bytes_t key);
/*  Returns the part of a stored key that precedes the hash of a tail, or nothing. */
bytes_t redis_layout_head (bytes_t stored);
/*  Returns a stored key with its tail in place of the hash, as a view of `room`. If that is not the
 *  key's tail, it returns `stored`, whose name leads to the same key. */
bytes_t redis_layout_complete (uint8_t room[REDIS_LAYOUT_WHOLE_BYTES], bytes_t stored,
                               bytes_t tail);
/*  A `prefix` for listing the keys of a database that begin with `prefix`, which may be empty. It
 *  may select further keys, so pass each one to redis_layout_read_key. */
bytes_t redis_layout_prefix (uint8_t room[LIMIT_KEY_BYTES], unsigned database, bytes_t prefix);

/*  The stored name of a hash's field or of a member, as a view of `name` or of `room`. Empty if
 *  it would have more than LIMIT_FIELD_BYTES. */
bytes_t redis_layout_field (uint8_t room[LIMIT_FIELD_BYTES], redis_layout_kind_t kind,
                            bytes_t name);
/*  Reverses redis_layout_field; `name` is a view of `stored`. */
redis_layout_kind_t redis_layout_read_field (bytes_t stored, bytes_t *name);

/*  Returns the `prefixes` by which a get counts the omitted fields. The caller owns them. */
key_name_list_t redis_layout_prefixes (void);
/*  Returns the kind that all fields counted in `omitted` share, or REDIS_LAYOUT_FOREIGN if
 *  unsure. */
redis_layout_kind_t redis_layout_read_counts (const count_list_t *omitted);

#endif
