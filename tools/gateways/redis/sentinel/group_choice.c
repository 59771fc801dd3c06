/*  group_choice.c - see group_choice.h. */
#include "group_choice.h"

#include "messages/minmax.h"

/*  The time orders gateways that begin together, or do not know each other yet. */
static uint64_t s_new_rank (const group_view_t *view)
{
    uint64_t rank = view->wall_ms;
    for (size_t i = 0; i < view->count; i++)
        rank = MAX_OF (rank, view->members[i]->claim.rank);
    return MIN_OF (rank + 1, INT64_MAX);
}

static bool s_must_give_way (const group_choice_t *self, const group_view_t *view)
{
    for (size_t i = 0; view->refused && i < view->count; i++)
        if (!view->members[i]->claim.refused && view->members[i]->claim.rank >= self->claim.rank)
            return true;
    return false;
}

/*  Returns the instance with the lowest rank, or the own one if none serves. */
static uint64_t s_lowest (const group_choice_t *self, const group_view_t *view, bool with_followers)
{
    uint64_t best = self->instance, rank = self->claim.rank > 0 ? self->claim.rank : UINT64_MAX;
    for (size_t i = 0; i < view->count; i++) {
        const group_standing_t *member = view->members[i];
        const group_claim_t *claim = &member->claim;
        if (claim->rank > 0 && (with_followers || !claim->follows) &&
            (claim->rank < rank || (claim->rank == rank && member->instance < best))) {
            best = member->instance;
            rank = claim->rank;
        }
    }
    return best;
}

static bool s_has_lost_master (const group_choice_t *self, const group_view_t *view)
{
    for (size_t i = 0; i < view->count; i++)
        if (view->members[i]->instance == self->master)
            return view->members[i]->claim.rank == 0 || view->members[i]->claim.follows;
    return self->master != self->instance;
}

void group_choice_review (group_choice_t *self, const group_view_t *view)
{
    bool tried = view->searched;
    for (size_t i = 0; i < view->count; i++)
        tried = tried && view->members[i]->tried;
    self->known |= tried;

    bool moves = self->claim.rank == 0 || s_must_give_way (self, view);
    if (!self->known || !view->ready)
        self->claim.rank = 0;
    else if (moves)
        self->claim.rank = s_new_rank (view);

    if (!moves && !s_has_lost_master (self, view))
        self->succession_ms = 0;
    else if (moves || self->succession_ms == 0)
        self->succession_ms = view->now_ms + GROUP_CHOICE_SUCCESSION_MS;
    self->master = s_lowest (self, view, view->now_ms < self->succession_ms);
    self->claim.follows = self->master != self->instance;
    self->claim.refused = view->refused;
}

bool group_choice_keeps (group_standing_t *member, bool listed, group_result_t search)
{
    /* A search without an answer proves nothing. And if all are refused, they stay one group. */
    if (listed)
        member->misses = 0;
    else if (search.own || search.found > 0)
        member->misses++;
    return member->misses < GROUP_CHOICE_MISSES_COUNT + search.searches_per_cycle;
}
