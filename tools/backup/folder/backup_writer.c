/*  backup_writer.c - see backup_writer.h. */
#include "backup_writer.h"

#include <errno.h>
#include <sodium.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/stat.h>

#include "backup_chain.h"
#include "core/hash.h"
#include "core/key/contents.h"
#include "core/key/exported_state.h"
#include "core/key/key_diff.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"
#include "store/folder.h"

constexpr uint64_t OUTLINES_MAX_BYTES = 1 << 30;

/*  Passes on the result of a function that has set errno and `why` if it failed. */
static int s_note (backup_writer_t *self, int rc)
{
    self->disk_full = rc != 0 && (errno == ENOSPC || errno == EDQUOT);
    folder_pin_reveal (&self->pin, self->why);
    return rc;
}

static int s_fail (backup_writer_t *self)
{
    s_note (self, -1);
    snprintf (self->why, sizeof self->why, "the directory %.512s cannot be written: %s", self->path,
              errno == EWOULDBLOCK ? "another process has locked it"
                                   : folder_strerror (self->path, errno));
    folder_pin_reveal (&self->pin, self->why);
    return -1;
}

int backup_writer_lock (backup_writer_t *self)
{
    if (mkdir (self->path, S_IRWXU) == 0 ? folder_sync_name (self->path) != 0 : errno != EEXIST)
        return s_fail (self);
    if (folder_pin_open (&self->pin, self->path) != 0)
        return s_fail (self);
    self->path = self->pin.path;
    AUTO_FREE char *path = print_format ("%s/.lock", self->path);
    self->lock = fopen (path, "ae");
    return self->lock && flock (fileno (self->lock), LOCK_EX | LOCK_NB) == 0 ? 0 : s_fail (self);
}

/* ---- outlines ---- */

static size_t s_outline_bytes (const key_outline_t *outline)
{
    return outline ? sizeof *outline + outline->count * sizeof *outline->items : 0;
}

static bool s_has_state (const key_row_t *row, void *argument)
{
    (void) argument;
    return row->digest > 0;
}

/*  Returns the outline of a state, or NULL if it is to have none. */
static key_outline_t *s_outline (const backup_writer_t *self, bytes_t state, const object_t *object)
{
    return self->diffs && state.size >= BACKUP_WRITER_OUTLINED_MIN_BYTES ? key_diff_outline (object)
                                                                         : NULL;
}

/*  Notes the key's last state in the folder, and consumes its outline. */
static void s_keep_outline (backup_writer_t *self, bytes_t key, size_t size,
                            key_outline_t **outline)
{
    key_table_t *table = &self->outlines;
    key_row_t *row = *outline ? key_table_add (table, key) : key_table_find (table, key);
    if (!row)
        return;
    self->outlines_bytes -= s_outline_bytes (row->data);
    self->large_keys -= row->digest > 0;
    self->large_bytes -= row->digest;
    free (row->data);
    row->digest = *outline ? size : 0;
    bool fits = self->outlines_bytes + s_outline_bytes (*outline) <= OUTLINES_MAX_BYTES;
    row->data = fits ? *outline : NULL;
    if (!fits)
        free (*outline);
    *outline = NULL;
    self->outlines_bytes += s_outline_bytes (row->data);
    self->large_keys += row->digest > 0;
    self->large_bytes += row->digest;
    if (table->count > self->large_keys + self->large_keys / 4 + 1024)
        key_table_retain (table, s_has_state, NULL);
}

void backup_writer_discard (backup_writer_t *self)
{
    const key_row_t *row;
    round_output_clear (&self->file);
    atomic_file_discard (&self->output);
    for (size_t at = 0; (row = key_table_next (&self->outlines, &at));)
        free (row->data);
    key_table_clear (&self->outlines);
    self->outlines_bytes = self->large_keys = self->large_bytes = 0;
}

void backup_writer_clear (backup_writer_t *self)
{
    backup_writer_discard (self);
    if (self->lock)
        fclose (self->lock);
    self->lock = NULL;
    folder_pin_close (&self->pin);
}

/* ---- resuming ---- */

typedef struct {
    backup_writer_t *writer;
    key_table_t *table;
} loading_t;

static int s_load_key (void *argument, bytes_t key, bytes_t state, const object_t *object)
{
    loading_t *self = argument;
    key_row_t *row = key_table_add (self->table, key);
    row->digest = state.size > 0 ? hash_bytes (state) : 0;
    row->contents = contents_hash (object, 0);
    key_outline_t *outline = s_outline (self->writer, state, object);
    s_keep_outline (self->writer, key, state.size, &outline);
    return 0;
}

