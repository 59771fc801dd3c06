/*  redis_key.c - see redis_key.h. */
#include "redis_key.h"

#include <stdlib.h>

#include "core/hash.h"
#include "core/key/key_expiry.h"
#include "core/key/view.h"
#include "messages/memory.h"
#include "tools/common/cleanup.h"
#include "tools/common/key_copy.h"
#include "tools/common/print.h"
#include "tools/common/redis_layout.h"

/* The cluster keeps the expiry of a field in whole seconds. */
constexpr uint64_t ROUNDING_MS = 1'000;
constexpr uint64_t FAR_MS = (uint64_t) REDIS_KEY_MAX_TTL_MS / 10 * 9;
#define HASHED 0xffu /* the first byte of a label that has no name */

const char *const redis_type_names[] = {"string", "hash", "set", "zset", "list", "stream", "other"};

/* ---- pages ---- */

redis_key_t *redis_page_add (redis_page_t *self, unsigned database, bytes_t name)
{
    self->keys = memory_grow (self->keys, self->count, sizeof *self->keys);
    redis_key_t *key = &self->keys[self->count++];
    *key = (redis_key_t){.database = database, .name = bytes_copy (name.data, name.size)};
    return key;
}

redis_key_t *redis_page_add_stored (redis_page_t *self, bytes_t stored)
{
    unsigned database;
    bytes_t name;
    return redis_layout_read_key (stored, &database, &name) ? redis_page_add (self, database, name)
                                                            : NULL;
}

void redis_page_add_label (redis_page_t *self, bytes_t label)
{
    if (label.data[0] != HASHED)
        redis_page_add (self, label.data[0], bytes_view (label.data + 1, label.size - 1));
}

static int s_by_database (const void *one, const void *other)
{
    const redis_key_t *a = one, *b = other;
    return (a->database > b->database) - (a->database < b->database);
}

void redis_page_sort (redis_page_t *self)
{
    if (self->count > 1)
        qsort (self->keys, self->count, sizeof *self->keys, s_by_database);
}

redis_page_t redis_page_run (const redis_page_t *self, size_t first)
{
    redis_page_t run = {.keys = self->keys + first, .count = 1};
    while (first + run.count < self->count && run.keys[run.count].database == run.keys->database)
        run.count++;
    return run;
}

void redis_page_clear (redis_page_t *self)
{
    for (size_t i = 0; i < self->count; i++) {
        bytes_clear (&self->keys[i].name);
        entries_clear (&self->keys[i].entries);
        free (self->keys[i].refusal);
    }
    free (self->keys);
    *self = (redis_page_t){0};
}

/* ---- contents ---- */

bytes_t redis_key_stored (const redis_key_t *self, uint8_t room[LIMIT_KEY_BYTES])
{
    return self->database < REDIS_LAYOUT_DATABASES_COUNT
               ? redis_layout_key (room, self->database, self->name)
               : bytes_view (NULL, 0);
}

bytes_t redis_key_label (const redis_key_t *self, uint8_t room[REDIS_KEY_LABEL_BYTES])
{
    const uint64_t words[] = {self->database, hash_bytes (self->name)};
    bool named = redis_key_stored (self, room).size > 0;
    bytes_t rest = named ? self->name : bytes_view (words, sizeof words);
    room[0] = named ? (uint8_t) self->database : HASHED;
    memcpy (room + 1, rest.data, rest.size);
    return bytes_view (room, 1 + rest.size);
}

entry_t *redis_key_add (redis_key_t *self, bytes_t field, bytes_t value)
{
    entries_add (&self->entries, &(entry_t){.field = field, .value = value, .batch = ENTRY_DUE});
    return &self->entries.items[self->entries.count - 1];
}

void redis_key_add_tail (redis_key_t *self)
{
    bytes_t tail = redis_layout_tail (self->database, self->name);
    uint64_t ends_ms = redis_key_expiry (self);
    if (tail.size > 0 && self->entries.count > 0)
        redis_key_add (self, bytes_text (REDIS_LAYOUT_TAIL_FIELD), tail)->key_expiry.expires_ms =
            ends_ms;
}

static int s_find_field (const void *name, const void *field)
{
    return bytes_compare (*(const bytes_t *) name, ((const field_values_t *) field)->name);
}

/*  Returns the field of that name if it has a value, or else NULL. */
static const field_values_t *s_field (const get_reply_t *shown, bytes_t name)
{
    const field_values_t *field =
        bsearch (&name, shown->fields.items, shown->fields.count, sizeof *field, s_find_field);
    return field && field->values.count > 0 ? field : NULL;
}

static void s_take_tail (redis_key_t *self, const get_reply_t *shown)
{
    uint8_t stored[LIMIT_KEY_BYTES], room[REDIS_LAYOUT_WHOLE_BYTES];
    const field_values_t *tail = s_field (shown, bytes_text (REDIS_LAYOUT_TAIL_FIELD));
    bytes_t name;
    if (!tail)
        return;
    redis_layout_read_key (
        redis_layout_complete (room, redis_key_stored (self, stored), tail->values.items[0].bytes),
        &self->database, &name);
    name = bytes_copy (name.data, name.size);
    bytes_clear (&self->name);
    self->name = name;
}

