/*  redis_source.c - see redis_source.h. */
#include "redis_source.h"

#include <errno.h>
#include <hiredis/hiredis.h>
#include <inttypes.h>
#include <stdlib.h>

#include "messages/memory.h"
#include "tools/cli/key.h"
#include "tools/common/print.h"
#include "tools/common/redis_layout.h"
#include "tools/common/redis_score.h"

#define PAGE_KEYS 128
#define ANY_REPLY 0

static const struct redis_source_type {
    const char *name, *measure, *read;
    const char *part; /* what it consists of; NULL for a string */
    redis_layout_kind_t kind;
} s_types[] = {
    {"string", "STRLEN", "GET", NULL, REDIS_LAYOUT_FOREIGN},
    {"hash", "HLEN", "HGETALL", "field", REDIS_LAYOUT_HASH},
    {"set", "SCARD", "SMEMBERS", "member", REDIS_LAYOUT_SET},
    {"zset", "ZCARD", "ZRANGE", "member", REDIS_LAYOUT_ZSET},
};

struct redis_source {
    const redis_source_options_t *options;
    redisContext *redis;
    redisReply *reply; /* the last one */
    char *error;
    char *info;           /* the reply to INFO */
    const char *keyspace; /* its lines of the databases that are still to be read */
    unsigned long long cursor;
    uint64_t total;
    bool lacks_field_expiry; /* The server does not know HPTTL. */
    redis_source_page_t page;
};

/* ---- replies ---- */

static bytes_t s_bytes (const redisReply *reply)
{
    return bytes_view (reply->str, reply->len);
}

static bool s_is_error (const redisReply *reply, const char *word)
{
    return reply->type == REDIS_REPLY_ERROR && bytes_begin (s_bytes (reply), bytes_text (word));
}

static void s_fail_reply (redis_source_t *self, const char *command)
{
    const redisReply *reply = self->reply;
    char *text = print_text (s_bytes (reply), false);
    if (s_is_error (reply, "NOAUTH"))
        self->error = memory_string ("needs a password; give --password FILE");
    else if (reply->type == REDIS_REPLY_ERROR)
        self->error = print_format ("refuses %s: %.300s", command, text);
    else
        self->error = print_format ("gives an unexpected reply to %s", command);
    free (text);
}

/*  The next reply, which is valid until the next call. NULL after a failure. */
static const redisReply *s_receive (redis_source_t *self, const char *command, int type)
{
    void *reply = NULL;
    if (self->error)
        return NULL;
    if (redisGetReply (self->redis, &reply) != REDIS_OK) {
        bool late = self->redis->err == REDIS_ERR_IO && errno == EAGAIN;
        self->error = print_format ("does not answer %s: %s%s", command,
                                    late ? "timed out" : self->redis->errstr,
                                    self->info ? "" : "; check that this is its port without TLS");
        return NULL;
    }
    freeReplyObject (self->reply);
    self->reply = reply;
    if (type != ANY_REPLY && self->reply->type != type)
        s_fail_reply (self, command);
    return self->error ? NULL : self->reply;
}

/* ---- keys ---- */

/*  Ends the reading of a key. `refusal` is NULL if the key has gone. */
static void s_drop (redis_source_key_t *key, char *refusal)
{
    entries_clear (&key->entries);
    key->type = NULL;
    key->refusal = refusal;
}

static void s_send (redis_source_t *self, const char *command, const redis_source_key_t *key)
{
    redisAppendCommand (self->redis, strcmp (command, "ZRANGE") ? "%s %b" : "%s %b 0 -1 WITHSCORES",
                        command, key->name.size ? (const char *) key->name.data : "",
                        key->name.size);
}

/*  Returns the last reply if it has this type. A key that has gone or changed is dropped. */
static const redisReply *s_check_reply (redis_source_t *self, redis_source_key_t *key,
                                        const char *command, int type)
{
    const redisReply *reply = self->reply;
    if (reply->type == type)
        return reply;
    if (reply->type == REDIS_REPLY_NIL)
        s_drop (key, NULL);
    else if (s_is_error (reply, "WRONGTYPE"))
        s_drop (key, memory_string ("its type changed during the import"));
    else
        s_fail_reply (self, command);
    return NULL;
}

