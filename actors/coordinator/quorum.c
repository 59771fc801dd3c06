/*  quorum.c - see quorum.h. */
#include "quorum.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "core/machines.h"
#include "messages/memory.h"
#include "messages/minmax.h"

void quorum_init (quorum_t *self, const ring_t *ring, uint32_t partition, uint64_t rotation)
{
    self->partition = partition;
    self->count = 0;
    uint8_t n = ring_identity (ring)->n;
    int own = ring_slot_of (ring, partition, ring_self (ring));
    uint8_t first = (uint8_t) (own >= 0 ? (unsigned) own : rotation % n);
    for (uint8_t i = 0; i < n; i++) {
        const slot_t *row = ring_slot (ring, partition, (uint8_t) ((first + i) % n));
        if (row->owner != 0 && !(self->ignored >> row->slot & 1))
            attempts_init_owner (&self->items[self->count++], ring, row);
    }
}

void quorum_follow_ring (quorum_t *self, const ring_t *ring)
{
    for (attempt_state_t *attempt = self->items; attempt < self->items + self->count; attempt++)
        if (ring_member (ring, attempt->node) != NULL)
            attempts_on_ring (attempt, ring);
}

static bool s_are_coshards (const attempt_state_t *one, const attempt_state_t *other)
{
    return one->unit == other->unit && one->node != other->node && !one->hint && !other->hint;
}

bool quorum_has_coshards (const quorum_t *self)
{
    for (size_t i = 1; i < self->count; i++)
        for (size_t k = 0; k < i; k++)
            if (s_are_coshards (&self->items[i], &self->items[k]))
                return true;
    return false;
}

void quorum_defer_coshards (quorum_t *self)
{
    for (size_t i = self->count; i-- > 1;)
        for (size_t k = 0; k < i; k++) {
            if (self->items[k].result != RESULT_PENDING ||
                !s_are_coshards (&self->items[i], &self->items[k]))
                continue;
            attempt_state_t coshard = self->items[i];
            memmove (&self->items[i], &self->items[i + 1], (self->count - i - 1) * sizeof coshard);
            self->items[self->count - 1] = coshard;
            break;
        }
}

bool quorum_is_remote (const quorum_t *self, uint8_t slot)
{
    return self->remote >> slot & 1;
}

bool quorum_is_first (const quorum_t *self, uint8_t slot)
{
    return self->first >> slot & 1;
}

bool quorum_counts (const quorum_t *self, uint8_t slot)
{
    unsigned slots = ~(self->remote | self->ignored);
    for (size_t i = 0; i < self->parts_count; i++)
        slots |= self->parts[i].slots;
    return slots >> slot & 1;
}

attempt_state_t *quorum_slot (quorum_t *self, uint8_t slot)
{
    for (size_t i = self->count; i > 0 && !(self->ignored >> slot & 1); i--)
        if (self->items[i - 1].slot == slot && !self->items[i - 1].hint)
            return &self->items[i - 1];
    return NULL;
}

size_t quorum_place (const quorum_t *self, uint8_t slot, uint64_t node)
{
    size_t i = 0;
    while (i < self->count && (self->items[i].slot != slot || self->items[i].node != node))
        i++;
    return i;
}

attempt_state_t *quorum_find (quorum_t *self, uint8_t slot, uint64_t node)
{
    size_t i = quorum_place (self, slot, node);
    return i < self->count ? &self->items[i] : NULL;
}

attempt_state_t *quorum_add (quorum_t *self, uint8_t slot, uint64_t node, bool hint)
{
    if (self->count == LIMIT_ATTEMPTS_COUNT)
        return NULL;
    attempt_state_t *attempt = &self->items[self->count++];
    attempts_init (attempt, slot, node, hint);
    return attempt;
}

/* ---- fallbacks ---- */

static bool s_used (const quorum_t *self, uint64_t node)
{
    for (size_t i = 0; i < self->count; i++)
        if (self->items[i].node == node)
            return true;
    return false;
}

/*  Returns true if the attempt has succeeded, or is within its time-out. */
static bool s_is_hopeful (const attempt_state_t *attempt)
{
    return (QUORUM_RESULT (attempt->result) & QUORUM_GOOD) ||
           (attempt->result == RESULT_PENDING && !attempt->late);
}

static bool s_uses_machine (const quorum_t *self, uint64_t machine)
{
    for (size_t i = 0; i < self->count && machine != 0; i++)
        if (self->items[i].machine == machine && s_is_hopeful (&self->items[i]))
            return true;
    return false;
}

static bool s_uses_unit (const quorum_t *self, uint64_t unit)
{
    for (size_t i = 0; i < self->count; i++)
        if (self->items[i].unit == unit && s_is_hopeful (&self->items[i]))
            return true;
    return false;
}

