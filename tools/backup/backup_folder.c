/*  backup_folder.c - see backup_folder.h. */
#include "backup_folder.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <sys/file.h>
#include <unistd.h>

#include "core/key/contents.h"
#include "core/hash.h"
#include "messages/memory.h"
#include "tools/common/print.h"

#define NAME_FORMAT "%012" PRIu64 "-%012" PRIu64

char *backup_folder_path (const char *folder, const backup_rounds_t *rounds)
{
    return print_format ("%s/" NAME_FORMAT, folder, rounds->first, rounds->last);
}

static int s_fail_file (backup_folder_t *self, const backup_file_t *file)
{
    snprintf (self->why, sizeof self->why, "%.512s/" NAME_FORMAT " %s", self->path,
              file->rounds.first, file->rounds.last, file->damage);
    return -1;
}

static FILE *s_open_file (const backup_folder_t *self, backup_file_t *file)
{
    char *path = backup_folder_path (self->path, &file->rounds);
    FILE *stream = fopen (path, "re");
    if (!stream)
        file->damage = errno == EACCES ? "may not be read by this user" : "cannot be opened";
    free (path);
    return stream;
}

/* ---- the list of files ---- */

/*  Returns false unless the name is FIRST-LAST, so the temporary files of rsync are ignored. */
static bool s_parse_name (const char *name, backup_rounds_t *rounds)
{
    char *rest, printed[48];
    rounds->first = strtoull (name, &rest, 10);
    rounds->last = *rest ? strtoull (rest + 1, NULL, 10) : 0;
    snprintf (printed, sizeof printed, NAME_FORMAT, rounds->first, rounds->last);
    return !strcmp (printed, name) && rounds->first > 0 && rounds->first <= rounds->last;
}

static void s_read_rounds (backup_folder_t *self, backup_file_t *file)
{
    FILE *stream = s_open_file (self, file);
    if (!stream)
        return;
    archived_t last;
    file->damage = archive_read_last (stream, &last);
    fclose (stream);
    const backup_rounds_t *rounds = &last.record.rounds;
    if (!file->damage && (rounds->first != file->rounds.first || rounds->last != file->rounds.last))
        file->damage = "does not have the rounds that its name says";
    if (!file->damage) {
        if (rounds->first == 1 && rounds->cluster_id.size > 0)
            snprintf (self->cluster_id, sizeof self->cluster_id, "%.*s",
                      (int) rounds->cluster_id.size, (const char *) rounds->cluster_id.data);
        file->rounds = *rounds;
        file->rounds.cluster_id = bytes_view (NULL, 0);
    }
    archived_clear (&last);
}

static int s_by_rounds (const void *a, const void *b)
{
    const backup_rounds_t *one = a, *other = b;
    if (one->last != other->last)
        return one->last < other->last ? -1 : 1;
    return (one->first < other->first) - (one->first > other->first);
}

static void s_link (backup_folder_t *self)
{
    self->tip = NULL;
    for (size_t i = 0; i < self->count; i++) {
        backup_file_t *file = &self->files[i];
        file->parent = NULL;
        for (size_t k = i; k-- > 0 && !file->parent;) {
            backup_file_t *other = &self->files[k];
            if (other->rounds.last + 1 < file->rounds.first)
                break;
            if (other->chained && other->rounds.last + 1 == file->rounds.first &&
                other->rounds.id == file->rounds.parent)
                file->parent = other;
        }
        file->chained = !file->damage && (file->parent || file->rounds.first == 1);
        self->tip = file->chained ? file : self->tip;
    }
}

static int s_list (backup_folder_t *self)
{
    struct dirent **entries;
    int count = scandir (self->path, &entries, NULL, NULL);
    if (count < 0)
        return -1;
    free (self->files);
    self->files = memory_new ((size_t) count, sizeof *self->files);
    self->count = 0;
    for (int i = 0; i < count; i++) {
        if (s_parse_name (entries[i]->d_name, &self->files[self->count].rounds))
            s_read_rounds (self, &self->files[self->count++]);
        free (entries[i]);
    }
    free (entries);
    qsort (self->files, self->count, sizeof *self->files, s_by_rounds);
    s_link (self);
    return 0;
}

int backup_folder_open (backup_folder_t *self, const char *path)
{
    *self = (backup_folder_t){.path = path,
                              .directory = open (path, O_RDONLY | O_DIRECTORY | O_CLOEXEC)};
    if (self->directory >= 0) {
        flock (self->directory, LOCK_SH); /* A file system without locks can still be read. */
        /* A listing during a backup may skip a new file but show the next, so it is repeated. */
        if (s_list (self) == 0 && (backup_folder_check (self) == 0 || s_list (self) == 0))
            return 0;
    }
    snprintf (self->why, sizeof self->why, "the folder %.512s cannot be read: %s", path,
              strerror (errno));
    return -1;
}

void backup_folder_close (backup_folder_t *self)
{
    if (self->directory >= 0)
        close (self->directory);
    free (self->files);
    *self = (backup_folder_t){.directory = -1};
}

