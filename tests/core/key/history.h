/*  history.h - builds the state of a key from a line of writes, and shows it as a reader sees it.
 *
 *  The writes are words. Each has seen all earlier ones, and takes one ms:
 *
 *      =milk  +eggs    a put that replaces the value; a blind put
 *      size=xl         a put of a field; any put may end with its own expiry time, as in =milk@500
 *      #5  -           an increment; a delete of the key
 *      -size           a delete of the key that names its last field
 *      @500  t400      sets the key's expiry time; sets the clock
 *      !  fold         the node restarts as a new actor; a step that folds past actors' shares
 */
#ifndef CARTWHEEL_TESTS_HISTORY_H
#define CARTWHEEL_TESTS_HISTORY_H

#include "core/key/state_draft.h"

constexpr uint64_t HISTORY_TEXT_BYTES = 200;

typedef struct {
    bytes_t state; /* encoded; owned */
    uint64_t actor, counter, wall_ms;
    bool latest; /* the cluster has last-write-wins */
} history_t;

void history_write (history_t *self, const char *words);
/*  Returns a copy that goes on from `wall_ms`, as this actor. */
history_t history_fork (const history_t *self, uint64_t actor, uint64_t wall_ms);
/*  Merges the requests into the state, as a node does, and clears them. */
void history_restore (history_t *self, state_draft_parts_t *parts);
/*  Writes the visible values, sorted by their first letter, in the words above, each with the time when it expires:
 *  "=eggs =milk@500 #5 size=xl". Returns `text`. */
const char *history_show (const history_t *self, uint64_t wall_ms, char text[HISTORY_TEXT_BYTES]);

#endif
