/*  affinity.c - see affinity.h. */
#include "affinity.h"

#include <stdio.h>
#include <string.h>

#include "messages/minmax.h"

/*  Returns the place of this id in `avoided`, or `avoided_count`. */
static size_t s_find (const affinity_t *self, const char *id)
{
    size_t place = 0;
    while (place < self->avoided_count && strcmp (self->avoided[place], id) != 0)
        place++;
    return place;
}

static void s_forget (affinity_t *self, size_t place)
{
    if (place < self->avoided_count)
        memmove (self->avoided + place, self->avoided + place + 1,
                 (--self->avoided_count - place) * sizeof *self->avoided);
}

void affinity_avoid (affinity_t *self, const char *id)
{
    if (!*id || strcmp (id, self->own.id) == 0)
        return;
    s_forget (self, s_find (self, id));
    if (self->avoided_count == AFFINITY_AVOIDED_COUNT)
        s_forget (self, 0);
    snprintf (self->avoided[self->avoided_count++], sizeof *self->avoided, "%s", id);
}

static affinity_verdict_t s_move (affinity_t *self, const affinity_cluster_t *cluster,
                                  affinity_verdict_t verdict)
{
    const affinity_cluster_t left = self->own;
    self->own = *cluster;
    self->starting = false;
    s_forget (self, s_find (self, cluster->id));
    affinity_avoid (self, left.id);
    return verdict;
}

/*  A refusal makes no cluster avoided: a restored one refuses tokens until it has its users. */
static affinity_verdict_t s_stay (affinity_t *self, affinity_answers_t heard)
{
    for (size_t i = 0; heard.member_answers && i < heard.count; i++)
        affinity_avoid (self, heard.given[i].id);
    self->starting = false;
    return AFFINITY_STAYS;
}

affinity_verdict_t affinity_decide (affinity_t *self, affinity_answers_t heard, uint64_t now_ms)
{
    uint64_t follow_ms = self->follow_ms ? self->follow_ms : now_ms + AFFINITY_WAIT_MS;
    self->follow_ms = 0;
    const affinity_cluster_t *other = NULL;
    size_t answers = 0;
    bool split = false;
    for (size_t i = 0; i < heard.count; i++)
        if (*self->own.id && strcmp (heard.given[i].id, self->own.id) == 0)
            heard.member_answers = true;
        else if (*heard.given[i].id) {
            split |= other && strcmp (other->id, heard.given[i].id) != 0;
            other = &heard.given[i];
            answers++;
        }
    bool unanimous = other && !split && answers == heard.count;
    if (heard.member_answers || heard.refused)
        return self->starting && unanimous ? s_move (self, other, AFFINITY_ADOPTS)
                                           : s_stay (self, heard);
    if (!other)
        return AFFINITY_SILENT;
    if (!*self->own.id) {
        /* The restart of one cluster's node must not decide for the other cluster. */
        if (!split && answers >= self->split_count)
            return s_move (self, other, AFFINITY_ADOPTS);
        self->split_count = MAX_OF (answers, self->split_count);
        return AFFINITY_SPLIT;
    }
    if (split)
        return AFFINITY_SPLIT;
    if (!unanimous && (!*other->name || strcmp (other->name, self->own.name) != 0))
        return AFFINITY_REFUSES;
    if (!unanimous && s_find (self, other->id) < self->avoided_count)
        return AFFINITY_AVOIDS;
    if (unanimous || now_ms >= follow_ms)
        return s_move (self, other, AFFINITY_FOLLOWS);
    self->follow_ms = follow_ms;
    return AFFINITY_WAITS;
}
