/*  backup_folder.c - see backup_folder.h. */
#include "backup_folder.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "core/hash.h"
#include "tools/backup/shared/prefix_list.h"
#include "messages/memory.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"

char *backup_folder_path (const backup_folder_t *self, const backup_file_t *file)
{
    char name[ROUND_FILE_NAME_BYTES];
    round_file_name (name, file->old_format ? 0 : file->history, &file->rounds);
    return print_format ("%s/%s", self->path, name);
}

static FILE *s_open_file (const backup_folder_t *self, backup_file_t *file)
{
    AUTO_FREE char *path = backup_folder_path (self, file);
    FILE *stream = fopen (path, "re");
    if (!stream)
        file->damage = errno == EACCES ? "may not be read by this user" : "cannot be opened";
    return stream;
}

static bool s_has_tail (const backup_file_t *file)
{
    return file->tail.rounds.last > 0;
}

/*  Returns true if both files end with the same round. */
static bool s_end_alike (const backup_file_t *one, const backup_file_t *other)
{
    return one->rounds.last == other->rounds.last && one->rounds.ended == other->rounds.ended;
}

/* ---- the list of files ---- */

static void s_read_tail (backup_folder_t *self, backup_file_t *file)
{
    struct stat status;
    FILE *stream = s_open_file (self, file);
    if (!stream)
        return;
    file->bytes = fstat (fileno (stream), &status) == 0 ? (uint64_t) status.st_size : 0;
    file->damage = round_tail_read (&file->tail, stream, &file->rounds, file->old_format);
    fclose (stream);
    if (file->damage) {
        round_tail_clear (&file->tail);
        return;
    }
    file->rounds = file->tail.rounds;
    file->rounds.cluster_id = bytes_view (NULL, 0);
    if (file->old_format) /* The upper half of other ids is a time, and never 0. */
        file->history = (uint32_t) hash_bytes (file->tail.rounds.cluster_id) | 1;
}

static int s_order (uint64_t one, uint64_t other)
{
    return (one > other) - (one < other);
}

static int s_by_rounds (const void *a, const void *b)
{
    const backup_file_t *one = a, *other = b;
    int order = s_order (one->history, other->history);
    order = order ? order : s_order (one->rounds.last, other->rounds.last);
    return order ? order : s_order (other->rounds.first, one->rounds.first);
}

/*  A follower may resume an older copy of its folder, so rounds of one number may differ. */
static int s_by_time (const void *a, const void *b)
{
    const backup_file_t *one = a, *other = b;
    return one->history == other->history && one->rounds.ended != other->rounds.ended
               ? s_order (one->rounds.ended, other->rounds.ended)
               : s_by_rounds (a, b);
}

/*  Gives each file without a tail a history and a time, from the other files. */
static void s_place_damaged (backup_folder_t *self)
{
    uint64_t history = 1, ended = 0;
    for (size_t i = 0; i < self->all_count; i++)
        if (self->all[i].history > 0 && self->all[i].history <= UINT32_MAX)
            history = self->all[i].history;
    for (size_t i = 0; i < self->all_count; i++)
        self->all[i].history = self->all[i].history ? self->all[i].history : history;
    qsort (self->all, self->all_count, sizeof *self->all, s_by_rounds);
    self->histories = 0;
    for (backup_file_t *file = self->all; file < self->all + self->all_count; file++) {
        if (file == self->all || file->history != file[-1].history) {
            self->histories++;
            ended = 0;
        }
        if (!s_has_tail (file)) /* A wider file may have the date of the same round. */
            for (size_t i = (size_t) (file - self->all);
                 i < self->all_count && self->all[i].history == file->history &&
                 self->all[i].rounds.last == file->rounds.last;
                 i++)
                ended = s_has_tail (&self->all[i]) ? self->all[i].rounds.ended : ended;
        ended = file->rounds.ended = s_has_tail (file) ? file->rounds.ended : ended;
    }
}

static void s_forget_files (backup_folder_t *self)
{
    for (size_t i = 0; i < self->all_count; i++)
        round_tail_clear (&self->all[i].tail);
    free (self->all);
    self->all = NULL;
    self->all_count = 0;
}

static int s_list (backup_folder_t *self)
{
    struct dirent **entries;
    int count = scandir (self->path, &entries, NULL, NULL);
    if (count < 0)
        return -1;
    s_forget_files (self);
    self->all = memory_new ((size_t) count, sizeof *self->all);
    for (int i = 0; i < count; i++) {
        backup_file_t *file = &self->all[self->all_count];
        if (round_file_parse_name (entries[i]->d_name, &file->history, &file->rounds)) {
            file->old_format = file->history == 0;
            s_read_tail (self, file);
            self->all_count++;
        }
        free (entries[i]);
    }
    free (entries);
    s_place_damaged (self);
    qsort (self->all, self->all_count, sizeof *self->all, s_by_time);
    return 0;
}

/* ---- histories and chains ---- */

