/*  watermark.h - the durable end of the log, kept for store_mark and in the control file.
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

typedef struct {
    DB_ENV *env;
    int file;              /* the control file; -1: there is none yet */
    uint64_t checkpoint;   /* position of the last one: file << 32 | offset */
    _Atomic uint64_t mark; /* in the same form: the log before it is on disk */
    pthread_mutex_t lock;  /* guards the control file and `checkpoint` */
} watermark_t;

void watermark_init (watermark_t *self);
/*  Closes the control file. */
void watermark_clear (watermark_t *self);

/*  Records the durable end of the log after a flush. Returns 0 or an error. */
int watermark_note (watermark_t *self);
/*  Records the last checkpoint too, and syncs the control file. Only then may older logs be
 *  removed. Returns 0 or an error. */
int watermark_note_checkpoint (watermark_t *self);

#endif
