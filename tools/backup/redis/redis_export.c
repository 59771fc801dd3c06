/*  redis_export.c - see redis_export.h. */
#include "redis_export.h"

#include <stdlib.h>

#include "tools/backup/feed/follower.h"
#include "messages/memory.h"
#include "redis_target.h"
#include "tools/common/print.h"
#include "tools/common/redis_layout.h"

#define EVERY_MS 200u /* for which a round lists keys, and over which it spreads its reads */
#define PAGE_BYTES (4u << 20) /* A page is written once its states have this size. */
#define STUCK_TIMEOUTS 3u     /* Rounds without progress fail after this many times --timeout. */

typedef struct {
    redis_move_t *move;
    follower_t follower;
    redis_target_t target;
    redis_page_t page; /* the keys that wait to be written */
    size_t page_bytes;
    redis_page_t long_names; /* of the keys whose stored name has a hash; a delete lacks the tail */
    bool connected;          /* Redis has not failed since its scan. */
    bool scanned;            /* One scan of Redis is complete. */
    bool passing;            /* No round has been whole since that scan. */
    bool told_prolonged;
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

/*  Remembers the long name of a key that exists, or gives it back to one that is deleted. */
static void s_keep_long_name (redis_export_t *self, redis_key_t *key)
{
    uint8_t room[LIMIT_KEY_BYTES], other[LIMIT_KEY_BYTES];
    bytes_t stored = redis_key_stored (key, room);
    if (redis_layout_head (stored).size == 0)
        return;
    for (size_t i = 0; i < self->long_names.count; i++) {
        const redis_key_t *known = &self->long_names.keys[i];
        if (!bytes_equal (redis_key_stored (known, other), stored))
            continue;
        if (key->entries.count == 0) {
            bytes_clear (&key->name);
            key->name = bytes_share (known->name);
        }
        return;
    }
    if (key->entries.count > 0)
        redis_page_add (&self->long_names, key->database, key->name);
}

static bool s_write_page (redis_export_t *self)
{
    redis_move_t *move = self->move;
    uint64_t now_ms = cluster_time_ms (move->redis.time);
    for (size_t i = 0; i < self->page.count; i++) {
        redis_key_t *key = &self->page.keys[i];
        s_keep_long_name (self, key);
        if (!key->refusal)
            move_table_plan (&move->table, key, !self->passing, now_ms);
    }
    redis_target_write (&self->target, &self->page);
    redis_move_check_link (move, self->target.link);
    redis_move_note (move, &self->page);
    redis_page_clear (&self->page);
    self->page_bytes = 0;
    if (self->target.prolonged && !self->told_prolonged)
        command_say ("warning: some fields or members expire before their keys, which this Redis "
                     "cannot do; they last as long as their keys");
    self->told_prolonged = self->told_prolonged || self->target.prolonged;
    return !move->why;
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

/*  A token's prefixes hide keys from the follower. So each key is read before it is deleted. */
static bool s_delete_unseen (redis_export_t *self)
{
    redis_move_t *move = self->move;
    size_t position = 0;
    while (move_table_next_unseen (&move->table, &position, &self->page)) {
        redis_loader_read (&move->loader, &self->page);
        if (!redis_move_check_loader (move) || !s_write_page (self))
            return false;
    }
    move_table_end_pass (&move->table);
    return true;
}

/* ---- the scan of Redis ---- */

/*  A key beyond the cluster's limits has never moved in, so it stays like one of another type. */
static void s_take_scanned (redis_export_t *self, redis_key_t *key)
{
    redis_move_t *move = self->move;
    bool served = key->entries.count > 0 || (key->refusal && !key->unserved);
    if (served && !self->scanned && !options_given (&move->options, "--replace"))
        redis_move_refuse_target (move, "Redis", key);
    if (key->entries.count > 0 && (!self->scanned || move_table_has (&move->table, key))) {
        s_keep_long_name (self, key);
        move_table_note (&move->table, key);
    }
    key->unserved = key->refusal != NULL;
    move_table_leave (&move->table, key);
}

static bool s_connect (redis_export_t *self)
{
    redis_move_t *move = self->move;
    if (!redis_move_reconnect (move))
        return false;
    self->target = redis_target_open (move->source, move->redis.time);
    move_table_doubt (&move->table);
    move_table_begin_pass (&move->table);
    redis_move_begin_progress (move, "reading Redis");
    while (redis_move_check_link (move, self->target.link) &&
           redis_source_next (move->source, &self->page)) {
        for (size_t i = 0; i < self->page.count; i++)
            s_take_scanned (self, &self->page.keys[i]);
        redis_move_show_progress (move, self->page.count);
    }
    redis_move_end_progress (move);
    redis_page_clear (&self->page);
    if (!redis_move_check_link (move, self->target.link))
        return false;
    tracker_clear (&self->follower.tracker);
    self->follower.pass = 0;
    self->connected = self->scanned = self->passing = true;
    self->advanced_ms = clock_now_ms ();
    redis_move_begin_progress (move, "exporting");
    move->progress.total = 0;
    return true;
}

/* ---- rounds ---- */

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
    redis_link_say (self->target.link, "PING"); /* It shows a restart while no key changes. */
    redis_link_receive (self->target.link, "PING", REDIS_REPLY_STATUS);
    if (!redis_move_check_link (move, self->target.link))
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
    if (self->passing && !s_delete_unseen (self))
        return REDIS_ROUND_FAILED;
    self->passing = false;
    return REDIS_ROUND_WHOLE;
}

static redis_round_t s_round (void *argument)
{
    redis_export_t *self = argument;
    redis_round_t outcome =
        self->connected || s_connect (self) ? s_copy_changes (self) : REDIS_ROUND_FAILED;
    if (outcome == REDIS_ROUND_FAILED) {
        redis_move_end_progress (self->move);
        redis_page_clear (&self->page);
        self->connected = self->connected && !redis_link_error (self->target.link);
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
    redis_move_t move;
    redis_export_t *self = memory_new (1, sizeof *self);
    self->move = &move;
    self->follower = (follower_t){.every_ms = EVERY_MS,
                                  .hides_expired = true,
                                  .stop = -1,
                                  .changed = s_take_change,
                                  .argument = self};
    command_exit_t result = redis_move_open (&move, options, client);
    if (result == COMMAND_DONE) {
        result = s_export (self);
        follower_close (&self->follower);
    }
    redis_page_clear (&self->page);
    redis_page_clear (&self->long_names);
    free (self);
    redis_move_close (&move);
    return result;
}
