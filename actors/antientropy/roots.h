/*  roots.h - compares the roots of many hash trees with one peer at once, so that an equal
 *  partition costs 16 bytes.
 */
#ifndef CARTWHEEL_ROOTS_H
#define CARTWHEEL_ROOTS_H

#include "pair.h"

typedef enum {
    ROOT_EQUAL,
    ROOT_DIFFERS,
    ROOT_UNKNOWN /* one of the two replicas cannot show its tree now */
} root_result_t;

typedef struct {
    uint64_t peer; /* The node whose roots are compared, or 0 if no query is under way. */
    uint64_t request;
    uint64_t due_us;
    /* The pairs whose roots are compared. The array is owned, and so are the answers in `roots`. */
    pair_t *pairs;
    size_t count;
    bool answered[SIDES];
    root_list_t roots[SIDES];
} root_query_t;

/*  Asks both replicas for the roots of these pairs, all with one peer, at most LIMIT_ROOTS_COUNT.
 *  Takes the list. */
void roots_ask (root_query_t *self, pair_t **pairs_p, size_t count, antientropy_t *actor);
/*  Takes a roots_reply from that side. Returns whether both have answered. */
bool roots_answer (root_query_t *self, roots_reply_t *reply, unsigned side);
/*  The result for one pair, when both have answered or the request was given up. */
root_result_t roots_result (const root_query_t *self, size_t index);
/*  Ends the comparison. */
void roots_clear (root_query_t *self);

#endif
