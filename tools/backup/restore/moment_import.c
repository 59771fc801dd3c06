/*  moment_import.c - see moment_import.h. */
#include "moment_import.h"

#include "tools/backup/folder/backup_chain.h"
#include "tools/backup/folder/backup_history.h"
#include "tools/backup/folder/backup_salvage.h"
#include "core/hash.h"
#include "core/hlc.h"
#include "messages/minmax.h"
#include "moment_restore.h"
#include "moment_text.h"
#include "tools/backup/shared/prefix_list.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"
#include "tools/common/timestamp.h"
#include "tools/backup/folder/users_file.h"

/* A write may be dated this far after its round without a warning. */
constexpr uint64_t AHEAD_MS = 2'000;

bool moment_import_is_asked (const options_t *options)
{
    return options_given (options, "--at") ||
           (options_given (options, "--verify") && !options_given (options, "--redis"));
}

static bool s_has_any (const options_t *options, const char *const *names)
{
    while (*names && !options_given (options, *names))
        names++;
    return *names != NULL;
}

static const char *s_check_output (const options_t *options)
{
    static const char *const changes[] = {"--undo",  "--dry-run", "--list",
                                          "--merge", "--revive",  NULL};
    const char *output = options_text (options, "--output");
    if (!output)
        return options_given (options, "--json-lines") || options_given (options, "--csv")
                   ? "with --at, --json-lines and --csv require --output"
                   : NULL;
    if (s_has_any (options, changes))
        return "--output changes no cluster, so it takes no --undo, --dry-run, --list, --merge or "
               "--revive";
    return options->json && !strcmp (output, "-")
               ? "--json requires a FILE; to export as JSON, use --json-lines"
               : NULL;
}

const char *moment_import_check (const options_t *options)
{
    static const char *const own[] = {"--undo", "--list", "--output", NULL};
    static const char *const foreign[] = {"--redis",    "--key",       "--key-prefix",
                                          "--value",    "--fields",    "--json-value",
                                          "--skip-bad", "--encoding",  "--expires-from",
                                          "--ttl-from", "--time-zone", "--keep-backslashes",
                                          "--dynamodb", NULL};
    static const char *const narrowing[] = {"--at",     "--prefix",     "--database", "--merge",
                                            "--revive", "--json-lines", "--csv",      NULL};
    const char *at = options_text (options, "--at");
    if (!at && (s_has_any (options, own) ||
                (options_given (options, "--dry-run") && !options_given (options, "--redis"))))
        return "--undo, --dry-run, --list and --output require --at";
    if (!at && options_given (options, "--skip-damaged"))
        return "--skip-damaged requires --at";
    if (!moment_import_is_asked (options))
        return options_given (options, "--history") ? "--history requires --at or --verify" : NULL;
    if (s_has_any (options, foreign))
        return "a continuous backup cannot be used with --redis, or with options that read text";
    if (options->count == 0)
        return "missing DIRECTORY";
    if (options_given (options, "--verify"))
        return options->count > 1 || s_has_any (options, narrowing)
                   ? "--verify checks the whole backup, so it takes no --at, --prefix, KEY or "
                     "other option of an import"
                   : NULL;
    const char *wrong = s_check_output (options);
    return wrong ? wrong : moment_text_parse (at, timestamp_now_ms (), &(timestamp_t){0});
}

static json_t *s_time (uint64_t time_ms)
{
    AUTO_FREE char *text = timestamp_print (time_ms);
    return json_string (text);
}

/*  Returns the cluster's time, or this machine's if there is no cluster. */
static uint64_t s_now_ms (const moment_import_t *self)
{
    return self->rollback.pipeline ? cluster_time_ms (&self->rollback.limits.time)
                                   : timestamp_now_ms ();
}

/* ---- the folder ---- */

/*  An undo folder ends with a whole file that is not its first (rollback.c). */
static bool s_check_undo (const backup_folder_t *folder)
{
    bool closed = folder->tip->rounds.whole && folder->tip->rounds.last > 1;
    if (!closed)
        command_say ("warning: the command that wrote %s was interrupted, or its last files are "
                     "missing",
                     folder->path);
    return closed;
}

