/*  redis_target.c - see redis_target.h. */
#include "redis_target.h"

#include <stdlib.h>

#include "messages/memory.h"
#include "tools/common/print.h"
#include "tools/common/redis_layout.h"

redis_target_t redis_target_open (redis_source_t *source, const cluster_time_t *time)
{
    redis_link_t *link = redis_source_link (source);
    if (redis_source_is_replica (source))
        redis_link_fail (link, true,
                         memory_string ("is a replica; give the address of its master"));
    redis_link_say (link, "HPEXPIRE"); /* A server that knows it misses the arguments. */
    const redisReply *reply = redis_link_receive (link, "HPEXPIRE", REDIS_REPLY_ERROR);
    return (redis_target_t){.link = link,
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

static void s_send_parts (redis_target_t *self, const redis_key_t *key, redis_layout_kind_t kind)
{
    static const char *const commands[] = {
        [REDIS_LAYOUT_HASH] = "HSET", [REDIS_LAYOUT_SET] = "SADD", [REDIS_LAYOUT_ZSET] = "ZADD"};
    size_t count = key->entries.count - (redis_layout_tail (key->database, key->name).size > 0);
    redis_link_begin (self->link, commands[kind], key->name,
                      kind == REDIS_LAYOUT_SET ? count : 2 * count);
    for (const entry_t *entry = key->entries.items; entry < key->entries.items + count; entry++) {
        bytes_t name;
        redis_layout_read_field (entry->field, &name);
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
    if (entry->end.expires_ms == 0)
        return 0;
    if (redis_layout_read_field (entry->field, &name) != REDIS_LAYOUT_HASH ||
        !self->expires_fields) {
        self->prolonged = true;
        return 0;
    }
    redis_link_begin (self->link, "HPEXPIRE", key->name, 4);
    s_add_time_left (self, entry->end.expires_ms);
    redis_link_add (self->link, bytes_text ("FIELDS"));
    redis_link_add_number (self->link, 1);
    redis_link_add (self->link, name);
    return 1;
}

static size_t s_send_key (redis_target_t *self, const redis_key_t *key)
{
    const entry_t *first = key->entries.items;
    size_t count = 3;
    redis_link_say (self->link, "MULTI");
    redis_link_begin (self->link, "DEL", key->name, 0);
    if (key->entries.count > 0 && first->field.size == 0) {
        redis_link_begin (self->link, "SET", key->name, 1);
        redis_link_add (self->link, first->value);
    } else if (key->entries.count > 0)
        s_send_parts (self, key, redis_layout_read_field (first->field, &(bytes_t){0}));
    count += key->entries.count > 0;
    for (size_t i = 0; i < key->entries.count; i++)
        count += s_send_field_expiry (self, key, &key->entries.items[i]);
    if (redis_key_expiry (key) > 0) {
        redis_link_begin (self->link, "PEXPIRE", key->name, 1);
        s_add_time_left (self, redis_key_expiry (key));
        count++;
    }
    redis_link_say (self->link, "EXEC");
    return count;
}

/* ---- replies ---- */

static void s_take_type (redis_target_t *self, redis_key_t *key)
{
    const redisReply *reply = redis_link_receive (self->link, "TYPE", REDIS_REPLY_STATUS);
    if (!reply || !strcmp (reply->str, "none") || redis_source_serves (reply))
        return;
    char *type = print_text (redis_link_bytes (reply), false);
    key->unserved = key->entries.count == 0;
    key->refusal = print_format ("Redis has a %.40s of that name; delete one of the two", type);
    key->due = false;
    free (type);
}

static void s_take_reply (redis_target_t *self)
{
    const redisReply *reply = redis_link_receive (self->link, "a write", REDIS_LINK_ANY_REPLY);
    if (reply && reply->type != REDIS_REPLY_STATUS && reply->type != REDIS_REPLY_ARRAY)
        redis_link_reject (self->link, "a write", reply);
    for (size_t i = 0; reply && i < reply->elements; i++)
        if (reply->element[i]->type == REDIS_REPLY_ERROR)
            redis_link_reject (self->link, "a write", reply->element[i]);
}

static void s_write_keys (redis_target_t *self, redis_key_t *keys, size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (keys[i].due)
            redis_link_begin (self->link, "TYPE", keys[i].name, 0);
    for (size_t i = 0; i < count; i++)
        if (keys[i].due)
            s_take_type (self, &keys[i]);
    size_t replies = 0;
    for (size_t i = 0; i < count; i++)
        if (keys[i].due)
            replies += s_send_key (self, &keys[i]);
    while (replies-- > 0)
        s_take_reply (self);
    for (size_t i = 0; i < count && redis_link_error (self->link); i++)
        keys[i].due = false;
}

void redis_target_write (redis_target_t *self, redis_page_t *page)
{
    redis_page_sort (page);
    for (size_t first = 0; first < page->count;) {
        redis_page_t run = redis_page_run (page, first);
        redis_link_select (self->link, run.keys->database);
        s_write_keys (self, run.keys, run.count);
        first += run.count;
    }
}
