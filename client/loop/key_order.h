/*  key_order.h - keeps the started calls of a key in order, and skips sets that a later one would
 *  replace at once. It knows no threads and no nodes, and reads no clock.
 *
 *  It is a lock table with intention locks (Gray et al. 1976). A call claims its key, and a write
 *  of some fields claims those too. Claims are granted in their order, and the call has its *turn*
 *  when it holds all. Reads share a key, and so do writes of fields. Increments share a field.
 *
 *  A blocking call waits for the started calls before it, and then holds nothing: the calls of
 *  different threads have no order. A blocking set waits only for a set like itself, and briefly,
 *  because concurrent sets would make siblings. That wait is part of its time-out.
 *
 *  Like sets that wait next to each other share one turn, in which only the last one is sent. If it
 *  is stored or in doubt, so are the others. If it is refused, they are sent after all.
 */
#ifndef CARTWHEEL_CLIENT_KEY_ORDER_H
#define CARTWHEEL_CLIENT_KEY_ORDER_H

#include "loop.h"

/*  A blocking set waits for a like one so long at most, and for such a share of its time-out. */
constexpr uint64_t KEY_ORDER_PATIENCE_MS = 50;
#define KEY_ORDER_PATIENCE_SHARE 8u
#define KEY_ORDER_SPARES_COUNT 256u /* freed blocks that are kept for further calls */

typedef struct {
    /* The caller empties these lists of tasks, which are linked by their `stage`. */
    loop_tasks_t ready;   /* They are to be started. */
    loop_tasks_t skipped; /* by key_order_leave: they end as the task that has left */
    loop_tasks_t late;    /* They have waited for longer than their `queue_ms`, and end unsent. */
    loop_tasks_t stalled; /* Likewise for their time-out, on a key whose calls get no answer. */
    uint64_t due_ms;      /* when to call key_order_expire */
    size_t waiting;       /* turns that lack a claim */
    size_t started_count; /* turns of started calls */
    /* Internal: */
    struct key_line **buckets;
    size_t buckets_count, lines_count;
    TAILQ_HEAD (, key_order_turn) turns;
    STAILQ_HEAD (, key_order_turn) granted;
    void *spares[KEY_ORDER_SPARES_COUNT];
    size_t spares_count;
} key_order_t;

void key_order_init (key_order_t *self);
/*  Forgets all tasks without touching them. key_order_init may follow. */
void key_order_clear (key_order_t *self);

/*  Takes a task that has arrived. It is in one of the lists at once, or after a later call. Its
 *  `came_ms`, and the deadline of its replace, are postponed by its wait for started calls. */
void key_order_enter (key_order_t *self, loop_task_t *task, uint64_t now_ms);
/*  Takes a task of `ready` that has ended with this status, if it has a `turn`. */
void key_order_leave (key_order_t *self, loop_task_t *task, cw_status_t status, uint64_t now_ms);
/*  Ends the waits whose time is over. */
void key_order_expire (key_order_t *self, uint64_t now_ms);
/*  Ends all turns, and puts their tasks into `ready`. No task may be in flight. */
void key_order_abort (key_order_t *self);

#endif
