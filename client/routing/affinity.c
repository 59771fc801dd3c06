/*  affinity.c - see affinity.h. */
#include "affinity.h"

#include <string.h>

/*  Returns the first answer with this id, or NULL. */
static const affinity_cluster_t *s_find (affinity_roll_t roll, const char *id)
{
    for (size_t i = 0; *id && i < roll.count; i++)
        if (strcmp (roll.given[i].id, id) == 0)
            return &roll.given[i];
    return NULL;
}

static affinity_verdict_t s_settle (affinity_t *self, const affinity_cluster_t *cluster,
                                    affinity_verdict_t verdict)
{
    if (cluster)
        self->own = *cluster;
    self->starting = false;
    return verdict;
}

static affinity_verdict_t s_follow (affinity_t *self, const affinity_cluster_t *cluster)
{
    if (self->former_count == AFFINITY_FORMER_COUNT)
        memmove (self->former, self->former + 1, --self->former_count * sizeof *self->former);
    memcpy (self->former[self->former_count++], self->own.id, sizeof self->own.id);
    return s_settle (self, cluster, AFFINITY_FOLLOWS);
}

affinity_verdict_t affinity_decide (affinity_t *self, affinity_roll_t roll, uint64_t now_ms)
{
    uint64_t follow_ms = self->follow_ms ? self->follow_ms : now_ms + AFFINITY_WAIT_MS;
    self->follow_ms = 0;
    for (size_t i = 0; i < self->former_count; i++)
        if (s_find (roll, self->former[i])) {
            self->former_count = i;
            return s_settle (self, s_find (roll, self->former[i]), AFFINITY_RETURNS);
        }
    if (s_find (roll, self->own.id))
        return s_settle (self, NULL, AFFINITY_STAYS);

    const affinity_cluster_t *other = NULL;
    size_t answers = 0;
    bool split = false;
    for (size_t i = 0; i < roll.count; i++)
        if (*roll.given[i].id) {
            split |= other && strcmp (other->id, roll.given[i].id) != 0;
            other = &roll.given[i];
            answers++;
        }
    bool unanimous = other && !split && answers == roll.count;
    if (roll.member_answers)
        return self->starting && unanimous ? s_settle (self, other, AFFINITY_ADOPTS)
                                           : s_settle (self, NULL, AFFINITY_STAYS);
    if (!other)
        return AFFINITY_SILENT;
    if (!*self->own.id) {
        /* The restart of one cluster's node must not decide for the other cluster. */
        if (!split && answers >= self->split_count)
            return s_settle (self, other, AFFINITY_ADOPTS);
        self->split_count = answers > self->split_count ? answers : self->split_count;
        return AFFINITY_SPLIT;
    }
    if (split)
        return AFFINITY_SPLIT;
    if (!unanimous && (!*other->name || strcmp (other->name, self->own.name) != 0))
        return AFFINITY_REFUSES;
    if (unanimous || now_ms >= follow_ms)
        return s_follow (self, other);
    self->follow_ms = follow_ms;
    return AFFINITY_WAITS;
}
