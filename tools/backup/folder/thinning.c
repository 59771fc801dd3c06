/*  thinning.c - see thinning.h. */
#include "thinning.h"

#include <errno.h>
#include <sys/file.h>
#include <sys/param.h>
#include <unistd.h>

#include "backup_chain.h"
#include "backup_writer.h"
#include "client/clock.h"
#include "disk_reserve.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "tools/common/cleanup.h"

constexpr uint64_t MINUTE_MS = 60'000;
constexpr uint64_t HOUR_MS = 60 * MINUTE_MS;
constexpr uint64_t DAY_MS = 24 * HOUR_MS;
constexpr uint64_t MINUTES_KEPT_MS = 2 * DAY_MS;
#define SHIPPED_DELAYS \
    3u /* A copy lags by so many delays: one for its follower, two for slow merges. */

/*  This is the work on one listing of the folder. */
typedef struct {
    thinning_t *thinning;
    backup_folder_t folder;
    uint64_t began_ms; /* by the steady clock */
    backup_writer_t writer;
    key_table_t keys; /* A key is flagged once it is in the open file. */
    bool merged;      /* A file was written. */
} thinning_pass_t;

/* ---- merging ---- */

static int s_note_live (void *argument, bytes_t key, bytes_t state, const object_t *object)
{
    thinning_pass_t *self = argument;
    (void) object;
    key_table_add (&self->keys, key)->digest = state.size > 0 ? backup_chain_weigh (key, state) : 0;
    return 0;
}

/*  A root needs no deletions, so it takes only the keys noted as live. */
static int s_copy_record (void *argument, round_record_t record)
{
    thinning_pass_t *self = argument;
    key_row_t *row = self->writer.rounds.first == 1 ? key_table_find (&self->keys, record.key)
                                                    : key_table_add (&self->keys, record.key);
    if (!row || row->flagged)
        return 0;
    row->flagged = true;
    return backup_writer_add_record (&self->writer, record);
}

static int s_copy (void *argument, bytes_t key, bytes_t state, const object_t *object)
{
    (void) object;
    return s_copy_record (argument, (round_record_t){key, state, false});
}

static uint64_t s_now_ms (const thinning_pass_t *self)
{
    return self->thinning->now_ms + (clock_now_ms () - self->began_ms);
}

/*  Writes one file for the chain from `last` back to `first`. A root needs the live `keys`. */
static int s_write (thinning_pass_t *self, const backup_file_t *first, backup_file_t *last)
{
    backup_writer_t *writer = &self->writer;
    *writer = (backup_writer_t){.path = self->folder.path,
                                .excluded = last->tail.excluded,
                                .history = self->folder.history,
                                .rounds = last->rounds};
    memcpy (writer->cluster_id, self->folder.cluster_id, sizeof writer->cluster_id);
    writer->rounds.first = first->rounds.first;
    writer->rounds.parent = first->rounds.parent;
    writer->rounds.gap = first->rounds.gap;
    int rc = backup_writer_open (writer);
    if (rc == 0)
        rc = backup_chain_read_part (&self->folder, last, first, s_copy, s_copy_record, self);
    writer->rounds.merged = s_now_ms (self);
    if (rc == 0)
        rc = backup_writer_commit (writer);
    self->merged = self->merged || rc == 0;
    backup_writer_clear (writer);
    return rc;
}

