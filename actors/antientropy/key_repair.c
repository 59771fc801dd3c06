/*  key_repair.c - see key_repair.h. */
#include "key_repair.h"

#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "core/hash.h"
#include "core/key/object.h"
#include "antientropy_state.h"

#define FETCH_KEYS 64u /* in one request, so that no client's read waits long behind it */
constexpr uint64_t FETCH_US = 8'000'000; /* for 4 MB, and for the requests before them */
#define LOSSES_COUNT 64u    /* after so many refused or lost states the comparison is given up */
#define PARCELS_A_KEY SIDES /* a merged state for each side */

/* ---- life ---- */

static void s_drop_copies (key_repair_t *self)
{
    for (unsigned side = 0; side < SIDES; side++) {
        fetch_reply_t reply = {.copies = self->copies[side]};
        codec_clear (&fetch_reply_schema, &reply);
        self->copies[side] = (key_state_list_t){0};
        self->answered[side] = false;
    }
}

static void s_drop_parcels (key_repair_t *self, in_flight_t *in_flight)
{
    for (size_t i = self->outgoing_next; i < self->outgoing_count; i++) {
        in_flight->waiting -= self->outgoing[i].state.size;
        bytes_clear (&self->outgoing[i].key);
        bytes_clear (&self->outgoing[i].state);
    }
    free (self->outgoing);
    self->outgoing = NULL;
    self->outgoing_count = self->outgoing_next = 0;
}

void key_repair_begin (key_repair_t *self, uint64_t **keys_p, size_t count)
{
    free (self->keys);
    self->keys = *keys_p;
    *keys_p = NULL;
    self->count = count;
    self->next = 0;
}

void key_repair_clear (key_repair_t *self, in_flight_t *in_flight)
{
    if (self->request != 0)
        in_flight->fetches--;
    self->request = 0;
    in_flight_forget (in_flight, self->comparison_number);
    s_drop_copies (self);
    s_drop_parcels (self, in_flight);
    free (self->keys);
    self->keys = NULL;
    self->count = self->next = 0;
}

bool key_repair_idle (const key_repair_t *self)
{
    return self->next == self->count && self->request == 0 &&
           self->outgoing_next == self->outgoing_count;
}

bool key_repair_over (const key_repair_t *self)
{
    return key_repair_idle (self) && self->outstanding == 0;
}

size_t key_repair_left (const key_repair_t *self)
{
    return self->count - self->next + self->outgoing_count - self->outgoing_next +
           self->outstanding;
}

/* ---- fetching ---- */

static void s_ask (key_repair_t *self, antientropy_t *actor, unsigned side)
{
    message_t *message = message_new (MESSAGE_fetch);
    fetch_t *fetch = &message->fetch;
    fetch->request = self->request;
    fetch->id = pair_slot (&self->pair, side);
    fetch->keys.items = memory_new (self->asked_count, sizeof *fetch->keys.items);
    fetch->keys.count = self->asked_count;
    for (size_t i = 0; i < self->asked_count; i++)
        fetch->keys.items[i].hash = self->keys[self->next + i];
    effects_send (EFFECTS (actor), pair_replica (&self->pair, side), &message);
}

static void s_fetch (key_repair_t *self, antientropy_t *actor)
{
    uint32_t age_ms;
    self->request = in_flight_request (&actor->in_flight);
    self->asked_stamps[SIDE_HERE] =
        ring_stamp (actor->ring, ring_self (actor->ring), actor->now_us, &age_ms);
    self->asked_stamps[SIDE_THERE] =
        ring_stamp (actor->ring, self->pair.peer, actor->now_us, &age_ms);
    self->due_us = actor->now_us + FETCH_US;
    self->asked_count = rate_limit_batch (&actor->in_flight.rate_limit, FETCH_KEYS);
    if (self->asked_count > self->count - self->next)
        self->asked_count = self->count - self->next;
    actor->in_flight.fetches++;
    self->answered[SIDE_HERE] = self->direction == DIRECTION_PULL; /* this node sends nothing */
    self->answered[SIDE_THERE] =
        self->direction == DIRECTION_PUSH; /* the other node sends nothing */
    for (unsigned side = 0; side < SIDES; side++)
        if (!self->answered[side])
            s_ask (self, actor, side);
}

static void s_pack (key_repair_t *self, antientropy_t *actor, unsigned to, bytes_t *key,
                    bytes_t *state, bool counts)
{
    in_flight_state_t *parcel = &self->outgoing[self->outgoing_count++];
    *parcel = (in_flight_state_t){.node = pair_replica (&self->pair, to).node,
                                  .slot = pair_slot (&self->pair, to).slot,
                                  .stamp = self->asked_stamps[to],
                                  .is_repair = counts};
    parcel->key = bytes_take (key);
    parcel->state = bytes_take (state);
    actor->in_flight.waiting += parcel->state.size;
    self->bytes += parcel->state.size;
}

/*  The merge of two states, owned. Empty if one of them is not valid. */
static bytes_t s_merge (bytes_t a, bytes_t b)
{
    object_t one, other, merged;
    bytes_t state = bytes_view (NULL, 0);
    if (object_decode (a, &one) != 0)
        return state;
    if (object_decode (b, &other) == 0) {
        object_merge (&one, &other, &merged);
        if (object_fits (&merged))
            state = object_encode (&merged);
        object_clear (&merged);
        object_clear (&other);
    }
    object_clear (&one);
    return state;
}

