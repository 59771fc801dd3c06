/*  dictionary.h - the zstd dictionary of one file, made from the first values that are compressed.
 *
 *  A small value has too few repetitions of its own, and its frame would need its own tables of
 *  codes. A dictionary supplies both. Once it has content it never changes, so no record needs to
 *  be counted or rewritten. A compaction by a copy makes a new one for the new file.
 *
 *  The content has verbatim pieces of values. These functions do no I/O; dictionary_rows.h stores
 *  the content.
 */
#ifndef CARTWHEEL_DICTIONARY_H
#define CARTWHEEL_DICTIONARY_H

#include <zstd.h>

#include "messages/bytes.h"

constexpr size_t DICTIONARY_MAX_BYTES = 16u << 10;
/*  Frames with and without a dictionary have this level. */
constexpr int DICTIONARY_ZSTD_LEVEL = 1;

typedef struct dictionary dictionary_t;

/*  Returns a dictionary without content. */
dictionary_t *dictionary_new (void);
void dictionary_destroy (dictionary_t **self_p);

/*  Offers a value for the training, which copies a part of some values. */
void dictionary_sample (dictionary_t *self, bytes_t value);
/*  Makes the content once about 2,000 values were offered, which takes some milliseconds. Returns
 *  true if this call has made it. The caller must then store it, no later than the next record. */
[[nodiscard]] bool dictionary_train (dictionary_t *self);
/*  Copies stored content into a dictionary that has none. Returns false if it is not valid. */
[[nodiscard]] bool dictionary_load (dictionary_t *self, bytes_t content);

/*  The results of the next functions are lent for the dictionary's life. */

/*  Returns the content, or an empty view. */
bytes_t dictionary_content (const dictionary_t *self);
/*  Returns the tables for compressing, or NULL if there is no content. */
const ZSTD_CDict *dictionary_for_encoder (dictionary_t *self);
/*  Returns the tables for a frame that names the dictionary `id`, or NULL if that is another. */
const ZSTD_DDict *dictionary_for_decoder (const dictionary_t *self, unsigned id);

#endif
