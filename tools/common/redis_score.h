/*  redis_score.h - the scores of Redis's sorted sets, and the bounds of their ranges; pure.
 *
 *  A score is stored as a value in digits, plus a counter that takes the whole increments
 *  (messages/score.h). Texts are read and printed as by Redis 7.0.
 */
#ifndef CARTWHEEL_REDIS_SCORE_H
#define CARTWHEEL_REDIS_SCORE_H

#include "messages/score.h"

constexpr uint64_t REDIS_SCORE_BYTES = 32;

typedef struct {
    double score;
    bool open; /* The range excludes this score. */
} redis_score_bound_t;

/*  `(` makes a bound open. Redis is lenient here: an empty bound is 0, and any number rounds. */
bool redis_score_read_bound (bytes_t text, redis_score_bound_t *bound);
/*  Returns true if a counter can take this increment exactly. */
bool redis_score_is_whole (double amount);

/*  Returns the text of a reply, which has up to 17 digits, as a view of `room`. */
bytes_t redis_score_print (char room[REDIS_SCORE_BYTES], double score);
/*  Returns the text of the stored value, as a view of `room`. It reads back exactly, but 0.1 stays
 *  0.1, and -0 becomes 0. */
bytes_t redis_score_value (char room[REDIS_SCORE_BYTES], double score);

#endif