/*  Both replicas have the key: each gets the merge, unless it has exactly that. */
static void s_pack_both (key_repair_t *self, antientropy_t *actor, key_state_t *here,
                         key_state_t *there)
{
    if (bytes_equal (here->state, there->state))
        return; /* the states have become equal since */
    bytes_t merged = s_merge (here->state, there->state);
    if (merged.size == 0) {
        self->incomplete = true;
        return;
    }
    bool here_lacks = !bytes_equal (here->state, merged);
    if (!bytes_equal (there->state, merged)) {
        bytes_t key = bytes_copy (here->key.data, here->key.size);
        bytes_t state = bytes_copy (merged.data, merged.size);
        s_pack (self, actor, SIDE_THERE, &key, &state, !here_lacks);
    }
    if (here_lacks)
        s_pack (self, actor, SIDE_HERE, &here->key, &merged, true);
    bytes_clear (&merged);
}

static int s_by_key (const void *a, const void *b)
{
    const key_state_t *one = a, *other = b;
    return bytes_compare (one->key, other->key);
}

static int s_by_number (const void *a, const void *b)
{
    uint64_t one = *(const uint64_t *) a, other = *(const uint64_t *) b;
    return (one > other) - (one < other);
}

/*  Drops states of keys that were not asked for, or that one side did not answer for. Sorts the
 *  others. */
static void s_sift (key_repair_t *self, key_state_list_t *copies, size_t covered)
{
    const uint64_t *keys = self->keys + self->next;
    size_t kept = 0;
    for (size_t i = 0; i < copies->count; i++) {
        uint64_t hash = hash_bytes (copies->items[i].key);
        if (bsearch (&hash, keys, covered, sizeof *keys, s_by_number) != NULL) {
            key_state_t copy = copies->items[i];
            copies->items[i] = copies->items[kept];
            copies->items[kept++] = copy;
        }
    }
    for (size_t i = kept; i < copies->count; i++) {
        bytes_clear (&copies->items[i].key);
        bytes_clear (&copies->items[i].state);
    }
    copies->count = kept;
    if (kept > 1)
        qsort (copies->items, kept, sizeof *copies->items, s_by_key);
}

/*  Both replicas have answered: packs what each of them lacks. */
static void s_sort_out (key_repair_t *self, antientropy_t *actor)
{
    key_state_list_t *ours = &self->copies[SIDE_HERE], *theirs = &self->copies[SIDE_THERE];
    size_t covered = self->asked_count;
    for (unsigned side = 0; side < SIDES; side++)
        if (self->direction != (side == SIDE_HERE ? DIRECTION_PULL : DIRECTION_PUSH) &&
            self->covered[side] < covered)
            covered = self->covered[side];
    s_sift (self, ours, covered);
    s_sift (self, theirs, covered);
    s_drop_parcels (self, &actor->in_flight);
    self->outgoing =
        memory_new (PARCELS_A_KEY * (ours->count + theirs->count), sizeof *self->outgoing);
    size_t h = 0, t = 0;
    while (h < ours->count || t < theirs->count) {
        key_state_t *here = h < ours->count ? &ours->items[h] : NULL;
        key_state_t *there = t < theirs->count ? &theirs->items[t] : NULL;
        int order = here == NULL ? 1 : there == NULL ? -1 : bytes_compare (here->key, there->key);
        if (order < 0)
            s_pack (self, actor, SIDE_THERE, &here->key, &here->state, true);
        else if (order > 0)
            s_pack (self, actor, SIDE_HERE, &there->key, &there->state, true);
        else
            s_pack_both (self, actor, here, there);
        h += order <= 0;
        t += order >= 0;
    }
    self->next += covered;
    s_drop_copies (self);
}

void key_repair_fetched (key_repair_t *self, antientropy_t *actor, fetch_reply_t *reply,
                         unsigned side)
{
    if (self->request == 0 || self->answered[side])
        return;
    if (reply->result != RESULT_FOUND || reply->covered == 0 ||
        reply->covered > self->asked_count) {
        self->failed = true;
        return;
    }
    self->answered[side] = true;
    self->covered[side] = reply->covered;
    key_state_list_t *copies = &self->copies[side];
    *copies = reply->copies;
    reply->copies = (key_state_list_t){0};
    for (size_t i = 0; i < copies->count; i++) { /* copied out of the frame */
        copies->items[i].key = bytes_take (&copies->items[i].key);
        copies->items[i].state = bytes_take (&copies->items[i].state);
    }
    if (!self->answered[SIDE_HERE] || !self->answered[SIDE_THERE])
        return;
    self->request = 0;
    actor->in_flight.fetches--;
    s_sort_out (self, actor);
}

/* ---- sending ---- */

void key_repair_settled (key_repair_t *self, bool stored, bool counts)
{
    self->outstanding--;
    self->repaired_keys += stored && counts;
    if (stored)
        return;
    self->incomplete = true;
    self->failed = self->failed || ++self->losses >= LOSSES_COUNT;
}

static void s_send (key_repair_t *self, antientropy_t *actor)
{
    while (self->outgoing_next < self->outgoing_count) {
        in_flight_state_t *parcel = &self->outgoing[self->outgoing_next];
        size_t bytes = parcel->state.size;
        if (!in_flight_has_room (&actor->in_flight, self->comparison_number, bytes, actor->now_us))
            return;
        parcel->hash = hash_bytes (parcel->state);
        in_flight_send (&actor->in_flight, self->comparison_number, parcel, actor->now_us,
                        EFFECTS (actor));
        actor->in_flight.waiting -= bytes;
        self->outgoing_next++;
        self->outstanding++;
    }
}

void key_repair_pump (key_repair_t *self, antientropy_t *actor)
{
    s_send (self, actor);
    if (self->request != 0 && self->due_us <= actor->now_us)
        self->failed = true;
    if (self->request == 0 && !self->failed && self->outgoing_next == self->outgoing_count &&
        self->next < self->count && in_flight_may_fetch (&actor->in_flight, actor->now_us))
        s_fetch (self, actor);
}
