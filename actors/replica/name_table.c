/*  name_table.c - see name_table.h. */
#include "name_table.h"

#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "messages/minmax.h"

constexpr uint64_t FILL_S = NAME_TABLE_KEEP_S / 4; /* A table takes digests for so long. */
#define SIZE_MIN_COUNT 256u
#define LARGEST_PARTS_COUNT 8u /* So many tables of the largest size fill `max_bytes`. */

static uint32_t s_second (uint64_t now_us)
{
    return (uint32_t) (now_us / 1000000);
}

/*  Returns the digest's entry, or the free one at which the search ends. */
static name_entry_t *s_find (const name_part_t *part, name_digest_t digest)
{
    uint32_t at = (uint32_t) ((uint64_t) digest.spot * part->size >> 32);
    for (;; at = at + 1 < part->size ? at + 1 : 0) {
        name_entry_t *entry = &part->entries[at];
        if (entry->until_s == 0 || (entry->tag == digest.tag && entry->check == digest.check))
            return entry;
    }
}

static bool s_is_full (const name_part_t *part)
{
    return part->count >= part->size / 4 * 3;
}

static void s_drop_oldest (name_table_t *self)
{
    self->bytes -= self->parts[0].size * sizeof (name_entry_t);
    free (self->parts[0].entries);
    memmove (self->parts, self->parts + 1, --self->count * sizeof *self->parts);
}

/*  Appends a table for the rate at which `last` was filled. `last` may be NULL. */
static name_part_t *s_open (name_table_t *self, const name_part_t *last, uint64_t now_us)
{
    uint64_t size = last == NULL ? 0 : s_is_full (last) ? last->size * 2u : last->count / 2 * 3;
    uint64_t max = self->max_bytes / LARGEST_PARTS_COUNT / sizeof (name_entry_t);
    size = MIN_OF (size, max);
    size = MAX_OF (size, SIZE_MIN_COUNT);
    name_table_expire (self, now_us);
    self->bytes += size * sizeof (name_entry_t);
    while (self->count == NAME_TABLE_PARTS_COUNT ||
           (self->count > 0 && self->bytes > self->max_bytes))
        s_drop_oldest (self);
    self->parts[self->count] = (name_part_t){.entries = memory_new (size, sizeof (name_entry_t)),
                                             .size = (uint32_t) size,
                                             .first_s = s_second (now_us)};
    return &self->parts[self->count++];
}

void name_table_add (name_table_t *self, name_digest_t digest, uint64_t now_us)
{
    uint32_t now_s = s_second (now_us);
    name_part_t *part = self->count > 0 ? &self->parts[self->count - 1] : NULL;
    if (part == NULL || s_is_full (part) || now_s >= part->first_s + FILL_S)
        part = s_open (self, part, now_us);
    name_entry_t *entry = s_find (part, digest);
    part->count += entry->until_s == 0;
    part->last_s = now_s;
    *entry = (name_entry_t){digest.tag, digest.check, now_s + NAME_TABLE_KEEP_S};
}

bool name_table_has (const name_table_t *self, name_digest_t digest, uint64_t now_us)
{
    for (size_t i = self->count; i-- > 0;) {
        uint32_t until_s = s_find (&self->parts[i], digest)->until_s;
        if (until_s != 0)
            return s_second (now_us) <= until_s;
    }
    return false;
}

uint32_t name_table_expire (name_table_t *self, uint64_t now_us)
{
    uint32_t now_s = s_second (now_us);
    while (self->count > 0 && now_s > self->parts[0].last_s + NAME_TABLE_KEEP_S)
        s_drop_oldest (self);
    uint32_t age_s = self->count > 0 ? now_s - self->parts[0].first_s : 0;
    return (uint32_t) MIN_OF (age_s, NAME_TABLE_KEEP_S);
}

void name_table_clear (name_table_t *self)
{
    while (self->count > 0)
        s_drop_oldest (self);
}
