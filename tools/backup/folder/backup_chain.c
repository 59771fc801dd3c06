/*  backup_chain.c - see backup_chain.h. */
#include "backup_chain.h"

#include <assert.h>
#include <stdlib.h>

#include "core/key/key_diff.h"
#include "messages/memory.h"
#include "tools/common/cleanup.h"

constexpr uint64_t RECORD_BYTES = 7; /* of its kind and sizes */

typedef struct {
    backup_folder_t *folder;
    backup_file_t *file; /* that is being read */
    backup_visit_fn *visit;
    void *argument;
    /* A `flagged` row awaits a state. It owns the key's joined diffs as `data`, of size `pass`. */
    key_table_t waiting;
    bool only_waiting; /* Other keys are skipped. */
    size_t waiting_count;
} reading_t;

uint64_t backup_chain_weigh (bytes_t key, bytes_t data)
{
    return RECORD_BYTES + key.size + data.size;
}

static int s_fail (reading_t *self)
{
    if (self->folder->salvages)
        return 0;
    self->file->damage = "has a record that does not fit the other files";
    return backup_folder_fail_file (self->folder, self->file);
}

static int s_visit (reading_t *self, bytes_t key, bytes_t state)
{
    AUTO (object_clear) object_t object = {0};
    if (!self->visit)
        return 0;
    if (object_decode (state, &object) != 0)
        return s_fail (self);
    return self->visit (self->argument, key, state, &object);
}

static bool s_is_needed (const key_row_t *row, void *argument)
{
    (void) argument;
    return row->digest != 0 || row->flagged;
}

/*  Removes the unneeded rows once the table has grown by a quarter beyond `kept`. */
static void s_shrink (key_table_t *table, size_t *kept)
{
    if (table->count <= *kept + *kept / 4)
        return;
    key_table_retain (table, s_is_needed, NULL);
    *kept = table->count;
}

/* ---- waiting keys ---- */

static bytes_t s_diff (const key_row_t *row)
{
    return bytes_view (row->data, row->data ? row->pass : 0);
}

static key_row_t *s_begin_wait (reading_t *self, bytes_t key)
{
    key_row_t *row = key_table_add (&self->waiting, key);
    self->waiting_count += !row->flagged;
    row->flagged = true;
    return row;
}

static void s_end_wait (reading_t *self, key_row_t *row)
{
    self->waiting_count -= row->flagged;
    free (row->data);
    row->data = NULL;
    row->flagged = false;
}

static void s_clear (reading_t *self)
{
    key_row_t *row;
    for (size_t at = 0; (row = key_table_next (&self->waiting, &at));)
        free (row->data);
    key_table_clear (&self->waiting);
}

static int s_take_diff (reading_t *self, round_record_t record)
{
    key_row_t *row = s_begin_wait (self, record.key);
    AUTO (bytes_clear)
    bytes_t diff = row->data ? key_diff_join (record.data, s_diff (row)) : bytes_lend (record.data);
    if (diff.size == 0)
        return s_fail (self);
    row->data = memcpy (memory_resize (row->data, diff.size, 1), diff.data, diff.size);
    row->pass = (uint32_t) diff.size;
    return 0;
}

/*  Applies a key's diffs to its state, and visits the result. */
static int s_resolve (reading_t *self, key_row_t *row, bytes_t base)
{
    AUTO (bytes_clear) bytes_t state = {0};
    bytes_t key = key_table_key (row);
    bool exact = key_diff_apply (base, s_diff (row), &state);
    s_end_wait (self, row);
    if (!exact && s_fail (self) != 0)
        return -1;
    if (!exact && self->only_waiting)
        key_table_add (&self->folder->partial, key);
    return state.size > 0 ? s_visit (self, key, state) : 0;
}

/* ---- from the newest file to the oldest ---- */

static int s_take_backward (void *argument, round_record_t record)
{
    reading_t *self = argument;
    key_row_t *row = key_table_find (&self->waiting, record.key);
    bool waits = row && row->flagged;
    if (self->only_waiting && !waits)
        return 0;
    if (record.is_diff)
        return s_take_diff (self, record);
    return waits ? s_resolve (self, row, record.data) : s_visit (self, record.key, record.data);
}

/*  If `first` is NULL, it reads back to the root. */
static int s_read_backward (reading_t *self, backup_file_t *file, const backup_file_t *first,
                            backup_record_fn *visit_diff)
{
    key_row_t *row;
    size_t kept = 0;
    int rc = 0;
    assert (file);
    self->file = file;
    while (rc == 0 && file && (!self->only_waiting || self->waiting_count > 0)) {
        self->file = file;
        rc = backup_folder_scan (self->folder, file, s_take_backward, self);
        s_shrink (&self->waiting, &kept);
        file = file == first ? NULL : file->parent;
    }
    for (size_t at = 0; rc == 0 && (row = key_table_next (&self->waiting, &at));) {
        if (!row->flagged)
            continue;
        const round_record_t diff = {key_table_key (row), s_diff (row), true};
        rc = first && first->rounds.first > 1 ? visit_diff (self->argument, diff)
                                              : s_resolve (self, row, bytes_view (NULL, 0));
    }
    return rc;
}

int backup_chain_read_part (backup_folder_t *folder, backup_file_t *file,
                            const backup_file_t *first, backup_visit_fn *visit,
                            backup_record_fn *visit_diff, void *argument)
{
    AUTO (s_clear) reading_t self = {.folder = folder, .visit = visit, .argument = argument};
    return s_read_backward (&self, file, first, visit_diff);
}

int backup_chain_read (backup_folder_t *folder, backup_file_t *file, backup_visit_fn *visit,
                       void *argument)
{
    return backup_chain_read_part (folder, file, NULL, visit, NULL, argument);
}

/* ---- from the oldest file to the newest ---- */

/*  Visits the states, and only notes the keys whose last record is a diff. */
static int s_take_forward (void *argument, round_record_t record)
{
    reading_t *self = argument;
    self->folder->replayed_bytes += backup_chain_weigh (record.key, record.data);
    if (record.is_diff) {
        s_begin_wait (self, record.key);
        return 0;
    }
    key_row_t *row = key_table_find (&self->waiting, record.key);
    if (row)
        s_end_wait (self, row);
    return s_visit (self, record.key, record.data);
}

int backup_chain_replay (backup_folder_t *folder, backup_file_t *file, key_table_t *table,
                         backup_visit_fn *visit, void *argument)
{
    AUTO (s_clear) reading_t self = {.folder = folder, .visit = visit, .argument = argument};
    AUTO_FREE size_t *chain = memory_new (folder->count, sizeof *chain);
    size_t count = 0, kept = 0, waiting = 0;
    for (const backup_file_t *link = file; link; link = link->parent)
        chain[count++] = (size_t) (link - folder->files);
    int rc = 0;
    folder->replayed_bytes = 0;
    while (rc == 0 && count-- > 0) {
        self.file = &folder->files[chain[count]];
        rc = backup_folder_scan (folder, self.file, s_take_forward, &self);
        s_shrink (table, &kept);
        s_shrink (&self.waiting, &waiting);
    }
    self.only_waiting = true;
    if (rc == 0)
        rc = s_read_backward (&self, file, NULL, NULL);
    key_table_retain (table, s_is_needed, NULL);
    return rc;
}
