/*  redis_source.c - see redis_source.h. */
#include "redis_source.h"

#include <inttypes.h>
#include <stdlib.h>

#include "client/clock.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"
#include "tools/common/redis_layout.h"
#include "tools/common/redis_score.h"

/* Expiry times whose replies take longer are asked again, ... */
constexpr uint64_t PROMPT_MS = 300;
#define TRIES_COUNT 3u                      /* ... this often in all. */
constexpr uint64_t BATCH_BYTES = 256 << 10; /* of the replies that are asked for together */
constexpr uint64_t WHOLE_BYTES = 1 << 20;   /* A larger key is read in pieces, ... */
#define PIECE_COUNT 16u                     /* ... and so is one of unknown size with more parts. */
/* A field or member takes less than this in Redis, without its value. */
constexpr uint64_t PART_BYTES = 1024;

/*  By redis_type_t. */
static const struct redis_source_type {
    const char *measure, *read, *scan;
    const char *part; /* what it consists of; NULL for a string */
    redis_layout_kind_t kind;
} s_types[] = {
    {"STRLEN", "GET", NULL, NULL, REDIS_LAYOUT_FOREIGN},
    {"HLEN", "HGETALL", "HSCAN", "field", REDIS_LAYOUT_HASH},
    {"SCARD", "SMEMBERS", "SSCAN", "member", REDIS_LAYOUT_SET},
    {"ZCARD", "ZRANGE", "ZSCAN", "member", REDIS_LAYOUT_ZSET},
};

struct redis_source {
    const redis_source_options_t *options;
    redis_link_t *link;
    unsigned *databases;
    size_t databases_count;
    size_t scanned; /* the number of databases whose scan is complete */
    unsigned long long cursor;
    uint64_t total;
    redis_info_t info;
    bool lacks_usage;        /* The server refuses MEMORY USAGE. */
    bool lacks_field_expiry; /* The server does not know HPTTL. */
};

/* ---- keys ---- */

/*  Ends the reading of a key. `refusal` is NULL if the key has gone. */
static void s_drop (redis_key_t *key, char *refusal)
{
    entries_clear (&key->entries);
    key->type = NULL;
    key->refusal = refusal;
}

static void s_send (redis_source_t *self, const char *command, const redis_key_t *key)
{
    static const char *const range[] = {"0", "-1", "WITHSCORES"};
    size_t more = strcmp (command, "ZRANGE") ? 0 : sizeof range / sizeof *range;
    redis_link_begin (self->link, command, key->name, more);
    for (size_t i = 0; i < more; i++)
        redis_link_add (self->link, bytes_text (range[i]));
}

/*  Returns the reply if it has this type. A key that has gone or changed is dropped. */
static const redisReply *s_check_reply (redis_source_t *self, redis_key_t *key, const char *command,
                                        int type, const redisReply *reply)
{
    if (!reply || reply->type == type)
        return reply;
    key->changing = redis_link_is_error (reply, "WRONGTYPE");
    if (reply->type == REDIS_REPLY_NIL)
        s_drop (key, NULL);
    else if (key->changing)
        s_drop (key, memory_string ("its type changed during the import"));
    else
        redis_link_reject (self->link, command, reply);
    return NULL;
}

static const redisReply *s_receive_for (redis_source_t *self, redis_key_t *key, const char *command,
                                        int type)
{
    return s_check_reply (self, key, command, type,
                          redis_link_receive (self->link, command, REDIS_LINK_ANY_REPLY));
}

static void s_take_type (redis_source_t *self, redis_key_t *key)
{
    uint8_t room[LIMIT_KEY_BYTES];
    const redisReply *reply = redis_link_receive (self->link, "TYPE", REDIS_REPLY_STATUS);
    if (!reply || !strcmp (reply->str, "none"))
        return;
    for (key->kind = 0;
         key->kind < REDIS_TYPE_OTHER && strcmp (reply->str, redis_type_names[key->kind]) != 0;)
        key->kind++;
    key->unserved = key->kind >= REDIS_TYPE_LIST;
    key->type = key->unserved ? NULL : &s_types[key->kind];
    if (!key->type) {
        AUTO_FREE char *name = print_text (redis_link_bytes (reply), false);
        s_drop (key, print_format ("the type %.40s is not supported", name));
    } else if (key->database >= REDIS_LAYOUT_DATABASES_COUNT)
        s_drop (key, print_format ("the last database is %u", REDIS_LAYOUT_DATABASES_COUNT - 1));
    else if (redis_key_stored (key, room).size == 0)
        s_drop (key, print_format ("its name has %zu bytes; a stored key has 1 to %" PRIu64,
                                   key->name.size, LIMIT_KEY_BYTES));
}

