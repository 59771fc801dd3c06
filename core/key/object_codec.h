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

/*  0, or -1 and an empty object. `data` is as in object_data.h. Input in an unusual form is
 *  left to the generic codec, and `data` is then empty. */
[[nodiscard]] int object_codec_decode (bytes_t state, object_t *object, bytes_t *data);
/*  Appends the encoding, with a copy of `data` unless that is empty. 0, or -1 and nothing is
 *  appended. */
[[nodiscard]] int object_codec_encode (const object_t *object, bytes_t data, buffer_t *buffer);

/*  Decodes a state that is not empty, but without its siblings. Returns its data. That and
 *  `outline` are empty if the state is in an unusual form. */
bytes_t object_codec_outline (bytes_t state, object_t *outline);

/*  Decodes the state `former` into `rest`, but skips runs of siblings that `object` has too.
 *  `fresh` gets views of the other siblings of `object`, and the caller frees that list. `object`
 *  and its `data` are from object_codec_decode, and no argument is empty.
 *
 *  Returns the data of `former`. That and `rest` are empty if the state is in an unusual form, or
 *  if the context of `object` does not include its own. */
bytes_t object_codec_compare (bytes_t former, const object_t *object, bytes_t data, object_t *rest,
                              sibling_list_t *fresh);

void object_codec_clear (object_t *object);

#endif
