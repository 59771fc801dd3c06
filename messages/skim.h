/*  skim.h - a bounded pre-walk that checks that bytes are one well-formed MessagePack value.
 *
 *  It allocates nothing and reads each byte once. A five-byte frame that declares 2^28 items costs
 *  five bytes of reading. msgpack-c gets only input that has passed (README.md).
 */
#ifndef CARTWHEEL_SKIM_H
#define CARTWHEEL_SKIM_H

#include "bytes.h"

/*  NULL if `input` is one whole value, nested at most `depth` deep, with at most `items` values. A
 *  lone array has depth 1. Otherwise a constant sentence about the error. */
const char *skim_check (bytes_t input, size_t depth, size_t items);

/*  The size of the value that begins at `offset` of bytes that passed skim_check. */
size_t skim_value (bytes_t input, size_t offset);

#endif
