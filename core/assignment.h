/*  assignment.h - the owners of all slots while a claim is computed, and which assignee may take
 *  which slot. An assignee has at most one slot of a partition, a zone at most `zone_max`, and a
 *  machine at most `machine_max`.
 *
 *  The search for a chain of assignees often asks for the first slot that one assignee may take
 *  from another. With many slots, a scan for each question takes seconds in all. So the answers are
 *  cached, and each change of an owner corrects the cache.
 */
#ifndef CARTWHEEL_ASSIGNMENT_H
#define CARTWHEEL_ASSIGNMENT_H

#include <stddef.h>
#include <stdint.h>

#define ASSIGNMENT_NOBODY UINT32_MAX

typedef struct {
    uint32_t partitions;
    uint8_t n;
    uint32_t *owners;   /* place = partition * n + slot: an assignee, or ASSIGNMENT_NOBODY */
    uint32_t count;     /* assignees */
    uint32_t *zones;    /* of each assignee */
    uint32_t *machines; /* of each assignee */
    /* Call assignment_forget after a change of `zone_max`, `machine_max` or `settled`. */
    uint32_t zone_max;    /* the most replicas of a partition in one zone */
    uint32_t machine_max; /* the most replicas of a partition on one machine */
    /* NULL, or earlier owners, borrowed. One of them then gives its slot only to another. */
    const uint32_t *settled;
    /* The cache, by taker and then by assignee: no earlier place may be taken; NULL: not
     * computed. */
    uint32_t **firsts;
} assignment_t;

/*  Makes all slots vacant, and puts each assignee in zone 0, on a machine of its own. */
void assignment_init (assignment_t *self, uint32_t partitions, uint8_t n, uint32_t count);
void assignment_clear (assignment_t *self);

/*  The assignees of a partition's slots. */
uint32_t *assignment_row (const assignment_t *self, uint32_t partition);
size_t assignment_places (const assignment_t *self);

/*  How many replicas of the partition are in the zone. */
uint32_t assignment_in_zone (const assignment_t *self, uint32_t partition, uint32_t zone);
/*  Whether the machine of `who`, which may be ASSIGNMENT_NOBODY, has too many replicas of the
 *  partition. */
bool assignment_crowds (const assignment_t *self, uint32_t partition, uint32_t who);
/*  Whether `who` may hold a slot of the partition after `gone` (an assignee, or ASSIGNMENT_NOBODY)
 *  has given its slot up. */
bool assignment_may (const assignment_t *self, uint32_t partition, uint32_t who, uint32_t gone);

/*  Changes the assignee of the place. */
void assignment_give (assignment_t *self, size_t place, uint32_t to);

/*  The first place that `who` may take from `assignee`, which is not `who`. Returns
 *  assignment_places if there is none. */
size_t assignment_first (assignment_t *self, uint32_t who, uint32_t assignee);
/*  Works as assignment_first, but searches from `place` on. */
size_t assignment_next (const assignment_t *self, uint32_t who, uint32_t assignee, size_t place);
/*  Drops the cache of assignment_first. */
void assignment_forget (assignment_t *self);

#endif
