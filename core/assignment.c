/*  assignment.c - see assignment.h. */
#include "assignment.h"

#include <stdlib.h>

#include "messages/memory.h"

void assignment_init (assignment_t *self, uint32_t partitions, uint8_t n, uint32_t count)
{
    *self = (assignment_t){.partitions = partitions, .n = n, .count = count, .machine_max = 1};
    size_t places = assignment_places (self);
    self->owners = memory_new (places, sizeof *self->owners);
    self->zones = memory_new (count, sizeof *self->zones);
    self->machines = memory_new (count, sizeof *self->machines);
    self->firsts = memory_new (count, sizeof *self->firsts);
    for (uint32_t who = 0; who < count; who++)
        self->machines[who] = who;
    for (size_t place = 0; place < places; place++)
        self->owners[place] = ASSIGNMENT_NOBODY;
}

void assignment_clear (assignment_t *self)
{
    assignment_forget (self);
    free (self->owners);
    free (self->zones);
    free (self->machines);
    free (self->firsts);
    *self = (assignment_t){0};
}

uint32_t *assignment_row (const assignment_t *self, uint32_t partition)
{
    return &self->owners[(size_t) partition * self->n];
}

size_t assignment_places (const assignment_t *self)
{
    return (size_t) self->partitions * self->n;
}

uint32_t assignment_in_zone (const assignment_t *self, uint32_t partition, uint32_t zone)
{
    const uint32_t *row = assignment_row (self, partition);
    uint32_t count = 0;
    for (uint8_t slot = 0; slot < self->n; slot++)
        count += row[slot] != ASSIGNMENT_NOBODY && self->zones[row[slot]] == zone;
    return count;
}

bool assignment_crowds (const assignment_t *self, uint32_t partition, uint32_t who)
{
    const uint32_t *row = assignment_row (self, partition);
    uint32_t count = 0;
    for (uint8_t slot = 0; slot < self->n && who != ASSIGNMENT_NOBODY; slot++)
        count += row[slot] != ASSIGNMENT_NOBODY && self->machines[row[slot]] == self->machines[who];
    return count > self->machine_max;
}

static bool s_is_settled (const assignment_t *self, uint32_t partition, uint32_t who)
{
    for (uint8_t slot = 0; slot < self->n; slot++)
        if (self->settled[(size_t) partition * self->n + slot] == who)
            return true;
    return false;
}

bool assignment_may (const assignment_t *self, uint32_t partition, uint32_t who, uint32_t gone)
{
    const uint32_t *row = assignment_row (self, partition);
    uint32_t in_zone = 0, on_machine = 0;
    for (uint8_t slot = 0; slot < self->n; slot++) {
        if (row[slot] == who)
            return false;
        if (row[slot] == ASSIGNMENT_NOBODY || row[slot] == gone)
            continue;
        in_zone += self->zones[row[slot]] == self->zones[who];
        on_machine += self->machines[row[slot]] == self->machines[who];
    }
    return in_zone < self->zone_max && on_machine < self->machine_max &&
           (self->settled == NULL || !s_is_settled (self, partition, gone) ||
            s_is_settled (self, partition, who));
}

/*  ---- the cache of first places ---- */

void assignment_forget (assignment_t *self)
{
    for (uint32_t who = 0; who < self->count; who++) {
        free (self->firsts[who]);
        self->firsts[who] = NULL;
    }
}

/*  Fills the cache of `who` for all assignees, in one pass over the places. */
static void s_look (assignment_t *self, uint32_t who)
{
    size_t places = assignment_places (self);
    uint32_t *firsts = memory_new (self->count, sizeof *firsts);
    for (uint32_t assignee = 0; assignee < self->count; assignee++)
        firsts[assignee] = (uint32_t) places;
    for (size_t place = 0; place < places; place++) {
        uint32_t assignee = self->owners[place];
        if (assignee != ASSIGNMENT_NOBODY && firsts[assignee] == places &&
            assignment_may (self, (uint32_t) (place / self->n), who, assignee))
            firsts[assignee] = (uint32_t) place;
    }
    self->firsts[who] = firsts;
}

void assignment_give (assignment_t *self, size_t place, uint32_t to)
{
    uint32_t partition = (uint32_t) (place / self->n);
    uint32_t *row = assignment_row (self, partition);
    self->owners[place] = to;
    /* A place of this partition may have become the first. Cached places that cannot be taken any
     * more are skipped by assignment_first. */
    for (uint32_t who = 0; who < self->count; who++)
        for (uint8_t slot = 0; slot < self->n && self->firsts[who] != NULL; slot++) {
            uint32_t at = (uint32_t) (row - self->owners) + slot;
            if (row[slot] != ASSIGNMENT_NOBODY && at < self->firsts[who][row[slot]] &&
                assignment_may (self, partition, who, row[slot]))
                self->firsts[who][row[slot]] = at;
        }
}

size_t assignment_next (const assignment_t *self, uint32_t who, uint32_t assignee, size_t place)
{
    size_t places = assignment_places (self);
    while (place < places && (self->owners[place] != assignee ||
                              !assignment_may (self, (uint32_t) (place / self->n), who, assignee)))
        place++;
    return place;
}

size_t assignment_first (assignment_t *self, uint32_t who, uint32_t assignee)
{
    if (self->firsts[who] == NULL)
        s_look (self, who);
    size_t first = assignment_next (self, who, assignee, self->firsts[who][assignee]);
    self->firsts[who][assignee] = (uint32_t) first;
    return first;
}
