/*  backup_history.c - see backup_history.h. */
#include "backup_history.h"

#include <inttypes.h>
#include <stdlib.h>

#include "tools/cli/command.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"
#include "tools/common/timestamp.h"

json_t *backup_history_id (const backup_folder_t *folder)
{
    return json_sprintf ("%016" PRIx64, folder->history);
}

static uint64_t s_end_ms (const backup_folder_t *folder)
{
    return folder->files[folder->count - 1].rounds.ended;
}

/*  A first file without its tail has no date. The time in the history's id then stands for it. */
static uint64_t s_begin_ms (const backup_folder_t *folder)
{
    uint64_t ended_ms = folder->files->rounds.ended;
    return ended_ms > 0 ? ended_ms : (folder->history >> 32) * 1000;
}

void backup_history_select_own (backup_folder_t *folder, const char *cluster_id)
{
    uint64_t history = 0, end_ms = 0;
    for (size_t i = 0; backup_folder_select (folder, i); i++)
        if (!strcmp (folder->cluster_id, cluster_id) && s_end_ms (folder) >= end_ms) {
            history = folder->history;
            end_ms = s_end_ms (folder);
        }
    backup_folder_select_id (folder, history);
}

/*  The caller drops the reference. */
static json_t *s_describe (const backup_folder_t *folder)
{
    uint64_t bytes = 0;
    for (size_t i = 0; i < folder->count; i++)
        bytes += folder->files[i].bytes;
    AUTO_FREE char *from = timestamp_print (s_begin_ms (folder)),
                   *to = timestamp_print (s_end_ms (folder));
    AUTO_FREE char *cluster = print_ascii (bytes_text (folder->cluster_id), false);
    return json_pack ("{s:o,s:s,s:s,s:s,s:I}", "history", backup_history_id (folder), "cluster_id",
                      cluster, "from", from, "to", to, "bytes", (json_int_t) bytes);
}

void backup_history_print (const backup_folder_t *folder, FILE *file)
{
    json_auto_t *history = s_describe (folder);
    AUTO_FREE char *size =
        print_bytes ((uint64_t) json_integer_value (json_object_get (history, "bytes")));
    fprintf (file, "history %016" PRIx64 " of cluster %s: %s, from %s to %s\n", folder->history,
             *folder->cluster_id ? json_string_value (json_object_get (history, "cluster_id"))
                                 : "?",
             size, json_string_value (json_object_get (history, "from")),
             json_string_value (json_object_get (history, "to")));
}

static void s_list (backup_folder_t *folder, json_t *report)
{
    json_t *list = json_array ();
    for (size_t i = 0; backup_folder_select (folder, i); i++) {
        backup_history_print (folder, stderr);
        json_array_append_new (list, s_describe (folder));
    }
    json_object_set_new (report, "histories", list);
}

/*  Of one cluster's histories, the one that ends last has its newest state. A history whose first
 *  copy is incomplete, or that has a gap at the time, gives way to any other. */
static const char *s_select_by_time (backup_folder_t *folder, uint64_t time_ms)
{
    char cluster_id[sizeof folder->cluster_id];
    uint64_t history = 0, best = 0;
    for (size_t i = 0; backup_folder_select (folder, i); i++) {
        if (time_ms != UINT64_MAX && (time_ms < s_begin_ms (folder) || time_ms > s_end_ms (folder)))
            continue;
        if (history != 0 && strcmp (cluster_id, folder->cluster_id) != 0)
            return "has the backups of several clusters";
        memcpy (cluster_id, folder->cluster_id, sizeof cluster_id);
        bool found = backup_folder_find (folder, time_ms) != NULL;
        uint64_t rank = found || (folder->broken && time_ms == UINT64_MAX) ? s_end_ms (folder) : 0;
        if (rank >= best) {
            history = folder->history;
            best = rank;
        }
    }
    return backup_folder_select_id (folder, history) ? NULL : "has no history with that time";
}

bool backup_history_choose (backup_folder_t *folder, const char *named, uint64_t time_ms,
                            json_t *report)
{
    if (folder->histories == 0 || (folder->histories == 1 && !named))
        return true;
    char *rest;
    const char *why = !named ? s_select_by_time (folder, time_ms)
                      : backup_folder_select_id (folder, strtoull (named, &rest, 16)) && !*rest
                          ? NULL
                          : "has no history with that id";
    if (why) {
        command_say ("%s %s, so nothing was changed; choose one of these with --history ID",
                     folder->path, why);
        s_list (folder, report);
    } else if (!named)
        fprintf (stderr, "%s has %zu histories, and this is %016" PRIx64 "\n", folder->path,
                 folder->histories, folder->history);
    return !why;
}
