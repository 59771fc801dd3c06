/*  damage.c - see damage.h. */
#include "damage.h"

#include <assert.h>
#include <string.h>

constexpr uint64_t TELL_US = 1'000'000; /* between two reports to gossip about one partition */

static bool s_told (const damaged_t *item, uint64_t now_us)
{
    return item->reported_us != 0 && now_us - item->reported_us < TELL_US;
}

size_t damage_find (const damage_t *self, place_t place)
{
    size_t i = 0;
    while (i < self->count &&
           !(self->items[i].hash == place.hash && bytes_equal (self->items[i].key, place.key)))
        i++;
    return i;
}

/*  The item of that record, new when there was none. */
static damaged_t *s_item (damage_t *self, place_t place)
{
    size_t index = damage_find (self, place);
    if (index < self->count)
        return &self->items[index];
    if (self->count < DAMAGE_COUNT)
        self->count++;
    else {
        index = self->next;
        self->next = (self->next + 1) % DAMAGE_COUNT;
        bytes_clear (&self->items[index].key);
    }
    self->items[index] = (damaged_t){.partition = place.partition,
                                     .hash = place.hash,
                                     .key = bytes_copy (place.key.data, place.key.size)};
    return &self->items[index];
}

bool damage_note (damage_t *self, place_t place, uint64_t version, uint64_t now_us)
{
    damaged_t *item = s_item (self, place);
    item->version = version;
    for (size_t i = 0; i < self->count; i++)
        if (self->items[i].partition == place.partition && s_told (&self->items[i], now_us))
            return false;
    item->reported_us = now_us;
    return true;
}

void damage_forget (damage_t *self, size_t index)
{
    assert (index < self->count);
    bytes_clear (&self->items[index].key);
    self->items[index] = self->items[--self->count];
    memset (&self->items[self->count], 0, sizeof self->items[self->count]);
}

void damage_clear (damage_t *self)
{
    while (self->count > 0)
        damage_forget (self, self->count - 1);
}
