/*  loss_watch.h - stops an import when its Redis may have lost keys.
 *
 *  After a restart, a flush or SWAPDB, the cluster may have the only copy of a key. INFO shows all
 *  three, but CONFIG RESETSTAT wipes its counts. So a connection of its own hears each flush, and
 *  bridges such a reset. If neither source covers some time, the import stops too.
 */
#ifndef CARTWHEEL_LOSS_WATCH_H
#define CARTWHEEL_LOSS_WATCH_H

#include "redis_listener.h"
#include "redis_move.h"

typedef struct {
    redis_move_t *move;
    redis_listener_t listener; /* It hears only flushes. */
    redis_info_t info;         /* at the last check */
    bool deletes;              /* The import has --live or --replace. */
    bool listened;             /* The listener was open before Redis gave that `info`. */
    bool off;                  /* The import goes on without checks. */
} loss_watch_t;

/*  Begins at the state that Redis has shown to the move's first connection, so no refresh may come
 *  before. If Redis neither counts nor announces flushes, an import that `deletes` fails, and
 *  another one gets a warning. Call loss_watch_close in any case. */
bool loss_watch_open (loss_watch_t *self, redis_move_t *move, bool deletes);
void loss_watch_close (loss_watch_t *self);
/*  Replaces the connection if it has failed. */
void loss_watch_reconnect (loss_watch_t *self);

/*  Both return true if Redis has lost nothing so far, and otherwise record the move's failure. The
 *  first asks Redis. The second must follow a refresh of the source. */
bool loss_watch_ask (loss_watch_t *self);
bool loss_watch_check (loss_watch_t *self);

#endif
