/*  follow_export.c - see follow_export.h. */
#include "follow_export.h"

#include <inttypes.h>
#include <pthread.h>
#include <stdlib.h>
#include <sys/param.h>
#include <unistd.h>

#include "backup_clock.h"
#include "backup_folder.h"
#include "backup_users.h"
#include "backup_writer.h"
#include "follower.h"
#include "messages/memory.h"
#include "thinning.h"
#include "tools/cli/interrupt.h"
#include "tools/common/print.h"
#include "tools/common/timestamp.h"
#include "tools/cli/quantity.h"

#define THINNING_MS 60000u /* between two runs of the thinning */
#define LATE_MS 10000u     /* A round that is overdue by this much follows a gap. */
#define BEHIND_MS 1000u    /* Two readings of the cluster's time may differ by this much. */
#define TELL_MS 60000u     /* between two lines about a backup that stays incomplete */
#define METRIC "cartwheel_backup_complete_seconds"

typedef struct {
    const options_t *options;
    follower_t follower;
    backup_writer_t writer;
    backup_clock_t clock;
    backup_users_t users;
    uint64_t complete_ms; /* when the last whole round began */
    bool behind;          /* The cluster's clock is behind the date of the last file. */
    bool told_whole;
    uint64_t told_ms;
    bool metrics_fail;
    uint64_t keep_ms, thinned_ms;
    uint64_t thinning_ms; /* the present time for the thinning thread, since 1970 */
    pthread_t thread;
    bool thinning;            /* The thread has yet to be joined. */
    atomic_bool stop, broken; /* The thread reads `stop`, and sets `broken`. */
} follow_export_t;

const char *follow_export_check (const options_t *options)
{
    const char *label = options_text (options, "--label");
    if (label && !options_given (options, "--metrics"))
        return "--label requires --metrics";
    for (; label && *label; label++)
        if (*label <= ' ' || *label > '~' || strchr ("\"\\", *label))
            return "--label needs ASCII characters without spaces, quotes or backslashes";
    if (!options_given (options, "--follow"))
        return options_given (options, "--every") || options_given (options, "--keep") ||
                       options_given (options, "--metrics")
                   ? "--every, --keep and --metrics require --follow"
                   : NULL;
    if (options->count > 0 || options_given (options, "--prefix") ||
        options_given (options, "--json-lines") || options_given (options, "--csv") ||
        options_given (options, "--raw-cells"))
        return "--follow cannot be used with FILE, --prefix or a text format";
    if (!strcmp (options_text (options, "--quorum"), "each"))
        return "--follow reads one region, so it cannot be used with --quorum each";
    return quantity_ttl (options_text (options, "--keep")) > 0 ? NULL
                                                               : "--keep needs " QUANTITY_TTL;
}

/* ---- thinning ---- */

static void *s_thin (void *argument)
{
    follow_export_t *self = argument;
    char why[LIMIT_SENTENCE_BYTES];
    int rc = thinning_run (self->writer.path, self->keep_ms, self->thinning_ms, &self->stop, why);
    if (rc != 0)
        command_say ("old files were not thinned: %s", why);
    self->broken = rc == THINNING_BROKEN;
    return NULL;
}

/*  Thinning uses the earlier of two clocks, so that one fast clock cannot delete the history. */
static uint64_t s_earlier_clock_ms (const follow_export_t *self)
{
    return MIN (timestamp_now_ms (), backup_clock_min_ms (&self->clock));
}

static void s_start_thinning (follow_export_t *self)
{
    if (clock_now_ms () < self->thinned_ms + MIN (THINNING_MS, self->keep_ms / 2) ||
        (self->thinning && pthread_tryjoin_np (self->thread, NULL) != 0))
        return;
    self->thinned_ms = clock_now_ms ();
    self->thinning_ms = s_earlier_clock_ms (self);
    self->thinning = pthread_create (&self->thread, NULL, s_thin, self) == 0;
}

/* ---- reports ---- */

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
        fputs ("# HELP " METRIC " The backup has all writes before this time.\n"
               "# TYPE " METRIC " gauge\n" METRIC,
               output.file);
        if (options_given (self->options, "--label"))
            fprintf (output.file, "{backup=\"%s\"}", options_text (self->options, "--label"));
        fprintf (output.file, " %" PRIu64 ".%03" PRIu64 "\n", self->complete_ms / 1000,
                 self->complete_ms % 1000);
        rc = atomic_file_commit (&output, "", false, why);
    }
    if (rc != 0 && !self->metrics_fail)
        command_say ("%s", why);
    self->metrics_fail = rc != 0;
    return rc == 0;
}

/*  Reads the cluster's time for the first round, and returns false if no node tells it. */
static bool s_ask_time (follow_export_t *self)
{
    cw_client_t *client = self->follower.members.client;
    bool known = backup_clock_set (&self->clock, client);
    if (!known)
        command_say ("the cluster's time cannot be read: %s", cw_error (client));
    return known;
}

/*  Reads what a round needs beside the keys: the time, and the users. */
static void s_ask_cluster (follow_export_t *self)
{
    cw_client_t *client = member_poll_client (&self->follower.members);
    if (client && backup_clock_set (&self->clock, client) && self->options->certificate)
        backup_users_save (&self->users, client, self->writer.path, self->writer.cluster_id,
                           backup_clock_min_ms (&self->clock));
}

