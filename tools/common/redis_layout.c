/*  redis_layout.c - see redis_layout.h. */
#include "redis_layout.h"

#include <assert.h>
#include <sodium.h>

#include "messages/memory.h"

#define ESCAPE 0xffu
constexpr uint64_t HEAD_BYTES = 2; /* ESCAPE and a tag */
#define TAG_HASH 'h'
#define TAG_SET 's'
#define TAG_ZSET 'z'
#define TAIL_AT (LIMIT_KEY_BYTES - REDIS_LAYOUT_TAIL_BYTES)
#define TAIL_LABEL "#blake2#"
constexpr uint64_t TAIL_HASH_BYTES = 16;

/*  Whether the name can be stored as it is. */
static bool s_plain (bytes_t name)
{
    return name.size > 0 && name.data[0] != ESCAPE;
}

static bytes_t s_store (uint8_t *room, size_t max, bool plain, uint8_t tag, bytes_t name)
{
    if (name.size > (plain ? max : max - HEAD_BYTES))
        return bytes_view (NULL, 0);
    if (plain)
        return bytes_lend (name);
    room[0] = ESCAPE;
    room[1] = tag;
    if (name.size > 0)
        memcpy (room + HEAD_BYTES, name.data, name.size);
    return bytes_view (room, HEAD_BYTES + name.size);
}

/*  The tag of a stored name, or -1. Plain names have the tag `usual`, and are never escaped. */
static int s_read (bytes_t stored, uint8_t usual, bytes_t *name)
{
    *name = bytes_lend (stored);
    if (s_plain (stored))
        return usual;
    if (stored.size < HEAD_BYTES)
        return -1;
    *name = bytes_view (stored.data + HEAD_BYTES, stored.size - HEAD_BYTES);
    return stored.data[1] == usual && s_plain (*name) ? -1 : stored.data[1];
}

bytes_t redis_layout_prefix (uint8_t room[LIMIT_KEY_BYTES], unsigned database, bytes_t prefix)
{
    assert (database < REDIS_LAYOUT_DATABASES_COUNT);
    bool plain = database == 0 && (prefix.size == 0 || s_plain (prefix));
    if (!plain && prefix.size > TAIL_AT)
        prefix = bytes_view (prefix.data, TAIL_AT);
    return s_store (room, LIMIT_KEY_BYTES, plain, (uint8_t) database, prefix);
}

bytes_t redis_layout_tail (unsigned database, bytes_t key)
{
    bool fits = key.size <= LIMIT_KEY_BYTES - HEAD_BYTES || (database == 0 && s_plain (key));
    return fits ? bytes_view (NULL, 0) : bytes_view (key.data + TAIL_AT, key.size - TAIL_AT);
}

bytes_t redis_layout_head (bytes_t stored)
{
    bool hashed = stored.size == LIMIT_KEY_BYTES && !s_plain (stored) &&
                  !memcmp (stored.data + HEAD_BYTES + TAIL_AT, TAIL_LABEL, strlen (TAIL_LABEL));
    return bytes_view (stored.data, hashed ? HEAD_BYTES + TAIL_AT : 0);
}

bytes_t redis_layout_key (uint8_t room[LIMIT_KEY_BYTES], unsigned database, bytes_t key)
{
    if (key.size == 0 || key.size > LIMIT_KEY_BYTES)
        return bytes_view (NULL, 0);
    if (redis_layout_tail (database, key).size == 0)
        return s_store (room, LIMIT_KEY_BYTES, database == 0 && s_plain (key), (uint8_t) database,
                        key);
    uint8_t hash[TAIL_HASH_BYTES];
    char text[REDIS_LAYOUT_TAIL_BYTES - HEAD_BYTES + 1] = TAIL_LABEL;
    crypto_generichash (hash, sizeof hash, key.data, key.size, NULL, 0);
    sodium_bin2hex (text + strlen (TAIL_LABEL), sizeof text - strlen (TAIL_LABEL), hash,
                    sizeof hash);
    memcpy (room + redis_layout_prefix (room, database, key).size, text, sizeof text - 1);
    return bytes_view (room, LIMIT_KEY_BYTES);
}

