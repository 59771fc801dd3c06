/*  score.c - see score.h. */
#include "score.h"

#include <math.h>
#include <stdlib.h>

#include "memory.h"

constexpr uint64_t SHORT_BYTES = 32;

bool score_read_leniently (bytes_t text, double *score)
{
    char room[SHORT_BYTES] = "", *end;
    char *digits = text.size < sizeof room ? room : memory_new (text.size + 1, 1);
    if (text.size > 0)
        memcpy (digits, text.data, text.size);
    *score = strtod (digits, &end);
    bool valid = !*end && !isnan (*score);
    if (digits != room)
        free (digits);
    return valid;
}

/*  Returns true if the score is 0 or infinite, although the digits before the exponent are not. */
static bool s_is_out_of_range (bytes_t text, double score)
{
    if (score != 0 && !isinf (score))
        return false;
    bool hexadecimal = memchr (text.data, 'x', text.size) || memchr (text.data, 'X', text.size);
    for (size_t i = 0; i < text.size && !strchr (hexadecimal ? "pP" : "eEiI", text.data[i]); i++)
        if (!strchr ("+-.0xX", text.data[i]))
            return true;
    return false;
}

bool score_read (bytes_t text, double *score)
{
    *score = 0;
    return text.size > 0 && text.data[0] > ' ' && !memchr (text.data, 0, text.size) &&
           score_read_leniently (text, score) && !s_is_out_of_range (text, *score);
}

double score_sum (bytes_t value, int64_t count)
{
    double score;
    return (score_read (value, &score) ? score : 0) + (double) count;
}

int score_compare (const void *one, const void *other)
{
    const ranked_t *a = one, *b = other;
    return a->score < b->score ? -1 : a->score > b->score ? 1 : bytes_compare (a->name, b->name);
}

size_t score_count_before (const ranked_t *members, size_t count, ranked_t limit, bool ties)
{
    size_t first = 0;
    for (size_t end = count; first < end;) {
        size_t middle = (first + end) / 2;
        const ranked_t *member = &members[middle];
        if (ties ? member->score <= limit.score : score_compare (member, &limit) < 0)
            first = middle + 1;
        else
            end = middle;
    }
    return first;
}