static const redisReply *s_receive_for (redis_source_t *self, redis_source_key_t *key,
                                        const char *command, int type)
{
    return s_receive (self, command, ANY_REPLY) ? s_check_reply (self, key, command, type) : NULL;
}

static void s_take_type (redis_source_t *self, redis_source_key_t *key)
{
    uint8_t room[LIMIT_KEY_BYTES];
    const redisReply *reply = s_receive (self, "TYPE", REDIS_REPLY_STATUS);
    if (!reply || !strcmp (reply->str, "none"))
        return;
    for (size_t i = 0; i < sizeof s_types / sizeof *s_types; i++)
        if (!strcmp (reply->str, s_types[i].name))
            key->type = &s_types[i];
    if (!key->type) {
        char *name = print_text (s_bytes (reply), false);
        s_drop (key, print_format ("the type %.40s is not supported", name));
        free (name);
    } else if (self->page.database >= REDIS_LAYOUT_DATABASES_COUNT)
        s_drop (key, print_format ("the last database is %u", REDIS_LAYOUT_DATABASES_COUNT - 1));
    else if (redis_layout_key (room, self->page.database, key->name).size == 0)
        s_drop (key, print_format ("its name has %zu bytes; a stored key has 1 to %u",
                                   key->name.size, LIMIT_KEY_BYTES));
}

static void s_check_value (const redis_source_t *self, redis_source_key_t *key, uint64_t bytes)
{
    if (bytes > self->options->value_bytes)
        s_drop (key, print_format ("a value has %" PRIu64
                                   " bytes, but the setting limits/value is %" PRIu64,
                                   bytes, self->options->value_bytes));
}

static void s_take_size (redis_source_t *self, redis_source_key_t *key)
{
    const redisReply *reply = s_receive_for (self, key, key->type->measure, REDIS_REPLY_INTEGER);
    if (reply && !key->type->part)
        s_check_value (self, key, (uint64_t) reply->integer);
    else if (reply && reply->integer > LIMIT_FIELDS_COUNT)
        s_drop (key, print_format ("it has %lld %ss; the limit is %u", reply->integer,
                                   key->type->part, LIMIT_FIELDS_COUNT));
}

static void s_add (const redis_source_t *self, redis_source_key_t *key, bytes_t field,
                   bytes_t value)
{
    uint8_t room[LIMIT_KEY_BYTES];
    entries_add (&key->entries,
                 &(entry_t){.key = redis_layout_key (room, self->page.database, key->name),
                            .field = field,
                            .value = value,
                            .batch = ENTRY_DUE});
    s_check_value (self, key, value.size);
}

static void s_take_parts (const redis_source_t *self, redis_source_key_t *key,
                          const redisReply *reply)
{
    size_t step = key->type->kind == REDIS_LAYOUT_SET ? 1 : 2;
    uint64_t bytes = 0;
    for (size_t i = 0; key->type && i + step <= reply->elements; i += step) {
        uint8_t room[LIMIT_FIELD_BYTES];
        bytes_t field = redis_layout_field (room, key->type->kind, s_bytes (reply->element[i]));
        bytes_t value = step == 2 ? s_bytes (reply->element[i + 1]) : bytes_view (NULL, 0);
        char digits[REDIS_SCORE_BYTES];
        if (key->type->kind == REDIS_LAYOUT_ZSET) /* Each release of Redis prints other digits. */
            value = redis_score_value (digits, redis_score_sum (value, 0));
        bytes += value.size;
        if (field.size > 0)
            s_add (self, key, field, value);
        else
            s_drop (key, print_format ("the name of a %s is too long: %zu bytes", key->type->part,
                                       reply->element[i]->len));
    }
    if (key->type && bytes >= LIMIT_SIBLINGS_VALUES * self->options->value_bytes)
        s_drop (key, print_format ("its values have %" PRIu64
                                   " bytes; the limit is %u times the setting limits/value",
                                   bytes, LIMIT_SIBLINGS_VALUES));
}

