/*  grid.h - the owners of all slots while a claim is computed, and which holder may take which
 *  slot. A holder has at most one slot of a partition, and a zone at most `zone_most`.
 *
 *  The search for a chain of holders often asks for the first slot that one holder may take from
 *  another. With many slots, a scan for each question takes seconds in all. So the answers are
 *  cached, and each change of an owner corrects the cache.
 */
#ifndef CARTWHEEL_GRID_H
#define CARTWHEEL_GRID_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define GRID_NOBODY UINT32_MAX

typedef struct {
    uint32_t partitions;
    uint8_t n;
    uint32_t *owners; /* place = partition * n + slot: a holder, or GRID_NOBODY */
    uint32_t count;   /* holders */
    uint32_t *zones;  /* of each holder */
    /* The most replicas of a partition in one zone; call grid_forget after a change. */
    uint32_t zone_most;
    /* The cache, by taker and then by holder: no earlier place may be taken; NULL: not computed. */
    uint32_t **firsts;
} grid_t;

/*  Makes all slots vacant, and puts each holder in zone 0. */
void grid_init (grid_t *self, uint32_t partitions, uint8_t n, uint32_t count);
void grid_clear (grid_t *self);

/*  The holders of a partition's slots. */
uint32_t *grid_row (const grid_t *self, uint32_t partition);
size_t grid_places (const grid_t *self);

/*  How many replicas of the partition are in the zone. */
uint32_t grid_in_zone (const grid_t *self, uint32_t partition, uint32_t zone);
/*  Whether `who` may hold a slot of the partition after `gone` (a holder, or GRID_NOBODY) has given
 *  its slot up. */
bool grid_may (const grid_t *self, uint32_t partition, uint32_t who, uint32_t gone);

/*  Changes the holder of the place. */
void grid_give (grid_t *self, size_t place, uint32_t to);

/*  The first place that `who` may take from `holder`, which is not `who`. Returns grid_places if
 *  there is none. */
size_t grid_first (grid_t *self, uint32_t who, uint32_t holder);
/*  The next such place, from `place` on. */
size_t grid_next (const grid_t *self, uint32_t who, uint32_t holder, size_t place);
/*  Drops the cache of grid_first. */
void grid_forget (grid_t *self);

#endif
