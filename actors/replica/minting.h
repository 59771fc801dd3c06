/*  minting.h - a mint under way, and its steps that concern the whole key: the key's end, several
 *  changes, and the marks of counts. writes.c loads, stores and answers.
 */
#ifndef CARTWHEEL_MINTING_H
#define CARTWHEEL_MINTING_H

#include "replica_state.h"

typedef struct {
    const mint_t *mint;
    place_t place;
    uint64_t wall_ms;
    changes_t changes; /* of a mint with `several`; owned */
    bool again;        /* it was taken before */
    stored_t record;   /* what is stored for the slot */
    bytes_t whole;     /* that merged with the rest (gathering.h); owned, or empty */
    bool beyond;       /* `whole` has more than the slot's record */
    object_t local;    /* the object in it */
    object_t result;
    bool changed;
} minting_t;

/*  The next dot. A hint has an actor of its own for as long as this process holds it. */
dot_t minting_dot (replica_t *self, const minting_t *minting);

/*  Continues from this encoded state, which it takes. An empty one changes nothing. STATUS_OK or
 *  STATUS_INTERNAL. */
status_t minting_rebase (minting_t *minting, bytes_t state);

/*  If the key is over (core/key_end.h), removes it, so that the write begins a new one. This node's
 *  copy alone does not prove that. Without other evidence, it refuses with `over` in the reply.
 *  If the coordinator's read has not reached r owners, the status is STATUS_NOT_FOUND. */
status_t minting_begin (replica_t *self, minting_t *minting, mint_reply_t *reply);

/*  Leaves the marks of a single put or delete in the result. `write` is NULL for an add. */
void minting_mark (replica_t *self, minting_t *minting, const write_t *write);

/*  Makes the result and the reply's context of several changes. `done`: an earlier try has. */
status_t minting_change (replica_t *self, minting_t *minting, bool done, mint_reply_t *reply);

#endif