/*  The end is counted from now, so the clock of Redis does not matter. */
static void s_take_content (redis_source_t *self, redis_source_key_t *key)
{
    int type = key->type->part ? REDIS_REPLY_ARRAY : REDIS_REPLY_STRING;
    const redisReply *reply = s_receive_for (self, key, key->type->read, type);
    if (reply && type == REDIS_REPLY_ARRAY)
        s_take_parts (self, key, reply);
    else if (reply)
        s_add (self, key, bytes_view (NULL, 0), s_bytes (reply));
    reply = s_receive (self, "PTTL", REDIS_REPLY_INTEGER);
    if (!reply || !key->type || reply->integer == -1)
        return;
    if (reply->integer <= 0)
        s_drop (key, NULL);
    else if (reply->integer > LIMIT_TTL_S * 1000ll)
        s_drop (key, memory_string ("it expires in more than ten years"));
    uint64_t ends_ms = cluster_time_ms (self->options->time) + (uint64_t) reply->integer;
    for (size_t i = 0; i < key->entries.count; i++)
        key->entries.items[i].key_end.expires_ms = ends_ms;
}

/* ---- the expiry of fields (Redis 7.4, Valkey 9) ---- */

static bool s_is_hash (const redis_source_key_t *key)
{
    return key->type && key->type->kind == REDIS_LAYOUT_HASH && key->entries.count > 0;
}

static void s_ask_field_expiry (redis_source_t *self, const redis_source_key_t *key)
{
    enum { HEAD_COUNT = 4 };
    size_t count = HEAD_COUNT + key->entries.count;
    char *number = print_format ("%zu", key->entries.count);
    const bytes_t head[HEAD_COUNT] = {bytes_text ("HPTTL"), bytes_lend (key->name),
                                      bytes_text ("FIELDS"), bytes_text (number)};
    const char **words = (const char **) memory_new (count, sizeof *words);
    size_t *sizes = memory_new (count, sizeof *sizes);
    for (size_t i = 0; i < count; i++) {
        bytes_t word = i < HEAD_COUNT ? head[i] : (bytes_t){0};
        if (i >= HEAD_COUNT)
            redis_layout_read_field (key->entries.items[i - HEAD_COUNT].field, &word);
        words[i] = word.size ? (const char *) word.data : "";
        sizes[i] = word.size;
    }
    redisAppendCommandArgv (self->redis, (int) count, words, sizes);
    free ((void *) words);
    free (sizes);
    free (number);
}

/*  `reply` has the remaining ms of each field, -1 if it never expires, or -2 if it is gone. */
static void s_set_field_expiry (redis_source_t *self, redis_source_key_t *key,
                                const redisReply *reply)
{
    const cluster_time_t *time = self->options->time;
    entries_t live = {0};
    long long max_ms = 0;
    for (size_t i = 0; i < reply->elements && !self->error; i++) {
        entry_t *entry = &key->entries.items[i];
        long long left_ms = reply->element[i]->integer;
        if (reply->element[i]->type != REDIS_REPLY_INTEGER)
            s_fail_reply (self, "HPTTL");
        if (left_ms > 0)
            entry->end.expires_ms = cluster_time_ms (time) + (uint64_t) left_ms;
        if (left_ms > 0 || left_ms == -1)
            entries_add (&live, entry);
        max_ms = left_ms > max_ms ? left_ms : max_ms;
    }
    entries_clear (&key->entries);
    key->entries = live;
    if (max_ms > LIMIT_TTL_S * 1000ll)
        s_drop (key, memory_string ("a field expires in more than ten years"));
    else if (max_ms > 0 && (*time->fast || *time->slow))
        s_drop (key, print_format (CLUSTER_TIME_WRONG, *time->fast ? time->fast : time->slow));
}

