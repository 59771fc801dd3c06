/*  removal_conflicts.h - which removals stand if two sides of a partition remove each other's
 *  members.
 *
 *  Each removal is an exclusion in the row of its member. Rows keep all exclusions, so sets merge
 *  in any order. Each node judges them in the order of time, then author. An exclusion falls if
 *  - an earlier one that stands has removed its author;
 *  - it contradicts an earlier one that stands. That is, one of the two removes a node on the
 *    other's side. And neither author knew of the other exclusion, or of an earlier removal of that
 *    member;
 *  - it was written on top of an exclusion that falls.
 *
 *  So the first side stays, and the removals of other sides are undone. The author of the last
 *  valid exclusion is a member, so the cluster is never empty. In folders of 0.3.0, an exclusion
 *  has no author, and therefore no side: it stands.
 */
#ifndef CARTWHEEL_REMOVAL_CONFLICTS_H
#define CARTWHEEL_REMOVAL_CONFLICTS_H

#include "messages/message.h"

/*  An exclusion, and its verdict. */
typedef struct {
    uint64_t victim;         /* the removed member */
    const exclusion_t *item; /* The exclusion that is judged. It is lent. */
    bool stands;
} ruling_t;

/*  Sorts the rulings, and sets `stands` in each. Their order and duplicates do not change the
 *  result. */
void removal_conflicts_judge (ruling_t *rulings, size_t count);

/*  Copies the second set into the first, which owns its items. Returns whether the first lacked
 *  any. If there are too many, the earliest ones are kept. */
bool removal_conflicts_unite (exclusion_list_t *self, const exclusion_list_t *other);

/*  Drops exclusions that are no newer than `horizon`. Their verdicts are final. */
void removal_conflicts_settle (exclusion_list_t *self, uint64_t horizon);

/*  Equal sets have equal hashes; an empty set has 0. */
uint64_t removal_conflicts_hash (const exclusion_list_t *self);

#endif
