/*  redis_move.c - see redis_move.h. */
#include "redis_move.h"

#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <unistd.h>

#include "messages/memory.h"
#include "tools/backup/shared/redis_options.h"
#include "tools/cli/interrupt.h"
#include "tools/cli/key.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"
#include "tools/common/redis_layout.h"
#include "tools/common/secret_line.h"

constexpr uint64_t PAUSE_MS = 100;   /* after a whole round */
constexpr uint64_t RETRY_MS = 1'000; /* after a failed round */
constexpr uint64_t TELL_MS = 60'000; /* between two lines of progress, or about the same failure */
/* A round that takes longer shows its backlog, at this interval. */
constexpr uint64_t BEHIND_MS = 3'000;
/* A signal that follows the first one sooner is the same request. */
constexpr uint64_t ECHO_MS = 1'000;
#define LAST_TRIES 3u /* of the last round */
#define PATIENCE 10u  /* Each side may take this many times --timeout. */

const char *redis_move_check (const options_t *options)
{
    const char *url = options_text (options, "--redis"), *wrong = redis_options_check (options);
    if (wrong || !url)
        return wrong;
    if (options->count > 0)
        return "--redis takes no FILE or KEY; select keys with --prefix";
    if (options_given (options, "--user") && !options_given (options, "--password"))
        return "--user requires --password";
    return redis_link_parse (url, &(redis_link_options_t){0});
}

/* ---- failures ---- */

bool redis_move_fail (redis_move_t *self, bool fatal, char *why)
{
    if (self->why) {
        free (why);
        return false;
    }
    self->why = why;
    self->fatal = fatal;
    self->status = COMMAND_REFUSED;
    return false;
}

void redis_move_refuse_target (redis_move_t *self, const char *target, const redis_key_t *key)
{
    AUTO_FREE char *name = key_print (key->name);
    redis_move_fail (self, true,
                     print_format ("%s already has keys, such as \"%.100s\" in database %u; if the "
                                   "application does not write there, add --replace to overwrite "
                                   "or delete them",
                                   target, name, key->database));
}

static void s_take_signals (redis_move_t *self)
{
    while (self->signals >= 0 && interrupt_take (self->signals))
        if (self->signalled_ms == 0) {
            self->signalled_ms = clock_now_ms ();
            progress_bar_break (&self->progress);
            command_say ("copying the last changes; another signal stops without them");
        } else if (clock_now_ms () > self->signalled_ms + ECHO_MS) {
            redis_move_fail (self, true, memory_string ("interrupted by a second signal"));
            self->fatal = true; /* also after another failure */
        }
}

bool redis_move_check_link (redis_move_t *self, const redis_link_t *link)
{
    s_take_signals (self);
    if (redis_link_error (link))
        redis_move_fail (self, !redis_link_may_recover (link),
                         print_format ("Redis at %s %s", options_text (&self->options, "--redis"),
                                       redis_link_error (link)));
    return !self->why;
}

char *redis_move_describe (const redis_key_t *key, const char *why)
{
    AUTO_FREE char *name = key_print (key->name);
    return print_format ("database %u, key \"%.1024s\": %s", key->database, name, why);
}

bool redis_move_check_loader (redis_move_t *self)
{
    const redis_key_t *key = self->loader.failed;
    status_t status = self->loader.status;
    if (!key || self->why)
        return !self->why;
    redis_move_fail (self, status == STATUS_FORBIDDEN || status == STATUS_BAD_REQUEST,
                     redis_move_describe (key, key->refusal));
    if (status == STATUS_TIMEOUT || status == STATUS_UNKNOWN)
        self->status = COMMAND_LATE;
    return false;
}

command_exit_t redis_move_report (redis_move_t *self)
{
    if (!self->why)
        return COMMAND_DONE;
    command_say ("%s", self->why);
    return self->status;
}

/* ---- both sides ---- */

/*  The first line of the file. On failure, prints the error. */
static bool s_read_password (const char *path, char password[REDIS_MOVE_PASSWORD_BYTES])
{
    errno = 0;
    FILE *file = fopen (path, "re");
    bool read = file && secret_line_read (file, password, REDIS_MOVE_PASSWORD_BYTES);
    if (!read) /* without the path, which may be the password itself */
        command_say ("the file of --password cannot be read: %s",
                     errno ? strerror (errno) : "it is empty");
    if (file)
        fclose (file);
    return read;
}

bool redis_move_reconnect (redis_move_t *self)
{
    redis_source_destroy (&self->source);
    self->source = redis_source_new (&self->redis);
    return redis_move_check_link (self, redis_source_link (self->source));
}

bool redis_move_refresh (redis_move_t *self)
{
    redis_link_t *link = redis_source_link (self->source);
    redis_source_refresh (self->source);
    if (redis_source_info (self->source)->is_replica && !self->reads_replica)
        redis_link_fail (link, true,
                         memory_string ("has become a replica, as in a failover; if the "
                                        "application has not switched yet, give the address "
                                        "of its new master, and add --replace"));
    return redis_move_check_link (self, link);
}