static void s_check_value (const redis_source_t *self, redis_key_t *key, uint64_t bytes)
{
    if (bytes > self->options->value_bytes)
        s_drop (key, print_format ("a value has %" PRIu64
                                   " bytes, but the setting limits/value is %" PRIu64,
                                   bytes, self->options->value_bytes));
}

static void s_check_count (redis_key_t *key, uint64_t count)
{
    if (count > LIMIT_FIELDS_COUNT)
        s_drop (key, print_format ("it has %" PRIu64 " %ss; the limit is %u", count,
                                   key->type->part, LIMIT_FIELDS_COUNT));
}

static void s_take_size (redis_source_t *self, redis_key_t *key)
{
    const redisReply *reply = s_receive_for (self, key, key->type->measure, REDIS_REPLY_INTEGER);
    if (reply && !key->type->part) {
        key->bytes = key->name.size + (uint64_t) reply->integer;
        s_check_value (self, key, (uint64_t) reply->integer);
    } else if (reply) {
        key->parts = (uint64_t) reply->integer;
        s_check_count (key, key->parts);
    }
}

static void s_add (const redis_source_t *self, redis_key_t *key, bytes_t field, bytes_t value)
{
    redis_key_add (key, field, value);
    s_check_value (self, key, value.size);
}

/*  `bytes` has the sum of the key's values so far. */
static void s_take_parts (const redis_source_t *self, redis_key_t *key, const redisReply *reply,
                          uint64_t *bytes)
{
    size_t step = key->type->kind == REDIS_LAYOUT_SET ? 1 : 2;
    for (size_t i = 0; key->type && i + step <= reply->elements; i += step) {
        uint8_t room[LIMIT_FIELD_BYTES];
        bytes_t field =
            redis_layout_field (room, key->type->kind, redis_link_bytes (reply->element[i]));
        bytes_t value = step == 2 ? redis_link_bytes (reply->element[i + 1]) : bytes_view (NULL, 0);
        char digits[REDIS_SCORE_BYTES];
        if (key->type->kind == REDIS_LAYOUT_ZSET) /* Each release of Redis prints other digits. */
            value = redis_score_value (digits, score_sum (value, 0));
        *bytes += value.size;
        if (field.size > 0)
            s_add (self, key, field, value);
        else
            s_drop (key, print_format ("the name of a %s is too long: %zu bytes", key->type->part,
                                       reply->element[i]->len));
    }
    if (key->type && *bytes >= LIMIT_SIBLINGS_VALUES * self->options->value_bytes)
        s_drop (key, print_format ("its values have %" PRIu64
                                   " bytes; the limit is %u times the setting limits/value",
                                   *bytes, LIMIT_SIBLINGS_VALUES));
}

static void s_take_content (redis_source_t *self, redis_key_t *key)
{
    int type = key->type->part ? REDIS_REPLY_ARRAY : REDIS_REPLY_STRING;
    const redisReply *reply = s_receive_for (self, key, key->type->read, type);
    if (reply && type == REDIS_REPLY_ARRAY)
        s_take_parts (self, key, reply, &(uint64_t){0});
    else if (reply)
        s_add (self, key, bytes_view (NULL, 0), redis_link_bytes (reply));
}

/*  Takes the cursor of a reply to a scan, and returns its items. Returns NULL after a failure. */
static const redisReply *s_take_cursor (redis_source_t *self, const char *command,
                                        const redisReply *reply, unsigned long long *cursor)
{
    if (!reply)
        return NULL;
    if (reply->elements != 2 || reply->element[0]->type != REDIS_REPLY_STRING ||
        reply->element[1]->type != REDIS_REPLY_ARRAY) {
        redis_link_reject (self->link, command, reply);
        return NULL;
    }
    *cursor = strtoull (reply->element[0]->str, NULL, 10);
    return reply->element[1];
}

