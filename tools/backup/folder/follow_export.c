/*  follow_export.c - see follow_export.h. */
#include "follow_export.h"

#include <errno.h>
#include <inttypes.h>
#include <libgen.h>
#include <stdlib.h>
#include <sys/file.h>
#include <unistd.h>

#include "backup_history.h"
#include "backup_upkeep.h"
#include "backup_users.h"
#include "tools/backup/feed/follower.h"
#include "tools/backup/shared/cluster_time.h"
#include "tools/backup/shared/prefix_list.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "tools/cli/interrupt.h"
#include "tools/cli/service_log.h"
#include "tools/cli/cluster_monitor.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"
#include "tools/common/timestamp.h"
#include "tools/cli/quantity.h"

constexpr uint64_t LATE_MS = 10'000; /* A round that is overdue by this much follows a gap. */
/* Two readings of the cluster's time may differ by this much. */
constexpr uint64_t BEHIND_MS = 1'000;
constexpr uint64_t TELL_MS = 60'000; /* between two lines about a backup that stays incomplete */
constexpr uint64_t TOLERANCE_MS = 250;
#define METRIC "cartwheel_backup_complete_seconds"
#define DAMAGE_METRIC "cartwheel_backup_damage_seconds"

/*  The clock that dates the rounds. It shows the cluster's time, in ms since 1970. A reading of it
 *  is less exact than a clock that is set well, so this machine's is used while the two agree. */
typedef struct {
    cluster_time_t time;
    bool skew_logged; /* The log has said that this machine's clock is wrong. */
} backup_clock_t;

typedef struct {
    const options_t *options;
    cluster_monitor_t *monitor;
    follower_t follower;
    backup_writer_t writer;
    backup_clock_t clock;
    backup_users_t users;
    uint64_t complete_ms; /* when the last whole round began */
    bool behind;          /* The cluster's clock is behind the date of the last file. */
    bool told_whole;
    uint64_t told_ms;
    bool metrics_fail, metrics_lack_room;
    uint64_t damage_ms; /* when damage was last found in the folder; 0: never */
    backup_upkeep_t upkeep;
    bool failed; /* The folder could not be read again. */
} follow_export_t;

static uint64_t s_clock_ms (const backup_clock_t *self, bool latest)
{
    uint64_t here_ms = timestamp_now_ms (), min_ms = cluster_time_ms (&self->time);
    uint64_t max_ms = min_ms + self->time.lead_ms + self->time.took_ms;
    if (here_ms + TOLERANCE_MS >= min_ms && here_ms <= max_ms + TOLERANCE_MS)
        return here_ms;
    return latest ? max_ms : min_ms;
}

/*  These return the present time. The first is never too late, and the second never too early. */
static uint64_t s_clock_min_ms (const backup_clock_t *self)
{
    return s_clock_ms (self, false);
}

static uint64_t s_clock_max_ms (const backup_clock_t *self)
{
    return s_clock_ms (self, true);
}

/*  Reads the cluster's time again, and warns if this machine's is far from it. Returns false if no
 *  node has answered; the last reading then stays. */
static bool s_set_clock (backup_clock_t *self, cw_client_t *client)
{
    cluster_time_t time;
    bool doubtful;
    if (!cluster_time_read (&time, client, &doubtful))
        return false;
    if (!doubtful || self->time.ahead_ms == 0)
        self->time = time;
    int64_t skew_ms = (int64_t) (timestamp_now_ms () - s_clock_min_ms (self));
    bool skewed = llabs (skew_ms) > BACKUP_FOLDER_SKEW_MS;
    if (skewed && !self->skew_logged) {
        AUTO_FREE char *skew = print_duration ((uint64_t) llabs (skew_ms) / 1000);
        command_say (
            "warning: this machine's clock is %s %s the cluster's, which dates the backup; "
            "set the clocks (NTP)",
            skew, skew_ms > 0 ? "ahead of" : "behind");
    }
    self->skew_logged = skewed;
    return true;
}

