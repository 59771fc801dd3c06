/*  sealed_key.h - a listing's cursor that does not show its key.
 *
 *  A page ends at the last key that a replica has looked at, which may be another user's. So it is
 *  encrypted: 8 fixed bytes, the top 4 bytes of the key's hash, a nonce, and a crypto_secretbox.
 *  The nonce is a keyed hash of the key, so this needs no randomness.
 */
#ifndef CARTWHEEL_SEALED_KEY_H
#define CARTWHEEL_SEALED_KEY_H

#include "messages/bytes.h"

/*  `secret` is keyring_t.cursor_key. The caller owns both results. */
bytes_t sealed_key_new (bytes_t key, bytes_t secret);
/*  Empty if the cursor is damaged, or was sealed under another secret. */
bytes_t sealed_key_open (bytes_t cursor, bytes_t secret);
/*  Whether the cursor has that form. */
bool sealed_key_is (bytes_t cursor);
/*  The hash of a cursor's key. If it is sealed, the low half is 0. */
uint64_t sealed_key_hash (bytes_t cursor);

#endif