/*  A key that changes meanwhile may come with old and new parts. A live move reads it again. */
static void s_read_pieces (redis_source_t *self, redis_key_t *key)
{
    const char *command = key->type->scan;
    uint64_t bytes = 0,
             count = key->bytes > 0 ? key->parts * BATCH_BYTES / key->bytes : PIECE_COUNT;
    unsigned long long cursor = 0;
    do {
        redis_link_begin (self->link, command, key->name, 3);
        redis_link_add_number (self->link, cursor);
        redis_link_add (self->link, bytes_text ("COUNT"));
        redis_link_add_number (self->link, MAX_OF (count, 1));
        const redisReply *parts = s_take_cursor (
            self, command, s_receive_for (self, key, command, REDIS_REPLY_ARRAY), &cursor);
        if (!parts)
            return;
        s_take_parts (self, key, parts, &bytes);
        if (cursor == 0 || key->entries.count > LIMIT_FIELDS_COUNT)
            redis_key_remove_duplicates (key);
        if (key->type)
            s_check_count (key, key->entries.count);
    } while (cursor != 0 && key->type);
}

/* ---- the bytes of keys ---- */

static bool s_needs_usage (const redis_source_t *self, const redis_key_t *key)
{
    return key->kind != REDIS_TYPE_STRING &&
           (key->type || (key->refusal && self->options->only_looks));
}

/*  A key that will be read is measured in full, and has few enough parts for that. */
static void s_ask_usage (redis_source_t *self, const redis_key_t *key)
{
    redis_link_begin (self->link, "MEMORY", bytes_text ("USAGE"), key->type ? 3 : 1);
    redis_link_add (self->link, key->name);
    if (key->type) {
        redis_link_add (self->link, bytes_text ("SAMPLES"));
        redis_link_add_number (self->link, 0);
    }
}

/*  Redis may allocate twice the bytes of a value. */
static void s_take_usage (redis_source_t *self, redis_key_t *key)
{
    const redisReply *reply = redis_link_receive (self->link, "MEMORY", REDIS_LINK_ANY_REPLY);
    uint64_t max_bytes = LIMIT_SIBLINGS_VALUES * self->options->value_bytes;
    if (reply && reply->type == REDIS_REPLY_ERROR)
        self->lacks_usage = true;
    if (reply && reply->type == REDIS_REPLY_INTEGER && reply->integer > 0)
        key->bytes = (uint64_t) reply->integer;
    if (key->type && key->bytes > 2 * max_bytes + key->parts * PART_BYTES)
        s_drop (key, print_format ("it takes %" PRIu64
                                   " bytes; the limit is %u times the setting limits/value",
                                   key->bytes, LIMIT_SIBLINGS_VALUES));
}

static void s_read_usage (redis_source_t *self, redis_key_t *keys, size_t count)
{
    bool asks = self->info.counts_memory && !self->lacks_usage;
    for (size_t i = 0; asks && i < count; i++)
        if (s_needs_usage (self, &keys[i]))
            s_ask_usage (self, &keys[i]);
    for (size_t i = 0; asks && i < count; i++)
        if (s_needs_usage (self, &keys[i]))
            s_take_usage (self, &keys[i]);
}

static bool s_needs_pieces (const redis_source_t *self, const redis_key_t *key)
{
    return key->type && key->type->scan && self->info.may_evict &&
           (key->bytes > 0 ? key->bytes > WHOLE_BYTES : key->parts > PIECE_COUNT);
}

static bool s_is_read_whole (const redis_source_t *self, const redis_key_t *key)
{
    return key->type && (key->type->part || !self->options->only_looks) &&
           !s_needs_pieces (self, key);
}

static void s_read_contents (redis_source_t *self, redis_key_t *keys, size_t count)
{
    for (size_t sent = 0, taken = 0; taken < count;) {
        for (uint64_t bytes = 0; sent < count; sent++) {
            if (!s_is_read_whole (self, &keys[sent]))
                continue;
            uint64_t more = keys[sent].bytes > 0 ? keys[sent].bytes : BATCH_BYTES;
            if (bytes > 0 && bytes + more > BATCH_BYTES)
                break;
            bytes += more;
            s_send (self, keys[sent].type->read, &keys[sent]);
        }
        for (; taken < sent; taken++)
            if (s_is_read_whole (self, &keys[taken]))
                s_take_content (self, &keys[taken]);
    }
    for (size_t i = 0; i < count; i++)
        if (s_needs_pieces (self, &keys[i]))
            s_read_pieces (self, &keys[i]);
}

/* ---- the expiry of keys ---- */

/*  The expiry is counted from now, so the clock of Redis does not matter. */
static void s_take_expiry (redis_source_t *self, redis_key_t *key)
{
    const redisReply *reply = redis_link_receive (self->link, "PTTL", REDIS_REPLY_INTEGER);
    long long left_ms = reply ? MIN_OF (reply->integer, REDIS_KEY_MAX_TTL_MS) : -1;
    if (left_ms <= 0 && left_ms != -1)
        s_drop (key, NULL);
    uint64_t ends_ms = left_ms > 0 ? cluster_time_ms (self->options->time) + (uint64_t) left_ms : 0;
    for (size_t i = 0; i < key->entries.count; i++)
        key->entries.items[i].key_expiry.expires_ms = ends_ms;
}

