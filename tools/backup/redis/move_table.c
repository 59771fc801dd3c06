/*  move_table.c - see move_table.h. */
#include "move_table.h"

#define UNKNOWN 0u       /* No key with entries has this digest. */
#define IDLE_COUNT 1024u /* Fewer idle rows are not worth a walk through a table. */
/* A write that has waited makes its key expire late, by at most this. */
constexpr uint64_t DELAY_MS = 10'000;

typedef enum { LEFT_NOT, LEFT_UNSERVED, LEFT_REFUSED } left_t;

void move_table_clear (move_table_t *self)
{
    key_table_clear (&self->copies);
    key_table_clear (&self->left);
    *self = (move_table_t){0};
}

/* ---- copies ---- */

/*  Returns the key's row. If there is none, a key with entries gets one. */
static key_row_t *s_row (move_table_t *self, const redis_key_t *key)
{
    uint8_t room[LIMIT_KEY_BYTES];
    bytes_t stored = redis_key_stored (key, room);
    return key->entries.count > 0 ? key_table_add (&self->copies, stored)
                                  : key_table_find (&self->copies, stored);
}

static void s_set (move_table_t *self, key_row_t *row, bool present, uint64_t digest)
{
    self->count = self->count - row->flagged + present;
    row->flagged = present;
    row->digest = digest;
}

void move_table_adopt (move_table_t *self, bytes_t stored)
{
    s_set (self, key_table_add (&self->copies, stored), true, UNKNOWN);
}

bool move_table_has_contents (const move_table_t *self, const redis_key_t *key)
{
    uint8_t room[LIMIT_KEY_BYTES];
    const key_row_t *row = key_table_find (&self->copies, redis_key_stored (key, room));
    return row && row->flagged && row->digest != UNKNOWN && row->digest == redis_key_digest (key);
}

/*  A copy that expires within the slack is never current, because it may be gone already. */
static bool s_is_current (const key_row_t *row, const redis_key_t *key, bool exact, uint64_t now_ms)
{
    if (key->entries.count == 0)
        return !row->flagged;
    uint64_t ends_ms = redis_key_expiry (key);
    return row->digest == redis_key_digest (key) && !redis_key_has_field_expiry (key) &&
           (exact ? row->time_ms == ends_ms
                  : redis_key_same_time (row->time_ms, ends_ms, REDIS_KEY_SLACK_MS, now_ms)) &&
           (row->time_ms == 0 || row->time_ms > now_ms + REDIS_KEY_SLACK_MS);
}

void move_table_plan (move_table_t *self, redis_key_t *key, bool exact, uint64_t now_ms)
{
    key_row_t *row = s_row (self, key);
    key->due = row && !key->changing && !s_is_current (row, key, exact, now_ms);
    if (row)
        row->pass = self->full_scan;
    if (row && key->due)
        s_set (self, row, true, UNKNOWN);
}

void move_table_note (move_table_t *self, const redis_key_t *key)
{
    key_row_t *row = s_row (self, key);
    if (!row)
        return;
    s_set (self, row, key->entries.count > 0,
           redis_key_has_field_expiry (key) ? UNKNOWN : redis_key_digest (key));
    row->time_ms = redis_key_expiry (key);
    row->pass = self->full_scan;
}

/* ---- changes in the target ---- */

/*  Returns the row of a key that the full scan has now seen, or NULL. */
static const key_row_t *s_see (move_table_t *self, const redis_key_t *key)
{
    uint8_t room[LIMIT_KEY_BYTES];
    key_row_t *row = key_table_find (&self->copies, redis_key_stored (key, room));
    if (row)
        row->pass = self->full_scan;
    return row;
}

static bool s_is_as_noted (const key_row_t *row, const redis_key_t *theirs, uint64_t slack_ms,
                           uint64_t now_ms)
{
    if (!row || !row->flagged)
        return theirs->entries.count == 0;
    if (theirs->entries.count == 0)
        return row->time_ms > 0 && row->time_ms <= now_ms + REDIS_KEY_SLACK_MS;
    return row->digest == redis_key_digest (theirs) &&
           redis_key_same_time (row->time_ms, redis_key_expiry (theirs), slack_ms, now_ms);
}

bool move_table_expects (move_table_t *self, const redis_key_t *theirs, uint64_t now_ms)
{
    uint8_t room[REDIS_KEY_LABEL_BYTES];
    const key_row_t *left = key_table_find (&self->left, redis_key_label (theirs, room));
    return s_is_as_noted (s_see (self, theirs), theirs, REDIS_KEY_SLACK_MS, now_ms) &&
           !theirs->refusal && !(left && left->flagged);
}

