/*  base64.c - see base64.h. */
#include "base64.h"

#include "messages/memory.h"

int base64_decode (bytes_t text, int variant, const char *ignored, bytes_t *bytes)
{
    *bytes = (bytes_t){memory_new (text.size + 1, 1), 0, BYTES_ALONE};
    for (size_t i = 0; i < text.size; i++)
        if (text.data[i] > 127)
            return -1;
    return text.size ? sodium_base642bin (bytes->data, text.size, (const char *) text.data,
                                          text.size, ignored, &bytes->size, NULL, variant)
                     : 0;
}
