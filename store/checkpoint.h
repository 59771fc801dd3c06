/*  checkpoint.h - a checkpoint that leaves the disk to others.
 *
 *  What it has to write is tens of megabytes, and the nodes of a cluster have it at the same time, for they take the same
 *  writes. Done at once it holds up each flush of the log, and whoever waits for one (docs/benchmarks.md). So it is spread over a
 *  part of the time until the next, in slices of a few pages. Before each
 *  - the kernel begins to write the slice before, so that the sync at the end finds little to do. What fails later than that is for
 *    that sync to tell: nobody waits here, and the kernel tells each open file by itself (errseq, since Linux 4.13);
 *  - the log is flushed. Each page waits until the log of its last change is on disk, and is locked meanwhile: where the disk
 *    is busy then, the next write to that page waits as long, and the replica with it.
 *  Where more is logged meanwhile than it keeps up with, the slices grow and the pauses end: else the log, which a start after a kill
 *  reads, would grow with the cache.
 */
#ifndef CARTWHEEL_CHECKPOINT_H
#define CARTWHEEL_CHECKPOINT_H

#include <db.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

typedef struct {
    DB_ENV *env;
    const char *folder;       /* the environment's */
    const char *const *files; /* the databases in it */
    size_t count;
    const _Atomic bool *hurried; /* set while one is made: it pauses no more */
    uint64_t log_bytes;          /* that may come between the beginnings of two */
    uint64_t began_us;           /* the last one */
    uint64_t began_at; /* likewise: how much was logged before, over the life of the log */
    _Atomic uint64_t recovery_at; /* `began_at` of the last complete one: recovery begins there */
    _Atomic uint64_t attended_us; /* until when another thread is known to make checkpoints */
    uint64_t paced;               /* `written`, when checkpoint_stall last measured the log */
} checkpoint_t;

/*  How much was logged since the last one began, which is what recovery would read at least. 0 or an error. */
int checkpoint_logged (const checkpoint_t *self, uint64_t *bytes);

/*  Notes that this thread makes checkpoints: to be called whenever it looks whether one is due. */
void checkpoint_attend (checkpoint_t *self);

/*  Puts all pages on disk that are changed now. `hurry`: somebody waits for it, so it is made at once, and also when nothing was
 *  logged since the last. 0 or an error. */
int checkpoint_make (checkpoint_t *self, bool hurry);

/*  A write stall, for the writer's thread after each commit; `written` is store_written. If a
 *  recovery would read more than twice `log_bytes`, checkpoints do not keep up. The writer then
 *  waits, longer with more log, and 100 ms at most. It does not wait while no thread makes
 *  checkpoints, as during a backup. 0 or an error. */
int checkpoint_stall (checkpoint_t *self, uint64_t written);

/*  For hooks.h: what Berkeley DB calls wherever it pauses, which is also between two slices. */
int checkpoint_pause (unsigned long seconds, unsigned long us);

#endif