/*  A reply that has waited makes its key expire late by as much, so a slow try is repeated. */
static void s_read_expiry (redis_source_t *self, redis_key_t *keys, size_t count)
{
    for (unsigned tries = 0; tries < TRIES_COUNT; tries++) {
        uint64_t began_ms = clock_now_ms ();
        for (size_t i = 0; i < count; i++)
            if (keys[i].type)
                s_send (self, "PTTL", &keys[i]);
        for (size_t i = 0; i < count; i++)
            if (keys[i].type)
                s_take_expiry (self, &keys[i]);
        if (clock_now_ms () <= began_ms + PROMPT_MS)
            return;
    }
}

/* ---- the expiry of fields (Redis 7.4, Valkey 9) ---- */

static bool s_is_hash (const redis_key_t *key)
{
    return key->type && key->type->kind == REDIS_LAYOUT_HASH && key->entries.count > 0;
}

static void s_ask_field_expiry (redis_source_t *self, const redis_key_t *key)
{
    redis_link_begin (self->link, "HPTTL", key->name, 2 + key->entries.count);
    redis_link_add (self->link, bytes_text ("FIELDS"));
    redis_link_add_number (self->link, key->entries.count);
    for (size_t i = 0; i < key->entries.count; i++) {
        bytes_t name;
        redis_layout_read_field (key->entries.items[i].field, &name);
        redis_link_add (self->link, name);
    }
}

/*  `reply` has the remaining ms of each field, -1 if it never expires, or -2 if it is gone. */
static void s_set_field_expiry (redis_source_t *self, redis_key_t *key, const redisReply *reply)
{
    const cluster_time_t *time = self->options->time;
    entries_t live = {0};
    long long max_ms = 0;
    for (size_t i = 0; i < reply->elements; i++) {
        entry_t *entry = &key->entries.items[i];
        long long left_ms = MIN_OF (reply->element[i]->integer, REDIS_KEY_MAX_TTL_MS);
        if (reply->element[i]->type != REDIS_REPLY_INTEGER)
            redis_link_reject (self->link, "HPTTL", reply);
        if (left_ms > 0)
            entry->expiry.expires_ms = cluster_time_ms (time) + (uint64_t) left_ms;
        if (left_ms > 0 || left_ms == -1)
            entries_add (&live, entry);
        max_ms = MAX_OF (left_ms, max_ms);
    }
    entries_clear (&key->entries);
    key->entries = live;
    if (max_ms > 0 && (*time->fast || *time->slow))
        s_drop (key, print_format (CLUSTER_TIME_WRONG, *time->fast ? time->fast : time->slow));
}

static void s_take_field_expiry (redis_source_t *self, redis_key_t *key)
{
    const redisReply *reply = redis_link_receive (self->link, "HPTTL", REDIS_LINK_ANY_REPLY);
    if (!reply)
        return;
    /* If INFO has figures on expiring fields, HPTTL exists but is disabled, which is an error. */
    if (redis_link_is_error (reply, "ERR unknown command") && !self->info.counts_field_expiry)
        self->lacks_field_expiry = true;
    else if (!s_check_reply (self, key, "HPTTL", REDIS_REPLY_ARRAY, reply))
        return;
    else if (reply->elements == key->entries.count)
        s_set_field_expiry (self, key, reply);
    else
        redis_link_reject (self->link, "HPTTL", reply);
}

/* ---- pages ---- */

static void s_read_keys (redis_source_t *self, redis_key_t *keys, size_t count)
{
    for (size_t i = 0; i < count; i++)
        s_send (self, "TYPE", &keys[i]);
    for (size_t i = 0; i < count; i++)
        s_take_type (self, &keys[i]);
    for (size_t i = 0; i < count; i++)
        if (keys[i].type)
            s_send (self, keys[i].type->measure, &keys[i]);
    for (size_t i = 0; i < count; i++)
        if (keys[i].type)
            s_take_size (self, &keys[i]);
    s_read_usage (self, keys, count);
    s_read_contents (self, keys, count);
    s_read_expiry (self, keys, count);
    bool asks = !self->lacks_field_expiry;
    for (size_t i = 0; asks && i < count; i++)
        if (s_is_hash (&keys[i]))
            s_ask_field_expiry (self, &keys[i]);
    for (size_t i = 0; asks && i < count; i++)
        if (s_is_hash (&keys[i]))
            s_take_field_expiry (self, &keys[i]);
    for (size_t i = 0; i < count; i++)
        redis_key_add_tail (&keys[i]);
}

