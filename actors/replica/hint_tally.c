/*  hint_tally.c - see hint_tally.h. */
#include "hint_tally.h"

#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"

/* The time between two reports, plus a microsecond for each slot that one visits. */
constexpr uint64_t PAUSE_US = 20'000;

void hint_tally_clear (hint_tally_t *self)
{
    self->report_due |= self->count > 0;
    free (self->slots);
    self->slots = NULL;
    self->count = 0;
}

static slot_hints_t *s_slot (hint_tally_t *self, slot_id_t id)
{
    size_t place = (size_t) id.partition * LIMIT_N + id.slot;
    if (place >= self->count) {
        size_t count = place + place / 2 + 1;
        self->slots = memory_resize (self->slots, count, sizeof *self->slots);
        memset (self->slots + self->count, 0, (count - self->count) * sizeof *self->slots);
        self->count = count;
    }
    return &self->slots[place];
}

static bool s_is_early (const hint_tally_t *self, uint64_t seen_ms)
{
    return self->return_ms == 0 || seen_ms <= self->return_ms;
}

void hint_tally_add (hint_tally_t *self, slot_id_t id, uint64_t seen_ms)
{
    slot_hints_t *slot = s_slot (self, id);
    self->report_due |= slot->all++ == 0;
    slot->early += s_is_early (self, seen_ms);
}

void hint_tally_remove (hint_tally_t *self, slot_id_t id, uint64_t seen_ms)
{
    slot_hints_t *slot = s_slot (self, id);
    slot->all -= slot->all > 0; /* A damaged key may name another slot. */
    self->report_due |= slot->all == 0;
    /* If the clock was set back, an early hint may seem to be later. */
    if (slot->early > slot->all || (slot->early > 0 && s_is_early (self, seen_ms)))
        self->report_due |= --slot->early == 0;
}

void hint_tally_note_return (hint_tally_t *self, uint64_t wall_ms)
{
    self->return_ms = wall_ms;
    for (size_t i = 0; i < self->count; i++)
        self->slots[i].early = self->slots[i].all;
    self->report_due |= self->count > 0;
}

/*  Enters the hints of a slot in `owners`, which has an item for each member. */
static void s_enter (const ring_t *ring, slot_id_t id, slot_hints_t hints, hinted_owner_t *owners)
{
    size_t count;
    const member_t *members = ring_members (ring, &count);
    uint64_t range = ring_range_bit (ring, id.partition);
    unsigned slots = ring_outbox_slots (ring, id.partition, id.slot) | 1u << id.slot;
    for (uint8_t slot = 0; slot < ring_identity (ring)->n; slot++) {
        uint64_t node = ring_slot (ring, id.partition, slot)->owner;
        const member_t *member = slots >> slot & 1 ? ring_member (ring, node) : NULL;
        if (member == NULL)
            continue;
        hinted_owner_t *owner = &owners[member - members];
        owner->node = node;
        owner->hinted |= range;
        owner->hinted_early |= hints.early > 0 ? range : 0;
    }
}

static int s_by_owner (const void *a, const void *b)
{
    const hinted_owner_t *one = a, *other = b;
    return (one->node > other->node) - (one->node < other->node);
}

void hint_tally_report (hint_tally_t *self, const ring_t *ring, uint64_t now_us, effects_t *effects)
{
    if (!self->report_due)
        return;
    if (now_us < self->next_us) {
        effects_wake (effects, self->next_us);
        return;
    }
    self->report_due = false;
    self->next_us = now_us + PAUSE_US + self->count;
    message_t *message = message_new (MESSAGE_hint_report);
    hinted_owner_list_t *owners = &message->hint_report.owners;
    size_t members;
    ring_members (ring, &members);
    owners->items = memory_new (members + 1, sizeof *owners->items);
    for (size_t i = 0; i < self->count && i / LIMIT_N < ring_identity (ring)->partitions; i++)
        if (self->slots[i].all > 0)
            s_enter (ring, (slot_id_t){(uint32_t) (i / LIMIT_N), (uint8_t) (i % LIMIT_N)},
                     self->slots[i], owners->items);
    for (size_t i = 0; i < members; i++)
        if (owners->items[i].node != 0)
            owners->items[owners->count++] = owners->items[i];
    qsort (owners->items, owners->count, sizeof *owners->items, s_by_owner);
    effects_send_here (effects, ROLE_GOSSIP, &message);
}
