/*  pattern.c - see pattern.h. */
#include "pattern.h"

#include <stdlib.h>

#include "messages/memory.h"
#include "messages/minmax.h"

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
        found |= byte >= MIN_OF (first, last) && byte <= MAX_OF (first, last);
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

/*  Fills `stars`, and `set` with the parts that the byte fits. Returns the number of parts. */
static size_t s_read_glob (pattern_t *self, uint8_t byte, uint64_t *set)
{
    size_t part = 0;
    memset (set, 0, self->words * sizeof *set);
    for (size_t at = 0; at < self->glob.size;)
        if (self->glob.data[at] == '*') {
            self->stars[part / 64] |= UINT64_C (1) << part % 64;
            at++;
        } else {
            set[part / 64] |= (uint64_t) s_fits (self->glob, &at, byte) << part % 64;
            part++;
        }
    return part;
}

void pattern_init (pattern_t *self, bytes_t glob)
{
    size_t words = glob.size / 64 + 1;
    uint64_t *sets = memory_resize (NULL, (2 + sizeof self->known) * words, sizeof *sets);
    memset (sets, 0, words * sizeof *sets);
    *self = (pattern_t){.glob = glob,
                        .words = words,
                        .stars = sets,
                        .reached = sets + words,
                        .fitting = sets + 2 * words};
    self->parts = s_read_glob (self, 0, self->fitting);
}

void pattern_clear (pattern_t *self)
{
    free (self->stars);
    *self = (pattern_t){0};
}

bool pattern_test (pattern_t *self, bytes_t text)
{
    size_t last = self->parts / 64;
    uint64_t *reached = self->reached, end = UINT64_C (1) << self->parts % 64, any = 1;
    if (text.size < self->parts)
        return false;
    memset (reached, 0, (last + 1) * sizeof *reached);
    reached[0] = 1;
    for (size_t at = 0; at < text.size && any && !(reached[last] & self->stars[last] & end); at++) {
        uint8_t byte = text.data[at];
        uint64_t *fitting = self->fitting + byte * self->words, carry = 0;
        if (!self->known[byte])
            s_read_glob (self, byte, fitting);
        self->known[byte] = true;
        any = 0;
        for (size_t i = 0; i <= last; i++) {
            uint64_t moving = reached[i] & fitting[i];
            reached[i] = (reached[i] & self->stars[i]) | moving << 1 | carry;
            carry = moving >> 63;
            any |= reached[i];
        }
    }
    return reached[last] & end;
}

bool pattern_matches (bytes_t pattern, bytes_t text)
{
    pattern_t self;
    pattern_init (&self, pattern);
    bool matches = pattern_test (&self, text);
    pattern_clear (&self);
    return matches;
}

bytes_t pattern_prefix (bytes_t pattern)
{
    size_t size = 0;
    while (size < pattern.size && !strchr ("*?[\\", pattern.data[size]))
        size++;
    return bytes_view (pattern.data, size);
}