static command_exit_t s_open_cluster (redis_move_t *self)
{
    AUTO (answer_clear) answer_t answer = {0};
    command_exit_t result = import_limits_ask (&self->loader.limits, self->client);
    if (result == COMMAND_DONE)
        result = command_ask (&answer, self->client, "status", NULL);
    if (result != COMMAND_DONE)
        return result;
    self->options.r = whole_key_read_quorum (&answer.status, self->options.r);
    self->loader.pipeline = pipeline_new (&self->options, REDIS_LOADER_CONNECTIONS,
                                          REDIS_LOADER_DEPTH, self->redis.link.timeout_ms);
    return self->loader.pipeline ? COMMAND_DONE : COMMAND_REFUSED;
}

command_exit_t redis_move_open (redis_move_t *self, const options_t *options, cw_client_t *client)
{
    const char *path = options_text (options, "--password");
    *self =
        (redis_move_t){.options = *options,
                       .client = client,
                       .redis = {.link = {.tls_name = options_text (options, "--tls-name"),
                                          .user = options_text (options, "--user"),
                                          .password = path ? self->password : NULL,
                                          .timeout_ms = PATIENCE * (unsigned) options->timeout_ms},
                                 .choice = redis_choice_read (options),
                                 .time = &self->loader.limits.time},
                       .pause_ms = PAUSE_MS,
                       .signals = -1};
    redis_link_parse (options_text (options, "--redis"), &self->redis.link);
    if (path && !s_read_password (path, self->password))
        return COMMAND_REFUSED;
    command_exit_t result = s_open_cluster (self);
    if (result != COMMAND_DONE)
        return result;
    self->redis.value_bytes = self->loader.limits.draft.value_bytes;
    signal (SIGPIPE, SIG_IGN); /* OpenSSL writes without MSG_NOSIGNAL */
    redis_move_reconnect (self);
    self->reads_replica = redis_source_info (self->source)->is_replica;
    return redis_move_report (self);
}

void redis_move_close (redis_move_t *self)
{
    redis_source_destroy (&self->source);
    pipeline_destroy (&self->loader.pipeline);
    move_table_clear (&self->table);
    redis_choice_clear (&self->redis.choice);
    free (self->why);
}

/* ---- progress ---- */

void redis_move_begin_progress (redis_move_t *self, const char *title)
{
    self->done = 0;
    progress_bar_begin (
        &self->progress, title,
        redis_choice_is_all (&self->redis.choice) ? redis_source_total (self->source) : 0);
}

void redis_move_show_progress (redis_move_t *self, size_t more)
{
    self->done += more;
    if (self->progress.total > 0 && self->done > self->progress.total)
        self->progress.total = self->done;
    if (self->progress.title)
        progress_bar_show (&self->progress, self->done);
}

void redis_move_end_progress (redis_move_t *self)
{
    if (self->progress.shown_us > self->progress.began_us)
        progress_bar_break (&self->progress);
    self->progress = (progress_bar_t){0};
}

void redis_move_show_backlog (redis_move_t *self, size_t count)
{
    uint64_t now_ms = clock_now_ms ();
    self->backlog = count;
    if (count == 0 || now_ms < self->round_began_ms + BEHIND_MS ||
        now_ms < self->backlog_told_ms + BEHIND_MS)
        return;
    AUTO_FREE char *keys = print_count (count, "key");
    progress_bar_break (&self->progress);
    fprintf (stderr, "behind: a backlog of %s; this round began %" PRIu64 " s ago\n", keys,
             (now_ms - self->round_began_ms) / 1000);
    self->backlog_told_ms = now_ms;
}

/* ---- keys ---- */

/*  A name lacks its database, so it is read in each one that is in use. */
bool redis_move_read_names (redis_move_t *self, const key_table_t *names,
                            bool (*take) (void *argument, redis_page_t *page), void *argument)
{
    AUTO (redis_page_clear) redis_page_t page = {0};
    size_t count;
    const unsigned *databases = redis_source_databases (self->source, &count);
    for (size_t i = 0; i < count; i++)
        for (size_t position = 0; position < names->used && !self->why;) {
            redis_page_add (&page, databases[i], key_table_key (key_table_next (names, &position)));
            if (page.count < REDIS_PAGE_KEYS && position < names->used)
                continue;
            redis_source_read (self->source, &page);
            if (redis_move_check_link (self, redis_source_link (self->source)))
                take (argument, &page);
        }
    return !self->why;
}

void redis_move_name (redis_move_t *self, const redis_key_t *key, const char *why)
{
    AUTO_FREE char *text = redis_move_describe (key, why);
    progress_bar_break (&self->progress);
    command_say ("%s", text);
}

void redis_move_note (redis_move_t *self, const redis_page_t *page)
{
    for (size_t i = 0; i < page->count; i++) {
        const redis_key_t *key = &page->keys[i];
        if (key->due)
            move_table_note (&self->table, key);
        self->written += key->due;
        if (!self->why && move_table_leave (&self->table, key))
            redis_move_name (self, key, key->refusal);
    }
}

