/*  watermark.h - the durable end of the log, for store_watermark, in the control file and in the
 *  log.
 *
 *  A power cut can leave the control file half a minute behind. So the next commit after a flush
 *  also logs a note of the durable end, which costs no flush of its own. A bad record before a
 *  noted end is damage, and not a torn write. Recovery skips notes, as it does all debug records.
 *
 *  Behind a bad record, notes can only be found by their text, and the log has clients' values too.
 *  So a note has a checksum with a random salt, which only the control file knows.
 *
 *  Flushes and checkpoints end in any order, in different threads. One lock covers reading the
 *  positions and writing them. Otherwise a slow flush could record an old checkpoint whose log has
 *  been removed.
 */
#ifndef CARTWHEEL_WATERMARK_H
#define CARTWHEEL_WATERMARK_H

#include <db.h>
#include <pthread.h>
#include <stdint.h>

#include "control_file.h"

typedef struct {
    DB_ENV *env;
    int file;                  /* the control file; -1: there is none yet */
    uint64_t checkpoint;       /* position of the last one: file << 32 | offset */
    _Atomic uint64_t position; /* in the same form: the log before it is on disk */
    uint64_t logged;           /* the position in the last note */
    uint64_t salt;             /* of this process */
    pthread_mutex_t lock;      /* guards the control file and `checkpoint` */
} watermark_t;

void watermark_init (watermark_t *self);
/*  Closes the control file. */
void watermark_clear (watermark_t *self);

/*  Records the durable end of the log after a flush. Returns 0 or an error. */
[[nodiscard]] int watermark_note (watermark_t *self);
/*  Records the last checkpoint too, and syncs the control file. Only then may older logs be
 *  removed. Returns 0 or an error. */
[[nodiscard]] int watermark_note_checkpoint (watermark_t *self);

/*  Logs a note if the position has risen since the last one. Only the thread that commits calls it.
 *  Returns 0 or an error. */
[[nodiscard]] int watermark_log (watermark_t *self);

/*  Works as control_file_read, and raises `flushed->end` to the highest note in the log. */
bool watermark_read (const char *folder, int control_file, control_file_t *flushed);

#endif
