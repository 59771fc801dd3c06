/*  early_prepare.h - a key that only this coordinator writes, again and again, saves its next
 *  promise.
 *
 *  The commit of such a write carries the promise of the next ballot (paxos_successor). The next
 *  write asks for that promise as usual. The owners have it already, so the write waits for two
 *  flushes instead of three. A key is also busy while a client of this node awaits its turn.
 *
 *  A saved ballot is *unused* until a write proposes under it, and only this table knows that. So a
 *  lost entry costs time, and nothing else.
 */
#ifndef CARTWHEEL_EARLY_PREPARE_H
#define CARTWHEEL_EARLY_PREPARE_H

#include "actors/coordinator/operation.h"

#define BUSY_KEYS_COUNT 256u

/*  The last conditional write of a key that this node has coordinated. */
typedef struct {
    uint64_t hash; /* of the key */
    ballot_t chosen;
    uint64_t chosen_us;
    unsigned streak; /* So many writes have followed each other closely. */
    bool unused;     /* The successor of `chosen` is saved, and has no proposal yet. */
} busy_key_t;

/*  It begins zeroed. */
typedef struct {
    busy_key_t keys[BUSY_KEYS_COUNT];
} early_prepare_t;

/*  The circumstances of a chosen write. */
typedef struct {
    uint64_t now_us;
    uint64_t time_ms;    /* the cluster's */
    unsigned busy_count; /* as in settings_t */
    bool awaited;        /* A client of this node has the key's next turn. */
} early_prepare_win_t;

/*  Notes that the write's ballot is chosen. Returns
 *  the promise for its commit: a saved ballot if the key is busy, and otherwise the write's own. */
ballot_t early_prepare_note_chosen (early_prepare_t *self, const operation_t *operation,
                                    early_prepare_win_t win);

/*  Returns true if the key has an unused ballot that is recent enough for a write, and sets it. */
bool early_prepare_find (const early_prepare_t *self, const operation_t *operation,
                         uint64_t time_ms, ballot_t *ballot);

/*  Returns true if this coordinator has saved the ballot, and has proposed nothing under it. */
bool early_prepare_is_unused (const early_prepare_t *self, const operation_t *operation,
                              ballot_t ballot);

/*  Forgets the operation's ballot, if that is a saved one. Call it before each proposal. */
void early_prepare_spend (early_prepare_t *self, const operation_t *operation);

#endif
