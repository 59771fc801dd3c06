/*  ballot.h - the part of a key's state that Paxos adds: two ballots, the open proposal, and the
 *  revisions. paxos.h has the protocol.
 *
 *  Each of them merges by a maximum. So repair, hints, moves and rebuilds carry them like any other
 *  part of a state, and an owner needs no rules of its own.
 */
#ifndef CARTWHEEL_BALLOT_H
#define CARTWHEEL_BALLOT_H

#include "messages/codec.h"

typedef struct {
    uint64_t us; /* since 1970, and above each promise that its coordinator has seen */
    uint64_t id; /* It is random, so that no two ballots are equal. */
} ballot_t;

ballot_t ballot_promised (const object_t *object);
ballot_t ballot_accepted (const object_t *object);

/*  Returns <0, 0 or >0. */
int ballot_compare (ballot_t a, ballot_t b);

/*  Returns true if the state has a ballot, a proposal or revisions. */
static inline bool ballot_any (const object_t *object)
{
    return (object->promise_us | object->promise_id | object->accepted_us | object->accepted_id |
            object->revisions.size | object->proposal.size) != 0;
}

/*  Returns true if two states have the same ballots, and both or neither an open proposal. */
static inline bool ballot_equal (const object_t *a, const object_t *b)
{
    return a->promise_us == b->promise_us && a->promise_id == b->promise_id &&
           a->accepted_us == b->accepted_us && a->accepted_id == b->accepted_id &&
           (a->proposal.size > 0) == (b->proposal.size > 0);
}

/*  Returns a state without versions that borrows the object's ballots, proposal and revisions. Code
 *  that builds the successor of a state begins with this result. */
object_t ballot_keep (const object_t *object);

/*  Works as ballot_keep, but merges the ballots, proposals and revisions of two states. */
object_t ballot_merge (const object_t *a, const object_t *b);

/*  Returns true if the state has neither versions nor a context. */
bool ballot_alone (const object_t *object);

/*  Returns the merge with a state for which ballot_alone holds. It is a view as of ballot_strip. */
object_t ballot_apply (const object_t *object, const object_t *ballots);

/*  Returns a view of the versions alone. It shares the object's lists, and must not be cleared. */
object_t ballot_strip (const object_t *object);

#endif