static backup_file_t *s_find_parent (const backup_folder_t *self, size_t index)
{
    const backup_rounds_t *rounds = &self->files[index].rounds;
    for (bool seen = false; index-- > 0;) {
        backup_file_t *other = &self->files[index];
        bool precedes = other->rounds.last + 1 == rounds->first;
        bool is_parent = precedes && other->rounds.id == rounds->parent;
        if (is_parent && other->chained)
            return other;
        if (seen && !precedes)
            break;
        seen = seen || is_parent;
    }
    return NULL;
}

static void s_link (backup_folder_t *self)
{
    self->tip = NULL;
    for (size_t i = 0; i < self->count; i++) {
        backup_file_t *file = &self->files[i];
        file->parent = file->damage || file->rounds.first == 1 ? NULL : s_find_parent (self, i);
        file->chained = !file->damage && (file->parent || file->rounds.first == 1);
        file->complete =
            file->chained && (file->rounds.whole || (file->parent && file->parent->complete));
        self->tip = file->chained ? file : self->tip;
    }
}

bool backup_folder_select_id (backup_folder_t *self, uint64_t history)
{
    self->history = history;
    self->files = self->all;
    self->count = 0;
    *self->cluster_id = '\0';
    for (size_t i = self->all_count; i-- > 0;) {
        bytes_t cluster = self->all[i].tail.rounds.cluster_id;
        if (self->all[i].history != history)
            continue;
        self->files = &self->all[i];
        self->count++;
        if (cluster.size > 0 && !*self->cluster_id)
            snprintf (self->cluster_id, sizeof self->cluster_id, "%.*s", (int) cluster.size,
                      (const char *) cluster.data);
    }
    s_link (self);
    return self->count > 0;
}

bool backup_folder_select (backup_folder_t *self, size_t index)
{
    for (size_t i = 0; i < self->all_count; i++)
        if ((i == 0 || self->all[i].history != self->all[i - 1].history) && index-- == 0)
            return backup_folder_select_id (self, self->all[i].history);
    return false;
}

/*  Selects each history in turn, and returns true if no chain is broken. */
static bool s_check_all (backup_folder_t *self)
{
    bool intact = true;
    backup_folder_select_id (self, 0);
    for (size_t i = 0; backup_folder_select (self, i); i++)
        intact = backup_folder_check (self) == 0 && intact;
    self->broken = false;
    return intact;
}

int backup_folder_open (backup_folder_t *self, const char *path)
{
    *self = (backup_folder_t){.path = path,
                              .directory = open (path, O_RDONLY | O_DIRECTORY | O_CLOEXEC)};
    if (self->directory >= 0) {
        flock (self->directory, LOCK_SH); /* A file system without locks can still be read. */
        /* A listing during a backup may skip a new file but show the next, so it is repeated. */
        for (int listings = 1; s_list (self) == 0; listings++)
            if (s_check_all (self) || listings == 2)
                return 0;
    }
    snprintf (self->why, sizeof self->why, "the directory %.512s cannot be read: %s", path,
              strerror (errno));
    return -1;
}

void backup_folder_close (backup_folder_t *self)
{
    if (self->directory >= 0)
        close (self->directory);
    s_forget_files (self);
    key_table_clear (&self->partial);
    *self = (backup_folder_t){.directory = -1};
}

/* ---- damage ---- */

int backup_folder_fail_file (backup_folder_t *self, const backup_file_t *file)
{
    AUTO_FREE char *path = backup_folder_path (self, file);
    if (file->lost_records > 0)
        snprintf (self->why, sizeof self->why,
                  "%.600s %s, and %" PRIu64 " of its %" PRIu64 " records cannot be read", path,
                  file->damage, file->lost_records, file->tail.records);
    else
        snprintf (self->why, sizeof self->why, "%.600s %s", path, file->damage);
    self->broken = true;
    if (file->chained && !self->salvages)
        s_link (self);
    return -1;
}

int backup_folder_fail_missing (backup_folder_t *self, const backup_file_t *before,
                                const backup_file_t *after)
{
    uint64_t first = before && before->rounds.last + 1 < after->rounds.first
                         ? before->rounds.last + 1
                     : before ? after->rounds.first - 1
                              : 1;
    AUTO_FREE char *rounds = first + 1 < after->rounds.first
                                 ? print_format ("files of rounds %" PRIu64 " to %" PRIu64 " are",
                                                 first, after->rounds.first - 1)
                                 : print_format ("file of round %" PRIu64 " is", first);
    snprintf (self->why, sizeof self->why, "in %.512s, the %s missing%s", self->path, rounds,
              before ? "" : ", with the first copy of all keys");
    self->broken = true;
    return -1;
}

/*  Fails if a file without a chain follows the round of `file`, before the next `complete` one. If
 *  `file` is NULL, the search begins with the first file. */
