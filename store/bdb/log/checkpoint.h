/*  checkpoint.h - a paced checkpoint, and the write stall that bounds the log.
 *
 *  A checkpoint writes tens of megabytes, and all replicas make theirs at about the same time.
 *  Written at once, those would delay each flush of the log. So a checkpoint is spread over most
 *  of the time until the next one, in slices of a few pages. Two things precede each slice:
 *  - The kernel starts to write the previous slice, so the final sync has little to do. That sync
 *    reports later errors, since Linux 4.13 reports them to each open file (errseq).
 *  - The log is flushed. Otherwise Berkeley DB flushes it with a page locked, and the replica's
 *    next write to that page waits for the disk.
 *
 *  If the log grows faster than the checkpoint advances, slices grow and pauses end. Otherwise the
 *  time of a recovery would grow with the cache. Slices also grow if each flush is slow, because
 *  purges need a checkpoint that ends in time (actors/replica/purge/aging.h).
 */
#ifndef CARTWHEEL_CHECKPOINT_H
#define CARTWHEEL_CHECKPOINT_H

#include <db.h>
#include <pthread.h>
#include <stddef.h>
#include <stdint.h>

typedef struct {
    DB_ENV *env;
    const char *folder;       /* the environment's */
    const char *const *files; /* the databases in it */
    size_t count;
    const _Atomic bool *hurried;    /* if set, a checkpoint makes no pauses */
    uint64_t log_bytes;             /* between the starts of two checkpoints */
    uint64_t began_us;              /* start of the last checkpoint */
    uint64_t began_at;              /* the same moment, in bytes over the life of the log */
    _Atomic uint64_t recovery_at;   /* `began_at` of the last complete checkpoint */
    _Atomic uint64_t attended_us;   /* until then, a thread makes checkpoints */
    uint64_t paced;                 /* `written`, when checkpoint_stall last measured the log */
    pthread_mutex_t claim;          /* checkpoint_claim; the caller initializes it */
    _Atomic bool claimed_by_backup; /* the claim is a backup's, and may last for hours */
    _Atomic unsigned waiters;       /* for the claim; a checkpoint then makes no pauses */
    pthread_mutex_t file_list;      /* checkpoint_try_file_list; the caller initializes it */
    _Atomic bool wanted;            /* a page is whole only in memory: the next checkpoint is due */
} checkpoint_t;

/*  Takes the end of the log as the last checkpoint. Call it once after recovery, with the fields up
 *  to `log_bytes` set. Returns 0 or an error. */
[[nodiscard]] int checkpoint_open (checkpoint_t *self);

/*  The bytes logged since the last checkpoint began: the least that a recovery would read. Returns
 *  0 or an error. */
[[nodiscard]] int checkpoint_logged (const checkpoint_t *self, uint64_t *bytes);

/*  Notes that a thread makes checkpoints. Call it at each test whether one is due. */
void checkpoint_attend (checkpoint_t *self);

/*  Takes the files for a checkpoint, a backup or a step of a compaction, which exclude each other.
 *  With `wait`, waits for any of them but a backup, and a checkpoint then makes no pauses.
 *  False if they are taken. */
bool checkpoint_claim (checkpoint_t *self, bool wait);
void checkpoint_release (checkpoint_t *self);

/*  Berkeley DB locks its list of cached files while a checkpoint syncs them, maybe for seconds.
 *  The cache's statistics need that lock, and so does each open or close of a cached file. So the
 *  replica's thread makes such calls only with the claim, or between these two functions. The first
 *  returns false if the call might have to wait, and true during the pauses of a checkpoint. */
bool checkpoint_try_file_list (checkpoint_t *self);
void checkpoint_release_file_list (checkpoint_t *self);

/*  Writes and syncs all dirty pages. With `hurry`, pauses are minimal. Returns 0 or an error. */
[[nodiscard]] int checkpoint_make (checkpoint_t *self, bool hurry);

/*  A write stall, for the writer's thread after each commit; `written` is store_written. If a
 *  recovery would read more than twice `log_bytes`, checkpoints do not keep up. The writer then
 *  waits, longer with more log, and 100 ms at most. It does not wait while no thread makes
 *  checkpoints, as during a backup. 0 or an error. */
[[nodiscard]] int checkpoint_stall (checkpoint_t *self, uint64_t written);

/*  Berkeley DB's yield function (vfs.h). It is called at each pause, also between two slices. */
[[nodiscard]] int checkpoint_pause (unsigned long seconds, unsigned long us);

#endif