static void s_take_field_expiry (redis_source_t *self, redis_source_key_t *key)
{
    const redisReply *reply = s_receive (self, "HPTTL", ANY_REPLY);
    if (!reply)
        return;
    /* If INFO has figures on expiring fields, HPTTL exists but is disabled, which is an error. */
    if (s_is_error (reply, "ERR unknown command") && !strstr (self->info, ",subexpiry=") &&
        !strstr (self->info, ",keys_with_volatile_items="))
        self->lacks_field_expiry = true;
    else if (!s_check_reply (self, key, "HPTTL", REDIS_REPLY_ARRAY))
        return;
    else if (reply->elements == key->entries.count)
        s_set_field_expiry (self, key, reply);
    else
        s_fail_reply (self, "HPTTL");
}

/* ---- pages ---- */

static void s_clear_page (redis_source_page_t *page)
{
    for (size_t i = 0; i < page->count; i++) {
        bytes_clear (&page->keys[i].name);
        entries_clear (&page->keys[i].entries);
        free (page->keys[i].refusal);
    }
    free (page->keys);
    *page = (redis_source_page_t){.database = page->database};
}

static void s_scan (redis_source_t *self)
{
    redisAppendCommand (self->redis, "SCAN %llu COUNT %d", self->cursor, PAGE_KEYS);
    const redisReply *reply = s_receive (self, "SCAN", REDIS_REPLY_ARRAY);
    if (!reply)
        return;
    if (reply->elements != 2 || reply->element[0]->type != REDIS_REPLY_STRING) {
        s_fail_reply (self, "SCAN");
        return;
    }
    self->cursor = strtoull (reply->element[0]->str, NULL, 10);
    const redisReply *names = reply->element[1];
    self->page.keys = memory_new (names->elements, sizeof *self->page.keys);
    for (size_t i = 0; i < names->elements; i++) {
        bytes_t name = s_bytes (names->element[i]);
        if (!self->options->prefix || key_begins (name, self->options->prefix))
            self->page.keys[self->page.count++].name = bytes_copy (name.data, name.size);
    }
}

static void s_add_tail (const redis_source_t *self, redis_source_key_t *key)
{
    bytes_t tail = redis_layout_tail (self->page.database, key->name);
    if (tail.size == 0)
        return;
    s_add (self, key, bytes_text (REDIS_LAYOUT_TAIL_FIELD), tail);
    if (key->entries.count > 0)
        key->entries.items[key->entries.count - 1].key_end = key->entries.items[0].key_end;
}

/*  hiredis holds commands back until it has to wait for a reply. */
static void s_read_keys (redis_source_t *self, redis_source_key_t *keys, size_t count)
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
    for (size_t i = 0; i < count; i++)
        if (keys[i].type) {
            s_send (self, keys[i].type->read, &keys[i]);
            s_send (self, "PTTL", &keys[i]);
        }
    for (size_t i = 0; i < count; i++)
        if (keys[i].type)
            s_take_content (self, &keys[i]);
    bool asks = !self->lacks_field_expiry;
    for (size_t i = 0; asks && i < count; i++)
        if (s_is_hash (&keys[i]))
            s_ask_field_expiry (self, &keys[i]);
    for (size_t i = 0; asks && i < count; i++)
        if (s_is_hash (&keys[i]))
            s_take_field_expiry (self, &keys[i]);
    for (size_t i = 0; i < count; i++)
        if (keys[i].type && keys[i].entries.count > 0)
            s_add_tail (self, &keys[i]);
}

/*  Reads the number behind the next `label`, and moves on. False if there is none. */
static bool s_find_number (const char **text, const char *label, uint64_t *number)
{
    const char *found = strstr (*text, label);
    if (!found)
        return false;
    *text = found + strlen (label);
    *number = strtoull (*text, NULL, 10);
    return true;
}