static int s_check_after (backup_folder_t *self, const backup_file_t *file)
{
    const backup_file_t *end = self->files + self->count, *stray = file ? file : self->files;
    for (; stray < end && (stray->chained || (file && s_end_alike (stray, file))); stray++) {
        if (stray->complete && stray != file)
            return 0;
        file = stray->chained ? stray : file;
    }
    if (stray == end)
        return 0;
    for (const backup_file_t *other = stray; other < end; other++)
        if (other->damage && other->rounds.first <= (file ? file->rounds.last + 1 : 1))
            return backup_folder_fail_file (self, other);
    return backup_folder_fail_missing (self, file, stray);
}

int backup_folder_check (backup_folder_t *self)
{
    return self->count > 0 ? s_check_after (self, self->tip) : 0;
}

/* ---- moments ---- */

/*  A shipped root may end within a merge of the copy. Returns that merge if it has the round after
 *  `file`, and otherwise `next`. */
static backup_file_t *s_pass_root (const backup_folder_t *self, const backup_file_t *file,
                                   backup_file_t *next)
{
    if (file && next->rounds.first == 1 && next->rounds.merged > 0)
        for (backup_file_t *other = next; other < self->files + self->count; other++)
            if (other->parent && other->parent->rounds.ended <= file->rounds.ended)
                return other;
    return next;
}

backup_file_t *backup_folder_next (const backup_folder_t *self, const backup_file_t *file)
{
    for (size_t i = file ? (size_t) (file - self->files) : 0; i < self->count; i++)
        if (self->files[i].chained && (!file || !s_end_alike (&self->files[i], file)))
            return s_pass_root (self, file, &self->files[i]);
    return NULL;
}

backup_file_t *backup_folder_round (const backup_folder_t *self, const backup_file_t *file)
{
    for (size_t i = self->count; i-- > 0;)
        if (self->files[i].chained && s_end_alike (&self->files[i], file))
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

static backup_file_t *s_last_complete (const backup_folder_t *self, uint64_t time_ms)
{
    for (size_t i = self->count; i-- > 0;)
        if (self->files[i].complete && self->files[i].rounds.ended <= time_ms)
            return &self->files[i];
    return NULL;
}

backup_file_t *backup_folder_find (backup_folder_t *self, uint64_t time_ms)
{
    backup_file_t *file = backup_folder_before (self, time_ms);
    backup_file_t *last = s_last_complete (self, time_ms);
    const backup_file_t *next = backup_folder_next (self, file);
    self->broken = false;
    if (file && (file->rounds.ended == time_ms ||
                 (next && !next->rounds.gap && next->rounds.ended > time_ms)))
        return file;
    bool early = self->count == 0 || time_ms < self->files->rounds.ended;
    if (!early && s_check_after (self, last) != 0)
        return NULL;
    if (last && time_ms == UINT64_MAX)
        return last;
    bool begun = backup_folder_before (self, UINT64_MAX) || backup_folder_check (self) != 0;
    const char *why = self->count == 0                    ? "has no files of a backup"
                      : !begun                            ? "has no complete backup yet"
                      : !file                             ? "begins after that time"
                      : time_ms > self->tip->rounds.ended ? "ends before that time"
                                                          : "has a gap at that time";
    snprintf (self->why, sizeof self->why, "%.512s %s", self->path, why);
    self->broken = false;
    return NULL;
}

bool backup_folder_may_lack (const backup_folder_t *self, const backup_file_t *moment, bytes_t key)
{
    return self->salvages || prefix_list_has (moment->tail.excluded, key);
}

/* ---- records ---- */

/*  After damage, it only counts the records, unless the folder salvages. */
static int s_scan (backup_folder_t *self, backup_file_t *file, FILE *stream,
                   backup_record_fn *visit, void *argument)
{
    AUTO (round_input_clear) round_input_t input = {0};
    round_record_t record;
    uint64_t count = 0;
    round_input_open (&input, stream, &file->rounds, file->old_format);
    for (; round_input_next (&input, &record); count++) {
        if (self->stop && *self->stop)
            return 1;
        int rc = visit && (self->salvages || !input.damage) ? visit (argument, record) : 0;
        if (rc != 0)
            return rc;
    }
    if (input.damage) {
        file->damage = file->damage ? file->damage : input.damage;
        file->lost_records = count < file->tail.records ? file->tail.records - count : 0;
    }
    return 0;
}

static int s_read (backup_folder_t *self, backup_file_t *file, bool uncached,
                   backup_record_fn *visit, void *argument)
{
    FILE *stream = file->damage && !self->salvages ? NULL : s_open_file (self, file);
    int rc = 0;
    if (stream) {
        if (uncached)
            posix_fadvise (fileno (stream), 0, 0, POSIX_FADV_DONTNEED);
        rc = s_scan (self, file, stream, visit, argument);
        fclose (stream);
    }
    return file->damage && !self->salvages ? backup_folder_fail_file (self, file) : rc;
}

int backup_folder_scan (backup_folder_t *self, backup_file_t *file, backup_record_fn *visit,
                        void *argument)
{
    return s_read (self, file, false, visit, argument);
}

int backup_folder_verify (backup_folder_t *self, backup_file_t *file)
{
    return s_read (self, file, true, NULL, NULL);
}
