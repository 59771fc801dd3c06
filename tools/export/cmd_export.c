/*  cmd_export.c - `cartwheel export FILE`: exports every key with its siblings from a live cluster.
 *
 *  A few partitions at a time are listed page by page, and their keys are read with many gets in
 *  flight. Memory use stays small. Each key is exported as of its own read: the file is no
 *  snapshot.
 */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "tools/common/archive.h"
#include "tools/cli/command.h"
#include "tools/cli/pipeline.h"
#include "tools/cli/key.h"
#include "messages/memory.h"
#include "tools/common/progress_bar.h"
#include "tools/common/atomic_file.h"
#include "tools/common/print.h"
#include "core/ended_part.h"
#include "core/key_end.h"
#include "cluster_time.h"
#include "text_export.h"

#define CONNECTIONS 4u
#define DEPTH 32u          /* the first place of each connection lists, the others get */
#define KEYS_WAITING 4000u /* listing pauses while this many keys wait to be read */

/*  Lists one partition after another. */
typedef struct {
    bool listing; /* a page request is in flight */
    bool open;    /* the partition has more pages */
    uint32_t partition;
    bytes_t after;
} lister_t;

typedef struct {
    const options_t *options;
    pipeline_t *pipeline;
    cluster_time_t time;
    archive_t archive;
    text_export_t text; /* used instead of the archive if its file is set */
    progress_bar_t progress;
    const char *prefix; /* or NULL */
    bytes_t filter;     /* the part of it that the nodes apply; owned */
    uint32_t partitions;
    uint32_t begun; /* partitions that a lister has taken */
    lister_t listers[CONNECTIONS];
    size_t listing; /* listers with a request in flight */
    bytes_t *keys;  /* to be read; owned */
    size_t keys_count;
    bytes_t reading[CONNECTIONS * DEPTH]; /* the key of each place; owned */
    size_t idle[CONNECTIONS * DEPTH];     /* free places for gets */
    size_t idle_count;
    uint64_t values;
    uint64_t missing; /* keys that cannot be read */
    bool plain;       /* a node of an older release returns values without versions */
} export_t;

/* ---- requests ---- */

static bool s_is_text (const options_t *options)
{
    return options_given (options, "--json-lines") || options_given (options, "--csv");
}

static void s_list (export_t *self, size_t number)
{
    lister_t *lister = &self->listers[number];
    if (!lister->open) {
        lister->partition = self->begun++;
        lister->open = true;
    }
    request_t request = {0};
    GIVE (request, &request, op, bytes_text ("keys"));
    GIVE (request, &request, partition, lister->partition);
    if (lister->after.size)
        GIVE (request, &request, after, bytes_lend (lister->after));
    if (self->filter.size)
        GIVE (request, &request, prefix, bytes_lend (self->filter));
    pipeline_start (self->pipeline, number * DEPTH, &request);
    lister->listing = true;
    self->listing++;
}

static void s_get (export_t *self, size_t place, bool strict)
{
    request_t request = {0};
    GIVE (request, &request, op, bytes_text ("get"));
    GIVE (request, &request, key, bytes_lend (self->reading[place]));
    if (!self->plain)
        GIVE (request, &request, whole, true);
    if (self->options->r)
        GIVE (request, &request, r, self->options->r);
    if (strict)
        GIVE (request, &request, strict, true);
    pipeline_start (self->pipeline, place, &request);
}

/*  Starts all possible requests. Returns whether any is in flight. */
static bool s_start (export_t *self)
{
    for (size_t i = 0; i < CONNECTIONS && self->keys_count < KEYS_WAITING; i++)
        if (!self->listers[i].listing && (self->listers[i].open || self->begun < self->partitions))
            s_list (self, i);
    while (self->keys_count && self->idle_count) {
        size_t place = self->idle[--self->idle_count];
        self->reading[place] = self->keys[--self->keys_count];
        s_get (self, place, self->options->strict);
    }
    return self->listing || self->idle_count < CONNECTIONS * (DEPTH - 1);
}

/* ---- replies ---- */

static uint64_t s_written_keys (const export_t *self)
{
    return self->text.file ? self->text.keys : self->archive.keys;
}