static void s_take_item (redis_key_t *self, const key_copy_t *copy, const item_t *item,
                         uint64_t ends_ms)
{
    uint8_t room[LIMIT_FIELD_BYTES];
    bytes_t name = key_copy_stored_name (room, copy->type, item->name);
    if (name.size == 0 && copy->type != KEY_STRING) { /* A native client's member may be longer. */
        entries_clear (&self->entries);
        self->refusal =
            print_format ("the name of a member is too long: %zu bytes", item->name.size);
        return;
    }
    AUTO (bytes_clear) bytes_t value = key_copy_fold (copy, item);
    entry_t *entry = redis_key_add (self, name, copy->type == KEY_SET ? bytes_text ("") : value);
    const field_values_t *field = s_field (copy->read, item->plain ? item->name : name);
    if (field && field->times.items[0].ends < ends_ms)
        entry->expiry.expires_ms = field->times.items[0].ends;
    entry->key_expiry.expires_ms = ends_ms < UINT64_MAX ? ends_ms : 0;
}

void redis_key_take_state (redis_key_t *self, const whole_key_t *read)
{
    reader_view_t view = {.wall_ms = read->reply.now, .newest = true, .times = true};
    int64_t now_ms = (int64_t) view.wall_ms;
    get_reply_t shown = {0};
    field_values_t own;
    view_field (&read->object, bytes_view (NULL, 0), &view, &own);
    shown.values = own.values;
    shown.times = own.times;
    if (HAS (field_values, &own, count))
        GIVE (get_reply, &shown, count, own.count);
    view_fields (&read->object, &view, &shown.fields);
    s_take_tail (self, &shown);
    AUTO (key_copy_clear) key_copy_t copy = {0};
    key_copy_init (&copy, &shown, (key_details_t){0}, now_ms);
    if (key_copy_needs_details (&copy)) {
        key_copy_clear (&copy);
        key_copy_init (&copy, &shown, key_copy_details (read->reply.object, now_ms), now_ms);
    }
    uint64_t ends_ms = key_expiry_last (&read->object, NULL);
    for (size_t i = 0; i < copy.count && !self->refusal; i++)
        s_take_item (self, &copy, &copy.items[i], ends_ms);
    redis_key_add_tail (self);
    self->state_digest = read->digest;
    codec_clear (&get_reply_schema, &shown);
}

/* ---- comparisons ---- */

uint64_t redis_key_expiry (const redis_key_t *self)
{
    return self->entries.count > 0 ? self->entries.items[0].key_expiry.expires_ms : 0;
}

bool redis_key_has_field_expiry (const redis_key_t *self)
{
    for (size_t i = 0; i < self->entries.count; i++)
        if (self->entries.items[i].expiry.expires_ms > 0)
            return true;
    return false;
}

/*  A sum does not depend on the order, in which the two sides differ. */
uint64_t redis_key_digest (const redis_key_t *self)
{
    uint64_t sum = 0;
    for (size_t i = 0; i < self->entries.count; i++) {
        const entry_t *entry = &self->entries.items[i];
        const uint64_t words[] = {hash_bytes (entry->field), hash_bytes (entry->value),
                                  entry->expiry.expires_ms > 0};
        sum += hash_bytes (bytes_view (words, sizeof words));
    }
    return sum;
}

bool redis_key_same_time (uint64_t one_ms, uint64_t other_ms, uint64_t slack_ms, uint64_t now_ms)
{
    return (one_ms <= other_ms + slack_ms && other_ms <= one_ms + slack_ms) ||
           (one_ms > now_ms + FAR_MS && other_ms > now_ms + FAR_MS);
}

static uint64_t s_until_ms (const entry_t *entry)
{
    uint64_t own_ms = entry->expiry.expires_ms, key_ms = entry->key_expiry.expires_ms;
    return own_ms > 0 && (key_ms == 0 || own_ms < key_ms) ? own_ms : key_ms;
}

static int s_by_field (const void *one, const void *other)
{
    return bytes_compare (((const entry_t *) one)->field, ((const entry_t *) other)->field);
}

void redis_key_remove_duplicates (redis_key_t *self)
{
    entry_t *items = self->entries.items;
    entries_t unique = {0};
    if (self->entries.count > 1)
        qsort (items, self->entries.count, sizeof *items, s_by_field);
    for (size_t i = 0; i < self->entries.count; i++)
        if (i == 0 || !bytes_equal (items[i - 1].field, items[i].field))
            entries_add (&unique, &items[i]);
    entries_clear (&self->entries);
    self->entries = unique;
}

const char *redis_key_compare (redis_key_t *redis, redis_key_t *cluster, uint64_t now_ms)
{
    static const char values[] = "the values differ";
    size_t count = redis->entries.count;
    if (count == 0)
        return cluster->entries.count > 0 ? "only the cluster has it" : NULL;
    if (count != cluster->entries.count)
        return cluster->entries.count > 0 ? values : "only Redis has it";
    qsort (redis->entries.items, count, sizeof (entry_t), s_by_field);
    qsort (cluster->entries.items, count, sizeof (entry_t), s_by_field);
    bool timely = true;
    for (size_t i = 0; i < count; i++) {
        const entry_t *one = &redis->entries.items[i], *other = &cluster->entries.items[i];
        if (!bytes_equal (one->field, other->field) || !bytes_equal (one->value, other->value))
            return values;
        uint64_t slack_ms = REDIS_KEY_SLACK_MS + (one->expiry.expires_ms > 0 ? ROUNDING_MS : 0);
        timely =
            timely && redis_key_same_time (s_until_ms (one), s_until_ms (other), slack_ms, now_ms);
    }
    return timely ? NULL : "the expiry times differ";
}
