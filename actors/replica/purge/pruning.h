/*  pruning.h - removes unneeded entries from the contexts of keys that are written continually.
 *
 *  An entry (actor, n) keeps out the actor's replaced versions. It may go once no replica, hint or
 *  message can hold one of them. For an idle key, equal states on all owners prove that, as for a
 *  tombstone (purge.h). A busy key needs another proof. If an owner covers the actor's events up to
 *  n and has none as a sibling, no merge brings one back. So the steps of a purge carry a list of
 *  entries in place of a state's hash.
 *
 *  The owner of the first slot notes in memory which entries of a wide context no sibling needs. It
 *  proposes those that are unchanged after `delete/grace`. At PREPARE, each owner confirms that it
 *  covers them and has no such sibling; that stays true, so the record needs no flag. At REMOVE,
 *  each owner drops them. For a while it also drops them from other owners' states and clients'
 *  older contexts. An entry that returns later is harmless, and is removed again.
 */
#ifndef CARTWHEEL_PRUNING_H
#define CARTWHEEL_PRUNING_H

#include "actors/replica/records.h"

/*  Entries of one key's context, sorted by actor. */
typedef struct {
    bytes_t key;       /* The key, which is owned. It is empty if the place is free. */
    dot_list_t dots;   /* The entries of the key's context. The list is owned. */
    uint64_t since_us; /* When the entries were noted. */
} entries_t;

#define PRUNING_BUCKETS 4096u

/*  Two tables by key hash. In a collision, the first key stays until it is finished. Zeroed:
 *  empty. */
typedef struct {
    /* The owned table of entries that no sibling needs, or NULL. The first slot's owner keeps
     * it. */
    entries_t *idle;
    /* The owned table of entries that are being dropped, or NULL. Every owner keeps it. */
    entries_t *dropped;
    size_t dots; /* The number of dots in `idle` and `dropped` together. */
} pruning_t;

void pruning_clear (pruning_t *self);

/*  Notes the entries of the key's context that no sibling needs. Those unchanged for `grace_us` go
 *  to `ripe`, which the caller owns. Returns the age of the note, in us. */
uint64_t pruning_look (pruning_t *self, place_t place, const object_t *object, uint64_t grace_us,
                       uint64_t now_us, dot_list_t *ripe);

/*  From now on those entries are dropped from states of the key. */
void pruning_drop (pruning_t *self, place_t place, const dot_list_t *dots, uint64_t now_us);

/*  Drops those entries from a state before it is stored, and from `reply` unless that is NULL.
 *  `merged`: the state includes another replica's. If that one still has the entries after a long
 *  time, they are kept here too. */
void pruning_trim (pruning_t *self, place_t place, bool merged, uint64_t now_us, object_t *object,
                   context_t *reply);

#endif
