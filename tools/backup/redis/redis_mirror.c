/*  redis_mirror.c - see redis_mirror.h. */
#include "redis_mirror.h"

#include <stdlib.h>

#include "messages/memory.h"
#include "queue_names.h"
#include "redis_look.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"
#include "tools/common/redis_layout.h"

void redis_mirror_clear (redis_mirror_t *self)
{
    redis_listener_close (&self->listener);
    redis_page_clear (&self->long_names);
    key_table_clear (&self->suspects);
}

static bool s_check_links (redis_mirror_t *self)
{
    redis_listener_drain (&self->listener);
    return redis_move_check_link (self->move, self->target.link) &&
           (!self->listener.link || redis_move_check_link (self->move, self->listener.link));
}

/*  Lists come and go with their last item, so one that was seen counts for good. */
static void s_notice_lists (redis_mirror_t *self, const redis_page_t *theirs)
{
    for (size_t i = 0; i < theirs->count; i++)
        if (theirs->keys[i].unserved || queue_names_is_proof (&theirs->keys[i]))
            self->rules.shared = true;
}

/* ---- writes ---- */

/*  Remembers the long name of a key that exists, or gives it back to one that is deleted. */
static void s_keep_long_name (redis_mirror_t *self, redis_key_t *key)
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

/*  Returns why a key of Redis that cannot move is not replaced by ours. */
static char *s_explain (const redis_key_t *ours, const redis_key_t *theirs)
{
    if (theirs->changing)
        return memory_string (REDIS_TARGET_CHANGED);
    if (theirs->unserved)
        return print_format ("Redis has a %s of that name; delete one of the two",
                             theirs->kind == REDIS_TYPE_OTHER ? "key of another type"
                                                              : redis_type_names[theirs->kind]);
    return print_format ("%s; %s", theirs->refusal,
                         ours->entries.count > 0
                             ? "Redis has its only whole copy, which is left as it is"
                             : "it stays in Redis, so leave it out with --exclude");
}

static void s_judge_key (redis_mirror_t *self, redis_key_t *ours, redis_key_t *theirs)
{
    redis_move_t *move = self->move;
    move_verdict_t verdict = move_table_judge (&move->table, ours, theirs, &self->rules,
                                               cluster_time_ms (move->redis.time));
    ours->due = verdict == MOVE_WRITE;
    ours->unserved = theirs->unserved && ours->entries.count == 0;
    ours->evicted = verdict == MOVE_EVICTED;
    if (verdict == MOVE_LATER) {
        uint8_t room[REDIS_KEY_LABEL_BYTES];
        key_table_add (&self->suspects, redis_key_label (ours, room));
        self->scan_due = self->scan_due || !self->listener.link;
    } else if (verdict == MOVE_IMMOVABLE)
        ours->refusal = s_explain (ours, theirs);
    else if (verdict == MOVE_EVICTED)
        ours->refusal = memory_string ("Redis has evicted it");
    else if (verdict == MOVE_FOREIGN)
        ours->refusal = memory_string (REDIS_TARGET_CHANGED);
}

static void s_judge (void *argument, redis_page_t *ours, redis_page_t *theirs)
{
    redis_mirror_t *self = argument;
    s_notice_lists (self, theirs);
    for (size_t i = 0; i < ours->count; i++)
        if (!ours->keys[i].refusal)
            s_judge_key (self, &ours->keys[i], &theirs->keys[i]);
}

bool redis_mirror_write (redis_mirror_t *self, redis_page_t *page, move_cause_t cause)
{
    redis_move_t *move = self->move;
    for (size_t i = 0; i < page->count; i++)
        s_keep_long_name (self, &page->keys[i]);
    self->rules.cause = cause;
    redis_target_write (&self->target, page, s_judge, self);
    for (size_t i = 0; i < page->count && redis_link_error (self->target.link); i++) {
        uint8_t room[LIMIT_KEY_BYTES];
        if (page->keys[i].due)
            move_table_adopt (&move->table, redis_key_stored (&page->keys[i], room));
        page->keys[i].due = false;
    }
    s_check_links (self);
    redis_move_note (move, page);
    redis_page_clear (page);
    if (self->target.prolonged && !self->told_prolonged)
        command_say ("warning: some fields or members expire before their keys, which this Redis "
                     "cannot do; they last as long as their keys");
    self->told_prolonged = self->told_prolonged || self->target.prolonged;
    return !move->why;
}