const char *follow_export_check (const options_t *options)
{
    const char *label = options_text (options, "--label");
    if (label && !options_given (options, "--metrics"))
        return "--label requires --metrics";
    for (; label && *label; label++)
        if (*label <= ' ' || *label > '~' || strchr ("\"\\", *label))
            return "--label needs ASCII characters without spaces, quotes or backslashes";
    bool follows = options_given (options, "--follow"), thins = options_given (options, "--thin");
    if (thins && (follows || options_given (options, "--exclude") ||
                  options_given (options, "--exclude-in")))
        return "--thin cannot be used with --follow or --exclude";
    if (!follows && (options_given (options, "--every") || options_given (options, "--metrics") ||
                     (options_given (options, "--keep") && !thins)))
        return "--every, --keep and --metrics require --follow";
    if (!follows && options_given (options, "--state"))
        return "--state requires --follow";
    if (!follows && !thins)
        return NULL;
    if (options->count > 0 || options_given (options, "--prefix") ||
        options_given (options, "--json-lines") || options_given (options, "--csv") ||
        options_given (options, "--raw-cells"))
        return thins ? "--thin cannot be used with FILE, --prefix or a text format"
                     : "--follow cannot be used with FILE, --prefix or a text format";
    if (options_given (options, "--database"))
        return "a continuous backup has all databases; to leave keys of one out, use --exclude-in "
               "N:PREFIX";
    if (!strcmp (options_text (options, "--quorum"), "each"))
        return "--follow reads one region, so it cannot be used with --quorum each";
    return quantity_ttl (options_text (options, "--keep")) > 0 ? NULL
                                                               : "--keep needs " QUANTITY_TTL;
}

/* ---- thinning ---- */

static uint64_t s_keep_ms (const options_t *options)
{
    return UINT64_C (1000) * quantity_ttl (options_text (options, "--keep"));
}

/*  Each history ages by its own last file, so one whose follower has stopped keeps its moments. */
command_exit_t follow_export_thin (const options_t *options)
{
    const char *name = options_text (options, "--thin");
    AUTO (folder_pin_close) folder_pin_t pin = {0};
    AUTO (backup_folder_close) backup_folder_t folder = {.directory = -1};
    command_exit_t result = COMMAND_DONE;
    uint64_t deleted = 0;
    if (backup_folder_open (&folder, folder_pin_open (&pin, name) == 0 ? pin.path : name) != 0) {
        command_say ("%s", folder_pin_reveal (&pin, folder.why));
        result = COMMAND_REFUSED;
    } else if (folder.histories == 0) {
        command_say ("%s has no files of a backup", name);
        result = COMMAND_REFUSED;
    }
    flock (folder.directory, LOCK_UN);
    for (size_t i = 0; backup_folder_select (&folder, i); i++) {
        const backup_rounds_t *last = &folder.files[folder.count - 1].rounds;
        thinning_t thinning = {.path = folder.path,
                               .history = folder.history,
                               .keep_ms = s_keep_ms (options),
                               .now_ms = MIN_OF (last->ended, timestamp_now_ms ()),
                               .is_copy = true};
        if (!last->undo && thinning_run (&thinning) != 0) {
            command_say ("old files were not thinned: %s", folder_pin_reveal (&pin, thinning.why));
            result = COMMAND_REFUSED;
        }
        deleted += thinning.deleted;
    }
    AUTO_FREE char *files = print_count (deleted, "old file");
    if (result == COMMAND_DONE || deleted > 0)
        fprintf (stderr, "merged and deleted %s\n", files);
    return result;
}

/*  Thinning uses the earlier of two clocks, so that one fast clock cannot delete the history. */
static uint64_t s_earlier_clock_ms (const follow_export_t *self)
{
    return MIN_OF (timestamp_now_ms (), s_clock_min_ms (&self->clock));
}

