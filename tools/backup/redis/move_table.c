/*  move_table.c - see move_table.h. */
#include "move_table.h"

#include "core/hash.h"

#define UNKNOWN 0u       /* No key with entries has this digest. */
#define IDLE_COUNT 1024u /* Fewer idle rows are not worth a walk through a table. */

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

void move_table_doubt (move_table_t *self)
{
    size_t position = 0;
    for (key_row_t *row; (row = key_table_next (&self->copies, &position));)
        row->digest = UNKNOWN;
}

bool move_table_has (const move_table_t *self, const redis_key_t *key)
{
    uint8_t room[LIMIT_KEY_BYTES];
    const key_row_t *row = key_table_find (&self->copies, redis_key_stored (key, room));
    return row && row->flagged;
}

/*  A copy that expires within the slack is never current, because it may be gone already. */
static bool s_is_current (const key_row_t *row, const redis_key_t *key, bool exact, uint64_t now_ms)
{
    if (key->entries.count == 0)
        return !row->flagged;
    uint64_t slack_ms = exact ? 0 : REDIS_KEY_SLACK_MS;
    return row->digest == redis_key_digest (key) && !redis_key_has_field_expiry (key) &&
           redis_key_same_time (row->time_ms, redis_key_expiry (key), slack_ms) &&
           (row->time_ms == 0 || row->time_ms > now_ms + REDIS_KEY_SLACK_MS);
}

void move_table_plan (move_table_t *self, redis_key_t *key, bool exact, uint64_t now_ms)
{
    key_row_t *row = s_row (self, key);
    key->due = row && !key->changing && !s_is_current (row, key, exact, now_ms);
    if (row)
        row->pass = self->pass;
    if (row && key->due)
        s_set (self, row, true, UNKNOWN);
}

void move_table_note (move_table_t *self, const redis_key_t *key)
{
    key_row_t *row = s_row (self, key);
    if (!row)
        return;
    s_set (self, row, key->entries.count > 0, redis_key_digest (key));
    row->time_ms = redis_key_expiry (key);
}

/* ---- keys that stay behind ---- */

static void s_set_left (move_table_t *self, key_row_t *row, left_t left)
{
    self->unserved = self->unserved - (row->digest == LEFT_UNSERVED) + (left == LEFT_UNSERVED);
    self->refused = self->refused - (row->digest == LEFT_REFUSED) + (left == LEFT_REFUSED);
    row->digest = left;
    row->flagged = left != LEFT_NOT;
    row->pass = self->pass;
}

bool move_table_leave (move_table_t *self, const redis_key_t *key)
{
    const uint64_t words[] = {key->database, hash_bytes (key->name)}; /* A name has any length. */
    bytes_t label = bytes_view (words, sizeof words);
    left_t left = !key->refusal || key->changing ? LEFT_NOT
                  : key->unserved                ? LEFT_UNSERVED
                                                 : LEFT_REFUSED;
    key_row_t *row =
        left == LEFT_NOT ? key_table_find (&self->left, label) : key_table_add (&self->left, label);
    if (!row)
        return false;
    bool is_new = left == LEFT_REFUSED && row->digest != LEFT_REFUSED;
    s_set_left (self, row, left);
    return is_new;
}

/* ---- passes ---- */

void move_table_begin_pass (move_table_t *self)
{
    self->pass++;
}

bool move_table_next_unseen (const move_table_t *self, size_t *position, redis_page_t *page)
{
    redis_page_clear (page);
    for (const key_row_t *row;
         page->count < REDIS_PAGE_KEYS && (row = key_table_next (&self->copies, position));)
        if (row->flagged && row->pass != self->pass)
            redis_page_add_stored (page, key_table_key (row));
    return page->count > 0;
}

void move_table_end_pass (move_table_t *self)
{
    size_t position = 0;
    for (key_row_t *row; (row = key_table_next (&self->left, &position));)
        if (row->pass != self->pass)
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
