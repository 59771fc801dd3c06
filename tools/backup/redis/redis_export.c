/*  redis_export.c - see redis_export.h. */
#include "redis_export.h"

#include "redis_move.h"
#include "tools/backup/feed/follower.h"
#include "messages/memory.h"
#include "redis_mirror.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"

/* The time for which a round lists keys, and over which it spreads its reads. */
constexpr uint64_t EVERY_MS = 200;
constexpr uint64_t PAGE_BYTES = 256 << 10; /* A page is written once its states have this size. */
#define STUCK_TIMEOUTS 3u /* Rounds without progress fail after this many times --timeout. */

typedef struct {
    redis_move_t *move;
    follower_t follower;
    redis_mirror_t mirror;
    redis_page_t page; /* the keys that wait to be written */
    size_t page_bytes;
    bool connected;       /* Redis has not failed since the follower began. */
    bool in_full_scan;    /* No round has been whole since the follower began. */
    uint64_t reads;       /* the number of keys that the follower has reported */
    uint64_t advanced_ms; /* when a round last made progress */
} redis_export_t;

const char *redis_export_check (const options_t *options)
{
    const char *wrong = redis_move_check (options);
    if (wrong || !options_given (options, "--redis"))
        return wrong;
    if (options_given (options, "--json-lines") || options_given (options, "--csv") ||
        options_given (options, "--follow"))
        return "--redis cannot be used with --json-lines, --csv or --follow; --live follows the "
               "changes";
    return options->quorum == CW_QUORUM_EACH
               ? "--redis reads one region, so it cannot be used with --quorum each"
               : NULL;
}

/* ---- writes ---- */

static bool s_write_page (redis_export_t *self)
{
    self->page_bytes = 0;
    return redis_mirror_write (&self->mirror, &self->page,
                               self->in_full_scan ? MOVE_CAUSE_FULL_SCAN : MOVE_CAUSE_CHANGE);
}

/*  A failure of Redis does not stop the follower, so that its round ends with an idle pipeline. */
static int s_take_change (void *argument, bytes_t stored, const whole_key_t *read)
{
    redis_export_t *self = argument;
    self->reads++;
    if (self->move->why || !redis_move_selects (self->move, stored))
        return 0;
    redis_key_take_state (redis_page_add_stored (&self->page, stored), read);
    redis_move_show_progress (self->move, 1);
    self->page_bytes += read->reply.object.size;
    if (self->page.count >= REDIS_PAGE_KEYS || self->page_bytes >= PAGE_BYTES)
        s_write_page (self);
    return 0;
}

/* ---- rounds ---- */

static bool s_connect (redis_export_t *self)
{
    redis_move_t *move = self->move;
    if (!redis_mirror_connect (&self->mirror))
        return false;
    move_table_begin_full_scan (&move->table);
    tracker_clear (&self->follower.tracker);
    self->follower.pass = 0;
    self->connected = self->in_full_scan = true;
    self->advanced_ms = clock_now_ms ();
    redis_move_begin_progress (move, "exporting");
    move->progress.total = 0;
    return true;
}

/*  Judges a round in which the follower has not got all changes. */
static redis_round_t s_judge_behind (redis_export_t *self, bool advanced)
{
    uint64_t now_ms = clock_now_ms ();
    bool stuck = !advanced && now_ms - self->advanced_ms >
                                  STUCK_TIMEOUTS * (uint64_t) self->move->options.timeout_ms;
    if (advanced || stuck)
        self->advanced_ms = now_ms;
    if (stuck) {
        redis_move_fail (self->move, false,
                         print_format ("unavailable: the cluster's changes cannot be read; %s",
                                       self->follower.members.why));
        return REDIS_ROUND_FAILED;
    }
    follower_wait (&self->follower);
    return REDIS_ROUND_BEHIND;
}

static redis_round_t s_copy_changes (redis_export_t *self)
{
    redis_move_t *move = self->move;
    follower_t *follower = &self->follower;
    uint64_t before = self->reads + follower->scan.done;
    if (!redis_mirror_look (&self->mirror))
        return REDIS_ROUND_FAILED;
    if (!follower_poll (follower) || !follower_read (follower))
        redis_move_fail (
            move, true,
            print_format ("%s: %s", cw_status_name (follower->status), follower->members.why));
    if (move->why || !s_write_page (self))
        return REDIS_ROUND_FAILED;
    if (!tracker_is_whole (&follower->tracker))
        return s_judge_behind (self, self->reads + follower->scan.done > before);
    self->advanced_ms = clock_now_ms ();
    redis_move_end_progress (move);
    if (self->in_full_scan && !redis_mirror_write_unseen (&self->mirror, MOVE_CAUSE_FULL_SCAN))
        return REDIS_ROUND_FAILED;
    self->in_full_scan = false;
    return redis_mirror_check (&self->mirror) ? REDIS_ROUND_WHOLE : REDIS_ROUND_FAILED;
}

static redis_round_t s_round (void *argument)
{
    redis_export_t *self = argument;
    redis_round_t outcome =
        self->connected || s_connect (self) ? s_copy_changes (self) : REDIS_ROUND_FAILED;
    if (outcome == REDIS_ROUND_FAILED) {
        redis_move_end_progress (self->move);
        redis_page_clear (&self->page);
        self->connected = self->connected && redis_mirror_is_connected (&self->mirror);
    }
    return outcome;
}

static command_exit_t s_export (redis_export_t *self)
{
    follower_t *follower = &self->follower;
    if (!follower_open (follower, &self->move->options))
        return follower_report (follower);
    if (!s_connect (self))
        return redis_move_report (self->move);
    command_exit_t result = redis_move_run (self->move, "export", s_round, self);
    return result == COMMAND_DONE && follower->tracker.damaged > 0 ? COMMAND_REFUSED : result;
}

command_exit_t redis_export_run (const options_t *options, cw_client_t *client)
{
    AUTO (redis_move_close) redis_move_t move = {0};
    command_exit_t result = redis_move_open (&move, options, client);
    if (result != COMMAND_DONE)
        return result;
    AUTO_FREE redis_export_t *self = memory_new (1, sizeof *self);
    self->move = self->mirror.move = &move;
    self->follower = (follower_t){.every_ms = EVERY_MS,
                                  .hides_expired = true,
                                  .stop = -1,
                                  .changed = s_take_change,
                                  .argument = self};
    result = s_export (self);
    follower_close (&self->follower);
    redis_page_clear (&self->page);
    redis_mirror_clear (&self->mirror);
    return result;
}