static void s_tell_damaged (moment_import_t *self, const backup_file_t *file)
{
    if (!file || file->rounds.damaged == 0)
        return;
    AUTO_FREE char *keys = print_count (file->rounds.damaged, "key");
    command_say ("warning: no node could read %s, which the log of the backup process names; the "
                 "backup has an older state of each, or none",
                 keys);
    json_object_set_new (self->report, "damaged", json_integer ((json_int_t) file->rounds.damaged));
}

/*  Reads all files of the selected history, and lists the ranges of time that they can restore. */
static command_exit_t s_verify_history (moment_import_t *self)
{
    backup_folder_t *folder = &self->folder;
    size_t faults = backup_salvage_verify (folder);
    if (folder->tip && folder->tip->rounds.undo) {
        bool intact = faults == 0 && s_check_undo (folder);
        if (intact && !self->options->json)
            puts ("restorable with --at end");
        return intact ? COMMAND_DONE : COMMAND_REFUSED;
    }
    if (!json_object_get (self->report, "ranges"))
        json_object_set_new (self->report, "ranges", json_array ());
    for (const backup_file_t *file = NULL, *next; (file = backup_folder_next (folder, file));) {
        if (!file->rounds.whole)
            continue;
        json_t *from = s_time (file->rounds.ended);
        while ((next = backup_folder_next (folder, file)) && !next->rounds.gap)
            file = next;
        json_t *to = s_time (file->rounds.ended);
        if (!self->options->json)
            printf ("restorable from %s to %s\n", json_string_value (from), json_string_value (to));
        json_t *range = json_pack ("{s:o,s:o}", "from", from, "to", to);
        if (folder->histories > 1)
            json_object_set_new (range, "history", backup_history_id (folder));
        json_array_append_new (json_object_get (self->report, "ranges"), range);
    }
    s_tell_damaged (self, folder->tip);
    return faults > 0 ? COMMAND_REFUSED : COMMAND_DONE;
}

static command_exit_t s_verify (moment_import_t *self)
{
    backup_folder_t *folder = &self->folder;
    const char *named = options_text (self->options, "--history");
    command_exit_t result = users_file_verify (folder->path) > 0 ? COMMAND_REFUSED : COMMAND_DONE;
    if (named || folder->histories < 2)
        return backup_history_choose (folder, named, UINT64_MAX, self->report) &&
                       s_verify_history (self) == COMMAND_DONE
                   ? result
                   : COMMAND_REFUSED;
    for (size_t i = 0; backup_folder_select (folder, i); i++) {
        if (!self->options->json)
            backup_history_print (folder, stdout);
        result = s_verify_history (self) == COMMAND_DONE ? result : COMMAND_REFUSED;
    }
    return result;
}

/*  Says why the moment cannot be restored, and which ones can. */
static command_exit_t s_refuse (const moment_import_t *self)
{
    const backup_file_t *before = backup_folder_before (&self->folder, self->time_ms);
    const backup_file_t *after = before;
    while ((after = backup_folder_next (&self->folder, after)) && !after->rounds.whole)
        continue;
    AUTO_FREE char *earlier = before ? timestamp_print (before->rounds.ended) : NULL;
    AUTO_FREE char *later = after ? timestamp_print (after->rounds.ended) : NULL;
    const char *why = self->folder.why;
    if (earlier && later)
        command_say ("%s; nothing was changed. The nearest moments are %s and %s", why, earlier,
                     later);
    else if (earlier || later)
        command_say ("%s; nothing was changed. The nearest moment is %s", why,
                     earlier ? earlier : later);
    else
        command_say ("%s; nothing was changed. No moment can be restored", why);
    backup_salvage_advise (&self->folder);
    return COMMAND_REFUSED;
}

static int s_note_record (void *argument, bytes_t key, bytes_t state, const object_t *object)
{
    moment_import_t *self = argument;
    if (!key_selection_take (&self->selection, key))
        return 0;
    key_row_t *row = key_table_add (&self->keys, key);
    row->digest = state.size > 0 ? hash_bytes (state) : 0;
    row->flagged = state.size > 0 || (!self->lists && !self->folder.salvages);
    self->newest_hlc = MAX_OF (self->newest_hlc, object_hlc (object));
    uint64_t now_ms = s_now_ms (self);
    if (self->moment->rounds.ended < now_ms)
        row->contents =
            contents_count (object, self->moment->rounds.ended) - contents_count (object, now_ms);
    return 0;
}

