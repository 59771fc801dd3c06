/*  pattern.h - the glob patterns of Redis: `*`, `?`, `[a-z]`, `[^a]` and `\`; pure.
 *
 *  fnmatch cannot serve, because a key may hold any byte.
 */
#ifndef CARTWHEEL_PATTERN_H
#define CARTWHEEL_PATTERN_H

#include "messages/bytes.h"

/*  Its time is at most the product of both sizes. */
bool pattern_matches (bytes_t pattern, bytes_t text);
/*  A view of the bytes with which each match begins. */
bytes_t pattern_prefix (bytes_t pattern);

#endif