static bool s_read_cluster (redis_mirror_t *self, redis_page_t *page)
{
    redis_loader_read (&self->move->loader, page);
    return redis_move_check_loader (self->move);
}

/*  A token's prefixes hide keys from the follower. So each key is read before it is deleted. */
bool redis_mirror_write_unseen (redis_mirror_t *self, move_cause_t cause)
{
    AUTO (redis_page_clear) redis_page_t page = {0};
    size_t position = 0;
    while (move_table_next_unseen (&self->move->table, &position, &page) &&
           s_read_cluster (self, &page) && redis_mirror_write (self, &page, cause))
        ;
    return !self->move->why;
}

/* ---- the first scan ---- */

static void s_take_first (redis_mirror_t *self, redis_key_t *key, key_census_t *census)
{
    redis_move_t *move = self->move;
    if (key->entries.count == 0 && !key->refusal)
        return;
    if (!key->unserved && !self->rules.replace)
        redis_move_refuse_target (move, "Redis", key);
    key_census_count (census, key);
    if (key->unserved) /* To exclude a list would end the care for the keys beside it. */
        move_table_leave (&move->table, key);
    else if (key->refusal) {
        key_census_keep (census, key, key->refusal);
        self->scan_due = true; /* That scan names it. */
    } else {
        s_keep_long_name (self, key);
        move_table_note (&move->table, key);
    }
}

/*  Returns why the cluster's state of this key must not replace that of Redis, or NULL. */
static const char *s_find_doubt (redis_mirror_t *self, const redis_key_t *ours,
                                 const key_census_t *census)
{
    const key_proposal_t *queue = key_census_find_queue (census, ours->name);
    if (!ours->known && !ours->refusal)
        return "the cluster knows nothing of it";
    return queue && queue->certain && !move_table_has_contents (&self->move->table, ours)
               ? "it belongs to a queue, and differs from the cluster's"
               : NULL;
}

/*  Beside a list, such keys are probably the jobs of a queue that has stayed in Redis. */
static bool s_refuse_doubtful (redis_mirror_t *self, key_census_t *census)
{
    redis_move_t *move = self->move;
    AUTO (redis_page_clear) redis_page_t page = {0};
    size_t position = 0, count = 0;
    move_table_begin_full_scan (&move->table);
    while (move_table_next_unseen (&move->table, &position, &page) &&
           s_read_cluster (self, &page) && redis_mirror_look (self))
        for (size_t i = 0; i < page.count; i++) {
            const char *doubt = s_find_doubt (self, &page.keys[i], census);
            s_keep_long_name (self, &page.keys[i]);
            if (doubt)
                key_census_keep (census, &page.keys[i], doubt);
            count += doubt != NULL;
        }
    if (move->why || count == 0 || !redis_look_advise (move, census, stderr))
        return !move->why;
    AUTO_FREE char *keys = print_count (count, "key");
    redis_move_fail (move, true,
                     print_format ("nothing was written: Redis has lists, streams or a queue, and "
                                   "%s that another client may need; add the options above, or "
                                   "choose the application's keys with --prefix",
                                   keys));
    return false;
}

static bool s_scan_first (redis_mirror_t *self)
{
    redis_move_t *move = self->move;
    AUTO (key_census_clear) key_census_t census = {.cautious = true};
    AUTO (redis_page_clear) redis_page_t page = {0};
    redis_move_begin_progress (move, "reading Redis");
    while (s_check_links (self) && redis_source_next (move->source, &page)) {
        s_notice_lists (self, &page);
        for (size_t i = 0; i < page.count; i++)
            s_take_first (self, &page.keys[i], &census);
        redis_move_show_progress (move, page.count);
    }
    redis_move_end_progress (move);
    self->scanned =
        s_check_links (self) && (!self->rules.shared || s_refuse_doubtful (self, &census));
    return self->scanned;
}

/* ---- the server ---- */

bool redis_mirror_look (redis_mirror_t *self)
{
    if (!redis_move_refresh (self->move))
        return false;
    const redis_info_t *info = redis_source_info (self->move->source);
    if (self->info.epoch != 0 && info->epoch != self->info.epoch)
        self->scan_due = self->rules.emptied = true;
    bool evicts = self->info.epoch != 0 && info->evicted > 0 && info->evicted != self->info.evicted;
    if (evicts && !self->rules.evicting) {
        progress_bar_break (&self->move->progress);
        command_say ("warning: Redis evicts keys, and those of the export then count as refused; "
                     "raise its maxmemory. If the application has not switched yet, run the export "
                     "again with --replace");
    }
    self->rules.evicting = self->rules.evicting || evicts;
    self->info = *info;
    return s_check_links (self);
}