static void s_note_database (redis_source_t *self, unsigned database)
{
    for (size_t i = 0; i < self->databases_count; i++)
        if (self->databases[i] == database)
            return;
    self->databases = memory_grow (self->databases, self->databases_count, sizeof database);
    self->databases[self->databases_count++] = database;
}

bool redis_source_read (redis_source_t *self, redis_page_t *page)
{
    for (size_t first = 0; first < page->count;) {
        redis_page_t run = redis_page_run (page, first);
        redis_link_select (self->link, run.keys->database);
        s_note_database (self, run.keys->database);
        s_read_keys (self, run.keys, run.count);
        first += run.count;
    }
    return !redis_link_error (self->link);
}

static bool s_selects_database (const redis_source_options_t *options, unsigned database)
{
    int selected = options->link.database;
    return selected == REDIS_LINK_ALL_DATABASES || database == (unsigned) selected;
}

bool redis_source_selects (const redis_source_options_t *options, unsigned database, bytes_t name)
{
    return s_selects_database (options, database) && redis_choice_has (&options->choice, name);
}

bool redis_source_next_names (redis_source_t *self, redis_page_t *page)
{
    redis_page_clear (page);
    if (self->scanned == self->databases_count)
        return false;
    unsigned database = self->databases[self->scanned];
    redis_link_select (self->link, database);
    redis_link_say (self->link, "SCAN %llu COUNT %u", self->cursor, REDIS_PAGE_KEYS);
    const redisReply *names = s_take_cursor (
        self, "SCAN", redis_link_receive (self->link, "SCAN", REDIS_REPLY_ARRAY), &self->cursor);
    if (!names)
        return false;
    self->scanned += self->cursor == 0;
    for (size_t i = 0; i < names->elements; i++)
        if (redis_source_selects (self->options, database, redis_link_bytes (names->element[i])))
            redis_page_add (page, database, redis_link_bytes (names->element[i]));
    return true;
}

bool redis_source_next (redis_source_t *self, redis_page_t *page)
{
    return redis_source_next_names (self, page) && redis_source_read (self, page);
}

/* ---- the server ---- */

/*  Reads the databases of a reply to INFO, unless that is NULL. */
static void s_take_keyspace (redis_source_t *self, const char *info)
{
    if (!info)
        return;
    const char *line = strstr (info, "# Keyspace");
    if (!line)
        redis_link_fail (self->link, false,
                         memory_string ("names no databases in its reply to INFO; is it a proxy?"));
    self->scanned = self->cursor = self->total = 0;
    unsigned database;
    for (uint64_t keys; line && redis_info_next_database (&line, &database, &keys);)
        if (s_selects_database (self->options, database)) {
            self->total += keys;
            s_note_database (self, database);
        }
}

/*  Returns the text of the reply, or NULL after a failure. */
static const char *s_read_info (redis_source_t *self)
{
    redis_link_say (self->link, "INFO all");
    const redisReply *reply = redis_link_receive (self->link, "INFO", REDIS_REPLY_STRING);
    if (!reply)
        return NULL;
    self->info = redis_info_read (reply->str);
    if (self->info.refusal)
        redis_link_fail (self->link, self->info.transient, memory_string (self->info.refusal));
    return reply->str;
}

void redis_source_refresh (redis_source_t *self)
{
    s_take_keyspace (self, s_read_info (self));
}

void redis_source_refresh_info (redis_source_t *self)
{
    s_read_info (self);
}

redis_source_t *redis_source_new (const redis_source_options_t *options)
{
    redis_source_t *self = memory_new (1, sizeof *self);
    self->options = options;
    self->link = redis_link_new (&options->link);
    redis_source_refresh (self);
    return self;
}

void redis_source_destroy (redis_source_t **self_p)
{
    redis_source_t *self = *self_p;
    if (!self)
        return;
    redis_link_destroy (&self->link);
    free (self->databases);
    free (self);
    *self_p = NULL;
}

redis_link_t *redis_source_link (const redis_source_t *self)
{
    return self->link;
}

const redis_info_t *redis_source_info (const redis_source_t *self)
{
    return &self->info;
}

const unsigned *redis_source_databases (const redis_source_t *self, size_t *count)
{
    *count = self->databases_count;
    return self->databases;
}

uint64_t redis_source_total (const redis_source_t *self)
{
    return self->total;
}
