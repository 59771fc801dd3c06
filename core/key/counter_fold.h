/*  counter_fold.h - makes one share of the shares of past processes, in two steps.
 *
 *  The first step adds a *plan*: a version without a value, which names some shares of one count
 *  and their sum. After `delete/grace` the second step turns the plan into a share, and removes
 *  those that it names. Replicas exchange whole states, so a context that covers the plan has seen
 *  all these shares. A delete that has read the plan therefore removes the same adds in either
 *  form, and no delete removes an unseen one. The share depends on the plan alone, so all owners
 *  make the same, and object_merge prefers it.
 *
 *  Each step needs a purge's evidence (actors/replica/purge/folding.h). algorithms.md has the
 *  rules.
 */
#ifndef CARTWHEEL_COUNTER_FOLD_H
#define CARTWHEEL_COUNTER_FOLD_H

#include "counter_share.h"

/*  A key's only counter is folded when it has over so many more shares than owners. */
#define COUNTER_FOLD_SPARE_COUNT 8u
/*  With more versions than this, one more share for each counter might not fit into the key. */
#define COUNTER_FOLD_NEARLY_FULL_COUNT (LIMIT_VERSIONS_COUNT - LIMIT_FIELDS_COUNT)

/*  Whether the object has a plan, over `max` marks, or too many shares. `max` is the number of
 *  owners plus COUNTER_FOLD_SPARE_COUNT, and a single counter may have that many shares. All
 *  counters of a key draw on the same spare shares, because each start of a node may add a share to
 *  every one of them, and each write costs time for all shares of the key. */
bool counter_fold_is_wanted (const object_t *object, size_t max);
/*  The time until its first plan is ripe; 0 if it has none. */
uint64_t counter_fold_wait_ms (const object_t *object, uint64_t wall_ms, uint64_t grace_ms);

/*  The dot of a share that a fold or its plan names. False: it names fewer. */
bool counter_fold_part (const sibling_t *fold, size_t index, dot_t *dot);
/*  Returns true if the sibling is a fold or a plan, and names a share of this actor. */
bool counter_fold_names (const sibling_t *fold, uint64_t actor);

/*  One step, for all counts of a key. */
typedef struct {
    hash_list_t present; /* the owners' actors; all others but the newest decider are past */
    uint64_t actor;      /* of new plans; fresh, and the same on all owners */
    uint64_t wall_ms;    /* the time of new plans; the same on all owners */
    uint64_t grace_ms;
} counter_fold_step_t;

/*  Takes the step, and drops the overruled shares of past actors, and their marks that have no
 *  share. The caller clears the result, which borrows from the object. Returns 0 if nothing
 *  changes, or a proposal is open. Otherwise it returns a digest of all that the step depends on.
 *  New increments and values change it only if they make a decider past, or overrule its share. */
uint64_t counter_fold_advance (const object_t *object, const counter_fold_step_t *step,
                               object_t *result);

#endif