static command_exit_t s_take_page (export_t *self, const completion_t *completion)
{
    lister_t *lister = &self->listers[completion->place / DEPTH];
    keys_reply_t listed;
    bytes_t next;
    if (key_read_page (completion->reply, &listed, &next) != 0)
        return command_fail_reply ("`keys` is not a list of keys");
    for (size_t i = 0; i < listed.keys.count; i++) {
        bytes_t key = listed.keys.items[i].bytes;
        if (self->prefix && !key_begins (key, self->prefix))
            continue;
        self->keys = memory_grow (self->keys, self->keys_count, sizeof *self->keys);
        self->keys[self->keys_count++] = bytes_copy (key.data, key.size);
    }
    bytes_clear (&lister->after);
    lister->after = bytes_copy (next.data, next.size);
    lister->open = next.size > 0;
    lister->listing = false;
    self->listing--;
    codec_clear (&keys_reply_schema, &listed);
    return COMMAND_DONE;
}

/*  Writes a key with its versions, or only its values if the node is older. Skips a key that has
 *  gone after the listing. Returns -1 for a write error, and -2 for a malformed state. */
static int s_write (export_t *self, bytes_t key, get_reply_t *got)
{
    object_t object;
    if (!HAS (get_reply, got, object)) {
        if (self->text.file)
            return text_export_add_values (&self->text, key, got->values);
        self->values += got->values.count;
        return got->values.count ? archive_add_values (&self->archive, key, got->values) : 0;
    }
    if (ended_part_join (got) != 0 || object_decode (got->object, &object) != 0)
        return -2;
    int rc = 0;
    uint64_t now_ms = cluster_time_ms (&self->time);
    object_t left;
    key_end_expire (&object, now_ms, &left);
    size_t live = key_end_is_over (&object, now_ms) ? 0 : object_live (&left);
    object_clear (&left);
    if (self->text.file)
        rc = text_export_add (&self->text, key, &object, now_ms);
    else if (live > 0)
        rc = archive_add (&self->archive, key, &object);
    self->values += live;
    object_clear (&object);
    return rc;
}

static command_exit_t s_take_values (export_t *self, const completion_t *completion)
{
    get_reply_t got;
    bytes_t *key = &self->reading[completion->place];
    if (codec_decode (&get_reply_schema, completion->reply, &got, NULL) != 0)
        return command_fail_reply ("it has no list of values");
    if (got.stale) { /* fallbacks may lack fields; a strict read waits for the owners, or fails */
        codec_clear (&get_reply_schema, &got);
        s_get (self, completion->place, true);
        return COMMAND_DONE;
    }
    int rc = s_write (self, bytes_lend (*key), &got);
    codec_clear (&get_reply_schema, &got);
    bytes_clear (key);
    self->idle[self->idle_count++] = completion->place;
    progress_bar_show (&self->progress, s_written_keys (self));
    if (rc == 0)
        return COMMAND_DONE;
    if (rc == -2)
        return command_fail_reply ("a key's state cannot be decoded");
    command_say ("the export cannot be written: %s", strerror (errno));
    return COMMAND_REFUSED;
}

/*  Whether the node refused the request because of a field, which is given with a colon. */
static bool s_refuses (const completion_t *completion, const char *field)
{
    return completion->status == STATUS_BAD_REQUEST &&
           bytes_begin (completion->message, bytes_text (field));
}

/*  Has the page listed again with all keys, for a node of 0.3.0. */
static void s_list_plain (export_t *self, size_t place)
{
    self->filter.size = 0; /* other requests still borrow its bytes */
    self->listers[place / DEPTH].listing = false;
    self->listing--;
}

/*  Reads the key again without versions, for a node of an older release. */
static void s_read_plain (export_t *self, size_t place)
{
    if (!self->plain && !self->text.file) {
        progress_bar_break (&self->progress);
        command_say ("a node runs an older release, so this export does not record which values "
                     "are newer; upgrade all nodes, and export again");
    }
    self->plain = true;
    self->keys = memory_grow (self->keys, self->keys_count, sizeof *self->keys);
    self->keys[self->keys_count++] = self->reading[place];
    self->reading[place] = bytes_view (NULL, 0);
    self->idle[self->idle_count++] = place;
}

/*  Skips a key that no node can read, so that the other keys are still exported. */
static void s_pass_over (export_t *self, size_t place)
{
    bytes_t *key = &self->reading[place];
    char *name = key_print (*key);
    progress_bar_break (&self->progress);
    command_say ("internal: %s is damaged, and was not exported", name);
    free (name);
    bytes_clear (key);
    self->idle[self->idle_count++] = place;
    self->missing++;
}

