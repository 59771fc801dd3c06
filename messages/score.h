/*  score.h - the number by which a field is ranked: its value in digits, plus its counter.
 *
 *  A score is a double, and never NaN. Texts are read as by Redis 7.0. Nodes, Redis gateways and
 *  the C library use these functions, so they agree on the order of a sorted set.
 */
#ifndef CARTWHEEL_SCORE_H
#define CARTWHEEL_SCORE_H

#include "bytes.h"

/*  Refuses blanks, NaN, and a number that would round to 0 or to infinity. */
bool score_read (bytes_t text, double *score);
/*  Works as score_read, but refuses only NaN. It stops at a NUL, and an empty text is 0. */
bool score_read_leniently (bytes_t text, double *score);
/*  Returns the score of a field. A value that is no score counts as 0. */
double score_sum (bytes_t value, int64_t count);

/*  A member of a ranking. */
typedef struct {
    double score;
    bytes_t name;
} ranked_t;

/*  Orders two ranked_t by score, and then by name, as qsort wants it. */
int score_compare (const void *one, const void *other);
/*  Counts the sorted members before `limit`. With `ties`, all that have its score count too. */
size_t score_count_before (const ranked_t *members, size_t count, ranked_t limit, bool ties);

/*  These are the ranks from `first` to before `end`, which is never less. */
typedef struct {
    size_t first, end;
} ranks_t;

#endif
