/*  dictionary.c - see dictionary.h. */
#include "dictionary.h"

#include <assert.h>
#include <stdlib.h>
#include <zdict.h>

#include "messages/memory.h"
#include "messages/minmax.h"

constexpr unsigned SAMPLE_STRIDE = 8; /* Neighbours in an import are too much alike. */
constexpr unsigned SAMPLES_COUNT = 256;
constexpr size_t SAMPLE_MAX_BYTES = 1024;

struct dictionary {
    bytes_t content;         /* owned */
    ZSTD_DDict *for_decoder; /* NULL without content */
    ZSTD_CDict *for_encoder; /* NULL until it is needed */
    unsigned offered;        /* values */
    unsigned count;          /* of samples; 0 once there is content */
    size_t sizes[SAMPLES_COUNT];
    buffer_t samples; /* one after the other */
};

dictionary_t *dictionary_new (void)
{
    dictionary_t *self = memory_new (1, sizeof *self);
    buffer_init (&self->samples, SAMPLES_COUNT * SAMPLE_MAX_BYTES);
    return self;
}

void dictionary_destroy (dictionary_t **self_p)
{
    dictionary_t *self = *self_p;
    if (!self)
        return;
    bytes_clear (&self->content);
    ZSTD_freeDDict (self->for_decoder);
    ZSTD_freeCDict (self->for_encoder);
    buffer_clear (&self->samples);
    free (self);
    *self_p = NULL;
}

void dictionary_sample (dictionary_t *self, bytes_t value)
{
    if (self->for_decoder || self->count == SAMPLES_COUNT || self->offered++ % SAMPLE_STRIDE != 0)
        return;
    size_t size = MIN_OF (value.size, SAMPLE_MAX_BYTES);
    self->sizes[self->count++] = size;
    buffer_append (&self->samples, value.data, size);
}

/*  The last samples become the dictionary's text, and the first half gives its tables of codes. A
 *  search for the best text would take five times as long, and save 1 % more. If zstd refuses the
 *  samples, new ones are collected. */
bool dictionary_train (dictionary_t *self)
{
    if (self->count < SAMPLES_COUNT)
        return false;
    bytes_t samples = buffer_take (&self->samples);
    uint8_t *content = memory_new (DICTIONARY_MAX_BYTES, 1);
    size_t text_bytes = MIN_OF (samples.size, DICTIONARY_MAX_BYTES);
    size_t size = ZDICT_finalizeDictionary (
        content, DICTIONARY_MAX_BYTES, samples.data + samples.size - text_bytes, text_bytes,
        samples.data, self->sizes, SAMPLES_COUNT / 2,
        (ZDICT_params_t){.compressionLevel = DICTIONARY_ZSTD_LEVEL});
    self->count = 0;
    bool made = !ZDICT_isError (size) && dictionary_load (self, bytes_view (content, size));
    free (content);
    bytes_clear (&samples);
    return made;
}

/*  zstd would take bytes without an id for plain text, and its frames would not name them. */
bool dictionary_load (dictionary_t *self, bytes_t content)
{
    assert (!self->for_decoder && self->count == 0);
    if (content.size > DICTIONARY_MAX_BYTES ||
        ZSTD_getDictID_fromDict (content.data, content.size) == 0)
        return false;
    self->for_decoder = ZSTD_createDDict (content.data, content.size);
    if (self->for_decoder)
        self->content = bytes_copy (content.data, content.size);
    return self->for_decoder != NULL;
}

bytes_t dictionary_content (const dictionary_t *self)
{
    return bytes_lend (self->content);
}

const ZSTD_CDict *dictionary_for_encoder (dictionary_t *self)
{
    if (self->for_decoder && !self->for_encoder)
        self->for_encoder =
            ZSTD_createCDict (self->content.data, self->content.size, DICTIONARY_ZSTD_LEVEL);
    return self->for_encoder;
}

const ZSTD_DDict *dictionary_for_decoder (const dictionary_t *self, unsigned id)
{
    bool fits = self->for_decoder && ZSTD_getDictID_fromDDict (self->for_decoder) == id;
    return fits ? self->for_decoder : NULL;
}
