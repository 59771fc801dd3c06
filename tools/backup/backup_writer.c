/*  backup_writer.c - see backup_writer.h. */
#include "backup_writer.h"

#include <errno.h>
#include <sodium.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/param.h>
#include <sys/stat.h>

#include "backup_folder.h"
#include "tools/common/print.h"
#include "store/folder.h"

static int s_fail (backup_writer_t *self)
{
    snprintf (self->why, sizeof self->why, "the folder %.512s cannot be written: %s", self->path,
              errno == EWOULDBLOCK ? "another process has locked it" : strerror (errno));
    return -1;
}

int backup_writer_lock (backup_writer_t *self)
{
    if (mkdir (self->path, S_IRWXU) != 0 && errno != EEXIST)
        return s_fail (self);
    (void) folder_sync_of (self->path);
    char *path = print_format ("%s/.lock", self->path);
    self->lock = fopen (path, "ae");
    int rc = self->lock && flock (fileno (self->lock), LOCK_EX | LOCK_NB) == 0 ? 0 : s_fail (self);
    free (path);
    return rc;
}

void backup_writer_clear (backup_writer_t *self)
{
    archive_clear (&self->archive);
    atomic_file_discard (&self->output);
    if (self->lock)
        fclose (self->lock);
    self->lock = NULL;
}

int backup_writer_open (backup_writer_t *self)
{
    char *path = backup_folder_path (self->path, &self->rounds);
    int rc = atomic_file_open (&self->output, path, ATOMIC_FILE_SECRET, self->why);
    free (path);
    if (rc == 0 && archive_create_rounds (&self->archive, self->output.file) != 0)
        return s_fail (self);
    return rc;
}

int backup_writer_add (backup_writer_t *self, bytes_t key, const object_t *object)
{
    int rc = object_live (object) > 0 ? archive_add (&self->archive, key, object)
                                      : archive_add_values (&self->archive, key, (value_list_t){0});
    return rc == 0 ? 0 : s_fail (self);
}

int backup_writer_commit (backup_writer_t *self)
{
    backup_rounds_t rounds = self->rounds;
    rounds.cluster_id = bytes_text (self->cluster_id);
    rounds.has = 2 * CODEC_BIT (backup_rounds, undo) - 1; /* All fields are present. */
    if (archive_finish_rounds (&self->archive, &rounds) != 0)
        return s_fail (self);
    archive_clear (&self->archive);
    return atomic_file_commit (&self->output, "", true, self->why);
}

int backup_writer_begin_round (backup_writer_t *self, uint64_t now_ms)
{
    backup_rounds_t *rounds = &self->rounds;
    rounds->first = ++rounds->last;
    rounds->parent = rounds->id;
    rounds->began = now_ms;
    rounds->merged = 0;
    randombytes_buf (&rounds->id, sizeof rounds->id);
    return backup_writer_open (self);
}

int backup_writer_end_round (backup_writer_t *self, bool whole, uint64_t pause_ms, uint64_t now_ms)
{
    backup_rounds_t *rounds = &self->rounds; /* `whole` and `ended` are still the parent's. */
    bool timely = now_ms >= rounds->ended && now_ms - rounds->ended < pause_ms;
    rounds->gap = !whole || !rounds->whole || !timely;
    rounds->whole = whole;
    rounds->began = MIN (rounds->began, now_ms);     /* The clock may have been set back. */
    rounds->ended = MAX (now_ms, rounds->ended) + 1; /* Dates are rounded up, and never go back. */
    return backup_writer_commit (self);
}
