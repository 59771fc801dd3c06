/*  object_codec.h - the codec of messages/, specialized for the state of a key.
 *
 *  A key with 1,000 fields has 1,000 siblings, and each request decodes them all. The generic codec
 *  interprets a schema for each of their 10,000 values, which costs more than the rest of the
 *  request. Each function here has the result of its counterpart in messages/codec.h with
 *  object_schema; tests/core/key/test_object_codec.c compares them.
 */
#ifndef CARTWHEEL_OBJECT_CODEC_H
#define CARTWHEEL_OBJECT_CODEC_H

#include "messages/codec.h"

/*  0, or -1 and an empty object. Input in an unusual form is left to the generic codec. */
int object_codec_decode (bytes_t state, object_t *object);
/*  Appends the encoding. 0, or -1 and nothing is appended. */
int object_codec_encode (const object_t *object, buffer_t *buffer);
void object_codec_clear (object_t *object);

#endif
