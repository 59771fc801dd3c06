/*  decider.c - see decider.h. */
#include "decider.h"

#include "counter_fold.h"

#define COUNTER_MAX (UINT64_C (1) << 60) /* far below the counters of witnesses */
#define DRAWS_COUNT 64u

/*  A past decider is the newest again if the entries of later ones are pruned. */
static bool s_is_folded (const object_t *base, uint64_t actor)
{
    for (size_t i = 0; i < base->siblings.count; i++)
        if (counter_fold_names (&base->siblings.items[i], actor))
            return true;
    return false;
}

/*  Returns a decider that the base does not know, or 0. */
static uint64_t s_draw (const deciding_t *write, const object_t *base)
{
    for (unsigned i = 0; i < DRAWS_COUNT; i++) {
        uint64_t actor = counter_share_decider (write->cluster, (uint16_t) (write->number + i));
        if (context_reach (&base->context, actor) == 0 && !s_is_folded (base, actor))
            return actor;
    }
    return 0;
}

bool decider_choose (const deciding_t *write, const object_t *base, dot_t *last)
{
    dot_t newest =
        counter_share_newest_decided (&base->context, counter_share_decider (write->cluster, 0));
    bool continues = newest.counter > write->started_us && !s_is_folded (base, newest.actor);
    uint64_t reach = context_reach (&base->context, newest.actor);
    /* Pruning or a purge may have taken an entry from the context, while a client still has it. */
    uint64_t floor = write->ballot_us % COUNTER_MAX;
    *last = (dot_t){continues ? newest.actor : s_draw (write, base),
                    reach >= floor ? reach : floor - 1};
    return last->actor != 0 && last->counter < 2 * COUNTER_MAX;
}

uint64_t decider_time_ms (dot_t dot)
{
    return dot.counter / 1000;
}