/*  Returns an upper bound for the size of a full copy. */
static uint64_t s_copy_bytes (const follow_export_t *self)
{
    const key_table_t *keys = &self->follower.tracker.table;
    uint64_t small = keys->count - MIN_OF (keys->count, self->writer.large_keys);
    return keys->used * sizeof *keys->words + small * BACKUP_WRITER_OUTLINED_MIN_BYTES +
           self->writer.large_bytes;
}

/* ---- reports ---- */

static void s_print_metric (const follow_export_t *self, FILE *file, const char *name,
                            const char *help, uint64_t time_ms)
{
    fprintf (file, "# HELP %s %s\n# TYPE %s gauge\n%s", name, help, name, name);
    if (options_given (self->options, "--label"))
        fprintf (file, "{backup=\"%s\"}", options_text (self->options, "--label"));
    fprintf (file, " %" PRIu64 ".%03" PRIu64 "\n", time_ms / 1000, time_ms % 1000);
}

/*  Returns false if the file cannot be written. */
static bool s_write_metrics (follow_export_t *self)
{
    const char *path = options_text (self->options, "--metrics");
    char why[LIMIT_SENTENCE_BYTES];
    atomic_file_t output;
    if (!path)
        return true;
    int rc = atomic_file_open (&output, path, ATOMIC_FILE_PUBLIC, why);
    if (rc == 0) {
        s_print_metric (self, output.file, METRIC,
                        "The backup has all writes before this time. If a file is corrupt, this is "
                        "the latest restore point (backups.md#corruption-in-the-backup).",
                        self->complete_ms);
        if (self->damage_ms > 0)
            s_print_metric (self, output.file, DAMAGE_METRIC,
                            "When the backup last found a corrupt or missing file.",
                            self->damage_ms);
        rc = atomic_file_commit (&output, "", false, why);
    }
    self->metrics_lack_room = rc != 0 && (errno == ENOSPC || errno == EDQUOT);
    if (rc != 0 && !self->metrics_fail)
        command_say ("%s", why);
    self->metrics_fail = rc != 0;
    return rc == 0;
}

/*  Reads the cluster's time for the first round, and returns false if no node tells it. */
static bool s_ask_time (follow_export_t *self)
{
    cw_client_t *client = self->follower.members.client;
    bool known = s_set_clock (&self->clock, client);
    if (!known)
        command_say ("the cluster's time cannot be read: %s", cw_error (client));
    return known;
}

/*  Reads what a round needs beside the keys: the time, and the users. */
static void s_ask_cluster (follow_export_t *self)
{
    cw_client_t *client = member_poll_client (&self->follower.members);
    if (client && s_set_clock (&self->clock, client) && self->options->certificate)
        backup_users_save (&self->users, client, &self->writer.pin, self->writer.cluster_id,
                           s_clock_min_ms (&self->clock));
}

/*  Updates the metric's time. It is 0 while the clock is behind the folder's dates, so that the
 *  alert fires: new rounds cannot be restored by their time then. */
static void s_note_time (follow_export_t *self)
{
    const backup_rounds_t *round = &self->writer.rounds;
    bool behind = s_clock_max_ms (&self->clock) + BEHIND_MS < round->ended;
    if (behind && !self->behind)
        command_say ("warning: the backup's last file is dated in the future, so new rounds can be "
                     "restored only with --at end; set the clock, or choose a new directory");
    self->behind = behind;
    if (round->whole || behind)
        self->complete_ms = behind ? 0 : round->began;
}

static void s_tell (follow_export_t *self)
{
    follower_t *follower = &self->follower;
    const backup_rounds_t *round = &self->writer.rounds;
    AUTO_FREE char *time = timestamp_print (round->ended);
    char *why = follower->members.why;
    if (round->whole && !self->told_whole)
        command_say ("%s can restore moments from %s on", self->writer.pin.name, time);
    else if (!round->whole && (self->told_whole || clock_now_ms () >= self->told_ms + TELL_MS)) {
        uint32_t compared = follower->pass == follower->tracker.pass ? follower->scan.done : 0;
        command_say ("the backup is incomplete at %s, with %u of %u partitions compared%s%s", time,
                     compared, follower->members.view.status.partitions, *why ? "; " : "", why);
        self->told_ms = clock_now_ms ();
    }
    if (round->whole) {
        prefix_list_warn (follower->tracker.unmatched);
        bytes_clear (&follower->tracker.unmatched);
    }
    self->told_whole = round->whole;
    *why = '\0';
}

