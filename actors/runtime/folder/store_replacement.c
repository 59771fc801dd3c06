/*  store_replacement.c - see store_replacement.h. */
#include "store_replacement.h"

#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "actors/gossip/join/identity.h"
#include "actors/replica/metadata_store.h"
#include "core/quorum_rule.h"
#include "actors/runtime/system/host.h"
#include "former_members.h"
#include "salvage_copy.h"
#include "actors/runtime/config/secure_folder.h"
#include "store/folder.h"
#include "store/bdb/io/overlay.h"
#include "store/bdb/log/log_files.h"
#include "store/salvage/salvage.h"
#include "actors/runtime/system/systemd.h"

/*  If a store is replaced this often, an operator must check the disk. */
#define ASIDES_MAX 4
#define ADVICE_EXPORT "save its intact keys with `cartwheeld --export`, or restore it from a backup"

/*  The new store is in a subfolder, whose name shows the next step after a crash. */
#define STAGE_WRITING "salvage-writing" /* it is incomplete */
#define STAGE_WRITTEN "salvage-written" /* the old files have to go aside */
#define STAGE_MOVING "salvage-moving"   /* its files have to move up */

typedef struct {
    const config_t *config;
    const log_t *log;
    salvage_report_t report;
    char found[LIMIT_SENTENCE_BYTES / 2]; /* the report in words */
    bool listed;                          /* the list of members is complete and current */
    bool others;                          /* the cluster has other members, or may have */
    bool shared;                          /* they have copies of this node's keys */
    salvage_copy_t copy;
} salvage_work_t;

__attribute__ ((format (printf, 2, 3))) static int s_refuse (char *why, const char *format, ...)
{
    char text[LIMIT_SENTENCE_BYTES]; /* an argument may be `why` */
    va_list arguments;
    va_start (arguments, format);
    vsnprintf (text, sizeof text, format, arguments);
    va_end (arguments);
    memcpy (why, text, sizeof text);
    return -1;
}

/* ---- moving files ---- */

static int s_check_asides (const config_t *config, char *why)
{
    if (folder_usage (config->data).asides < ASIDES_MAX)
        return 0;
    return s_refuse (why,
                     "the store was already replaced %d times, and failed again: %.600s; check the "
                     "disk, then move the quarantined directories " FOLDER_ASIDE
                     "* out of %.200s and start again",
                     ASIDES_MAX, why, config->data);
}

static int s_cannot_move (const config_t *config, char *why)
{
    return s_refuse (why, "cannot move the files in %.512s: %s; correct that, and start again",
                     config->data, folder_strerror (config->data, errno));
}

static int s_move_aside (const config_t *config, const log_t *log)
{
    char name[64], text[LIMIT_SENTENCE_BYTES];
    if (folder_aside (config->data, name, sizeof name) != 0)
        return -1;
    snprintf (text, sizeof text,
              "the old data was moved to %.512s/%s; it may have the only copy of some writes, so "
              "keep it until you have checked that the cluster has its keys",
              config->data, name);
    log_write (log, "main", LEVEL_ERROR, text);
    return 0;
}

static const char *s_stage (const config_t *config, const char *name, char path[PATH_MAX])
{
    snprintf (path, PATH_MAX, "%s/%s", config->data, name);
    return path;
}

static int s_advance (const config_t *config, const char *from, const char *to)
{
    char old_path[PATH_MAX], new_path[PATH_MAX];
    return rename (s_stage (config, from, old_path), s_stage (config, to, new_path)) == 0
               ? folder_sync (config->data)
               : -1;
}

int store_replacement_resume (const config_t *config, const log_t *log, char *why)
{
    char path[PATH_MAX];
    folder_delete (s_stage (config, STAGE_WRITING, path));
    overlay_remove_stale (config->data, 0);
    if (access (s_stage (config, STAGE_WRITTEN, path), F_OK) == 0 &&
        (s_move_aside (config, log) != 0 || s_advance (config, STAGE_WRITTEN, STAGE_MOVING) != 0))
        return s_cannot_move (config, why);
    if (access (s_stage (config, STAGE_MOVING, path), F_OK) == 0 &&
        folder_move_up (config->data, STAGE_MOVING) != 0)
        return s_cannot_move (config, why);
    return 0;
}

/* ---- a salvaged store ---- */

/*  Returns true if no row of a member or a user can be lost. */
static bool s_has_all_members (const salvage_report_t *report)
{
    return report->gaps[STORE_MEMBERS] == 0 && !report->log_lost;
}

/*  Decides what to copy. Returns -1 if a row passes its page's checksum, and cannot be decoded.
 *  So it does for a newer format, whose records would all be copied as damaged. */