bool redis_mirror_is_connected (const redis_mirror_t *self)
{
    return !redis_link_error (self->target.link) &&
           (!self->listener.link || !redis_link_error (self->listener.link));
}

bool redis_mirror_connect (redis_mirror_t *self)
{
    redis_move_t *move = self->move;
    redis_listener_close (&self->listener);
    if (!redis_move_reconnect (move))
        return false;
    self->target = redis_target_open (move->source, move->redis.time);
    self->rules.replace = options_given (&move->options, "--replace") > 0;
    self->scan_due = self->scanned;
    free (redis_listener_open (&self->listener, &move->redis, self->target.link));
    return redis_mirror_look (self) && (self->scanned || s_scan_first (self));
}

/* ---- changes in Redis ---- */

/*  Takes keys as Redis has them. None is written yet, because a later one may be a list. */
static bool s_inspect (void *argument, redis_page_t *page)
{
    redis_mirror_t *self = argument;
    redis_move_t *move = self->move;
    s_notice_lists (self, page);
    for (size_t i = 0; i < page->count && !redis_link_error (self->target.link); i++) {
        redis_key_t *key = &page->keys[i];
        uint8_t room[REDIS_KEY_LABEL_BYTES];
        if (redis_key_stored (key, room).size == 0) {
            if (move_table_leave (&move->table, key))
                redis_move_name (move, key, key->refusal);
        } else if (!move_table_expects (&move->table, key, cluster_time_ms (move->redis.time)))
            key_table_add (&self->suspects, redis_key_label (key, room));
    }
    redis_page_clear (page);
    return s_check_links (self);
}

static bool s_write_suspects (redis_mirror_t *self)
{
    const key_table_t *labels = &self->suspects;
    AUTO (redis_page_clear) redis_page_t page = {0};
    for (size_t position = 0; position < labels->used && !self->move->why;) {
        redis_page_add_label (&page, key_table_key (key_table_next (labels, &position)));
        if ((page.count >= REDIS_PAGE_KEYS || position == labels->used) &&
            s_read_cluster (self, &page))
            redis_mirror_write (self, &page, MOVE_CAUSE_CHECK);
    }
    return !self->move->why;
}

static bool s_scan_again (redis_mirror_t *self)
{
    redis_move_t *move = self->move;
    AUTO (redis_page_clear) redis_page_t page = {0};
    move_table_begin_full_scan (&move->table);
    while (redis_source_next (move->source, &page) && s_inspect (self, &page))
        ;
    size_t position = 0; /* A key that was left may be gone from Redis, and has to be written. */
    for (const key_row_t *row; (row = key_table_next (&move->table.left, &position));)
        if (row->flagged)
            key_table_add (&self->suspects, key_table_key (row));
    if (!s_check_links (self) || !s_write_suspects (self) ||
        !redis_mirror_write_unseen (self, MOVE_CAUSE_CHECK))
        return false;
    move_table_end_full_scan (&move->table);
    self->scan_due = self->rules.emptied = false;
    return true;
}

/*  The writes of the last round may have made Redis evict other keys. */
static bool s_confirm (redis_mirror_t *self, bool wrote)
{
    redis_info_t before = self->info;
    if (!redis_mirror_look (self))
        return false;
    if (before.epoch == self->info.epoch &&
        (before.evicted == self->info.evicted || (self->listener.link && !wrote)))
        return true;
    return redis_move_fail (self->move, false,
                            memory_string ("Redis has lost keys during the last round"));
}

bool redis_mirror_check (redis_mirror_t *self)
{
    redis_move_t *move = self->move;
    uint64_t written = move->written;
    if (self->listener.link || move->last)
        redis_listener_catch_up (&self->listener);
    AUTO (key_table_clear) key_table_t names = self->listener.names;
    self->listener.names = (key_table_t){0};
    self->scan_due = self->scan_due || self->listener.missed;
    self->listener.missed = false;
    bool good = redis_mirror_look (self) &&
                (self->scan_due ? s_scan_again (self)
                                : redis_move_read_names (move, &names, s_inspect, self) &&
                                      s_write_suspects (self));
    if (good)
        key_table_clear (&self->suspects);
    self->scan_due = self->scan_due || !good;
    return good && (!move->last || s_confirm (self, move->written > written));
}
