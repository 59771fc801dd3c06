/*  redis_mirror.h - keeps the selected keys of a Redis equal to the cluster's, and spares the rest.
 *
 *  The move's table has what each key was in Redis when the export last wrote or accepted it. A key
 *  that is different later was evicted, flushed, or changed by another client. move_table_judge
 *  decides whether it is written again, or left and counted as refused.
 *
 *  A listener names such keys. If Redis refuses that, the last round scans all keys. So the exit
 *  status never depends on the counters of INFO, which only tell the cause.
 */
#ifndef CARTWHEEL_REDIS_MIRROR_H
#define CARTWHEEL_REDIS_MIRROR_H

#include "redis_listener.h"
#include "redis_move.h"
#include "redis_target.h"

/*  The caller sets `move`, and zeroes the rest. Functions return false after a failure. */
typedef struct {
    redis_move_t *move;
    redis_target_t target;
    redis_listener_t listener;
    move_rules_t rules;
    redis_page_t long_names; /* of the keys whose stored name has a hash; a delete lacks the tail */
    key_table_t suspects;    /* by redis_key_label: the keys that are not as they were left */
    redis_info_t info;       /* at the last look */
    bool scanned;            /* The first scan is complete. */
    bool scan_due;           /* Keys may have changed without a name. */
    bool told_prolonged;
} redis_mirror_t;

void redis_mirror_clear (redis_mirror_t *self);

/*  Connects anew. The first call scans Redis, and refuses one whose keys may not be replaced. */
bool redis_mirror_connect (redis_mirror_t *self);
bool redis_mirror_is_connected (const redis_mirror_t *self);
/*  Notices evictions, flushes, restarts and failovers. */
bool redis_mirror_look (redis_mirror_t *self);
/*  Brings these keys of the cluster to Redis, and clears the page. */
bool redis_mirror_write (redis_mirror_t *self, redis_page_t *page, move_cause_t cause);
/*  Works like redis_mirror_write, for each key of the table that the full scan has not seen. */
bool redis_mirror_write_unseen (redis_mirror_t *self, move_cause_t cause);
/*  Mends or names each key that has changed in Redis until now. It may begin a full scan. */
bool redis_mirror_check (redis_mirror_t *self);

#endif