static int s_plan (salvage_work_t *self, char *why)
{
    const salvage_report_t *report = &self->report;
    const settings_t *settings = &self->config->settings;
    load_rows_reply_t rows = {.mark = 0};
    int rc = metadata_store_load (self->copy.from, &rows);
    self->listed = s_has_all_members (report);
    for (size_t i = 0; i < settings->seeds_count && !self->listed; i++)
        self->others = self->others || strcmp (settings->seeds[i], settings->gossip) != 0;
    for (size_t i = 0; i < rows.members.count; i++)
        self->others = self->others || (rows.members.items[i].node != rows.identity.node &&
                                        rows.members.items[i].state <= MEMBER_LEAVING);
    ring_t *ring = ring_new (&(snapshot_t){.identity = rows.identity, .slots = rows.slots});
    self->shared = self->others && quorum_rule_min (ring, settings).n > 1;
    ring_destroy (&ring);
    bool readable = identity_is_readable (&rows.identity, why);
    codec_clear (&load_rows_reply_schema, &rows);
    bool outdated = self->shared && report->log_lost;
    self->copy.rows = !salvage_lost_rows (report) && !outdated;
    self->copy.users = self->listed; /* A gap might be the removal of one. */
    self->copy.records =
        !outdated || host_wall_ms () / 1000 < report->checkpoint_s + settings->grace_s;
    if (!readable)
        return -1;
    if (rc == STORE_OK || !self->copy.rows)
        return 0;
    return s_refuse (why,
                     "the directory `%.300s` is damaged, or of another version: its cluster "
                     "metadata cannot be read; " ADVICE_EXPORT,
                     self->config->data);
}

static int s_check_plan (salvage_work_t *self, bool accept_loss, char *why)
{
    const char *folder = self->config->data;
    if (s_plan (self, why) != 0)
        return -1;
    if (!self->shared && !accept_loss &&
        (salvage_lost_keys (&self->report) || salvage_lost_rows (&self->report)))
        return s_refuse (
            why,
            "the directory `%.200s` is damaged, and this node knows of no other copy: %.400s; to "
            "continue with the intact keys, run `cartwheeld --salvage` with this node's "
            "configuration and start again, or move the directory aside and restore a backup%s",
            folder, self->found,
            self->others || self->listed
                ? ""
                : "; if the cluster has other nodes, name one in cluster/seeds first");
    uint64_t free_bytes = folder_free_bytes (folder);
    uint64_t needed =
        salvage_copy_bytes (&self->copy, self->report.bytes) + LIMIT_DISK_RESERVE_BYTES;
    if (free_bytes < needed)
        return s_refuse (
            why,
            "the directory `%.200s` is damaged: %.400s; a salvage needs %" PRIu64
            " MB free, and the disk has %" PRIu64
            " MB: make room, or move the directory to another disk%s; there " ADVICE_EXPORT,
            folder, self->found, needed >> 20, free_bytes >> 20,
            self->shared ? " and start with an empty one" : "");
    return 0;
}

static int s_write_store (salvage_work_t *self, char *why)
{
    const config_t *config = self->config;
    char path[PATH_MAX];
    int result = mkdir (s_stage (config, STAGE_WRITING, path), FOLDER_MODE) == 0
                     ? salvage_copy (&self->copy, path, why)
                     : s_refuse (why, "%s", folder_strerror (config->data, errno));
    if (result == 0)
        return 0;
    folder_delete (path);
    return s_refuse (why, "the directory `%.200s` is %s, and its salvage failed: %.600s; %s",
                     config->data, self->copy.cutoff_ms > 0 ? "an older copy" : "damaged", why,
                     ADVICE_EXPORT);
}

static void s_describe (salvage_work_t *self)
{
    buffer_t text;
    buffer_init (&text, SIZE_MAX);
    salvage_describe (&self->report, &text);
    if (text.size == 0)
        buffer_print (&text, "the names of all keys are known");
    snprintf (self->found, sizeof self->found, "%.*s", (int) text.size, (const char *) text.data);
    buffer_clear (&text);
}

/*  A folder of 0.6.0 says only in its store that it is secure. */
static void s_rescue_security (const salvage_work_t *self)
{
    user_row_list_t rows;
    int rc = metadata_store_users (self->copy.from, &rows); /* An error leaves the first rows. */
    secure_folder_keep (self->config, &rows, rc != STORE_OK || !s_has_all_members (&self->report),
                        self->log);
    user_rows_shift (&rows, rows.count);
}

