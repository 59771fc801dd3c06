/*  exclusion.h - which removals stand when the sides of a cut have taken each other's members out.
 *
 *  Each removal is an exclusion in its member's row. Rows keep all that were made, so the sets of two nodes are united in
 *  any order. From the set alone each node works out the same: the exclusions are looked at by their time, and where that
 *  is equal by author. One does not stand
 *  - when an earlier one that stands has taken its author out;
 *  - when it contradicts an earlier one that stands: one of the two took out somebody who was on the side of the other, and
 *    neither author knew of the other's, or of an earlier removal of that member;
 *  - when it was written on top of one that does not stand.
 *  So the side that was first stays, and what another side wrote since the cut is undone. The author of the last one that
 *  stands is a member: somebody is always left.
 *
 *  Whose author is not said (a node of 0.3.0 wrote it) stands: there is nothing to tell its side by.
 */
#ifndef CARTWHEEL_EXCLUSION_H
#define CARTWHEEL_EXCLUSION_H

#include "messages/message.h"

/*  An exclusion on its way to a verdict. */
typedef struct {
    uint64_t victim;         /* whom it takes out */
    const exclusion_t *item; /* lent */
    bool stands;
} ruling_t;

/*  Sorts the rulings by their order and says of each whether it stands. The same in any order, with any number of copies. */
void exclusion_judge (ruling_t *rulings, size_t count);

/*  Unites two sets: the second is copied into the first, which owns its items. Whether that had not all of them. Of more
 *  than there is room for, the first by their order are kept. */
bool exclusion_unite (exclusion_list_t *self, const exclusion_list_t *other);

/*  Drops those that are no newer than `horizon`: what came of them holds. */
void exclusion_settle (exclusion_list_t *self, uint64_t horizon);

/*  Equal where the sets are; 0 for an empty one. */
uint64_t exclusion_hash (const exclusion_list_t *self);

#endif
