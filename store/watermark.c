/*  watermark.c - see watermark.h. */
#include "watermark.h"

#include <errno.h>
#include <stdatomic.h>
#include <stdlib.h>
#include <unistd.h>

#include "io_error.h"
#include "control_file.h"

void watermark_init (watermark_t *self)
{
    self->file = -1;
    pthread_mutex_init (&self->lock, NULL);
}

void watermark_clear (watermark_t *self)
{
    if (self->file >= 0)
        close (self->file);
    self->file = -1;
    pthread_mutex_destroy (&self->lock);
}

static void s_raise_mark (watermark_t *self, lsn_t end)
{
    uint64_t reached = (uint64_t) end.file << 32 | end.offset;
    if (atomic_load (&self->mark) < reached)
        atomic_store (&self->mark, reached);
}

/*  The caller holds the lock. */
static int s_note (watermark_t *self)
{
    DB_LOG_STAT *log;
    int error = self->env->log_stat (self->env, &log, 0);
    if (error)
        return error;
    const control_file_t flushed = {
        .end = {log->st_disk_file, log->st_disk_offset},
        .checkpoint = {(uint32_t) (self->checkpoint >> 32), (uint32_t) self->checkpoint},
    };
    free (log);
    error = io_error_note (control_file_write (self->file, flushed));
    if (!error)
        s_raise_mark (self, flushed.end);
    return error;
}

int watermark_note (watermark_t *self)
{
    pthread_mutex_lock (&self->lock);
    int error = s_note (self);
    pthread_mutex_unlock (&self->lock);
    return error;
}

int watermark_note_checkpoint (watermark_t *self)
{
    DB_TXN_STAT *stat;
    int error = self->env->txn_stat (self->env, &stat, 0);
    if (error)
        return error;
    pthread_mutex_lock (&self->lock);
    self->checkpoint = (uint64_t) stat->st_last_ckp.file << 32 | stat->st_last_ckp.offset;
    error = s_note (self);
    pthread_mutex_unlock (&self->lock);
    free (stat);
    /* A concurrent flush writes the same checkpoint, so the sync needs no lock. */
    return error ? error : io_error_note (fsync (self->file) ? errno : 0);
}