bool redis_layout_read_key (bytes_t stored, unsigned *database, bytes_t *key)
{
    *database = (unsigned) s_read (stored, 0, key);
    return *database < REDIS_LAYOUT_DATABASES_COUNT && key->size > 0;
}

bytes_t redis_layout_complete (uint8_t room[REDIS_LAYOUT_WHOLE_BYTES], bytes_t stored, bytes_t tail)
{
    uint8_t other[LIMIT_KEY_BYTES];
    unsigned database;
    bytes_t head = redis_layout_head (stored), name;
    if (head.size == 0 || tail.size == 0 || tail.size > REDIS_LAYOUT_TAIL_BYTES)
        return stored;
    bytes_t whole = bytes_view (room, head.size + tail.size);
    memcpy (room, head.data, head.size);
    memcpy (room + head.size, tail.data, tail.size);
    bool fits = redis_layout_read_key (whole, &database, &name) &&
                bytes_equal (redis_layout_key (other, database, name), stored);
    return fits ? whole : stored;
}

bytes_t redis_layout_field (uint8_t room[LIMIT_FIELD_BYTES], redis_layout_kind_t kind, bytes_t name)
{
    assert (kind != REDIS_LAYOUT_FOREIGN);
    if (kind != REDIS_LAYOUT_HASH)
        return s_store (room, LIMIT_FIELD_BYTES, false,
                        kind == REDIS_LAYOUT_SET ? TAG_SET : TAG_ZSET, name);
    return s_store (room, LIMIT_FIELD_BYTES, s_plain (name), TAG_HASH, name);
}

redis_layout_kind_t redis_layout_read_field (bytes_t stored, bytes_t *name)
{
    int tag = s_read (stored, TAG_HASH, name);
    if (tag == TAG_HASH)
        return REDIS_LAYOUT_HASH;
    if (tag == TAG_ZSET)
        return REDIS_LAYOUT_ZSET;
    return tag == TAG_SET ? REDIS_LAYOUT_SET : REDIS_LAYOUT_FOREIGN;
}

enum { COUNT_ALL, COUNT_ESCAPED, COUNT_ESCAPED_HASH, COUNT_SET, COUNT_ZSET, COUNTS };

key_name_list_t redis_layout_prefixes (void)
{
    static const uint8_t hash[] = {ESCAPE, TAG_HASH, ESCAPE}, set[] = {ESCAPE, TAG_SET};
    static const uint8_t zset[] = {ESCAPE, TAG_ZSET};
    key_name_t *items = memory_new (COUNTS - 1, sizeof *items);
    items[COUNT_ESCAPED - 1].bytes = bytes_view (hash, 1);
    items[COUNT_ESCAPED_HASH - 1].bytes = bytes_view (hash, sizeof hash);
    items[COUNT_SET - 1].bytes = bytes_view (set, sizeof set);
    items[COUNT_ZSET - 1].bytes = bytes_view (zset, sizeof zset);
    return (key_name_list_t){items, COUNTS - 1};
}

redis_layout_kind_t redis_layout_read_counts (const count_list_t *omitted)
{
    const count_t *of = omitted->items;
    if (omitted->count != COUNTS)
        return REDIS_LAYOUT_FOREIGN;
    if (of[COUNT_SET].count == of[COUNT_ALL].count)
        return REDIS_LAYOUT_SET;
    if (of[COUNT_ZSET].count == of[COUNT_ALL].count)
        return REDIS_LAYOUT_ZSET;
    return of[COUNT_ESCAPED].count == of[COUNT_ESCAPED_HASH].count ? REDIS_LAYOUT_HASH
                                                                   : REDIS_LAYOUT_FOREIGN;
}
