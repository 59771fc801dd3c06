/*  stray_writes.h - notices what other clients write to the cluster during a live import.
 *
 *  A follower reads each key that changes in the cluster. One that is not as the import has left it
 *  is a *stray*. It may hold an acknowledged write of an application that has switched too early,
 *  so it is only named, and counts as refused.
 *
 *  The follower begins after the first copy, which it would read all over again. It mends no gaps,
 *  because a listing of all keys would lengthen the switch.
 */
#ifndef CARTWHEEL_STRAY_WRITES_H
#define CARTWHEEL_STRAY_WRITES_H

#include "redis_move.h"
#include "tools/backup/feed/follower.h"

/*  The caller sets `move`, and zeroes the rest. */
typedef struct {
    redis_move_t *move;
    follower_t follower;
    key_table_t keys;   /* the stored names of the strays */
    uint64_t looked_ms; /* 0: The follower is not open. */
    bool given_up;
} stray_writes_t;

void stray_writes_clear (stray_writes_t *self);

/*  Call this after each whole round. After the last one, it names the keys that are still strays.
 *  Returns false after a failure of the move. */
bool stray_writes_look (stray_writes_t *self);

#endif
