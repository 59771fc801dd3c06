/*  backup_salvage.c - see backup_salvage.h. */
#include "backup_salvage.h"

#include "backup_chain.h"
#include "tools/cli/command.h"
#include "tools/cli/key.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"
#include "tools/common/timestamp.h"

#define NAMED_MAX_KEYS 100u

static size_t s_tell_fault (const backup_folder_t *folder)
{
    command_say ("%s", folder->why);
    return 1;
}

size_t backup_salvage_verify (backup_folder_t *folder)
{
    size_t faults = 0;
    for (size_t i = 0; i < folder->count; i++)
        if (backup_folder_verify (folder, &folder->files[i]) != 0)
            faults += s_tell_fault (folder);
    if (faults > 0)
        return faults;
    for (size_t i = 1; i < folder->count; i++) { /* A new copy hides a break before it. */
        const backup_rounds_t *rounds = &folder->files[i].rounds;
        /* The sources of a merged root may be half deleted, but only from the oldest on. */
        if (rounds->first == 1 &&
            (rounds->merged == 0 || backup_folder_before (folder, rounds->ended - 1)) &&
            !backup_folder_find (folder, rounds->ended - 1) && folder->broken)
            faults += s_tell_fault (folder);
    }
    backup_file_t *end = backup_folder_find (folder, UINT64_MAX);
    if (!end || backup_chain_read (folder, end, NULL, NULL) != 0)
        faults += s_tell_fault (folder);
    return faults;
}

/*  Returns an intact file for the moment, or NULL. */
static backup_file_t *s_find_intact (backup_folder_t *folder, uint64_t time_ms)
{
    backup_file_t *moment = backup_folder_find (folder, time_ms);
    for (backup_file_t *file = moment; file;)
        if (backup_folder_verify (folder, file) == 0)
            file = file->parent;
        else
            file = moment = backup_folder_round (folder, moment);
    return moment;
}

/*  Returns the last file that is known to have no write after the time, or NULL. */
static backup_file_t *s_find_last (backup_folder_t *folder, uint64_t time_ms)
{
    backup_file_t *last = &folder->files[folder->count - 1];
    if (time_ms == UINT64_MAX)
        return last;
    if (time_ms > last->rounds.ended && !last->damage) {
        snprintf (folder->why, sizeof folder->why, "%.512s ends before that time", folder->path);
        return NULL;
    }
    for (size_t i = folder->count; i-- > 0;)
        if (folder->files[i].tail.rounds.last > 0 && folder->files[i].rounds.ended <= time_ms)
            return &folder->files[i];
    snprintf (folder->why, sizeof folder->why,
              "%.512s has no intact date before that time, so choose a later one", folder->path);
    return NULL;
}

/*  Returns the file that is to be read after `file`. For a damaged merge, that is its last source,
 *  if that is still there. */
static backup_file_t *s_bridge (const backup_folder_t *folder, const backup_file_t *file)
{
    backup_file_t *nearest = NULL;
    for (size_t i = (size_t) (file - folder->files); i-- > 0;) {
        backup_file_t *other = &folder->files[i];
        if (file->damage || file->rounds.first == 1 || other->rounds.id == file->rounds.parent)
            return other;
        if (!nearest && other->rounds.last < file->rounds.first)
            nearest = other;
    }
    return nearest;
}

/*  Prints the folder's last failure. `before` is the file before the loss, or NULL. */
static void s_tell_loss (const backup_folder_t *folder, const backup_file_t *before,
                         json_t *missing)
{
    AUTO_FREE char *time =
        before && before->rounds.began > 0 ? timestamp_print (before->rounds.began) : NULL;
    AUTO_FREE char *loss = print_format (
        "%s%s%s", folder->why, time ? "; that costs writes after " : "", time ? time : "");
    command_say ("warning: %s", loss);
    json_array_append_new (missing, print_json_bytes (bytes_text (loss)));
}

/*  Prints what is missing in a file and after `before`, unless other files have that. */
static void s_tell_missing (backup_folder_t *folder, const backup_file_t *before,
                            const backup_file_t *file, json_t *missing)
{
    bool has_sources = before && before->rounds.last == file->rounds.last;
    if (file->damage && !has_sources && backup_folder_fail_file (folder, file) != 0)
        s_tell_loss (folder, before, missing);
    if (file->rounds.first > (before ? before->rounds.last + 1 : 1) &&
        backup_folder_fail_missing (folder, before, file) != 0)
        s_tell_loss (folder, before, missing);
}

backup_file_t *backup_salvage_find (backup_folder_t *folder, uint64_t time_ms, json_t *report)
{
    backup_file_t *moment = s_find_intact (folder, time_ms);
    if (moment || !folder->broken)
        return moment;
    folder->broken = false;
    moment = s_find_last (folder, time_ms);
    if (!moment)
        return NULL;
    json_t *missing = json_array ();
    bool complete = false;
    folder->salvages = true;
    for (backup_file_t *file = moment; file; file = file->parent) {
        backup_folder_verify (folder, file);
        complete = complete || file->rounds.whole;
        moment->rounds.undo = moment->rounds.undo || file->rounds.undo; /* Its tail may be lost. */
        bool ends = complete && file->rounds.first == 1 && !file->damage;
        file->parent = ends ? NULL : s_bridge (folder, file);
        s_tell_missing (folder, file->parent, file, missing);
    }
    if (moment + 1 < folder->files + folder->count) /* Lost dates may have been before the time. */
        s_tell_missing (folder, moment, moment + 1, missing);
    json_object_set_new (report, "missing", missing);
    command_say ("warning: only whole records are restored, so keys may be missing or out of date; "
                 "no key of the cluster is deleted");
    return moment;
}

void backup_salvage_tell_partial (const backup_folder_t *folder, json_t *report)
{
    const key_row_t *row;
    size_t named = 0;
    for (size_t at = 0; named < NAMED_MAX_KEYS && (row = key_table_next (&folder->partial, &at));
         named++) {
        AUTO_FREE char *key = key_print (key_table_key (row));
        command_say ("warning: some changes or values of %s are lost", key);
    }
    if (folder->partial.count > named)
        command_say ("warning: the same holds for %zu more keys", folder->partial.count - named);
    if (folder->salvages)
        json_object_set_new (report, "partial", json_integer ((json_int_t) folder->partial.count));
}

void backup_salvage_advise (const backup_folder_t *folder)
{
    if (folder->broken)
        command_say ("put the file back from another copy, or add --skip-damaged to restore all "
                     "whole records; it lists what is missing");
}