redis_source_page_t *redis_source_next (redis_source_t *self)
{
    uint64_t database = self->page.database;
    s_clear_page (&self->page);
    if (self->error || (self->cursor == 0 && !s_find_number (&self->keyspace, "\ndb", &database)))
        return NULL;
    if (database != self->page.database) {
        self->page.database = (unsigned) database;
        redisAppendCommand (self->redis, "SELECT %u", self->page.database);
        s_receive (self, "SELECT", REDIS_REPLY_STATUS);
    }
    s_scan (self);
    s_read_keys (self, self->page.keys, self->page.count);
    return self->error ? NULL : &self->page;
}

/* ---- the connection ---- */

bool redis_source_parse (const char *address, endpoint_t *endpoint)
{
    char *text = print_format ("tcp://%s", address);
    bool valid = endpoint_parse (text, endpoint) == NULL;
    free (text);
    return valid;
}

/*  Refuses each server that would show only a part of the keys. */
static void s_read_info (redis_source_t *self)
{
    static const char *const refusals[][2] = {
        {"\ncluster_enabled:1", "is a node of a Redis Cluster; load the RDB file of each master "
                                "into a single Redis, and import that"},
        {"_mode:sentinel", "is a Sentinel; give the address of its master"},
        {"\nloading:1", "is still loading its data; try again later"},
        {"\nmaster_link_status:down",
         "is a replica that has lost its master; give the address of the master"},
        {"\ncartwheel_version:", "is a gateway of Cartwheel; use `cartwheel export` instead"},
    };
    redisAppendCommand (self->redis, "INFO");
    const redisReply *reply = s_receive (self, "INFO", REDIS_REPLY_STRING);
    if (!reply)
        return;
    self->info = memory_string (reply->str);
    for (size_t i = 0; i < sizeof refusals / sizeof *refusals && !self->error; i++)
        if (strstr (self->info, refusals[i][0]))
            self->error = memory_string (refusals[i][1]);
    const char *rest = self->keyspace = strstr (self->info, "# Keyspace");
    if (!rest && !self->error)
        self->error = memory_string ("names no databases in its reply to INFO; is it a proxy?");
    char *end = rest ? strstr (self->info + (rest - self->info), "\n#") : NULL;
    if (end) /* in Redis 8, the lines of the next section begin with "db" too */
        *end = 0;
    for (uint64_t keys; rest && s_find_number (&rest, ":keys=", &keys);)
        self->total += keys;
}

redis_source_t *redis_source_new (const redis_source_options_t *options)
{
    redis_source_t *self = memory_new (1, sizeof *self);
    self->options = options;
    endpoint_t endpoint;
    redis_source_parse (options->address, &endpoint);
    struct timeval timeout = {options->timeout_ms / 1000, options->timeout_ms % 1000 * 1000l};
    self->redis = redisConnectWithTimeout (endpoint.host, endpoint.port, timeout);
    if (!self->redis || self->redis->err || redisSetTimeout (self->redis, timeout) != REDIS_OK) {
        self->error = print_format ("cannot be reached: %s",
                                    self->redis ? self->redis->errstr : strerror (ENOMEM));
        return self;
    }
    if (options->password) {
        if (options->user)
            redisAppendCommand (self->redis, "AUTH %s %s", options->user, options->password);
        else
            redisAppendCommand (self->redis, "AUTH %s", options->password);
        s_receive (self, "AUTH", REDIS_REPLY_STATUS);
    }
    s_read_info (self);
    return self;
}

void redis_source_destroy (redis_source_t **self_p)
{
    redis_source_t *self = *self_p;
    if (!self)
        return;
    s_clear_page (&self->page);
    freeReplyObject (self->reply);
    redisFree (self->redis);
    free (self->info);
    free (self->error);
    free (self);
    *self_p = NULL;
}

uint64_t redis_source_total (const redis_source_t *self)
{
    return self->total;
}

const char *redis_source_error (const redis_source_t *self)
{
    return self->error;
}