/*  Reads the selected keys of the moment. If a merged file turns out to be damaged, its sources may
 *  still be there. Returns -1 if no chain leads to the moment. */
static int s_load (moment_import_t *self)
{
    while (backup_chain_replay (&self->folder, self->moment, &self->keys, s_note_record, self) !=
           0) {
        self->moment = backup_folder_round (&self->folder, self->moment);
        if (!self->moment)
            return -1;
        command_say ("warning: %s; other files have the same rounds", self->folder.why);
        key_table_clear (&self->keys);
    }
    backup_salvage_tell_partial (&self->folder, self->report);
    return 0;
}

/*  Nothing shows that a folder's newest files are missing, so the user has to judge the age. */
static void s_tell_moment (const moment_import_t *self, const char *ended, const char *began,
                           uint64_t began_ms)
{
    uint64_t now_ms = s_now_ms (self);
    AUTO_FREE char *age = print_duration (now_ms > began_ms ? (now_ms - began_ms) / 1000 : 0);
    if (self->folder.tip->rounds.ended > now_ms + BACKUP_FOLDER_SKEW_MS) {
        fprintf (stderr, "the moment is %s, with all writes before %s\n", ended, began);
        command_say ("warning: the backup's last file is dated in the future, so its moments may "
                     "be older than they say; check the clocks");
    } else
        fprintf (stderr, "the moment is %s, with all writes before %s (%s ago)\n", ended, began,
                 age);
    if (self->time_ms == UINT64_MAX)
        fprintf (stderr,
                 "%s ends there; if you expected a later moment, its backup process has stopped "
                 "or its newest files are missing\n",
                 self->folder.path);
    /* Backups of 0.6.0 date the rounds by the follower's own clock. */
    if (self->newest_hlc > hlc_at (self->moment->rounds.ended + AHEAD_MS, 0))
        command_say ("warning: the moment has writes with later times than its own, so the clock "
                     "of the backup process or of a node was wrong; check the result");
    if (!self->moment->rounds.whole)
        command_say ("warning: the backup ends in a gap, so it has only some writes after %s",
                     began);
}

/*  Returns the time before which the moment has all writes, or 0. */
static uint64_t s_complete_ms (const moment_import_t *self)
{
    const backup_file_t *whole = backup_folder_before (&self->folder, self->moment->rounds.ended);
    return whole ? whole->rounds.began : 0;
}

static void s_name_moment (moment_import_t *self)
{
    const backup_rounds_t *round = &self->moment->rounds;
    uint64_t began_ms = s_complete_ms (self);
    AUTO_FREE char *ended = timestamp_print (round->ended), *began = timestamp_print (began_ms);
    json_object_set_new (self->report, "moment", json_string (ended));
    json_object_set_new (self->report, "complete", json_string (began));
    json_object_set_new (self->report, "history", backup_history_id (&self->folder));
    if (self->folder.salvages)
        fprintf (stderr, "the moment is %s, but for what is missing\n", ended);
    else if (round->undo)
        s_check_undo (&self->folder);
    else
        s_tell_moment (self, ended, began, began_ms);
    s_tell_damaged (self, self->moment);
    if (self->moment->tail.excluded.size > 0) {
        AUTO_FREE char *prefixes = prefix_list_print (self->moment->tail.excluded);
        command_say ("the backup leaves out keys that begin with %s; they stay as they are",
                     prefixes);
    }
}

/* ---- the command ---- */

/*  Only --merge promises to skip deleted keys. */
static command_exit_t s_check_age (const moment_import_t *self, cw_client_t *client)
{
    if (!options_given (self->options, "--merge") || options_given (self->options, "--allow-old"))
        return COMMAND_DONE;
    uint64_t complete_ms = s_complete_ms (self);
    return import_limits_check_age (&self->rollback.limits, client, self->folder.path,
                                    complete_ms > 0 ? complete_ms : self->moment->rounds.ended);
}

static command_exit_t s_restore (moment_import_t *self, cw_client_t *client)
{
    command_exit_t result = s_check_age (self, client);
    if (result == COMMAND_DONE)
        result = moment_restore_compare (self, client);
    if (result != COMMAND_DONE)
        return result;
    s_name_moment (self);
    return moment_restore_run (self, client);
}

