/*  top_keys.c - see top_keys.h. */
#include "top_keys.h"

#include "messages/memory.h"

#define SAMPLE_BITS 5u /* one request in 32 */
#define SAMPLES_MIN 3u /* A key with fewer samples is not reported: they may be chance. */

void top_keys_clear (top_keys_t *self)
{
    for (size_t i = 0; i < TOP_KEYS_BUSY_COUNT; i++)
        bytes_clear (&self->busy[i].key);
    for (size_t i = 0; i < TOP_KEYS_LARGE_COUNT; i++)
        bytes_clear (&self->large[i].key);
    *self = (top_keys_t){0};
}

/*  Returns the index of the hash, or `count` if it is absent. */
static size_t s_find (const uint64_t *hashes, size_t count, uint64_t hash)
{
    size_t at = 0;
    while (at < count && hashes[at] != hash)
        at++;
    return at;
}

static size_t s_lightest (const top_entry_t *entries, size_t count)
{
    size_t at = 0;
    for (size_t i = 1; i < count; i++)
        at = entries[i].weight < entries[at].weight ? i : at;
    return at;
}

/*  Returns the key's entry. A new key replaces the lightest entry, and inherits its weight. */
static top_entry_t *s_enter (top_entry_t *entries, uint64_t *hashes, size_t count, bytes_t key,
                             uint64_t hash)
{
    size_t at = s_find (hashes, count, hash);
    if (at < count)
        return &entries[at];
    at = s_lightest (entries, count);
    hashes[at] = hash;
    bytes_clear (&entries[at].key);
    entries[at] = (top_entry_t){bytes_copy (key.data, key.size), .weight = entries[at].weight};
    return &entries[at];
}

static void s_index_large (top_keys_t *self)
{
    self->min_bytes = self->large[s_lightest (self->large, TOP_KEYS_LARGE_COUNT)].weight;
    self->large_bits = 0;
    for (size_t i = 0; i < TOP_KEYS_LARGE_COUNT; i++)
        self->large_bits |= UINT64_C (1) << self->large_hashes[i] % 64;
}

static bool s_is_large (const top_keys_t *self, uint64_t hash)
{
    return (self->large_bits >> hash % 64 & 1) &&
           s_find (self->large_hashes, TOP_KEYS_LARGE_COUNT, hash) < TOP_KEYS_LARGE_COUNT;
}

void top_keys_note (top_keys_t *self, bytes_t key, uint64_t hash, uint64_t bytes)
{
    /* Samples are random (Knuth's LCG), as a fixed stride could always hit one key of a loop. */
    self->draw = self->draw * 6364136223846793005u + 1442695040888963407u;
    if (self->draw >> (64 - SAMPLE_BITS) == 0) {
        top_entry_t *busy = s_enter (self->busy, self->busy_hashes, TOP_KEYS_BUSY_COUNT, key, hash);
        busy->weight++;
        busy->samples++;
        busy->bytes = bytes;
    }
    if (bytes == 0 || (bytes <= self->min_bytes && !s_is_large (self, hash)))
        return;
    top_entry_t *large = s_enter (self->large, self->large_hashes, TOP_KEYS_LARGE_COUNT, key, hash);
    large->weight = large->bytes = bytes;
    large->second = self->second;
    s_index_large (self);
}

void top_keys_tick (top_keys_t *self)
{
    self->span_s++;
    if (++self->second % TOP_KEYS_HALF_S != 0)
        return;
    self->span_s /= 2;
    for (size_t i = 0; i < TOP_KEYS_BUSY_COUNT; i++) {
        self->busy[i].weight /= 2;
        self->busy[i].samples /= 2;
    }
    for (size_t i = 0; i < TOP_KEYS_LARGE_COUNT; i++)
        if (self->second >= self->large[i].second + TOP_KEYS_KEPT_S)
            self->large[i].weight = 0;
    s_index_large (self);
}

static void s_append (top_key_list_t *list, const top_entry_t *entry, double rate)
{
    top_key_t *item = &list->items[list->count++];
    GIVE (top_key, item, key, bytes_lend (entry->key));
    GIVE (top_key, item, rate, rate);
    GIVE (top_key, item, bytes, entry->bytes);
}

top_key_list_t top_keys_list (const top_keys_t *self)
{
    top_key_list_t list = {
        .items = memory_new (TOP_KEYS_BUSY_COUNT + TOP_KEYS_LARGE_COUNT, sizeof *list.items)};
    double span_s = self->span_s + 0.5; /* On average, half of the current second has passed. */
    for (size_t i = 0; i < TOP_KEYS_BUSY_COUNT; i++)
        if (self->busy[i].samples >= SAMPLES_MIN)
            s_append (&list, &self->busy[i],
                      (double) (self->busy[i].samples << SAMPLE_BITS) / span_s);
    for (size_t i = 0; i < TOP_KEYS_LARGE_COUNT; i++)
        if (self->large[i].weight > 0)
            s_append (&list, &self->large[i], 0);
    return list;
}
