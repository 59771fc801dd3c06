/*  sealed_key.h - a listing's cursor that does not show its key.
 *
 *  A page ends at the last key that a replica has looked at, which may be another user's. So it is
 *  encrypted: 8 fixed bytes, the top 4 bytes of the key's hash, a nonce, and a crypto_secretbox.
 *  The nonce is a keyed hash of the key, so this needs no randomness.
 */
#ifndef CARTWHEEL_SEALED_KEY_H
#define CARTWHEEL_SEALED_KEY_H

#include "messages/bytes.h"

/*  Returns the cursor for a key, which the caller owns. `secret` is keyring_t.cursor_key. */
bytes_t sealed_key_new (bytes_t key, bytes_t secret);
/*  Returns the owned key, or empty bytes if the cursor is damaged or has another secret. */
bytes_t sealed_key_open (bytes_t cursor, bytes_t secret);
/*  Returns true if the cursor has the prefix and size of a sealed one. */
bool sealed_key_is (bytes_t cursor);
/*  Returns the hash of a cursor's key. For a sealed cursor, the low 32 bits are 0. */
uint64_t sealed_key_hash (bytes_t cursor);

#endif
