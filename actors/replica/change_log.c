/*  change_log.c - see change_log.h. A cursor is the buffer's id and the number of an entry. */
#include "change_log.h"

#include "messages/memory.h"

#define PAGE_KEYS_COUNT 2000u
#define PAGE_ENTRIES_COUNT 20000u /* A request reads at most this many, to keep its step short. */

typedef struct {
    uint64_t digest;
    uint64_t offset; /* change_log_t.bytes had this value before the key was added. */
    uint32_t size;
    bool unchanged;
} named_key_t;

struct change_buffer {
    named_key_t entries[CHANGE_LOG_ENTRIES_COUNT];
    /* The keys' bytes, in a circular buffer with spare room, so that no key has to wrap around. */
    uint8_t keys[CHANGE_LOG_KEYS_BYTES + LIMIT_KEY_BYTES];
};

void change_log_clear (change_log_t *self)
{
    if (self->buffer != NULL)
        memory_table_free (self->buffer, sizeof *self->buffer);
    *self = (change_log_t){0};
}

void change_log_add (change_log_t *self, bytes_t key, const stored_t *record, bool unchanged)
{
    if (self->buffer == NULL || key.size == 0 || key.size > LIMIT_KEY_BYTES)
        return;
    self->buffer->entries[self->entries++ % CHANGE_LOG_ENTRIES_COUNT] = (named_key_t){
        record->live > 0 ? record->hash : 0, self->bytes, (uint32_t) key.size, unchanged};
    memcpy (self->buffer->keys + self->bytes % CHANGE_LOG_KEYS_BYTES, key.data, key.size);
    self->bytes += key.size;
}

bool change_log_is_vote (const change_log_t *self, const stored_t *before, const object_t *object)
{
    object_t former;
    if (self->buffer == NULL || !ballot_any (object) ||
        object_decode (before->object, &former) != 0)
        return false;
    bool same = codec_equal (&object_schema, &(object_t){.siblings = former.siblings},
                             &(object_t){.siblings = object->siblings});
    object_clear (&former);
    return same;
}

static const named_key_t *s_entry (const change_log_t *self, uint64_t number)
{
    return &self->buffer->entries[number % CHANGE_LOG_ENTRIES_COUNT];
}

/*  Returns true if the log has all entries from the cursor on. `next` gets the first of them. */
static bool s_find (const change_log_t *self, bytes_t cursor, uint64_t *next)
{
    if (cursor.size != LIMIT_CURSOR_BYTES || bytes_read_number (cursor.data, 8) != self->id)
        return false;
    *next = bytes_read_number (cursor.data + 8, 8);
    if (*next >= self->entries)
        return *next == self->entries;
    return self->entries - *next <= CHANGE_LOG_ENTRIES_COUNT &&
           self->bytes - s_entry (self, *next)->offset <= CHANGE_LOG_KEYS_BYTES;
}

/*  Fills a page of the reply from entry `next` on. Returns the first entry of the next page. */
static uint64_t s_fill (const change_log_t *self, uint64_t next, bytes_t prefix,
                        delegated_reply_t *reply)
{
    key_name_list_t *keys = &reply->keys;
    hash_list_t *digests = &reply->digests;
    uint8_t unchanged[PAGE_KEYS_COUNT];
    uint64_t end = next + PAGE_ENTRIES_COUNT;
    for (; next < self->entries && next < end && keys->count < PAGE_KEYS_COUNT; next++) {
        const named_key_t *entry = s_entry (self, next);
        const uint8_t *key = self->buffer->keys + entry->offset % CHANGE_LOG_KEYS_BYTES;
        if (!bytes_begin (bytes_view (key, entry->size), prefix))
            continue;
        unchanged[keys->count] = entry->unchanged;
        keys->items = memory_grow (keys->items, keys->count, sizeof *keys->items);
        keys->items[keys->count++].bytes = bytes_copy (key, entry->size);
        digests->items = memory_grow (digests->items, digests->count, sizeof *digests->items);
        digests->items[digests->count++].hash = entry->digest;
    }
    reply->unchanged = bytes_copy (unchanged, keys->count);
    return next;
}

void change_log_answer (change_log_t *self, const message_t *message, uint64_t nonce,
                        uint64_t now_us, effects_t *effects)
{
    if (self->buffer == NULL)
        *self =
            (change_log_t){.buffer = memory_table_new (sizeof *self->buffer), .id = nonce + now_us};
    self->asked_us = now_us;
    message_t *answer = message_new (MESSAGE_delegated_reply);
    delegated_reply_t *reply = &answer->delegated_reply;
    uint64_t next = 0;
    reply->request = message->delegated.request;
    reply->status = STATUS_OK;
    reply->missed = !s_find (self, message->delegated.cursor, &next);
    next = reply->missed ? self->entries : s_fill (self, next, message->delegated.prefix, reply);
    reply->more = next < self->entries;
    uint8_t cursor[LIMIT_CURSOR_BYTES];
    bytes_write_number (cursor, self->id, 8);
    bytes_write_number (cursor + 8, next, 8);
    reply->cursor = bytes_copy (cursor, sizeof cursor);
    effects_send (effects, message->from, &answer);
}

void change_log_expire (change_log_t *self, uint64_t now_us)
{
    if (self->buffer != NULL && now_us > self->asked_us + CHANGE_LOG_IDLE_US)
        change_log_clear (self);
}
