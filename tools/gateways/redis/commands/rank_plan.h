/*  rank_plan.h - the spans of ranks that the commands of a batch ask a node for; pure.
 *
 *  The node picks from the stored members, but a command runs after the earlier ones of its batch.
 *  Each member that those move or remove shifts a range by one rank at most. So a span gets a
 *  margin of their number. The plan is only a forecast: ranking.h notices a member that is missing.
 */
#ifndef CARTWHEEL_RANK_PLAN_H
#define CARTWHEEL_RANK_PLAN_H

#include "messages/codec.h"

/*  It starts zeroed, and takes the commands in their order. It borrows the names of members. */
typedef struct {
    rank_span_list_t spans;
    bool ranks; /* A command needs the order, though perhaps no span. */
    bool whole; /* The whole key is cheaper. */
    /* Internal: */
    struct rank_move *moves;
    size_t moves_count;
    uint32_t margin;
} rank_plan_t;

void rank_plan_clear (rank_plan_t *self);

/*  A command gives the member this score, or adds so much to it. A removal sets 0. */
void rank_plan_move (rank_plan_t *self, bytes_t name, double score, bool adds);
/*  A command removes about so many members that it does not name. */
void rank_plan_remove (rank_plan_t *self, uint64_t count);

/*  A command needs these ranks among the members with scores from `min` to `max`. Both ends are
 *  included, and -1 is the highest rank. */
void rank_plan_range (rank_plan_t *self, double min, double max, int64_t first, int64_t last);
/*  A command needs the number of members below `min` and above `max`. */
void rank_plan_bounds (rank_plan_t *self, double min, double max);
/*  A command needs the rank of a member that it names. */
void rank_plan_rank (rank_plan_t *self, bytes_t name);

#endif
