/*  redis_score.c - see redis_score.h. */
#include "redis_score.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>

#include "messages/limits.h"

bool redis_score_read_bound (bytes_t text, redis_score_bound_t *bound)
{
    bound->open = text.size > 0 && text.data[0] == '(';
    return score_read_leniently (bound->open ? bytes_view (text.data + 1, text.size - 1) : text,
                                 &bound->score);
}

bool redis_score_is_whole (double amount)
{
    return fabs (amount) <= (double) LIMIT_COUNT_MAX && amount == trunc (amount);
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