/* ---- rounds ---- */

static int s_take_change (void *writer, bytes_t key, const whole_key_t *read)
{
    return backup_writer_add (writer, key, &read->object);
}

static bool s_round (follow_export_t *self)
{
    follower_t *follower = &self->follower;
    backup_writer_t *writer = &self->writer;
    uint64_t pause_ms = follower->began_us > 0 ? 2 * (uint64_t) follower->every_ms + LATE_MS : 0;
    if (backup_writer_begin_round (writer, s_clock_min_ms (&self->clock)) != 0 ||
        !follower_poll (follower) || !follower_read (follower))
        return false;
    s_ask_cluster (self);
    writer->rounds.damaged = follower->tracker.damaged;
    if (backup_writer_end_round (writer, tracker_is_whole (&follower->tracker), pause_ms,
                                 s_clock_max_ms (&self->clock)) != 0)
        return false;
    s_note_time (self);
    if (self->upkeep.broken)
        self->complete_ms = 0;
    if (atomic_exchange (&self->upkeep.damaged, false))
        self->damage_ms = timestamp_now_ms ();
    gateway_status_t *report = &cluster_monitor_lock (self->monitor)->report;
    GIVE (gateway_status, report, damaged, self->damage_ms);
    cluster_monitor_unlock (self->monitor, false);
    s_write_metrics (self);
    s_tell (self);
    backup_upkeep_step (&self->upkeep, writer, s_earlier_clock_ms (self), s_copy_bytes (self));
    return self->complete_ms > 0 || !self->upkeep.broken;
}

/*  Goes on with the cluster's history in the folder, or begins a new copy or history. */
static void s_load (follow_export_t *self, backup_folder_t *folder)
{
    backup_writer_t *writer = &self->writer;
    tracker_t *tracker = &self->follower.tracker;
    backup_history_select_own (folder, writer->cluster_id);
    tracker->excluded = tracker->unmatched = bytes_lend (writer->excluded);
    if (backup_writer_resume (writer, folder, &tracker->table) != 0) {
        command_say ("warning: %s; a new full copy begins, and earlier moments may need "
                     "--skip-damaged; check the disk",
                     folder_pin_reveal (&writer->pin, folder->why));
        self->damage_ms = timestamp_now_ms ();
    } else if (writer->full_copy_due)
        command_say ("--exclude has changed, so a new full copy begins");
    else if (folder->count == 0 && folder->histories > 0)
        command_say (
            "warning: %s has the backup of another cluster; that stays as it is, and a new "
            "history begins",
            writer->pin.name);
    const backup_file_t *whole = backup_folder_before (folder, s_clock_max_ms (&self->clock));
    self->complete_ms = whole ? whole->rounds.began : 0;
    self->told_whole = self->told_whole && !writer->full_copy_due;
}

/*  Reads the folder into the tracker. If the backup cannot go on, prints why and returns false. */
static bool s_resume (follow_export_t *self)
{
    AUTO (backup_folder_close) backup_folder_t folder = {.directory = -1};
    backup_writer_t *writer = &self->writer;
    memcpy (writer->cluster_id, self->follower.members.cluster_id, sizeof writer->cluster_id);
    if (backup_folder_open (&folder, writer->path) != 0) {
        command_say ("%s", folder_pin_reveal (&writer->pin, folder.why));
        return false;
    }
    if (folder.tip && folder.tip->rounds.undo) {
        command_say ("%s was written by --undo; choose a new directory", writer->pin.name);
        return false;
    }
    s_load (self, &folder);
    return true;
}

static bool s_make_room (follow_export_t *self)
{
    bool made = backup_upkeep_make_room (&self->upkeep, &self->writer, s_earlier_clock_ms (self));
    if (made)
        command_say ("warning: the disk was full, and old files were thinned early; make room, or "
                     "lower --keep");
    return made;
}

