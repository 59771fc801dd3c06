/*  shard_backup.c - see shard_backup.h. */
#include "shard_backup.h"

#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "store/folder.h"

static unsigned s_current (const shard_backup_t *self)
{
    return (unsigned) __builtin_ctzll (self->waiting);
}

/*  Until the first shard has accepted the folder, it may have files of others. */
static void s_undo (const shard_backup_t *self)
{
    char path[PATH_MAX];
    bool accepted = self->copied & 1 && *self->pin.path;
    for (unsigned shard = 1; accepted && shard < LIMIT_SHARDS_COUNT; shard++) {
        folder_of_shard (self->pin.path, shard, path);
        if ((self->copied | self->waiting) >> shard & 1)
            folder_delete (path);
    }
    if (accepted)
        folder_delete_files (self->pin.path);
    if (self->created_folder && folder_pin_check (&self->pin, NULL) == FOLDER_IN_PLACE)
        (void) rmdir (self->folder);
}

static void s_end (shard_backup_t *self, const shard_view_t *view, status_t status, const char *why)
{
    if (status != STATUS_OK)
        s_undo (self);
    const shard_note_t result = {.kind = SHARD_BACKUP_END, .status = status, .bytes = self->bytes};
    for (unsigned shard = 0; shard < LIMIT_SHARDS_COUNT; shard++)
        if (self->askers >> shard & 1)
            shard_link_send (view->links[shard], result, why);
    folder_pin_close (&self->pin);
    *self = (shard_backup_t){0};
}

static void s_end_without (shard_backup_t *self, const shard_view_t *view, unsigned shard)
{
    char why[LIMIT_SENTENCE_BYTES];
    snprintf (why, sizeof why,
              "shard %u of this node is down, so no backup was made; see the node's log",
              shard + 1);
    s_end (self, view, STATUS_UNAVAILABLE, why);
}

static void s_order_copy (shard_backup_t *self, const shard_view_t *view)
{
    char path[PATH_MAX];
    unsigned shard = s_current (self);
    folder_of_shard (self->pin.path, shard, path);
    bool created = shard > 0 && *self->pin.path && mkdir (path, FOLDER_MODE) == 0;
    folder_of_shard (self->folder, shard, path);
    if (!shard_link_send (view->links[shard],
                          (shard_note_t){.kind = SHARD_COPY, .created = created}, path))
        s_end_without (self, view, shard);
}

/*  `failure` is the note of a shard that could not copy, or NULL. */
static void s_proceed (shard_backup_t *self, const shard_view_t *view, const shard_note_t *failure)
{
    char fate[LIMIT_SENTENCE_BYTES], why[LIMIT_SENTENCE_BYTES];
    if (folder_pin_check (&self->pin, fate) != FOLDER_IN_PLACE) {
        snprintf (why, sizeof why, BACKUP_DISPLACED, self->folder, fate);
        s_end (self, view, STATUS_UNAVAILABLE, why);
    } else if (failure)
        s_end (self, view, failure->status, failure->text);
    else if (view->layout != self->layout)
        s_end (self, view, STATUS_UNAVAILABLE,
               "slots of this node moved during the backup, so it was removed; try again when "
               "`cartwheel status` shows no move");
    else if (self->waiting == 0)
        s_end (self, view, STATUS_OK, "");
    else
        s_order_copy (self, view);
}

static void s_ask (shard_backup_t *self, const shard_view_t *view, unsigned shard,
                   const char *folder)
{
    bool begins = self->askers == 0;
    if (!begins && strcmp (folder, self->folder) != 0) {
        shard_link_send (view->links[shard],
                         (shard_note_t){.kind = SHARD_BACKUP_END, .status = STATUS_UNAVAILABLE},
                         SHARD_BACKUP_BUSY);
        return;
    }
    self->askers |= UINT64_C (1) << shard;
    if (!begins)
        return;
    snprintf (self->folder, sizeof self->folder, "%s", folder);
    self->created_folder = *folder == '/' && mkdir (folder, FOLDER_MODE) == 0;
    (void) folder_pin_open (&self->pin, folder);
    self->waiting = view->needed | 1;
    self->layout = view->layout;
    s_proceed (self, view, NULL);
}

void shard_backup_take (shard_backup_t *self, const shard_view_t *view, unsigned shard,
                        const shard_note_t *note)
{
    if (note->kind == SHARD_BACKUP_ASK)
        s_ask (self, view, shard, note->text);
    else if (self->waiting == 0 || shard != s_current (self))
        return;
    else if (note->status != STATUS_OK)
        s_proceed (self, view, note);
    else {
        self->bytes += note->bytes;
        self->copied |= UINT64_C (1) << shard;
        self->waiting &= ~self->copied;
        s_proceed (self, view, NULL);
    }
}

void shard_backup_lose (shard_backup_t *self, const shard_view_t *view, unsigned shard)
{
    if (self->waiting != 0 && shard == s_current (self))
        s_end_without (self, view, shard);
}
