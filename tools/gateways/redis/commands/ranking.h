/*  ranking.h - the members of a sorted set in the order of their scores; pure.
 *
 *  The gateway sorts its copy once for all commands of a batch: the copy keeps the ranking, and the
 *  changes below keep it in order. Any other change of the copy drops it.
 *
 *  The read may have left members out, and given the ranks of the others. Those *landmarks* tell
 *  how many omitted members lie between each two of them. No command changes an omitted member, so
 *  that holds for the whole batch. If a function needs to look into such a gap, it sets the copy's
 *  `lacking`, and the batch reads the whole key.
 */
#ifndef CARTWHEEL_RANKING_H
#define CARTWHEEL_RANKING_H

#include "tools/common/key_copy.h"
#include "tools/common/redis_score.h"

/*  It is one block of heap memory. */
typedef struct ranking {
    const ranked_t *landmarks; /* in order; the copy owns them, and `omitted` */
    const size_t *omitted;     /* for each landmark, the omitted members before it */
    size_t landmarks_count;
    size_t count, capacity;
    ranked_t members[]; /* of the copy, in order */
} ranking_t;

/*  Each function takes the copy of a sorted set, or of an absent key. */

/*  Returns false if there is no such member. */
bool ranking_find (const key_copy_t *key, bytes_t name, double *score);
size_t ranking_count (const key_copy_t *key);
/*  Returns how many members precede this one. */
size_t ranking_place (key_copy_t *key, ranked_t member);
ranks_t ranking_between (key_copy_t *key, redis_score_bound_t min, redis_score_bound_t max);
/*  Returns the members of these ranks, until the next change; or NULL if the copy is `lacking`. */
const ranked_t *ranking_members (key_copy_t *key, ranks_t ranks);

/*  These create the key and the member. A sum is as in key_copy_put_sum. An amount is whole, and
 *  goes into the counter. */
void ranking_put (key_copy_t *key, bytes_t name, double score);
void ranking_put_sum (key_copy_t *key, bytes_t name, double score);
void ranking_add (key_copy_t *key, bytes_t name, double amount);
/*  Returns whether there was such a member. */
bool ranking_remove (key_copy_t *key, bytes_t name);
void ranking_remove_ranks (key_copy_t *key, ranks_t ranks);

#endif
