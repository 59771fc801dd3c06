/*  backup_upkeep.h - thins and scrubs a follower's history, and keeps room for that on the disk.
 *
 *  A thread does the work, because one merge may copy all keys. The *scrub* reads all files that
 *  the last round needs, and the sources of daily roots. It takes about 1 % of the time, and runs
 *  at least once a day. Each function prints what it finds.
 */
#ifndef CARTWHEEL_BACKUP_UPKEEP_H
#define CARTWHEEL_BACKUP_UPKEEP_H

#include <pthread.h>

#include "backup_writer.h"
#include "thinning.h"

/*  The caller sets the first two fields, and zeroes the rest. */
typedef struct {
    uint64_t keep_ms;
    const folder_pin_t *pin; /* the writer's, for messages; or NULL */
    atomic_bool broken;      /* The last round has no intact chain. The caller may reset this. */
    atomic_bool damaged;     /* Any damage was found. The caller may reset this. */
    atomic_bool stop;
    pthread_t thread;
    bool running;           /* The thread has yet to be joined, and owns the next five fields. */
    thinning_t thinning;    /* the last run */
    bool thins, scrubs;     /* what is due in this run */
    uint64_t logged_damage; /* identifies the last damaged file that the last round does not need */
    uint64_t scrub_due_ms;  /* by the steady clock */
    uint64_t thinning_due_ms; /* by the steady clock */
    uint64_t written_bytes;   /* The writer had written so much when the last thinning began. */
} backup_upkeep_t;

/*  Starts what is due, after a round. `now_ms` is the time since 1970 by which files age. A full
 *  copy would take at most `copy_bytes`. */
void backup_upkeep_step (backup_upkeep_t *self, const backup_writer_t *writer, uint64_t now_ms,
                         uint64_t copy_bytes);
/*  Stops the thread, and waits for it. A later step starts it again. */
void backup_upkeep_stop (backup_upkeep_t *self);
/*  Thins at once, with the disk's reserve. The thread must be stopped. Returns true if files were
 *  deleted. */
bool backup_upkeep_make_room (backup_upkeep_t *self, const backup_writer_t *writer,
                              uint64_t now_ms);

#endif