static command_exit_t s_export (export_t *self)
{
    command_exit_t result = COMMAND_DONE;
    completion_t completion;
    while (result == COMMAND_DONE && s_start (self)) {
        if (!pipeline_next (self->pipeline, &completion, clock_now_us () + 1000000))
            continue;
        if (completion.status == STATUS_INTERNAL && completion.place % DEPTH != 0)
            s_pass_over (self, completion.place);
        else if (s_refuses (&completion, "prefix:"))
            s_list_plain (self, completion.place);
        else if (s_refuses (&completion, "whole:"))
            s_read_plain (self, completion.place);
        else if (completion.status != STATUS_OK && completion.status != STATUS_NOT_FOUND) {
            char *why = memory_text (completion.message.data, completion.message.size);
            command_say ("%s: %s", status_name (completion.status), why);
            free (why);
            result = completion.status == STATUS_TIMEOUT ? COMMAND_LATE : COMMAND_REFUSED;
        } else if (completion.place % DEPTH == 0)
            result = s_take_page (self, &completion);
        else
            result = s_take_values (self, &completion);
    }
    return result;
}

/* ---- beginning and end ---- */

/*  Estimates the number of keys for the progress bar, from the node's keys in each of its slots. */
static size_t s_estimate (const export_t *self, cw_client_t *client)
{
    answer_t answer;
    size_t keys = 0;
    if (answer_ask (&answer, client, "status", NULL) == CW_OK) {
        for (size_t i = 0; i < answer.status.members.count; i++) {
            const member_status_t *fellow = &answer.status.members.items[i];
            if (bytes_equal (fellow->name, answer.status.node) && fellow->slots)
                keys = (size_t) (answer.status.keys * self->partitions / fellow->slots);
        }
    }
    answer_clear (&answer);
    return keys;
}

static command_exit_t s_ask_time (export_t *self, cw_client_t *client)
{
    command_exit_t result = cluster_time_ask (&self->time, client);
    if (result != COMMAND_DONE || !*self->time.fast)
        return result;
    command_say ("the clock of %s is ahead, so it would leave out keys that have not expired; set "
                 "that clock (NTP), or choose one other node with --node",
                 self->time.fast);
    return COMMAND_REFUSED;
}

static command_exit_t s_begin (export_t *self, cw_client_t *client, FILE *file)
{
    answer_t answer;
    command_exit_t result = command_ask (&answer, client, "ring", NULL);
    if (result == COMMAND_DONE) {
        self->partitions = answer.ring.partitions;
        int rc = s_is_text (self->options)
                     ? text_export_begin (&self->text, file, options_given (self->options, "--csv"),
                                          options_given (self->options, "--raw-cells"))
                     : archive_create (&self->archive, file, answer.ring.cluster,
                                       bytes_view (NULL, 0), cluster_time_ms (&self->time));
        if (rc != 0) {
            command_say ("the export cannot be written: %s", strerror (errno));
            result = COMMAND_REFUSED;
        }
    }
    answer_clear (&answer);
    if (result != COMMAND_DONE)
        return result;
    self->pipeline =
        pipeline_new (self->options, CONNECTIONS, DEPTH, 10 * (unsigned) self->options->timeout_ms);
    if (!self->pipeline)
        return COMMAND_REFUSED;
    for (size_t i = 0; i < CONNECTIONS * DEPTH; i++)
        if (i % DEPTH)
            self->idle[self->idle_count++] = i;
    progress_bar_begin (&self->progress, "exporting", self->prefix ? 0 : s_estimate (self, client));
    return COMMAND_DONE;
}

static void s_clear (export_t *self)
{
    pipeline_destroy (&self->pipeline);
    bytes_clear (&self->filter);
    archive_clear (&self->archive);
    for (size_t i = 0; i < self->keys_count; i++)
        bytes_clear (&self->keys[i]);
    free (self->keys);
    for (size_t i = 0; i < CONNECTIONS * DEPTH; i++)
        bytes_clear (&self->reading[i]);
    for (size_t i = 0; i < CONNECTIONS; i++)
        bytes_clear (&self->listers[i].after);
}