int backup_writer_resume (backup_writer_t *self, backup_folder_t *folder, key_table_t *table)
{
    loading_t loading = {self, table};
    backup_writer_discard (self);
    *self->why = '\0';
    self->disk_full = self->full_copy_due = false;
    self->history = folder->count > 0 ? folder->history : 0;
    self->rounds = (backup_rounds_t){0};
    if (folder->count == 0)
        return 0;
    int rc;
    /* If a merged file turns out to be damaged, its sources may still be there. */
    while ((rc = backup_folder_check (folder)) == 0 &&
           bytes_equal (folder->tip->tail.excluded, self->excluded)) {
        self->rounds = folder->tip->rounds;
        if (backup_chain_replay (folder, folder->tip, table, s_load_key, &loading) == 0)
            return 0;
        key_table_clear (table);
        backup_writer_discard (self);
    }
    self->rounds = (backup_rounds_t){.ended = folder->files[folder->count - 1].rounds.ended};
    for (size_t i = 0; i < folder->count; i++)
        self->rounds.last = MAX_OF (self->rounds.last, folder->files[i].rounds.last);
    self->full_copy_due = true;
    return rc;
}

/* ---- files ---- */

int backup_writer_open (backup_writer_t *self)
{
    char name[ROUND_FILE_NAME_BYTES];
    round_file_name (name, self->history, &self->rounds);
    AUTO_FREE char *path = print_format ("%s/%s", self->path, name);
    int rc = s_note (self, atomic_file_open (&self->output, path, ATOMIC_FILE_SECRET, self->why));
    if (rc == 0)
        round_output_open (&self->file, self->output.file, &self->rounds);
    return rc;
}

int backup_writer_add_record (backup_writer_t *self, round_record_t record)
{
    return round_output_add (&self->file, record) == 0 ? 0 : s_fail (self);
}

int backup_writer_add (backup_writer_t *self, bytes_t key, const object_t *object)
{
    object_t stored = exported_state_select (object);
    AUTO (bytes_clear)
    bytes_t state = object_live (object) > 0 ? object_encode (&stored) : bytes_view (NULL, 0);
    key_outline_t *outline = s_outline (self, state, &stored);
    const key_row_t *row = outline ? key_table_find (&self->outlines, key) : NULL;
    AUTO (bytes_clear)
    bytes_t diff = row && row->data ? key_diff_make (row->data, outline, &stored, state)
                                    : bytes_view (NULL, 0);
    /* A diff that saves little is not worth the memory that it takes during a restore. */
    bool is_diff = diff.size > 0 && diff.size < state.size - state.size / 4;
    if (outline && !is_diff)
        outline->removed = 0;
    int rc = backup_writer_add_record (
        self, (round_record_t){key, bytes_lend (is_diff ? diff : state), is_diff});
    s_keep_outline (self, key, state.size, &outline);
    free (stored.siblings.items);
    return rc;
}

int backup_writer_commit (backup_writer_t *self)
{
    char fate[LIMIT_SENTENCE_BYTES];
    if (folder_pin_check (&self->pin, fate) != FOLDER_IN_PLACE) {
        snprintf (self->why, sizeof self->why,
                  "the directory %.400s cannot be written: it %.400s; nothing was written to "
                  "another directory",
                  self->pin.name, fate);
        self->disk_full = false;
        return -1;
    }
    backup_rounds_t rounds = self->rounds;
    rounds.cluster_id = bytes_text (self->cluster_id);
    rounds.has = 2 * CODEC_BIT (backup_rounds, undo) - 1; /* All fields are present. */
    if (round_output_finish (&self->file, &rounds, self->excluded) != 0)
        return s_fail (self);
    self->bytes += self->file.bytes;
    round_output_clear (&self->file);
    return s_note (self, atomic_file_commit (&self->output, "", true, self->why));
}

int backup_writer_begin_round (backup_writer_t *self, uint64_t now_ms)
{
    backup_rounds_t *rounds = &self->rounds;
    if (self->history == 0) /* The time sorts the names of a folder's histories. */
        self->history = MAX_OF (now_ms / 1000 & UINT32_MAX, 1) << 32 | randombytes_random ();
    rounds->last++;
    rounds->first = self->full_copy_due ? 1 : rounds->last;
    rounds->parent = rounds->id;
    rounds->began = now_ms;
    rounds->merged = 0;
    self->full_copy_due = false;
    randombytes_buf (&rounds->id, sizeof rounds->id);
    return backup_writer_open (self);
}

int backup_writer_end_round (backup_writer_t *self, bool whole, uint64_t pause_ms, uint64_t now_ms)
{
    backup_rounds_t *rounds = &self->rounds; /* `whole` and `ended` are still the parent's. */
    bool timely = now_ms >= rounds->ended && now_ms - rounds->ended < pause_ms;
    rounds->gap = !whole || !rounds->whole || !timely;
    rounds->whole = whole;
    rounds->began = MIN_OF (rounds->began, now_ms); /* The clock may have been set back. */
    rounds->ended =
        MAX_OF (now_ms, rounds->ended) + 1; /* Dates are rounded up, and never go back. */
    return backup_writer_commit (self);
}