static command_exit_t s_export (moment_import_t *self)
{
    uint64_t keys = 0;
    s_name_moment (self);
    command_exit_t result = moment_export_open (
        &self->export, self->options, self->folder.cluster_id, self->moment->rounds.ended);
    if (result == COMMAND_DONE)
        result = moment_restore_read (self);
    if (result == COMMAND_DONE)
        result = moment_export_finish (&self->export, &keys);
    moment_export_close (&self->export);
    json_object_set_new (self->report, "exported", json_integer ((json_int_t) keys));
    return result;
}

/*  Sets `time_ms`, and echoes a time that the user may have meant otherwise. */
static command_exit_t s_read_time (moment_import_t *self)
{
    timestamp_t typed;
    const char *wrong =
        moment_text_parse (options_text (self->options, "--at"), s_now_ms (self), &typed);
    if (wrong) {
        command_say ("%s", wrong);
        return COMMAND_USAGE;
    }
    self->time_ms = typed.time_ms;
    if (typed.implied) {
        AUTO_FREE char *local = moment_text_print_local (typed.time_ms),
                       *utc = timestamp_print (typed.time_ms);
        fprintf (stderr, "--at means %s, which is %s\n", local, utc);
    }
    return COMMAND_DONE;
}

/*  Chooses the moment, and reads its selected keys. */
static command_exit_t s_find_moment (moment_import_t *self)
{
    if (!backup_history_choose (&self->folder, options_text (self->options, "--history"),
                                self->time_ms, self->report))
        return COMMAND_REFUSED;
    if (self->folder.tip && self->folder.tip->rounds.undo && self->time_ms != UINT64_MAX) {
        command_say ("%s was written by --undo, so it has only one restore point; use --at end",
                     self->folder.path);
        return COMMAND_REFUSED;
    }
    self->moment = options_given (self->options, "--skip-damaged")
                       ? backup_salvage_find (&self->folder, self->time_ms, self->report)
                       : backup_folder_find (&self->folder, self->time_ms);
    if (!self->moment)
        return s_refuse (self);
    self->lists = self->options->count == 1 && !self->moment->rounds.undo;
    return s_load (self) == 0 ? COMMAND_DONE : s_refuse (self);
}

/*  A key that the moment lacks may be in another moment, or in a damaged part of the backup. */
static command_exit_t s_check_selection (const moment_import_t *self)
{
    AUTO_FREE char *name = print_format (
        self->folder.salvages ? "the intact part of this moment of %s" : "this moment of %s",
        self->folder.path);
    return key_selection_check (&self->selection, name) ? COMMAND_DONE : COMMAND_ABSENT;
}

static command_exit_t s_import (moment_import_t *self, cw_client_t *client)
{
    const options_t *options = self->options;
    bool exports = options_given (options, "--output");
    self->selection = key_selection_new (options, options_text (options, "--prefix"));
    command_exit_t result = exports ? COMMAND_DONE : command_reach_cluster (client);
    if (!exports && result == COMMAND_DONE)
        result = moment_restore_open (self, client);
    if (result == COMMAND_DONE)
        result = s_read_time (self);
    if (result == COMMAND_DONE)
        result = s_find_moment (self);
    if (result == COMMAND_DONE)
        result = exports ? s_export (self) : s_restore (self, client);
    if (result == COMMAND_DONE)
        result = s_check_selection (self);
    rollback_close (&self->rollback);
    key_selection_clear (&self->selection);
    key_table_clear (&self->keys);
    return result;
}

command_exit_t moment_import_run (const options_t *options, cw_client_t *client)
{
    moment_import_t self = {.options = options, .report = json_object ()};
    command_exit_t result = COMMAND_REFUSED;
    if (backup_folder_open (&self.folder, options->arguments[0]) != 0)
        command_say ("%s", self.folder.why);
    else
        result = options_given (options, "--verify") ? s_verify (&self) : s_import (&self, client);
    backup_folder_close (&self.folder);
    json_object_set_new (self.report, "done", json_boolean (result == COMMAND_DONE));
    if (options->json)
        print_json_line (self.report, stdout, 2);
    else
        json_decref (self.report);
    return result;
}