static int s_merge (thinning_pass_t *self, const backup_file_t *first, backup_file_t *last)
{
    int rc = first->rounds.first > 1
                 ? 0
                 : backup_chain_replay (&self->folder, last, &self->keys, s_note_live, self);
    if (rc == 0)
        rc = s_write (self, first, last);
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

/*  Returns true if no moment before this file has to be kept. */
static bool s_has_expired (const thinning_t *self, const backup_file_t *file)
{
    return file->rounds.whole && file->rounds.ended + self->keep_ms <= self->now_ms;
}

static int s_merge_all (thinning_pass_t *self)
{
    const thinning_t *thinning = self->thinning;
    backup_file_t *oldest = NULL, *expired = NULL;
    for (backup_file_t *file = self->folder.tip; file; file = file->parent) {
        oldest = file;
        if (!expired && s_has_expired (thinning, file))
            expired = file;
    }
    int rc = 0, failed = 0;
    if (expired && expired != oldest &&
        (thinning->urgent || oldest->rounds.ended + 2 * thinning->keep_ms <= thinning->now_ms)) {
        failed = s_merge (self, oldest, expired);
        if (!self->writer.disk_full || !thinning->urgent) /* Smaller merges may still make room. */
            return failed;
    }
    for (backup_file_t *first, *last = self->folder.tip; last && rc == 0; last = first->parent) {
        for (first = last; s_joins_parent (thinning, first);)
            first = first->parent;
        if (first != last)
            rc = s_merge (self, first, last);
    }
    return rc != 0 || self->merged ? rc : failed;
}

/* ---- daily roots ---- */

/*  Returns true if a root with the live `keys` would halve the chain that was replayed. So all
 *  daily roots together are no larger than the first copy and the changes. A root must also leave
 *  room on the disk for the next rounds. */
static bool s_is_worth_a_root (const thinning_pass_t *self)
{
    const key_row_t *row;
    uint64_t live_bytes = 0;
    for (size_t at = 0; (row = key_table_next (&self->keys, &at));)
        live_bytes += row->digest;
    return 2 * live_bytes < self->folder.replayed_bytes &&
           2 * live_bytes < disk_reserve_free_bytes (self->folder.path);
}

/*  A daily root ends with the last round of an hour. No merge spans that, so the next file stays
 *  its child. */
static int s_write_daily_root (thinning_pass_t *self)
{
    thinning_t *thinning = self->thinning;
    backup_file_t *root = self->folder.tip, *last = NULL;
    for (; root && root->parent; root = root->parent)
        if (!last && root->parent->rounds.whole &&
            roundup (root->parent->rounds.ended, HOUR_MS) < root->rounds.ended)
            last = root->parent;
    if (!last || last->rounds.ended < MAX_OF (root->rounds.ended, thinning->weighed_ms) + DAY_MS)
        return 0;
    int rc = backup_chain_replay (&self->folder, last, &self->keys, s_note_live, self);
    if (rc == 0) {
        thinning->weighed_ms = last->rounds.ended;
        rc = s_is_worth_a_root (self) ? s_write (self, root, last) : 0;
    }
    key_table_clear (&self->keys);
    return rc;
}

/* ---- deleting ---- */

static uint64_t s_delay_ms (const thinning_t *self)
{
    return MIN_OF (HOUR_MS, self->keep_ms / 2);
}

/*  Returns false if the file stays. */
static bool s_delete (const backup_folder_t *folder, const backup_file_t *file)
{
    AUTO_FREE char *path = backup_folder_path (folder, file);
    return unlink (path) == 0;
}

bool thinning_delete_damaged (const backup_folder_t *folder)
{
    bool deleted = false;
    for (size_t i = 0; i < folder->count; i++) {
        const backup_file_t *file = &folder->files[i];
        if (file->damage && file->rounds.first < file->rounds.last &&
            backup_folder_round (folder, file))
            deleted = s_delete (folder, file) || deleted;
    }
    return deleted;
}

/*  Lists the indexes of the files that `merged` makes unnecessary, from the newest on, and returns
 *  their number. It goes by ids, because other rounds may have the same numbers. A root that has
 *  expired makes all earlier files unnecessary. */
static size_t s_find_sources (const thinning_pass_t *self, const backup_file_t *merged,
                              size_t *sources)
{
    const backup_file_t *files = self->folder.files, *parent = merged->parent;
    bool all = !parent && s_has_expired (self->thinning, merged);
    AUTO (key_table_clear) key_table_t ids = {0};
    size_t count = 0;
    key_table_add (&ids, bytes_view (&merged->rounds.id, sizeof (uint64_t)));
    for (size_t i = (size_t) (merged - files); i-- > 0 && &files[i] != parent;) {
        const backup_rounds_t *rounds = &files[i].rounds;
        if (!all && (rounds->first < merged->rounds.first ||
                     !key_table_find (&ids, bytes_view (&rounds->id, sizeof (uint64_t)))))
            continue;
        sources[count++] = i;
        if (rounds->first > merged->rounds.first)
            key_table_add (&ids, bytes_view (&rounds->parent, sizeof (uint64_t)));
    }
    return count;
}

/*  Deletes those files, from the oldest on. During a restore, it leaves them to a later run. */
static int s_delete_sources (thinning_pass_t *self, backup_file_t *merged, size_t *sources)
{
    backup_folder_t *folder = &self->folder;
    size_t count = s_find_sources (self, merged, sources);
    int rc = count > 0 ? backup_folder_verify (folder, merged) : 0;
    if (count == 0 || rc != 0)
        return rc;
    if (flock (folder->directory, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK)
        return 0;
    while (count-- > 0)
        self->thinning->deleted += s_delete (folder, &folder->files[sources[count]]);
    flock (folder->directory, LOCK_SH);
    return 0;
}

static int s_delete_all (thinning_pass_t *self)
{
    thinning_t *thinning = self->thinning;
    AUTO_FREE size_t *sources = memory_new (self->folder.count, sizeof *sources);
    uint64_t delay_ms = thinning->is_copy ? 0 : s_delay_ms (thinning);
    thinning->chain_bytes = 0;
    for (backup_file_t *file = self->folder.tip; file; file = file->parent) {
        thinning->chain_bytes += file->bytes;
        bool due = thinning->urgent || file->rounds.merged + delay_ms <= s_now_ms (self);
        int rc = due ? s_delete_sources (self, file, sources) : 0;
        if (rc != 0)
            return rc;
    }
    return 0;
}

/* ---- roots whose sources stay ---- */

/*  Returns the last source of a merged root, if its chain is still there and is to be kept. */
static backup_file_t *s_kept_source (const thinning_pass_t *self, backup_file_t *root)
{
    if (root == self->folder.files || s_has_expired (self->thinning, root))
        return NULL;
    backup_file_t *source = root - 1;
    return source->chained && source->rounds.id == root->rounds.id ? source : NULL;
}

/*  Returns true if the root has merged files that are not due for that. */
static bool s_is_early (const thinning_pass_t *self, backup_file_t *root)
{
    for (backup_file_t *file = root; file;) {
        if (file->parent && !s_joins_parent (self->thinning, file))
            return true;
        file = file->parent ? file->parent : s_kept_source (self, file);
    }
    return false;
}

/*  Leads the tip's chain past the daily roots, so that their sources stay. A shipped copy may keep
 *  more than its follower, and then passes that one's other roots too. */
static void s_bypass_early_roots (thinning_pass_t *self)
{
    for (backup_file_t **link = &self->folder.tip; *link; link = &(*link)->parent)
        while (!(*link)->parent && s_is_early (self, *link))
            --*link;
}

/* ---- a run ---- */

static int s_pass (thinning_pass_t *self)
{
    thinning_t *thinning = self->thinning;
    backup_folder_t *folder = &self->folder;
    int rc = backup_folder_open (folder, thinning->path);
    folder->stop = thinning->stop;
    backup_folder_select_id (folder, thinning->history);
    if (rc == 0)
        rc = backup_folder_check (folder);
    if (rc == 0 && thinning->weighed_ms > 0 && !thinning->urgent)
        rc = s_write_daily_root (self);
    if (rc == 0) {
        s_bypass_early_roots (self);
        rc = s_delete_all (self);
    }
    if (rc == 0 && !(thinning->stop && *thinning->stop))
        rc = s_merge_all (self);
    thinning->damaged = thinning_delete_damaged (folder) || thinning->damaged;
    memcpy (thinning->why, *self->writer.why ? self->writer.why : folder->why,
            sizeof thinning->why);
    int result = rc >= 0                             ? 0
                 : backup_folder_check (folder) != 0 ? THINNING_BROKEN
                 : self->writer.disk_full            ? THINNING_FULL
                                                     : -1;
    backup_folder_close (folder);
    return result;
}

int thinning_run (thinning_t *self)
{
    if (self->is_copy)
        self->now_ms -= MIN_OF (self->now_ms, SHIPPED_DELAYS * s_delay_ms (self));
    for (uint64_t began_ms = clock_now_ms ();;) {
        thinning_pass_t pass = {.thinning = self, .began_ms = began_ms};
        int result = s_pass (&pass);
        if (!(self->urgent || self->is_copy) || !pass.merged)
            return result;
    }
}
