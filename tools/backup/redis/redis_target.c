/*  redis_target.c - see redis_target.h. */
#include "redis_target.h"

#include "messages/memory.h"
#include "tools/common/redis_layout.h"

#define TRIES_COUNT 3u /* to write one key that changes meanwhile */

redis_target_t redis_target_open (redis_source_t *source, const cluster_time_t *time)
{
    redis_link_t *link = redis_source_link (source);
    if (redis_source_info (source)->is_replica)
        redis_link_fail (link, true,
                         memory_string ("is a replica; give the address of its master"));
    redis_link_say (link, "HPEXPIRE"); /* A server that knows it misses the arguments. */
    const redisReply *reply = redis_link_receive (link, "HPEXPIRE", REDIS_REPLY_ERROR);
    return (redis_target_t){.source = source,
                            .link = link,
                            .time = time,
                            .expires_fields =
                                reply && redis_link_is_error (reply, "ERR wrong number")};
}

/* ---- commands ---- */

/*  A time that has passed leaves the key for one ms. */
static void s_add_time_left (redis_target_t *self, uint64_t ends_ms)
{
    uint64_t now_ms = cluster_time_ms (self->time);
    redis_link_add_number (self->link, ends_ms > now_ms ? ends_ms - now_ms : 1);
}

static void s_send_parts (redis_target_t *self, const redis_key_t *key)
{
    static const char *const commands[] = {
        [REDIS_LAYOUT_HASH] = "HSET", [REDIS_LAYOUT_SET] = "SADD", [REDIS_LAYOUT_ZSET] = "ZADD"};
    size_t count = key->entries.count - (redis_layout_tail (key->database, key->name).size > 0);
    const entry_t *end = key->entries.items + key->entries.count;
    redis_layout_kind_t kind = REDIS_LAYOUT_FOREIGN;
    for (const entry_t *entry = key->entries.items; kind == REDIS_LAYOUT_FOREIGN && entry < end;
         entry++)
        kind = redis_layout_read_field (entry->field, &(bytes_t){0});
    redis_link_begin (self->link, commands[kind], key->name,
                      kind == REDIS_LAYOUT_SET ? count : 2 * count);
    for (const entry_t *entry = key->entries.items; entry < end; entry++) {
        bytes_t name;
        if (redis_layout_read_field (entry->field, &name) == REDIS_LAYOUT_FOREIGN)
            continue; /* the tail of a long name */
        redis_link_add (self->link, kind == REDIS_LAYOUT_ZSET ? entry->value : name);
        if (kind != REDIS_LAYOUT_SET)
            redis_link_add (self->link, kind == REDIS_LAYOUT_ZSET ? name : entry->value);
    }
}

/*  These two return the number of commands that they have queued. */
static size_t s_send_field_expiry (redis_target_t *self, const redis_key_t *key,
                                   const entry_t *entry)
{
    bytes_t name;
    if (entry->expiry.expires_ms == 0)
        return 0;
    redis_layout_read_field (entry->field, &name);
    redis_link_begin (self->link, "HPEXPIRE", key->name, 4);
    s_add_time_left (self, entry->expiry.expires_ms);
    redis_link_add (self->link, bytes_text ("FIELDS"));
    redis_link_add_number (self->link, 1);
    redis_link_add (self->link, name);
    return 1;
}

static size_t s_send_key (redis_target_t *self, const redis_key_t *key)
{
    const entry_t *first = key->entries.items;
    size_t count = 1;
    redis_link_begin (self->link, "DEL", key->name, 0);
    if (key->entries.count > 0 && first->field.size == 0) {
        redis_link_begin (self->link, "SET", key->name, 1);
        redis_link_add (self->link, first->value);
    } else if (key->entries.count > 0)
        s_send_parts (self, key);
    count += key->entries.count > 0;
    for (size_t i = 0; i < key->entries.count; i++)
        count += s_send_field_expiry (self, key, &key->entries.items[i]);
    if (redis_key_expiry (key) > 0) {
        redis_link_begin (self->link, "PEXPIRE", key->name, 1);
        s_add_time_left (self, redis_key_expiry (key));
        count++;
    }
    return count;
}

/* ---- transactions ---- */

/*  Returns false if Redis has discarded the transaction, because a watched key has changed. */
static bool s_take_reply (redis_target_t *self)
{
    const redisReply *reply = redis_link_receive (self->link, "a write", REDIS_LINK_ANY_REPLY);
    if (reply && reply->type == REDIS_REPLY_NIL)
        return false;
    if (reply && reply->type != REDIS_REPLY_STATUS && reply->type != REDIS_REPLY_ARRAY)
        redis_link_reject (self->link, "a write", reply);
    for (size_t i = 0; reply && i < reply->elements; i++)
        if (reply->element[i]->type == REDIS_REPLY_ERROR)
            redis_link_reject (self->link, "a write", reply->element[i]);
    return true;
}

/*  The keys have one database. Returns false if one has changed, so that none was written. */
static bool s_try (redis_target_t *self, redis_page_t *ours, redis_judge_fn *judge, void *argument)
{
    redis_page_t theirs = {0};
    redis_link_begin (self->link, "WATCH", ours->keys[0].name, ours->count - 1);
    for (size_t i = 0; i < ours->count; i++) {
        redis_page_add (&theirs, ours->keys[i].database, ours->keys[i].name);
        if (i > 0)
            redis_link_add (self->link, ours->keys[i].name);
    }
    redis_link_receive (self->link, "WATCH", REDIS_REPLY_STATUS);
    if (redis_source_read (self->source, &theirs))
        judge (argument, ours, &theirs);
    redis_page_clear (&theirs);
    size_t commands = 0;
    for (size_t i = 0; i < ours->count; i++) {
        if (ours->keys[i].due && commands == 0)
            redis_link_say (self->link, "MULTI");
        if (ours->keys[i].due)
            commands += s_send_key (self, &ours->keys[i]);
    }
    redis_link_say (self->link, commands > 0 ? "EXEC" : "UNWATCH");
    for (size_t i = 0; commands > 0 && i <= commands; i++)
        s_take_reply (self);
    return s_take_reply (self);
}

static void s_write_alone (redis_target_t *self, redis_key_t *key, redis_judge_fn *judge,
                           void *argument)
{
    for (unsigned tries = 0; tries < TRIES_COUNT; tries++) {
        key->due = false;
        if (s_try (self, &(redis_page_t){key, 1}, judge, argument))
            return;
    }
    key->due = false;
    key->refusal = memory_string (REDIS_TARGET_CHANGED);
}

static void s_prolong (redis_target_t *self, redis_key_t *key)
{
    for (size_t i = 0; i < key->entries.count; i++) {
        entry_t *entry = &key->entries.items[i];
        if (entry->expiry.expires_ms == 0 ||
            (self->expires_fields &&
             redis_layout_read_field (entry->field, &(bytes_t){0}) == REDIS_LAYOUT_HASH))
            continue;
        entry->expiry.expires_ms = 0;
        self->prolonged = true;
    }
}

void redis_target_write (redis_target_t *self, redis_page_t *page, redis_judge_fn *judge,
                         void *argument)
{
    redis_page_sort (page);
    for (size_t i = 0; i < page->count; i++)
        s_prolong (self, &page->keys[i]);
    for (size_t first = 0; first < page->count;) {
        redis_page_t run = redis_page_run (page, first);
        redis_link_select (self->link, run.keys->database);
        bool done = s_try (self, &run, judge, argument);
        for (size_t i = 0; !done && i < run.count; i++)
            if (run.keys[i].due)
                s_write_alone (self, &run.keys[i], judge, argument);
        first += run.count;
    }
}
