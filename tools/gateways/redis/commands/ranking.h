/*  ranking.h - the members of a sorted set in the order of their scores; pure.
 *
 *  The nodes keep fields by name, so the gateway sorts its copy. It does so once for all commands
 *  of a round: the copy keeps the ranking, and the changes below keep it in order. Any other change
 *  of the copy drops it.
 */
#ifndef CARTWHEEL_RANKING_H
#define CARTWHEEL_RANKING_H

#include "tools/common/key_copy.h"
#include "tools/common/redis_score.h"

typedef struct {
    double score;
    bytes_t name;
} ranked_t;

/*  It is one block of heap memory. */
typedef struct ranking {
    size_t count, capacity;
    ranked_t members[]; /* by score, and then by name */
} ranking_t;

/*  These are the ranks from `first` to before `end`, which is never less. */
typedef struct {
    size_t first, end;
} ranks_t;

/*  Each function takes the copy of a sorted set, or of an absent key. */

/*  Returns false if there is no such member. */
bool ranking_find (const key_copy_t *key, bytes_t name, double *score);
/*  The copy must have been read whole. The ranking is valid until the next change. */
const ranking_t *ranking_of (key_copy_t *key);
/*  Returns how many members precede this one. */
size_t ranking_place (const ranking_t *self, ranked_t member);
ranks_t ranking_between (const ranking_t *self, redis_score_bound_t min, redis_score_bound_t max);

/*  These two create the key and the member. An amount is whole, and goes into the counter. */
void ranking_put (key_copy_t *key, bytes_t name, double score);
void ranking_add (key_copy_t *key, bytes_t name, double amount);
/*  Returns whether there was such a member. */
bool ranking_remove (key_copy_t *key, bytes_t name);
/*  The ranks are those of ranking_of. */
void ranking_remove_ranks (key_copy_t *key, ranks_t ranks);

#endif