int backup_folder_check (backup_folder_t *self)
{
    uint64_t next = self->tip ? self->tip->rounds.last + 1 : 1;
    for (size_t i = 0; i < self->count; i++) {
        const backup_file_t *file = &self->files[i];
        if (file->rounds.last < next)
            continue;
        if (file->damage && file->rounds.first <= next)
            return s_fail_file (self, file);
        snprintf (self->why, sizeof self->why, "in %.512s, the file of round %" PRIu64 " %s",
                  self->path, next,
                  file->rounds.first == next ? "is of another backup" : "is missing");
        return -1;
    }
    return 0;
}

/* ---- moments ---- */

backup_file_t *backup_folder_next (const backup_folder_t *self, const backup_file_t *file)
{
    for (size_t i = file ? (size_t) (file - self->files) : 0; i < self->count; i++)
        if (self->files[i].chained && (!file || self->files[i].rounds.last > file->rounds.last))
            return &self->files[i];
    return NULL;
}

backup_file_t *backup_folder_round (const backup_folder_t *self, uint64_t round)
{
    for (size_t i = self->count; i-- > 0;)
        if (self->files[i].chained && self->files[i].rounds.last == round)
            return &self->files[i];
    return NULL;
}

backup_file_t *backup_folder_before (const backup_folder_t *self, uint64_t time_ms)
{
    for (size_t i = self->count; i-- > 0;) {
        backup_file_t *file = &self->files[i];
        if (file->chained && file->rounds.whole && file->rounds.ended <= time_ms)
            return file;
    }
    return NULL;
}

backup_file_t *backup_folder_find (backup_folder_t *self, uint64_t time_ms)
{
    backup_file_t *file = backup_folder_before (self, time_ms);
    const backup_file_t *next = backup_folder_next (self, file);
    if (file && (file->rounds.ended == time_ms ||
                 (next && !next->rounds.gap && next->rounds.ended > time_ms)))
        return file;
    bool late = !self->tip || time_ms > self->tip->rounds.ended;
    if (late && backup_folder_check (self) != 0)
        return NULL;
    if (file && time_ms == UINT64_MAX)
        return self->tip;
    const char *why = self->count == 0                           ? "has no files of a backup"
                      : !backup_folder_before (self, UINT64_MAX) ? "has no complete backup yet"
                      : !file                                    ? "begins after that time"
                      : late                                     ? "ends before that time"
                                                                 : "has a gap at that time";
    snprintf (self->why, sizeof self->why, "%.512s %s", self->path, why);
    return NULL;
}

/* ---- records ---- */

static int s_read_file (backup_folder_t *self, backup_file_t *file, backup_visit_fn *visit,
                        void *argument)
{
    archive_t archive = {0};
    archived_t archived;
    int rc = 0;
    FILE *stream = file->damage ? NULL : s_open_file (self, file);
    if (stream)
        archive_open_rounds (&archive, stream, &file->damage);
    while (rc == 0 && !file->damage &&
           archive_next (&archive, &archived, &file->damage) == ARCHIVE_KEY) {
        object_t object = {0};
        if (archived.unknown_field.size > 0 || object_decode (archived.state, &object) != 0)
            file->damage = "was written by a newer version of cartwheel; use that one";
        else if (visit)
            rc = visit (argument, bytes_lend (archived.record.key), bytes_lend (archived.state),
                        &object);
        object_clear (&object);
        archived_clear (&archived);
    }
    archive_clear (&archive);
    if (stream)
        fclose (stream);
    if (!file->damage)
        return rc;
    s_link (self);
    return s_fail_file (self, file);
}

int backup_folder_verify (backup_folder_t *self, backup_file_t *file)
{
    return s_read_file (self, file, NULL, NULL);
}

int backup_folder_read (backup_folder_t *self, backup_file_t *file, uint64_t first,
                        backup_visit_fn *visit, void *argument)
{
    int rc = 0;
    for (; rc == 0 && file && file->rounds.last >= first; file = file->parent)
        rc = s_read_file (self, file, visit, argument);
    return rc;
}

static bool s_is_needed (const key_row_t *row, void *argument)
{
    (void) argument;
    return row->digest != 0 || row->flagged;
}

int backup_folder_replay (backup_folder_t *self, const backup_file_t *file, key_table_t *table,
                          backup_visit_fn *visit, void *argument)
{
    size_t *chain = memory_new (self->count, sizeof *chain), count = 0, kept = 0;
    for (; file; file = file->parent)
        chain[count++] = (size_t) (file - self->files);
    int rc = 0;
    while (rc == 0 && count-- > 0) {
        rc = s_read_file (self, &self->files[chain[count]], visit, argument);
        if (count == 0 || table->count > kept + kept / 4) {
            key_table_retain (table, s_is_needed, NULL);
            kept = table->count;
        }
    }
    free (chain);
    return rc;
}

static int s_load_key (void *table, bytes_t key, bytes_t state, const object_t *object)
{
    key_row_t *row = key_table_add (table, key);
    row->digest = state.size > 0 ? hash_bytes (state) : 0;
    row->contents = contents_hash (object, 0);
    return 0;
}

int backup_folder_load (backup_folder_t *self, key_table_t *table)
{
    for (; backup_folder_check (self) == 0; key_table_clear (table))
        if (backup_folder_replay (self, self->tip, table, s_load_key, table) == 0)
            return 0;
    return -1;
}
