/*  redis_verify.c - see redis_verify.h. */
#include "redis_verify.h"

#include <poll.h>

#include "tools/common/cleanup.h"
#include "tools/common/print.h"

constexpr uint64_t LOOK_MS = 1'000; /* between two looks at the suspects */
#define STEADY_LOOKS 3u             /* in a row, which have to find the same difference */
#define LOOKS_COUNT 8u              /* A suspect that still changes after these is only counted. */

typedef struct {
    redis_move_t *move;
    key_table_t seen; /* the stored names of Redis's keys; `flagged` if Redis has the key */
    /* These are by redis_key_label. A suspect's row has a digest of both sides, Redis's expiry
     * time, and in `pass` the number of looks that have found these. `flagged`: it is settled. */
    key_table_t suspects;
    size_t unsettled;
    size_t compared, differing;
    redis_page_t redis, cluster; /* the same keys, on each side */
} redis_verify_t;

static void s_suspect (redis_verify_t *self, const redis_key_t *key)
{
    uint8_t room[REDIS_KEY_LABEL_BYTES];
    size_t before = self->suspects.count;
    key_table_add (&self->suspects, redis_key_label (key, room));
    self->unsettled += self->suspects.count - before;
}

static void s_name (redis_verify_t *self, const redis_key_t *key, const char *why)
{
    AUTO_FREE char *text = redis_move_describe (key, why);
    progress_bar_break (&self->move->progress);
    fprintf (self->move->options.json ? stderr : stdout, "%s\n", text);
    self->differing++;
}

/*  Returns how the two sides of a key differ, or NULL. A key of another type stays in Redis. */
static const char *s_difference (redis_verify_t *self, size_t i)
{
    redis_key_t *redis = &self->redis.keys[i], *cluster = &self->cluster.keys[i];
    if (redis->unserved)
        return cluster->entries.count > 0 ? "the types differ" : NULL;
    if (redis->refusal || cluster->refusal)
        return redis->refusal ? redis->refusal : cluster->refusal;
    return redis_key_compare (redis, cluster, cluster_time_ms (self->move->redis.time));
}

/*  Reads the keys of Redis's page from the cluster. */
static bool s_read_cluster (redis_verify_t *self)
{
    redis_page_clear (&self->cluster);
    for (size_t i = 0; i < self->redis.count; i++)
        redis_page_add (&self->cluster, self->redis.keys[i].database, self->redis.keys[i].name);
    redis_loader_read (&self->move->loader, &self->cluster);
    return redis_move_check_loader (self->move);
}

static bool s_check_link (redis_verify_t *self)
{
    return redis_move_check_link (self->move, redis_source_link (self->move->source));
}

/* ---- all keys ---- */

static void s_take_scanned (redis_verify_t *self, size_t i)
{
    const redis_key_t *key = &self->redis.keys[i];
    uint8_t room[LIMIT_KEY_BYTES];
    bytes_t stored = redis_key_stored (key, room);
    bool is_new = move_table_leave (&self->move->table, key);
    if (stored.size == 0) {
        if (is_new)
            s_name (self, key, key->refusal);
        return;
    }
    key_row_t *row = key_table_add (&self->seen, stored);
    self->compared += !row->flagged && key->entries.count > 0;
    row->flagged = row->flagged || key->entries.count > 0;
    if (s_difference (self, i))
        s_suspect (self, key);
}

static bool s_scan_redis (redis_verify_t *self)
{
    redis_move_t *move = self->move;
    redis_move_begin_progress (move, "comparing");
    while (redis_source_next (move->source, &self->redis) && s_read_cluster (self)) {
        for (size_t i = 0; i < self->redis.count; i++)
            s_take_scanned (self, i);
        redis_move_show_progress (move, self->redis.count);
    }
    redis_move_end_progress (move);
    return s_check_link (self);
}

static bool s_take_listed (void *argument, bytes_t stored)
{
    redis_verify_t *self = argument;
    if (!key_table_find (&self->seen, stored))
        move_table_adopt (&self->move->table, stored);
    return true;
}

