/*  redis_score.c - see redis_score.h. */
#include "redis_score.h"

#include <ctype.h>
#include <errno.h>
#include <math.h>
#include <stdio.h>
#include <stdlib.h>

#include "messages/limits.h"
#include "messages/memory.h"

/*  Returns false unless strtod takes all of the text, or all before a NUL. Sets errno. */
static bool s_parse (bytes_t text, double *score)
{
    char room[REDIS_SCORE_BYTES] = "", *end;
    char *digits = text.size < sizeof room ? room : memory_new (text.size + 1, 1);
    if (text.size > 0)
        memcpy (digits, text.data, text.size);
    errno = 0;
    *score = strtod (digits, &end);
    bool valid = !*end && !isnan (*score);
    int error = errno;
    if (digits != room)
        free (digits);
    errno = error;
    return valid;
}

bool redis_score_read (bytes_t text, double *score)
{
    *score = 0;
    return text.size > 0 && !isspace (text.data[0]) && !memchr (text.data, 0, text.size) &&
           s_parse (text, score) && !(errno == ERANGE && (isinf (*score) || *score == 0));
}

bool redis_score_read_bound (bytes_t text, redis_score_bound_t *bound)
{
    bound->open = text.size > 0 && text.data[0] == '(';
    return s_parse (bound->open ? bytes_view (text.data + 1, text.size - 1) : text, &bound->score);
}

double redis_score_sum (bytes_t value, int64_t count)
{
    double score;
    return (redis_score_read (value, &score) ? score : 0) + (double) count;
}

bool redis_score_is_whole (double amount)
{
    return fabs (amount) <= (double) LIMIT_COUNT_MOST && amount == trunc (amount);
}

bytes_t redis_score_print (char room[REDIS_SCORE_BYTES], double score)
{
    snprintf (room, REDIS_SCORE_BYTES, "%.17g", score);
    return bytes_text (room);
}

bytes_t redis_score_value (char room[REDIS_SCORE_BYTES], double score)
{
    for (int digits = 15; digits < 17 && !redis_score_is_whole (score); digits++) {
        snprintf (room, REDIS_SCORE_BYTES, "%.*g", digits, score);
        if (strtod (room, NULL) == score)
            return bytes_text (room);
    }
    return redis_score_print (room, score == 0 ? 0 : score);
}