/*  `missing` receives the number of unreadable keys. The file has all other keys. */
static command_exit_t s_export_to (const options_t *options, cw_client_t *client, FILE *file,
                                   uint64_t *missing)
{
    export_t *self = memory_new (1, sizeof *self);
    self->options = options;
    self->prefix = options_text (options, "--prefix");
    if (self->prefix)
        self->filter = key_read_prefix (self->prefix);
    command_exit_t result = s_ask_time (self, client);
    if (result == COMMAND_DONE)
        result = s_begin (self, client, file);
    if (result == COMMAND_DONE) {
        result = s_export (self);
        progress_bar_break (&self->progress);
    }
    if (result == COMMAND_DONE &&
        (self->text.file ? fflush (file) : archive_finish (&self->archive)) != 0) {
        command_say ("the export cannot be written: %s", strerror (errno));
        result = COMMAND_REFUSED;
    }
    if (result == COMMAND_DONE) {
        char *keys = print_count (s_written_keys (self), "key");
        char *values = print_count (self->text.file ? self->text.values : self->values, "value");
        fprintf (stderr, "exported %s with %s\n", keys, values);
        free (keys);
        free (values);
        if (self->text.prolonged)
            command_say ("some counts end before their keys, which text cannot say; an export "
                         "without --json-lines or --csv keeps that");
    }
    *missing = self->missing;
    s_clear (self);
    free (self);
    return result;
}

/*  Reports that keys are missing, and which file has the others. */
static command_exit_t s_tell_missing (uint64_t missing, const char *path, bool beside)
{
    char *keys = print_count (missing, "key");
    if (beside)
        command_say ("%s could not be read: overwrite or delete each, then export again. The other "
                     "keys are in %s.part, which can be imported. %s is unchanged",
                     keys, path, path);
    else
        command_say ("%s could not be read: overwrite or delete each, then export again. All other "
                     "keys were exported",
                     keys);
    free (keys);
    return COMMAND_REFUSED;
}

/*  A failed or incomplete export leaves the previous file intact: it may have keys that are
 *  unreadable today. */
static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    const char *path = options->count ? options->arguments[0] : "-";
    char why[LIMIT_SENTENCE_BYTES];
    atomic_file_t output;
    uint64_t missing = 0;
    if (strcmp (path, "-") == 0 && isatty (STDOUT_FILENO) && !s_is_text (options)) {
        command_say (
            "refusing to write binary data to a terminal; name a file, or redirect the output");
        return COMMAND_USAGE;
    }
    if (atomic_file_open (&output, path, ATOMIC_FILE_SECRET, why) != 0) {
        command_say ("%s", why);
        return COMMAND_REFUSED;
    }
    const char *suffix = strrchr (path, '.');
    if (!s_is_text (options) && suffix &&
        (!strcmp (suffix, ".csv") || !strncmp (suffix, ".json", 5)))
        command_say ("%s will be binary; --json-lines or --csv writes text", path);
    bool beside = output.path != NULL;
    command_exit_t result = s_export_to (options, client, output.file, &missing);
    if (result == COMMAND_DONE &&
        atomic_file_commit (&output, missing ? ".part" : "", false, why) != 0) {
        command_say ("%s", why);
        result = COMMAND_REFUSED;
    }
    atomic_file_discard (&output);
    return result == COMMAND_DONE && missing ? s_tell_missing (missing, path, beside) : result;
}

static const char *s_check_usage (const options_t *options)
{
    if (options_given (options, "--json-lines") && options_given (options, "--csv"))
        return "--json-lines and --csv cannot be used together";
    if (options_given (options, "--raw-cells") && !options_given (options, "--csv"))
        return "--raw-cells requires --csv";
    if (options->json && (!options->count || !strcmp (options->arguments[0], "-")))
        return "--json requires a FILE; to export as JSON, use --json-lines";
    return options->count || s_is_text (options) ? NULL : "missing FILE";
}

static const option_t s_options[] = {
    {"--prefix", "PREFIX", .help = "write only keys that begin with PREFIX", .once = true},
    {"--json-lines", .help = "write one JSON object per key"},
    {"--csv", .help = "write a header, then one row per value"},
    {"--raw-cells",
     .help = "with --csv, do not put ' before cells that a spreadsheet would run as formulas"},
    {0},
};

const command_t command_export = {
    .name = "export",
    .synopsis = "FILE",
    .summary = "Write all keys and values to a file",
    .help = "FILE may be `-` for standard output, which is the default for --json-lines and "
            "--csv. Those two formats are for other programs, and omit the versions of values.\n\n"
            "The cluster keeps serving, so an export is not a snapshot: keys written meanwhile "
            "may be missing. FILE appears only when it is complete. Failed requests are retried "
            "for ten times --timeout. If keys are damaged on all replicas, they are reported, the "
            "rest goes to FILE.part, and the exit status is 3.",
    .example = "  cartwheel export - | gzip > monday.export.gz\n",
    .options = s_options,
    .words = COMMAND_FILES,
    .most = 1,
    .check = s_check_usage,
    .run = s_run,
};
