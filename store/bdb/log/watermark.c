/*  watermark.c - see watermark.h. */
#include "watermark.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <unistd.h>
#include <xxhash.h>

#include "store/folder.h"
#include "store/bdb/errors/io_error.h"
#include "log_files.h"
#include "messages/memory.h"

#define NOTE_TAG "CWend "
constexpr uint64_t TAG_BYTES = sizeof NOTE_TAG - 1;
/* The position and its checksum, in hexadecimal. */
constexpr uint64_t NOTE_BYTES = TAG_BYTES + 16 + 1 + 16;
constexpr uint64_t PIECE_BYTES = 256 << 10; /* of a search for notes */

typedef struct {
    char text[NOTE_BYTES + 1];
} note_t;

void watermark_init (watermark_t *self)
{
    self->file = -1;
    if (getrandom (&self->salt, sizeof self->salt, 0) != sizeof self->salt)
        self->salt = 0;
    pthread_mutex_init (&self->lock, NULL);
}

void watermark_clear (watermark_t *self)
{
    if (self->file >= 0)
        close (self->file);
    self->file = -1;
    pthread_mutex_destroy (&self->lock);
}

static void s_raise_position (watermark_t *self, lsn_t end)
{
    uint64_t reached = lsn_to_number (end);
    if (atomic_load (&self->position) < reached)
        atomic_store (&self->position, reached);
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
        .checkpoint = lsn_from_number (self->checkpoint),
        .salt = self->salt,
    };
    free (log);
    error = io_error_note (control_file_write (self->file, flushed));
    if (!error)
        s_raise_position (self, flushed.end);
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
    self->checkpoint = lsn_to_number ((lsn_t){stat->st_last_ckp.file, stat->st_last_ckp.offset});
    error = s_note (self);
    pthread_mutex_unlock (&self->lock);
    free (stat);
    /* A concurrent flush writes the same checkpoint, so the sync needs no lock. */
    return error ? error : io_error_note (fsync (self->file) ? errno : 0);
}

/* ---- notes in the log ---- */

static note_t s_note_of (uint64_t position, uint64_t salt)
{
    note_t note;
    snprintf (note.text, sizeof note.text, NOTE_TAG "%016" PRIx64 " %016" PRIx64, position,
              XXH3_64bits_withSeed (&position, sizeof position, salt));
    return note;
}

int watermark_log (watermark_t *self)
{
    uint64_t position = atomic_load (&self->position);
    if (position == self->logged)
        return 0;
    self->logged = position;
    return self->env->log_printf (self->env, NULL, "%s", s_note_of (position, self->salt).text);
}

/*  Raises `flushed->end` by each true note in these bytes. */
static void s_search_piece (const char *at, const char *end, control_file_t *flushed)
{
    while ((at = memmem (at, (size_t) (end - at), NOTE_TAG, TAG_BYTES)) &&
           (size_t) (end - at) >= NOTE_BYTES) {
        note_t found = {0};
        memcpy (found.text, at++, NOTE_BYTES);
        uint64_t position = strtoull (found.text + TAG_BYTES, NULL, 16);
        if (position > lsn_to_number (flushed->end) &&
            strcmp (found.text, s_note_of (position, flushed->salt).text) == 0)
            flushed->end = lsn_from_number (position);
    }
}

/*  A part that cannot be read proves nothing. */
static void s_search_file (const char *folder, lsn_t from, control_file_t *flushed)
{
    int log = folder_open (folder, log_files_name (from.file).text, O_RDONLY);
    if (log < 0)
        return;
    char *piece = memory_resize (NULL, PIECE_BYTES, 1);
    ssize_t got;
    for (off_t at = from.offset;
         (at = lseek (log, at, SEEK_DATA)) >= 0 &&
         (got = pread (log, piece, PIECE_BYTES, at)) >= (ssize_t) NOTE_BYTES;
         at += got - (ssize_t) NOTE_BYTES + 1)
        s_search_piece (piece, piece + got, flushed);
    free (piece);
    close (log);
}

bool watermark_read (const char *folder, int control_file, control_file_t *flushed)
{
    if (!control_file_read (control_file, flushed))
        return false;
    uint32_t last = flushed->salt != 0 ? log_files_last (folder) : 0;
    /* A note lies behind the end that it names, so files before a known end add nothing. */
    for (uint32_t number = last; number > 0 && number >= flushed->end.file; number--)
        s_search_file (folder, number == flushed->end.file ? flushed->end : (lsn_t){number, 0},
                       flushed);
    return true;
}