bool move_table_is_disturbed (const move_table_t *self, const redis_key_t *theirs, uint64_t now_ms)
{
    uint8_t room[LIMIT_KEY_BYTES];
    const key_row_t *row = key_table_find (&self->copies, redis_key_stored (theirs, room));
    return !(row && row->flagged && row->digest == UNKNOWN) &&
           !s_is_as_noted (row, theirs, REDIS_KEY_SLACK_MS, now_ms);
}

/*  Judges a key of Redis that is not as it was noted. */
static move_verdict_t s_judge_changed (const key_row_t *row, const redis_key_t *theirs,
                                       const move_rules_t *rules)
{
    bool gone = theirs->entries.count == 0;
    if (gone && rules->emptied)
        return MOVE_WRITE;
    if (gone && rules->evicting)
        return rules->cause == MOVE_CAUSE_CHECK ? MOVE_EVICTED : MOVE_WRITE;
    if (row && row->flagged && row->digest == UNKNOWN)
        return MOVE_WRITE;
    if (rules->shared || (!row && !rules->replace))
        return MOVE_FOREIGN;
    return rules->cause == MOVE_CAUSE_CHECK ? MOVE_WRITE : MOVE_LATER;
}

move_verdict_t move_table_judge (move_table_t *self, redis_key_t *ours, redis_key_t *theirs,
                                 const move_rules_t *rules, uint64_t now_ms)
{
    const key_row_t *row = s_see (self, ours);
    if (theirs->refusal) {
        if (!theirs->changing)
            move_table_note (self, theirs);
        return MOVE_IMMOVABLE;
    }
    if (redis_key_compare (theirs, ours, now_ms))
        return s_is_as_noted (row, theirs, DELAY_MS, now_ms) ? MOVE_WRITE
                                                             : s_judge_changed (row, theirs, rules);
    move_table_note (self, theirs);
    /* A renewal by less than the slack matters to a short lock. */
    return rules->cause == MOVE_CAUSE_CHANGE && redis_key_expiry (ours) > 0 ? MOVE_WRITE
                                                                            : MOVE_EQUAL;
}

/* ---- keys that stay behind ---- */

static void s_set_left (move_table_t *self, key_row_t *row, left_t left)
{
    self->unserved = self->unserved - (row->digest == LEFT_UNSERVED) + (left == LEFT_UNSERVED);
    self->refused = self->refused - (row->digest == LEFT_REFUSED) + (left == LEFT_REFUSED);
    row->digest = left;
    row->flagged = left != LEFT_NOT;
    row->pass = self->full_scan;
}

bool move_table_leave (move_table_t *self, const redis_key_t *key)
{
    uint8_t room[REDIS_KEY_LABEL_BYTES];
    bytes_t label = redis_key_label (key, room);
    left_t left = !key->refusal || key->changing ? LEFT_NOT
                  : key->unserved                ? LEFT_UNSERVED
                                                 : LEFT_REFUSED;
    key_row_t *row =
        left == LEFT_NOT ? key_table_find (&self->left, label) : key_table_add (&self->left, label);
    if (!row)
        return false;
    bool is_new = left == LEFT_REFUSED && row->digest != LEFT_REFUSED && !key->evicted;
    s_set_left (self, row, left);
    return is_new;
}

/* ---- full scans ---- */

void move_table_begin_full_scan (move_table_t *self)
{
    self->full_scan++;
}

size_t move_table_count_unseen (const move_table_t *self)
{
    size_t position = 0, count = 0;
    for (const key_row_t *row; (row = key_table_next (&self->copies, &position));)
        count += row->flagged && row->pass != self->full_scan;
    return count;
}

bool move_table_next_unseen (const move_table_t *self, size_t *position, redis_page_t *page)
{
    redis_page_clear (page);
    for (const key_row_t *row;
         page->count < REDIS_PAGE_KEYS && (row = key_table_next (&self->copies, position));)
        if (row->flagged && row->pass != self->full_scan)
            redis_page_add_stored (page, key_table_key (row));
    return page->count > 0;
}

void move_table_end_full_scan (move_table_t *self)
{
    size_t position = 0;
    for (key_row_t *row; (row = key_table_next (&self->left, &position));)
        if (row->pass != self->full_scan)
            s_set_left (self, row, LEFT_NOT);
}

static bool s_is_flagged (const key_row_t *row, void *argument)
{
    (void) argument;
    return row->flagged;
}

static void s_trim (key_table_t *table, size_t flagged)
{
    if (table->count > IDLE_COUNT + flagged + flagged / 4)
        key_table_retain (table, s_is_flagged, NULL);
}

void move_table_trim (move_table_t *self)
{
    s_trim (&self->copies, self->count);
    s_trim (&self->left, self->unserved + self->refused);
}