/*  How many of the reachable fallbacks that are left could count. `first` gets the next one for the
 *  slot, or 0. */
static size_t s_unused (const quorum_t *self, const ring_t *ring, uint8_t slot, uint64_t *first)
{
    size_t members, units = 0, fresh = 0;
    int best = -1;
    ring_members (ring, &members);
    uint64_t *nodes = memory_new (members, sizeof *nodes);
    uint64_t machines[LIMIT_N]; /* the fallbacks' machines that the request does not use */
    size_t count = ring_fallbacks (ring, self->partition, slot,
                                   ring_local_region (ring, self->partition), nodes, members);
    *first = 0;
    for (size_t i = 0; i < count; i++) {
        if (!ring_reachable (ring, nodes[i]) || s_used (self, nodes[i]))
            continue;
        uint64_t machine = ring_machine (ring, nodes[i]);
        bool again = fresh == LIMIT_N || s_uses_machine (self, machine);
        for (size_t k = 0; k < fresh && !again; k++)
            again = machines[k] == machine;
        uint64_t unit = ring_unit (ring, nodes[i]);
        bool counts = !s_uses_unit (self, unit);
        int merit = counts ? 1 + !again : 0;
        if (merit > best) {
            best = merit;
            *first = nodes[i];
        }
        if (!again)
            machines[fresh++] = machine;
        if (counts)
            nodes[units++] = unit; /* in a place that the loop has passed */
    }
    size_t unused = machines_count_ids (nodes, units);
    free (nodes);
    return self->by_machine ? fresh : unused;
}

attempt_state_t *quorum_add_fallback (quorum_t *self, const ring_t *ring, uint8_t slot)
{
    uint64_t node;
    /* The last places are for hints at this node itself. */
    if (quorum_is_remote (self, slot) || self->count >= LIMIT_ATTEMPTS_COUNT - LIMIT_N)
        return NULL;
    s_unused (self, ring, slot, &node);
    return node != 0 ? quorum_add_hint (self, ring, slot, node) : NULL;
}

attempt_state_t *quorum_add_hint (quorum_t *self, const ring_t *ring, uint8_t slot, uint64_t node)
{
    attempt_state_t *attempt = quorum_add (self, slot, node, true);
    if (attempt == NULL)
        return NULL;
    attempts_on_ring (attempt, ring);
    return attempt;
}

/* ---- counting ---- */

/*  Returns true if the node owns a slot of `first`. The node counts in that slot's part of the
 *  quorum, so its hints must not count in another part. */
static bool s_owns_first (const quorum_t *self, uint64_t unit)
{
    for (size_t i = 0; self->first != 0 && i < self->count; i++)
        if (self->items[i].unit == unit && !self->items[i].hint &&
            quorum_is_first (self, self->items[i].slot))
            return true;
    return false;
}

/*  Returns the id of what counts once: the attempt's machine, or its unit. */
static uint64_t s_unit (const quorum_t *self, const attempt_state_t *attempt)
{
    bool by_machine = self->by_machine && !quorum_is_remote (self, attempt->slot);
    return by_machine && attempt->machine != 0 ? attempt->machine : attempt->unit;
}

/*  Asserts what must hold for each attempt that counts. None of it depends on what a peer sends. */
static void s_assert_countable (const quorum_t *self, const attempt_state_t *attempt)
{
    assert (attempt->node != 0 && attempt->slot < LIMIT_N);
    assert (quorum_counts (self, attempt->slot));
    if (!(QUORUM_RESULT (attempt->result) & QUORUM_GOOD))
        return;
    assert (attempts_has_ended (attempt));
    /* A hint must never pass for an owner's copy, and exists only if a fallback says so. */
    assert (attempt->result != RESULT_STORED || !attempt->hint);
    assert (attempt->result != RESULT_HINTED || (attempt->hint && attempts_was_asked (attempt)));
}

/*  Counts the attempts of `set` (a bit each) with distinct slots and nodes. Owners come first, so
 *  that a node's hint does not displace its own slot. */
static size_t s_distinct_in (const quorum_t *self, uint32_t set, unsigned among)
{
    unsigned slots = ~among;
    uint64_t nodes[LIMIT_N];
    size_t count = 0;
    for (int hints = 0; hints < (among & self->remote ? 1 : 2); hints++)
        for (uint32_t left = set; left != 0; left &= left - 1) {
            const attempt_state_t *attempt = &self->items[__builtin_ctz (left)];
            set &= attempt->hint ? UINT32_MAX : ~(left & -left); /* The second pass has hints. */
            if (attempt->hint != (hints == 1) || (slots >> attempt->slot & 1))
                continue;
            bool again = attempt->hint && s_owns_first (self, attempt->unit);
            for (size_t j = 0; j < count && !again; j++)
                again = nodes[j] == s_unit (self, attempt);
            if (again)
                continue;
            s_assert_countable (self, attempt);
            assert (count < LIMIT_N); /* Each slot counts once. */
            slots |= 1u << attempt->slot;
            nodes[count++] = s_unit (self, attempt);
        }
    return count;
}

