/*  sealed_key.c - see sealed_key.h. */
#include "sealed_key.h"

#include <assert.h>
#include <sodium.h>

#include "hash.h"
#include "messages/limits.h"

#define MAGIC "\xff\xfesealed"
enum { AT_HASH = 8, AT_NONCE = 12, AT_BOX = AT_NONCE + crypto_secretbox_NONCEBYTES };
constexpr uint64_t ADDED_BYTES = AT_BOX + crypto_secretbox_MACBYTES;
constexpr uint64_t SECRET_BYTES = crypto_secretbox_KEYBYTES + crypto_auth_KEYBYTES;
static_assert (LIMIT_KEY_BYTES + ADDED_BYTES == LIMIT_AFTER_BYTES, "each key can be sealed");

bytes_t sealed_key_new (bytes_t key, bytes_t secret)
{
    assert (key.size <= LIMIT_KEY_BYTES && secret.size == SECRET_BYTES);
    uint8_t cursor[LIMIT_AFTER_BYTES] = MAGIC, nonce[crypto_auth_BYTES];
    bytes_write_number (cursor + AT_HASH, hash_bytes (key) >> 32, 4);
    crypto_auth (nonce, key.data, key.size, secret.data + crypto_secretbox_KEYBYTES);
    memcpy (cursor + AT_NONCE, nonce, crypto_secretbox_NONCEBYTES);
    crypto_secretbox_easy (cursor + AT_BOX, key.data, key.size, nonce, secret.data);
    return bytes_copy (cursor, key.size + ADDED_BYTES);
}

bytes_t sealed_key_open (bytes_t cursor, bytes_t secret)
{
    uint8_t key[LIMIT_KEY_BYTES];
    if (!sealed_key_is (cursor) || secret.size != SECRET_BYTES ||
        crypto_secretbox_open_easy (key, cursor.data + AT_BOX, cursor.size - AT_BOX,
                                    cursor.data + AT_NONCE, secret.data) != 0)
        return bytes_view (NULL, 0);
    return bytes_copy (key, cursor.size - ADDED_BYTES);
}

bool sealed_key_is (bytes_t cursor)
{
    return cursor.size > ADDED_BYTES && cursor.size <= LIMIT_AFTER_BYTES &&
           bytes_begin (cursor, bytes_text (MAGIC));
}

uint64_t sealed_key_hash (bytes_t cursor)
{
    return sealed_key_is (cursor) ? bytes_read_number (cursor.data + AT_HASH, 4) << 32
                                  : hash_bytes (cursor);
}
