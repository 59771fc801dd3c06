/*  token.h - one MessagePack value after the other, of bytes that passed skim_check.
 *
 *  msgpack-c would first build a tree of all values, which took a quarter of a large read.
 */
#ifndef CARTWHEEL_TOKEN_H
#define CARTWHEEL_TOKEN_H

#include <msgpack.h>

#include "bytes.h"

/*  Reads the value that begins at `offset`, and returns its size. A run of bytes points into the
 *  input. Of an array or a map it reads the head alone, with the count: the first item follows. */
size_t token_read (bytes_t input, size_t offset, msgpack_object *value);

#endif
