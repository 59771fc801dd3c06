/*  session.h - the record of a value with an expiry time, in the form that a node writes. */
#ifndef CARTWHEEL_TEST_SESSION_H
#define CARTWHEEL_TEST_SESSION_H

#include <string.h>

#include "messages/minmax.h"
#include "messages/pack.h"
#include "store/record.h"

constexpr uint64_t SESSION_MS = 1'800'000'000'000;

static inline void session_dot (buffer_t *object, uint64_t actor, uint64_t counter)
{
    pack_array (object, 2);
    pack_uint (object, UINT64_C (0x9e3779b97f4a7c15) * (actor + 1));
    pack_uint (object, counter);
}

/*  Fills `data` with a text that compresses to about a third. */
static inline bytes_t session_text (uint8_t *data, size_t size, uint64_t seed)
{
    static const char words[8][9] = {"article;", "price=12", "color=re", "visited;",
                                     "user=ann", "stock=40", "lang=en;", "theme=da"};
    for (size_t at = 0; at < size; at += 8) {
        seed = seed * UINT64_C (6364136223846793005) + 1;
        memcpy (data + at, words[seed >> 61], MIN_OF (size - at, 8));
        data[at] = (uint8_t) ('a' + (seed >> 57 & 15));
    }
    return bytes_view (data, size);
}

/*  Up to its value. Version 0 is the first, and three actors take turns. */
static inline void session_sibling (buffer_t *object, uint64_t version, uint64_t flags)
{
    const uint64_t put_id[2] = {flags == 0 ? version : ~version, 7};
    pack_array (object, flags == 0 ? 8 : 5);
    session_dot (object, version % 3, version + 1);
    pack_bin (object, bytes_view (put_id, sizeof put_id));
    pack_uint (object, (SESSION_MS + version) << 16);
    pack_uint (object, flags);
}

/*  Replaces the content of `record`. Each renewal changes the context and the expiry time. */
static inline void session_record (bytes_t value, uint64_t renewals, buffer_t *record)
{
    uint64_t actors = renewals < 3 ? renewals + 1 : 3, ends_ms = SESSION_MS + 1000 * (renewals + 1);
    uint8_t ends[8];
    buffer_t object;
    buffer_init (&object, SIZE_MAX);
    pack_array (&object, 2);
    pack_array (&object, 2);
    pack_array (&object, actors);
    for (uint64_t i = 0; i < actors; i++)
        session_dot (&object, i, renewals + 1);
    pack_array (&object, 0);
    pack_array (&object, 2);
    session_sibling (&object, 0, 0);
    pack_bin (&object, value);
    pack_uint (&object, 0);
    pack_bin (&object, bytes_text (""));
    pack_uint (&object, SESSION_MS + 1000);
    session_sibling (&object, renewals, 34);
    bytes_write_number (ends, ends_ms, sizeof ends);
    pack_bin (&object, bytes_view (ends, sizeof ends));
    record->size = 0;
    (void) record_encode (&(stored_t) {.flags = RECORD_ENDS | RECORD_TYPED | RECORD_KEY_ENDS,
                                       .live = 1,
                                       .hash = ~renewals,
                                       .seen_ms = ends_ms,
                                       .object = buffer_view (&object)},
                          record);
    buffer_clear (&object);
}

#endif
