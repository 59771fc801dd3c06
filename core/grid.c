/*  grid.c - see grid.h. */
#include "grid.h"

#include <stdlib.h>

#include "messages/memory.h"

void grid_init (grid_t *self, uint32_t partitions, uint8_t n, uint32_t count)
{
    *self = (grid_t){.partitions = partitions, .n = n, .count = count};
    size_t places = grid_places (self);
    self->owners = memory_new (places, sizeof *self->owners);
    self->zones = memory_new (count, sizeof *self->zones);
    self->firsts = memory_new (count, sizeof *self->firsts);
    for (size_t place = 0; place < places; place++)
        self->owners[place] = GRID_NOBODY;
}

void grid_clear (grid_t *self)
{
    grid_forget (self);
    free (self->owners);
    free (self->zones);
    free (self->firsts);
    *self = (grid_t){0};
}

uint32_t *grid_row (const grid_t *self, uint32_t partition)
{
    return &self->owners[(size_t) partition * self->n];
}

size_t grid_places (const grid_t *self)
{
    return (size_t) self->partitions * self->n;
}

uint32_t grid_in_zone (const grid_t *self, uint32_t partition, uint32_t zone)
{
    const uint32_t *row = grid_row (self, partition);
    uint32_t count = 0;
    for (uint8_t slot = 0; slot < self->n; slot++)
        count += row[slot] != GRID_NOBODY && self->zones[row[slot]] == zone;
    return count;
}

bool grid_may (const grid_t *self, uint32_t partition, uint32_t who, uint32_t gone)
{
    const uint32_t *row = grid_row (self, partition);
    uint32_t neighbours = 0;
    for (uint8_t slot = 0; slot < self->n; slot++) {
        if (row[slot] == who)
            return false;
        neighbours += row[slot] != GRID_NOBODY && row[slot] != gone &&
                      self->zones[row[slot]] == self->zones[who];
    }
    return neighbours < self->zone_most;
}

/*  ---- the cache of first places ---- */

void grid_forget (grid_t *self)
{
    for (uint32_t who = 0; who < self->count; who++) {
        free (self->firsts[who]);
        self->firsts[who] = NULL;
    }
}

/*  Fills the cache of `who` for all holders, in one pass over the places. */
static void s_look (grid_t *self, uint32_t who)
{
    size_t places = grid_places (self);
    uint32_t *firsts = memory_new (self->count, sizeof *firsts);
    for (uint32_t holder = 0; holder < self->count; holder++)
        firsts[holder] = (uint32_t) places;
    for (size_t place = 0; place < places; place++) {
        uint32_t holder = self->owners[place];
        if (holder != GRID_NOBODY && firsts[holder] == places &&
            grid_may (self, (uint32_t) (place / self->n), who, holder))
            firsts[holder] = (uint32_t) place;
    }
    self->firsts[who] = firsts;
}

void grid_give (grid_t *self, size_t place, uint32_t to)
{
    uint32_t partition = (uint32_t) (place / self->n);
    uint32_t *row = grid_row (self, partition);
    self->owners[place] = to;
    /* A place of this partition may have become the first. Cached places that cannot be taken any
     * more are skipped by grid_first. */
    for (uint32_t who = 0; who < self->count; who++)
        for (uint8_t slot = 0; slot < self->n && self->firsts[who] != NULL; slot++) {
            uint32_t at = (uint32_t) (row - self->owners) + slot;
            if (row[slot] != GRID_NOBODY && at < self->firsts[who][row[slot]] &&
                grid_may (self, partition, who, row[slot]))
                self->firsts[who][row[slot]] = at;
        }
}

size_t grid_next (const grid_t *self, uint32_t who, uint32_t holder, size_t place)
{
    size_t places = grid_places (self);
    while (place < places && (self->owners[place] != holder ||
                              !grid_may (self, (uint32_t) (place / self->n), who, holder)))
        place++;
    return place;
}

size_t grid_first (grid_t *self, uint32_t who, uint32_t holder)
{
    if (self->firsts[who] == NULL)
        s_look (self, who);
    size_t first = grid_next (self, who, holder, self->firsts[who][holder]);
    self->firsts[who][holder] = (uint32_t) first;
    return first;
}
