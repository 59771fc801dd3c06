/*  key_ranking.h - the busiest and the largest keys of a cluster, from its members' `stats`. */
#ifndef CARTWHEEL_KEY_RANKING_H
#define CARTWHEEL_KEY_RANKING_H

#include <jansson.h>
#include <stdio.h>

#define KEY_RANKING_COUNT 10u

/*  `replies` maps names of nodes to their replies, as print_json makes them. Returns a new object
 *  with the arrays `busiest` and `largest`, of up to `max_count` objects with `key`, `rate`
 *  (requests a second, of all nodes) and `bytes`. */
json_t *key_ranking_merge (json_t *replies, size_t max_count);

/*  Prints a table for each of the arrays that is not empty, after an empty line. Unless `width` is
 *  0, long keys are shortened in the middle, so that a line fits that many columns. */
void key_ranking_print (const json_t *ranking, size_t width, FILE *file);

#endif
