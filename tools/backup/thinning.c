/*  thinning.c - see thinning.h. */
#include "thinning.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/param.h>
#include <unistd.h>

#include "backup_folder.h"
#include "backup_writer.h"
#include "client/clock.h"

#define MINUTE_MS UINT64_C (60000)
#define HOUR_MS (60 * MINUTE_MS)
#define MINUTES_KEPT_MS (48 * HOUR_MS)

typedef struct {
    backup_folder_t folder;
    uint64_t keep_ms, now_ms;
    uint64_t began_ms; /* by the steady clock */
    const atomic_bool *stop;
    backup_writer_t writer;
    key_table_t keys; /* A key is flagged once it is in the open file. */
} thinning_t;

static int s_note_live (void *argument, bytes_t key, bytes_t state, const object_t *object)
{
    thinning_t *self = argument;
    (void) object;
    key_table_add (&self->keys, key)->digest = state.size > 0;
    return *self->stop;
}

/*  A file that begins with round 1 needs no deletions, so it takes only the keys noted as live. */
static int s_copy (void *argument, bytes_t key, bytes_t state, const object_t *object)
{
    thinning_t *self = argument;
    (void) state;
    if (*self->stop)
        return 1;
    key_row_t *row = self->writer.rounds.first == 1 ? key_table_find (&self->keys, key)
                                                    : key_table_add (&self->keys, key);
    if (!row || row->flagged)
        return 0;
    row->flagged = true;
    return backup_writer_add (&self->writer, key, object);
}

/*  Writes one file for the chain from `last` back to `first`. */
static int s_merge (thinning_t *self, const backup_file_t *first, backup_file_t *last)
{
    backup_writer_t *writer = &self->writer;
    *writer = (backup_writer_t){.path = self->folder.path, .rounds = last->rounds};
    memcpy (writer->cluster_id, self->folder.cluster_id, sizeof writer->cluster_id);
    writer->rounds.first = first->rounds.first;
    writer->rounds.parent = first->rounds.parent;
    writer->rounds.gap = first->rounds.gap;
    int rc = backup_writer_open (writer);
    if (rc == 0 && first->rounds.first == 1)
        rc = backup_folder_replay (&self->folder, last, &self->keys, s_note_live, self);
    if (rc == 0)
        rc = backup_folder_read (&self->folder, last, first->rounds.first, s_copy, self);
    writer->rounds.merged = self->now_ms + (clock_now_ms () - self->began_ms);
    if (rc == 0)
        rc = backup_writer_commit (writer);
    backup_writer_clear (writer);
    key_table_clear (&self->keys);
    return rc;
}

/*  Returns the end of the minute or hour into which the file is merged, or 0 if it is too young. */
static uint64_t s_period (const thinning_t *self, const backup_file_t *file)
{
    uint64_t hour_ms = roundup (file->rounds.ended, HOUR_MS);
    uint64_t minute_ms = roundup (file->rounds.ended, MINUTE_MS);
    if (hour_ms + MINUTES_KEPT_MS <= self->now_ms)
        return hour_ms;
    return minute_ms + HOUR_MS <= self->now_ms ? minute_ms : 0;
}

/*  Returns true if the file is to be merged with its parent. A merged file covers only a gap or no
 *  gap, so that no moment at the edge of a gap is lost. */
static bool s_joins_parent (const thinning_t *self, const backup_file_t *file)
{
    const backup_file_t *parent = file->parent;
    if (!parent || s_period (self, file) == 0 || s_period (self, file) != s_period (self, parent))
        return false;
    return file->rounds.gap ? !parent->rounds.whole : !parent->rounds.gap;
}

static int s_merge_all (thinning_t *self)
{
    backup_file_t *oldest = NULL, *expired = NULL;
    for (backup_file_t *file = self->folder.tip; file; file = file->parent) {
        oldest = file;
        if (!expired && file->rounds.whole && file->rounds.ended + self->keep_ms <= self->now_ms)
            expired = file;
    }
    if (expired && expired != oldest && oldest->rounds.ended + 2 * self->keep_ms <= self->now_ms)
        return s_merge (self, oldest, expired);
    int rc = 0;
    for (backup_file_t *first, *last = self->folder.tip; last && rc == 0; last = first->parent) {
        for (first = last; s_joins_parent (self, first);)
            first = first->parent;
        if (first != last)
            rc = s_merge (self, first, last);
    }
    return rc;
}

static void s_delete (const backup_folder_t *folder, const backup_file_t *file)
{
    char *path = backup_folder_path (folder->path, &file->rounds);
    unlink (path);
    free (path);
}

/*  Deletes each damaged merge whose sources are still there, so that the next run repeats it. */
static void s_delete_damaged (const backup_folder_t *folder)
{
    for (size_t i = 0; i < folder->count; i++) {
        const backup_file_t *file = &folder->files[i];
        if (file->damage && file->rounds.first < file->rounds.last &&
            backup_folder_round (folder, file->rounds.last))
            s_delete (folder, file);
    }
}

/*  Deletes the files that `merged` spans. During a restore, it leaves them to a later run. */
static int s_delete_sources (thinning_t *self, backup_file_t *merged)
{
    backup_folder_t *folder = &self->folder;
    size_t at = (size_t) (merged - folder->files);
    if (at == 0 || folder->files[at - 1].rounds.last < merged->rounds.first)
        return 0;
    if (backup_folder_verify (folder, merged) != 0)
        return -1;
    if (flock (folder->directory, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK)
        return 0;
    while (at-- > 0 && folder->files[at].rounds.last >= merged->rounds.first)
        s_delete (folder, &folder->files[at]);
    flock (folder->directory, LOCK_SH);
    return 0;
}

int thinning_run (const char *path, uint64_t keep_ms, uint64_t now_ms, const atomic_bool *stop,
                  char *why)
{
    thinning_t self = {
        .keep_ms = keep_ms, .now_ms = now_ms, .began_ms = clock_now_ms (), .stop = stop};
    int rc = backup_folder_open (&self.folder, path);
    if (rc == 0)
        rc = backup_folder_check (&self.folder);
    for (backup_file_t *file = self.folder.tip; file && rc == 0; file = file->parent)
        if (file->rounds.merged + MIN (HOUR_MS, keep_ms / 2) <= now_ms)
            rc = s_delete_sources (&self, file);
    if (rc == 0 && !*stop)
        rc = s_merge_all (&self);
    s_delete_damaged (&self.folder);
    memcpy (why, *self.writer.why ? self.writer.why : self.folder.why, LIMIT_SENTENCE_BYTES);
    int result = rc >= 0 ? 0 : backup_folder_check (&self.folder) != 0 ? THINNING_BROKEN : -1;
    backup_folder_close (&self.folder);
    return result;
}