bool redis_move_selects (const redis_move_t *self, bytes_t stored)
{
    unsigned database;
    bytes_t name;
    return redis_layout_read_key (stored, &database, &name) &&
           redis_source_selects (&self->redis, database, name);
}

typedef struct {
    const redis_move_t *move;
    key_scan_visit_fn *visit;
    void *argument;
} listing_t;

static bool s_visit (void *argument, bytes_t stored)
{
    const listing_t *listing = argument;
    return !redis_move_selects (listing->move, stored) ||
           listing->visit (listing->argument, stored);
}

command_exit_t redis_move_list (redis_move_t *self, key_scan_visit_fn *visit, void *argument)
{
    uint32_t missing, partitions;
    return key_scan_run (&self->options, self->client, NULL, s_visit,
                         &(listing_t){self, visit, argument}, &missing, &partitions);
}

/* ---- rounds ---- */

/*  This state keeps the lines of a long move few. */
typedef struct {
    bool in_step;
    uint64_t told_ms, told_written;
    char *told_why;    /* the last failure that was printed, or NULL */
    uint64_t round_ms; /* the duration of the last round */
} telling_t;

static void s_tell_state (redis_move_t *self, telling_t *telling, const char *state)
{
    const move_table_t *table = &self->table;
    AUTO_FREE char *keys = print_count (table->count, "key"),
                   *writes = print_count (self->written, "write");
    AUTO_FREE char *backlog = print_format ("; backlog: %zu", self->backlog);
    fprintf (stderr,
             "%s: %s after %s, %zu of other types, %zu refused; the last round took %" PRIu64
             " ms%s\n",
             state, keys, writes, table->unserved, table->refused, telling->round_ms,
             self->shows_backlog ? backlog : "");
    telling->told_ms = clock_now_ms ();
    telling->told_written = self->written;
}

static void s_tell_whole (redis_move_t *self, telling_t *telling)
{
    if (!telling->in_step ||
        (self->written > telling->told_written && clock_now_ms () >= telling->told_ms + TELL_MS))
        s_tell_state (self, telling, "in step");
    telling->in_step = true;
}

/*  Prints the failure unless that is a repetition, and forgets it. */
static void s_tell_failure (redis_move_t *self, telling_t *telling)
{
    if (telling->in_step || !telling->told_why || strcmp (self->why, telling->told_why) != 0 ||
        clock_now_ms () >= telling->told_ms + TELL_MS) {
        command_say ("%s; trying again", self->why);
        telling->told_ms = clock_now_ms ();
    }
    telling->in_step = false;
    free (telling->told_why);
    telling->told_why = self->why;
    self->why = NULL;
}

/*  Returns true after a whole last round. */
static bool s_make_rounds (redis_move_t *self, telling_t *telling,
                           redis_round_t (*round) (void *argument), void *argument)
{
    for (unsigned tries = 0;;) {
        s_take_signals (self);
        self->last = self->signals < 0 || self->signalled_ms > 0;
        self->round_began_ms = clock_now_ms ();
        redis_round_t outcome = self->why ? REDIS_ROUND_FAILED : round (argument);
        telling->round_ms = clock_now_ms () - self->round_began_ms;
        move_table_trim (&self->table);
        if (outcome == REDIS_ROUND_BEHIND)
            continue;
        bool whole = outcome == REDIS_ROUND_WHOLE;
        if (whole ? self->last : self->fatal || (self->last && ++tries == LAST_TRIES))
            return whole;
        if (whole)
            s_tell_whole (self, telling);
        else
            s_tell_failure (self, telling);
        if (self->signalled_ms == 0)
            poll (&(struct pollfd){.fd = self->signals, .events = POLLIN}, 1,
                  (int) (whole ? self->pause_ms : RETRY_MS));
        else if (!whole) /* An echo of the signal must not use up the last tries. */
            poll (NULL, 0, RETRY_MS);
    }
}

command_exit_t redis_move_run (redis_move_t *self, const char *verb,
                               redis_round_t (*round) (void *argument), void *argument)
{
    telling_t telling = {0};
    if (options_given (&self->options, "--live"))
        self->signals = interrupt_open_for_server ();
    bool whole = s_make_rounds (self, &telling, round, argument);
    free (telling.told_why);
    if (self->signals >= 0)
        close (self->signals);
    if (!whole) {
        command_exit_t result = redis_move_report (self);
        if (!self->source_lost)
            command_say ("the %s stopped early, so the target may lack writes; if the application "
                         "has not switched yet, and the source has lost no keys, run it again "
                         "with --replace",
                         verb);
        return result;
    }
    AUTO_FREE char *state = print_format ("%sed", verb);
    s_tell_state (self, &telling, state);
    return self->table.refused > 0 ? COMMAND_REFUSED : COMMAND_DONE;
}
