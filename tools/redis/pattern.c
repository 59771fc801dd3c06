/*  pattern.c - see pattern.h. */
#include "pattern.h"

#include <sys/param.h>

/*  Passes over a class, after its `[`. The pattern's end closes it too. */
static bool s_in_class (bytes_t pattern, size_t *at, uint8_t byte)
{
    bool negated = *at < pattern.size && pattern.data[*at] == '^', found = false;
    for (*at += negated; *at < pattern.size;) {
        uint8_t first = pattern.data[(*at)++], last = first;
        if (first == ']')
            break;
        if (first == '\\' && *at < pattern.size)
            first = last = pattern.data[(*at)++];
        else if (*at + 1 < pattern.size && pattern.data[*at] == '-') {
            last = pattern.data[*at + 1];
            *at += 2;
        }
        found |= byte >= MIN (first, last) && byte <= MAX (first, last);
    }
    return found != negated;
}

/*  Passes over the part of the pattern that stands for one byte. */
static bool s_fits (bytes_t pattern, size_t *at, uint8_t byte)
{
    uint8_t first = pattern.data[(*at)++];
    if (first == '[')
        return s_in_class (pattern, at, byte);
    if (first == '\\' && *at < pattern.size)
        return pattern.data[(*at)++] == byte;
    return first == '?' || first == byte;
}

/*  After a mismatch, only the last `*` takes one more byte. */
bool pattern_matches (bytes_t pattern, bytes_t text)
{
    size_t at = 0, done = 0, star = 0, star_done = 0;
    for (;;)
        if (at < pattern.size && pattern.data[at] == '*') {
            star = ++at;
            star_done = done;
        } else if (done == text.size)
            return at == pattern.size;
        else if (at < pattern.size && s_fits (pattern, &at, text.data[done]))
            done++;
        else if (star == 0)
            return false;
        else {
            at = star;
            done = ++star_done;
        }
}

bytes_t pattern_prefix (bytes_t pattern)
{
    size_t size = 0;
    while (size < pattern.size && !strchr ("*?[\\", pattern.data[size]))
        size++;
    return bytes_view (pattern.data, size);
}