/*  The keys that only the listing has shown are read first, which completes long names. */
static bool s_suspect_listed (redis_verify_t *self)
{
    redis_move_t *move = self->move;
    size_t position = 0;
    move_table_begin_full_scan (&move->table);
    while (move_table_next_unseen (&move->table, &position, &self->cluster)) {
        redis_loader_read (&move->loader, &self->cluster);
        if (!redis_move_check_loader (move))
            return false;
        for (size_t i = 0; i < self->cluster.count; i++)
            if (self->cluster.keys[i].entries.count > 0 || self->cluster.keys[i].refusal)
                s_suspect (self, &self->cluster.keys[i]);
    }
    return true;
}

/* ---- suspects ---- */

static void s_judge (redis_verify_t *self, size_t i, key_row_t *row)
{
    const redis_key_t *key = &self->redis.keys[i];
    const char *difference = s_difference (self, i);
    uint64_t digest = redis_key_digest (key) ^ self->cluster.keys[i].state_digest;
    bool steady = row->digest == digest &&
                  redis_key_same_time (row->time_ms, redis_key_expiry (key), REDIS_KEY_SLACK_MS / 2,
                                       cluster_time_ms (self->move->redis.time));
    row->pass = steady ? row->pass + 1 : 1;
    row->digest = digest;
    row->time_ms = redis_key_expiry (key);
    row->flagged = !difference || row->pass == STEADY_LOOKS;
    self->unsettled -= row->flagged;
    if (difference && row->flagged)
        s_name (self, key, difference);
}

static bool s_look (redis_verify_t *self)
{
    key_row_t *rows[REDIS_PAGE_KEYS];
    for (size_t position = 0; position < self->suspects.used;) {
        size_t count = 0;
        redis_page_clear (&self->redis);
        for (key_row_t *row;
             count < REDIS_PAGE_KEYS && (row = key_table_next (&self->suspects, &position));)
            if (!row->flagged) {
                rows[count++] = row;
                redis_page_add_label (&self->redis, key_table_key (row));
            }
        redis_source_read (self->move->source, &self->redis);
        if (!s_check_link (self) || !s_read_cluster (self))
            return false;
        for (size_t i = 0; i < count; i++)
            s_judge (self, i, rows[i]);
    }
    return true;
}

static command_exit_t s_tell (const redis_verify_t *self)
{
    AUTO_FREE char *keys =
        print_count (self->differing > 0 ? self->differing : self->compared, "key");
    fflush (stdout);
    if (self->differing > 0)
        fprintf (stderr, "the two sides differ in %s", keys);
    else if (self->unsettled > 0)
        fprintf (stderr, "no lasting difference: %s", keys);
    else
        fprintf (stderr, "both sides are equal: %s", keys);
    fprintf (stderr, ", %zu of other types\n", self->move->table.unserved);
    if (self->unsettled > 0) {
        AUTO_FREE char *unsettled = print_count (self->unsettled, "key");
        command_say ("warning: %s kept changing and differing; check that the move is running",
                     unsettled);
    }
    return self->differing > 0 ? COMMAND_ABSENT : COMMAND_DONE;
}

static command_exit_t s_verify (redis_verify_t *self)
{
    redis_move_t *move = self->move;
    if (!s_scan_redis (self))
        return redis_move_report (move);
    command_exit_t result = redis_move_list (move, s_take_listed, self);
    if (result != COMMAND_DONE)
        return result;
    /* Redis may have closed the connection while it was idle. */
    bool good = s_suspect_listed (self) && (self->unsettled == 0 || redis_move_reconnect (move));
    for (unsigned looks = 0; good && self->unsettled > 0 && looks < LOOKS_COUNT; looks++) {
        poll (NULL, 0, looks > 0 ? LOOK_MS : 0);
        good = s_look (self);
    }
    return good ? s_tell (self) : redis_move_report (move);
}

command_exit_t redis_verify_run (redis_move_t *move)
{
    redis_verify_t self = {.move = move};
    command_exit_t result = s_verify (&self);
    key_table_clear (&self.seen);
    key_table_clear (&self.suspects);
    redis_page_clear (&self.redis);
    redis_page_clear (&self.cluster);
    return result;
}