/*  Writes the metrics for the first time. On a full disk, thinning may make room for them. */
static bool s_begin_metrics (follow_export_t *self)
{
    return s_write_metrics (self) ||
           (self->metrics_lack_room && s_make_room (self) && s_write_metrics (self));
}

/*  After the rounds have ended, returns true if they can begin again from what the folder has. */
static bool s_recover (follow_export_t *self)
{
    backup_writer_t *writer = &self->writer;
    backup_upkeep_stop (&self->upkeep);
    backup_writer_discard (writer);
    if (*writer->why)
        command_say ("%s", writer->why);
    bool again = *writer->why ? writer->disk_full && s_make_room (self)
                              : self->upkeep.broken && !self->follower.stopped;
    if (!again || self->follower.status != CW_OK)
        return false;
    follower_restart (&self->follower);
    self->upkeep.broken = false;
    self->failed = !s_resume (self);
    return !self->failed;
}

/*  The backup has the name of its label, or else of its folder. */
static cluster_monitor_t *s_new_monitor (const options_t *options)
{
    const char *label = options_text (options, "--label");
    AUTO_FREE char *path = memory_string (label ? label : options_text (options, "--follow"));
    const char *name = basename (path);
    AUTO_FREE char *address = print_format ("backup://%s", label ? label : name);
    return cluster_monitor_new_unlisted (options, name, address);
}

/*  Saves one cluster. Sets `moved` if it has ended because the backup belongs to another now. */
static command_exit_t s_follow (const options_t *options, cluster_monitor_t *monitor, bool *moved)
{
    AUTO_FREE follow_export_t *self = memory_new (1, sizeof *self);
    follower_t *follower = &self->follower;
    const char *metrics = options_text (options, "--metrics");
    self->options = options;
    self->upkeep.keep_ms = s_keep_ms (options);
    self->upkeep.pin = &self->writer.pin;
    self->writer.excluded = prefix_list_read (options);
    self->writer.diffs = true;
    self->writer.path = options_text (options, "--follow");
    *follower = (follower_t){.every_ms = options_number (options, "--every") * 1000,
                             .changed = s_take_change,
                             .argument = &self->writer};
    self->monitor = monitor;
    bool begun = follower_open (follower, cluster_monitor_options (self->monitor)) &&
                 s_ask_time (self) && backup_writer_lock (&self->writer) == 0 && s_resume (self) &&
                 s_begin_metrics (self);
    if (begun) {
        follower->members.needs_all_keys = true;
        follower->stop = interrupt_open_for_server ();
        member_poll_name (&follower->members, options_text (options, "--label"), self->writer.path);
        follower->members.complete_ms = self->complete_ms;
        while ((s_round (self) && follower_tell (follower, self->complete_ms) &&
                follower_wait (follower)) ||
               s_recover (self))
            continue;
        close (follower->stop);
    } else if (metrics && access (metrics, F_OK) != 0)
        s_write_metrics (self); /* The alert must also fire for a backup that has never begun. */
    if (!begun && *self->writer.why)
        command_say ("%s", self->writer.why);
    *moved = follower->members.moved;
    command_exit_t result = *moved ? COMMAND_DONE : follower_report (follower);
    if (result == COMMAND_DONE && (!begun || self->failed || *self->writer.why))
        result = COMMAND_REFUSED;
    follower_close (follower);
    backup_users_clear (&self->users);
    backup_writer_clear (&self->writer);
    bytes_clear (&self->writer.excluded);
    return result;
}

command_exit_t follow_export_run (const options_t *options)
{
    service_log_start ();
    AUTO (cluster_monitor_destroy) cluster_monitor_t *monitor = s_new_monitor (options);
    command_exit_t result = COMMAND_DONE;
    for (bool moved = true; moved && result == COMMAND_DONE;)
        result = s_follow (options, monitor, &moved);
    return result;
}
