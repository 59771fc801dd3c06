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
    size_t words;      /* of each set */
    uint64_t *stars;   /* the places that have a `*`; owns all sets */
    uint64_t *reached; /* by the text so far */
    uint64_t *fitting; /* for each byte, the parts that it fits */
    bool known[256];   /* whether that set has been computed */
} pattern_t;

void pattern_init (pattern_t *self, bytes_t glob);
void pattern_clear (pattern_t *self);
/*  It takes a step for each byte and 64 parts, and reads the glob once for each new byte value. */
bool pattern_test (pattern_t *self, bytes_t text);

/*  The same for a single text. */
bool pattern_matches (bytes_t pattern, bytes_t text);
/*  A view of the bytes with which each match begins. */
bytes_t pattern_prefix (bytes_t pattern);

#endif