/*  Updates the metric's time. It is 0 while the clock is behind the folder's dates, so that the
 *  alert fires: new rounds cannot be restored by their time then. */
static void s_note_time (follow_export_t *self)
{
    const backup_rounds_t *round = &self->writer.rounds;
    bool behind = backup_clock_max_ms (&self->clock) + BEHIND_MS < round->ended;
    if (behind && !self->behind)
        command_say ("warning: the backup's last file is dated in the future, so new rounds can be "
                     "restored only with --at end; set the clock, or choose a new folder");
    self->behind = behind;
    if (round->whole || behind)
        self->complete_ms = behind ? 0 : round->began;
}

static void s_tell (follow_export_t *self)
{
    follower_t *follower = &self->follower;
    const backup_rounds_t *round = &self->writer.rounds;
    char *time = timestamp_print (round->ended), *why = follower->members.why;
    if (round->whole && !self->told_whole)
        command_say ("%s can restore moments from %s on", self->writer.path, time);
    else if (!round->whole && (self->told_whole || clock_now_ms () >= self->told_ms + TELL_MS)) {
        uint32_t compared = follower->pass == follower->tracker.pass ? follower->scan.done : 0;
        command_say ("the backup is incomplete at %s, with %u of %u partitions compared%s%s", time,
                     compared, follower->members.view.status.partitions, *why ? "; " : "", why);
        self->told_ms = clock_now_ms ();
    }
    self->told_whole = round->whole;
    *why = '\0';
    free (time);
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
    if (backup_writer_begin_round (writer, backup_clock_min_ms (&self->clock)) != 0 ||
        !follower_poll (follower) || !follower_read (follower))
        return false;
    s_ask_cluster (self);
    writer->rounds.damaged = follower->tracker.damaged;
    if (backup_writer_end_round (writer, tracker_is_whole (&follower->tracker), pause_ms,
                                 backup_clock_max_ms (&self->clock)) != 0)
        return false;
    s_note_time (self);
    s_write_metrics (self);
    s_tell (self);
    s_start_thinning (self);
    return !self->broken;
}

/*  Reads the folder into the tracker. If the backup cannot go on, prints why and returns false. */
static bool s_resume (follow_export_t *self)
{
    backup_folder_t folder;
    backup_writer_t *writer = &self->writer;
    memcpy (writer->cluster_id, self->follower.members.cluster_id, sizeof writer->cluster_id);
    int rc = backup_folder_open (&folder, writer->path);
    bool foreign = folder.tip &&
                   (folder.tip->rounds.undo || strcmp (folder.cluster_id, writer->cluster_id) != 0);
    if (foreign)
        command_say ("%s is %s; choose a new folder", writer->path,
                     folder.tip->rounds.undo ? "an undo folder" : "the backup of another cluster");
    else if (rc != 0 || backup_folder_load (&folder, &self->follower.tracker.table) != 0) {
        command_say ("%s", folder.why);
        self->broken = true;
    } else if (folder.tip) {
        const backup_file_t *whole =
            backup_folder_before (&folder, backup_clock_max_ms (&self->clock));
        self->complete_ms = whole ? whole->rounds.began : 0;
        writer->rounds = folder.tip->rounds;
    }
    backup_folder_close (&folder);
    return !foreign && !self->broken;
}

command_exit_t follow_export_run (const options_t *options)
{
    follow_export_t *self = memory_new (1, sizeof *self);
    follower_t *follower = &self->follower;
    const char *metrics = options_text (options, "--metrics");
    self->options = options;
    self->keep_ms = UINT64_C (1000) * quantity_ttl (options_text (options, "--keep"));
    self->writer.path = options_text (options, "--follow");
    *follower = (follower_t){.every_ms = options_number (options, "--every") * 1000,
                             .changed = s_take_change,
                             .argument = &self->writer};
    bool begun = follower_open (follower, options) && s_ask_time (self) &&
                 backup_writer_lock (&self->writer) == 0 && s_resume (self) &&
                 s_write_metrics (self);
    if (begun) {
        follower->members.needs_all_keys = true;
        follower->stop = interrupt_open_for_server ();
        member_poll_name (&follower->members, options_text (options, "--label"), self->writer.path);
        follower->members.complete_ms = self->complete_ms;
        while (s_round (self) && follower_tell (follower, self->complete_ms) &&
               follower_wait (follower))
            continue;
        close (follower->stop);
    } else if (metrics && access (metrics, F_OK) != 0)
        s_write_metrics (self); /* The alert must also fire for a backup that has never begun. */
    self->stop = true;
    if (self->thinning)
        pthread_join (self->thread, NULL);
    if (*self->writer.why)
        command_say ("%s", self->writer.why);
    if (begun && *self->writer.why) { /* On a full disk, thinning may make room for a restart. */
        self->thinning_ms = s_earlier_clock_ms (self);
        s_thin (self);
    }
    if (self->broken)
        command_say ("this backup cannot go on; put the file back from a copy, or choose a new "
                     "folder");
    command_exit_t result = follower_report (follower);
    if (result == COMMAND_DONE && (!begun || self->broken || *self->writer.why))
        result = COMMAND_REFUSED;
    follower_close (follower);
    backup_users_clear (&self->users);
    backup_writer_clear (&self->writer);
    free (self);
    return result;
}