size_t quorum_count_set (const quorum_t *self, uint32_t set)
{
    assert ((uint64_t) set >> self->count == 0);
    size_t sum = 0;
    for (size_t i = 0; i < self->parts_count; i++) {
        size_t count = s_distinct_in (self, set, self->parts[i].slots);
        sum += MIN_OF (count, self->parts[i].need);
    }
    return self->parts_count > 0 ? sum : s_distinct_in (self, set, ~(self->ignored | self->remote));
}

size_t quorum_count (const quorum_t *self, unsigned results, bool owners_only)
{
    uint32_t set = 0;
    for (size_t i = 0; i < self->count; i++) {
        const attempt_state_t *attempt = &self->items[i];
        if ((QUORUM_RESULT (attempt->result) & results) && !(owners_only && attempt->hint))
            set |= (uint32_t) 1 << i;
    }
    return quorum_count_set (self, set);
}

unsigned quorum_owners (const quorum_t *self, unsigned results)
{
    unsigned slots = 0;
    for (size_t i = 0; i < self->count; i++)
        if (!self->items[i].hint && (QUORUM_RESULT (self->items[i].result) & results))
            slots |= 1u << self->items[i].slot;
    return slots;
}

size_t quorum_count_slots (const quorum_t *self, unsigned slots)
{
    coshards_t coshards = {0};
    for (const attempt_state_t *one = self->items; one < self->items + self->count; one++)
        for (const attempt_state_t *other = self->items; other < self->items + self->count; other++)
            if (other->slot < one->slot && s_are_coshards (one, other))
                coshards.below[one->slot] |= (uint16_t) (1u << other->slot);
    return machines_count_slots (&coshards, slots);
}

size_t quorum_expected (const quorum_t *self, bool owners_only)
{
    uint32_t set = 0;
    for (size_t i = 0; i < self->count; i++) {
        const attempt_state_t *attempt = &self->items[i];
        bool waiting = attempts_is_outstanding (attempt) && !attempt->late;
        bool read = (QUORUM_RESULT (attempt->result) & QUORUM_READ) != 0;
        if ((waiting || read) && !(owners_only && attempt->hint))
            set |= (uint32_t) 1 << i;
    }
    return quorum_count_set (self, set);
}

size_t quorum_available (const quorum_t *self, const ring_t *ring, bool owners_only)
{
    size_t count = quorum_count (self, QUORUM_PENDING | QUORUM_GOOD, owners_only);
    size_t lacking = 0;
    for (uint8_t slot = 0; slot < ring_identity (ring)->n; slot++)
        lacking += !quorum_is_remote (self, slot) &&
                   row_server (ring_slot (ring, self->partition, slot)) != 0 &&
                   !quorum_has (self, slot, QUORUM_PENDING | QUORUM_GOOD);
    if (owners_only || lacking == 0)
        return count;
    uint64_t first;
    size_t unused = s_unused (self, ring, 0, &first);
    if (self->parts_count > 0) { /* the first part is the local one */
        uint32_t set = 0;
        for (size_t i = 0; i < self->count; i++)
            set |= (uint32_t) ((QUORUM_RESULT (self->items[i].result) &
                                (QUORUM_PENDING | QUORUM_GOOD)) != 0)
                   << i;
        size_t has = s_distinct_in (self, set, self->parts[0].slots), need = self->parts[0].need;
        lacking = has >= need ? 0 : MIN_OF (need - has, lacking);
    }
    return count + MIN_OF (unused, lacking);
}

bool quorum_has (const quorum_t *self, uint8_t slot, unsigned results)
{
    for (size_t i = 0; i < self->count; i++)
        if (self->items[i].slot == slot && (QUORUM_RESULT (self->items[i].result) & results))
            return true;
    return false;
}

bool quorum_lacks (const quorum_t *self, uint8_t slot)
{
    for (size_t i = 0; i < self->count; i++)
        if (self->items[i].slot == slot && s_is_hopeful (&self->items[i]))
            return false;
    return true;
}

size_t quorum_outstanding (const quorum_t *self)
{
    size_t count = 0;
    for (size_t i = 0; i < self->count; i++)
        count += attempts_is_outstanding (&self->items[i]);
    return count;
}
