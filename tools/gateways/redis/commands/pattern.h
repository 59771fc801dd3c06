/*  pattern.h - the glob patterns of Redis: `*`, `?`, `[a-z]`, `[^a]` and `\`; pure.
 *
 *  fnmatch cannot serve, because a key may hold any byte. The method is shift-and (Baeza-Yates
 *  and Gonnet), which never goes back in the text. A *part* of a pattern stands for one byte, and
 *  bit i of a set for the place before part i.
 */
#ifndef CARTWHEEL_PATTERN_H
#define CARTWHEEL_PATTERN_H

#include "messages/bytes.h"

typedef struct {
    bytes_t glob; /* borrowed */
    size_t parts;
    size_t words;      /* 64-bit words in each bit set */
    uint64_t *stars;   /* the places that have a `*`; owns all sets */
    uint64_t *reached; /* the places that the text so far can reach */
    uint64_t *fitting; /* for each byte, the parts that it fits */
    bool known[256];   /* for each byte, whether its set in `fitting` is computed */
} pattern_t;

void pattern_init (pattern_t *self, bytes_t glob);
void pattern_clear (pattern_t *self);
/*  Returns true if the text matches. Each byte costs one step per 64 parts, and the first use of a
 *  byte value costs one pass over the glob. */
bool pattern_test (pattern_t *self, bytes_t text);

/*  Returns true if the text matches. For many texts, pattern_test is faster. */
bool pattern_matches (bytes_t pattern, bytes_t text);
/*  A view of the bytes with which each match begins. */
bytes_t pattern_prefix (bytes_t pattern);

#endif
