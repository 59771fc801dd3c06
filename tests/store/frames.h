/*  frames.h - finds compressed records, and the mark that must precede them, without the store's
 *  help. A written page has nothing in its unused space, so each frame in a file is a record's. */
#ifndef CARTWHEEL_TEST_FRAMES_H
#define CARTWHEEL_TEST_FRAMES_H

#include <stdio.h>

#include "messages/codec.h"
#include "store/store.h"

typedef struct {
    unsigned count;
    unsigned with_dictionary; /* of those */
} frames_t;

/*  Counts the zstd frames in data.db, which must have had a checkpoint. */
static inline frames_t frames_find (const char *folder)
{
    constexpr uint32_t MAGIC = 0x28b52ffd; /* RFC 8878, 3.1.1 */
    constexpr uint32_t DICTIONARY_BITS = 3;
    char path[1024];
    frames_t found = {0};
    uint32_t last = 0;
    snprintf (path, sizeof path, "%s/data.db", folder);
    FILE *file = fopen (path, "rb");
    for (int byte; file && (byte = getc_unlocked (file)) != EOF; last = last << 8 | (uint8_t) byte)
        if (last == MAGIC) {
            found.count++;
            found.with_dictionary += ((uint32_t) byte & DICTIONARY_BITS) != 0;
        }
    if (file)
        fclose (file);
    return found;
}

/*  Returns true if the stored identity has the bit for which 0.14.0 refuses the folder. */
static inline bool frames_are_marked (store_t *store)
{
    constexpr uint32_t MARK = 0x80000000u;
    bytes_t row;
    identity_t identity;
    return store_get (store, STORE_MEMBERS, bytes_text ("charter"), &row) == STORE_OK &&
           codec_decode (&identity_schema, row, &identity, NULL) == 0 && identity.used & MARK;
}

#endif