/*  Reads the old store, and writes the new one beside it. */
static int s_salvage (salvage_work_t *self, bool accept_loss, char *why)
{
    const config_t *config = self->config;
    overlay_t overlay;
    systemd_set_patient (true);
    if (overlay_open_inside (&overlay, config->data, why) == 0)
        self->copy.from = salvage_open (overlay.shadow, config->settings.partitions,
                                        config->cache_bytes, &self->report, why);
    s_describe (self);
    int result = 0;
    if (!self->copy.from)
        result = s_refuse (why, "the directory `%.200s` is damaged: %.600s; %s", config->data, why,
                           ADVICE_EXPORT);
    else if (self->copy.cutoff_ms == 0)
        result = s_check_plan (self, accept_loss, why);
    if (result == 0) {
        s_rescue_security (self);
        result = s_write_store (self, why);
    }
    char fate[LIMIT_SENTENCE_BYTES]; /* After a mount, overlay_read has missed pages. */
    if (result == 0 && folder_pin_check (&config->pin, fate) != FOLDER_IN_PLACE)
        result = s_refuse (why, "the directory `%.300s` %.400s, so its salvage was given up",
                           config->data, fate);
    if (result == 0 && self->others &&
        former_members_write (config->data, self->copy.from, &config->settings,
                              self->copy.cutoff_ms > 0) != 0)
        result = s_cannot_move (config, why);
    store_destroy (&self->copy.from);
    overlay_close (&overlay);
    systemd_set_patient (false);
    return result;
}

static void s_tell_result (const salvage_work_t *self)
{
    const salvage_copy_t *copy = &self->copy;
    char text[LIMIT_SENTENCE_BYTES];
    const char *rest = "";
    if (self->shared)
        rest = copy->records ? "; it fetches the lost keys from the other nodes; import a backup "
                               "for keys that all their owners have lost"
                             : "; its data may be older than delete/grace, so it fetches "
                               "everything from the other nodes";
    else if (copy->damaged > 0)
        rest = "; a get of a damaged key fails until the key is written again, and `cartwheel "
               "export` names these keys";
    snprintf (text, sizeof text,
              "the store is salvaged (%s): this node restarts with %" PRIu64
              " whole records and %" PRIu64 " damaged%s",
              self->found, copy->whole, copy->damaged, rest);
    log_write (self->log, "main", LEVEL_ERROR, text);
}

int store_replacement_salvage (const config_t *config, const log_t *log, bool accept_loss,
                               char *why)
{
    salvage_work_t self = {.config = config, .log = log, .copy = {.config = config, .log = log}};
    char text[LIMIT_SENTENCE_BYTES];
    if (s_check_asides (config, why) != 0)
        return -1;
    snprintf (text, sizeof text,
              "salvaging the store in %.200s; this node serves afterwards: %.700s", config->data,
              why);
    log_write (log, "main", LEVEL_ERROR, text);
    if (s_salvage (&self, accept_loss, why) != 0)
        return -1;
    if (s_advance (config, STAGE_WRITING, STAGE_WRITTEN) != 0)
        return s_cannot_move (config, why);
    s_tell_result (&self);
    return store_replacement_resume (config, log, why);
}

/* ---- an outdated store ---- */

/*  Logs advice if the disk has no room for a second copy of the data that was moved aside. */
static void s_check_aside_space (const config_t *config, const log_t *log)
{
    uint64_t free_bytes = folder_free_bytes (config->data);
    /* The old log may have just begun a file, and no checkpoint removes the file in use. */
    uint64_t bytes = folder_usage (config->data).aside_bytes + LOG_FILES_BYTES;
    uint64_t kept = LIMIT_DISK_RESERVE_BYTES + LIMIT_DISK_COPIES_BYTES; /* Copies stop there. */
    char text[LIMIT_SENTENCE_BYTES];
    if (free_bytes > bytes + kept)
        return;
    snprintf (text, sizeof text,
              "the disk has %llu MB free, and may need %llu MB to fetch all data again: move the "
              "quarantined directories " FOLDER_ASIDE
              "* in %.200s to another disk%s, or this node will have to stop halfway",
              (unsigned long long) (free_bytes >> 20), (unsigned long long) ((bytes + kept) >> 20),
              config->data, free_bytes > kept ? "" : ", and make further room");
    log_write (log, "main", LEVEL_ERROR, text);
}

int store_replacement_outdated (const config_t *config, const log_t *log, uint64_t cutoff_ms,
                                char *why)
{
    salvage_work_t self = {
        .config = config,
        .log = log,
        .others = true,
        .copy = {.config = config, .log = log, .records = true, .cutoff_ms = cutoff_ms}};
    if (s_check_asides (config, why) != 0)
        return -1;
    log_write (log, "main", LEVEL_ERROR, why);
    if (cutoff_ms > 0 && s_salvage (&self, false, why) != 0)
        return -1;
    if (cutoff_ms > 0 ? s_advance (config, STAGE_WRITING, STAGE_WRITTEN) != 0
                      : former_members_write (config->data, NULL, &config->settings, true) != 0 ||
                            s_move_aside (config, log) != 0)
        return s_cannot_move (config, why);
    if (store_replacement_resume (config, log, why) != 0)
        return -1;
    s_check_aside_space (config, log);
    return 0;
}
