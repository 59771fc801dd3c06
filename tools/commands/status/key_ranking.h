/*  key_ranking.h - the busiest and the largest keys of a cluster, from its members' `stats`. */
#ifndef CARTWHEEL_KEY_RANKING_H
#define CARTWHEEL_KEY_RANKING_H

#include <jansson.h>
#include <stdio.h>

#include "tools/cli/replies.h"

#define KEY_RANKING_COUNT 10u

/*  A key's `rate` is in requests a second, of all nodes. The lists own their keys. */
typedef struct {
    top_key_list_t busiest, largest;
    size_t nodes; /* that have listed their keys; a node omits them if the token may not see all */
} key_ranking_t;

/*  Each list gets up to `max_count` keys from these replies to `stats`. */
key_ranking_t key_ranking_merge (const replies_t *replies, size_t max_count);
void key_ranking_clear (key_ranking_t *self);

/*  Returns a new object with the arrays `busiest` and `largest`, of objects with `key`, `rate` and
 *  `bytes`. */
json_t *key_ranking_json (const key_ranking_t *self);

/*  Prints a table for each list that is not empty, after an empty line. Unless `width` is
 *  0, long keys are shortened in the middle, so that a line fits that many columns. */
void key_ranking_print (const key_ranking_t *self, size_t width, FILE *file);

#endif
