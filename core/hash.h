/*  hash.h - the one hash of Cartwheel: XXH3-64 with seed 0, from libxxhash. It places keys on the
 *  ring, identifies states and detects damaged contexts. It does not resist deliberate collisions,
 *  and nothing relies on such resistance.
 */
#ifndef CARTWHEEL_HASH_H
#define CARTWHEEL_HASH_H

#include "messages/bytes.h"

uint64_t hash_bytes (bytes_t bytes);

#endif
