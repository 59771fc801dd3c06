/*  rebuild.c - see rebuild.h. */
#include "rebuild.h"

#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "core/capabilities.h"
#include "core/hash.h"
#include "core/rtt.h"
#include "core/voters.h"
#include "antientropy_state.h"

constexpr uint64_t AGAIN_US = 1'000'000;
/* A slot in DOUBT waits so long for owners and their tables. */
constexpr uint64_t PATIENCE_US = 5'000'000;
#define LOOKS_COUNT 256u /* slots that one step examines */

/* ---- life ---- */

void rebuild_init (rebuild_t *self)
{
    *self = (rebuild_t){.next_us = UINT64_MAX};
}

void rebuild_clear (rebuild_t *self)
{
    free (self->slots);
    self->slots = NULL;
    self->count = 0;
}

size_t rebuild_lacking (const rebuild_t *self)
{
    size_t count = 0;
    for (size_t i = 0; i < self->count; i++)
        count += !self->slots[i].incoming && !self->slots[i].closes && !self->slots[i].settles;
    return count;
}

static recovery_t *s_find (rebuild_t *self, uint32_t partition)
{
    size_t low = 0, high = self->count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (self->slots[middle].partition < partition)
            low = middle + 1;
        else
            high = middle;
    }
    return low < self->count && self->slots[low].partition == partition ? &self->slots[low] : NULL;
}

/* ---- the monitor stream ---- */

static void s_publish (const recovery_t *recovery, const char *phase, antientropy_t *actor)
{
    if (recovery->settles)
        return;
    transfer_event_t event = {0};
    GIVE (transfer_event, &event, node, bytes_text (actor->settings.name));
    GIVE (transfer_event, &event, time, actor->wall_ms);
    GIVE (transfer_event, &event, partition, recovery->partition);
    GIVE (transfer_event, &event, slot, recovery->here);
    bytes_t own = bytes_text (actor->settings.name),
            other = ring_name (actor->ring, recovery->source);
    GIVE (transfer_event, &event, from, recovery->closes ? own : other);
    GIVE (transfer_event, &event, to, recovery->closes ? other : own);
    GIVE (transfer_event, &event, phase, bytes_text (phase));
    GIVE (transfer_event, &event, done, recovery->done_keys + recovery->running_keys);
    GIVE (transfer_event, &event, total,
          recovery->done_keys + recovery->running_keys + recovery->left_keys);
    effects_publish (EFFECTS (actor), "transfer", &transfer_event_schema, &event);
}

/*  The phase's name in the `transfer` event. */
static const char *s_phase (const recovery_t *recovery)
{
    return recovery->incoming ? "stream" : recovery->closes ? "close" : "rebuild";
}

void rebuild_publish (rebuild_t *self, antientropy_t *actor)
{
    for (size_t i = 0; self->running > 0 && i < self->count; i++)
        if (self->slots[i].running)
            s_publish (&self->slots[i], s_phase (&self->slots[i]), actor);
}

void rebuild_report (const rebuild_t *self, rebuilding_list_t *slots)
{
    slots->items = memory_new (self->count, sizeof *slots->items);
    slots->count = self->count;
    for (size_t i = 0; i < self->count; i++) {
        const recovery_t *recovery = &self->slots[i];
        uint64_t done = recovery->done_keys + recovery->running_keys;
        slots->items[i] =
            (rebuilding_t){.id = {.partition = recovery->partition, .slot = recovery->here},
                           .from = recovery->running ? recovery->source : 0,
                           .done = done,
                           .total = done + recovery->left_keys,
                           .waits = recovery->running ? 0 : recovery->awaited_member};
    }
}

/* ---- the ring ---- */

/*  Whether the slot is on its way to us. */
static bool s_comes (const ring_t *ring, const slot_t *slot)
{
    return slot->pending != 0 && slot->pending == ring_self (ring);
}

/*  Whether the slot is ours, and is to be handed over. */
static bool s_closes (const ring_t *ring, const slot_t *slot)
{
    return slot->owner == ring_self (ring) && !row_serves (slot) && slot->phase == SLOT_READY;
}

direction_t rebuild_direction (rebuild_t *self, const pair_t *pair)
{
    const recovery_t *recovery = s_find (self, pair->partition);
    return recovery->closes || recovery->hands_over ? DIRECTION_PUSH : DIRECTION_PULL;
}

/*  This node's slot, if it has to make the passes of a change of voters; otherwise NULL. */
static const slot_t *s_settling (const ring_t *ring, uint32_t partition)
{
    partition_view_t view = voters_view (ring, partition);
    const slot_t *author = voters_may_settle (&view) ? voters_author (&view) : NULL;
    return author != NULL && author->owner == ring_self (ring) ? author : NULL;
}

/*  The partition's slot that this node has to fill or hand over; NULL: there is none. */
static const slot_t *s_lacking (const ring_t *ring, uint32_t partition)
{
    int here = ring_slot_of (ring, partition, ring_self (ring));
    for (uint8_t slot = 0; here < 0 && slot < ring_identity (ring)->n; slot++)
        if (s_comes (ring, ring_slot (ring, partition, slot)))
            return ring_slot (ring, partition, slot);
    if (here < 0)
        return NULL;
    const slot_t *slot = ring_slot (ring, partition, (uint8_t) here);
    if (!slot_is_whole (slot))
        return slot;
    const slot_t *rows = ring_slot (ring, partition, 0);
    for (uint8_t i = 0; i < ring_identity (ring)->n; i++)
        if (rows[i].owner == slot->owner && !row_serves (&rows[i]))
            return &rows[i];
    return NULL;
}

static bool s_any_clears_out (const ring_t *ring)
{
    size_t count;
    const member_t *members = ring_members (ring, &count);
    for (size_t i = 0; i < count; i++)
        if (ring_clears_out (ring, members[i].node))
            return true;
    return false;
}

/*  Notes whether the slot waits for a node that hands over its records. They may have gone to an
 *  owner that was merged before. */
static void s_await (recovery_t *recovery, bool awaits)
{
    if (recovery->awaits_leaver && !awaits)
        recovery->merged = 0;
    recovery->awaits_leaver = awaits;
}

void rebuild_follow (rebuild_t *self, antientropy_t *actor)
{
    const ring_t *ring = actor->ring;
    rebuild_t former = *self;
    self->slots = NULL;
    self->count = self->running = 0;
    bool clearing = s_any_clears_out (ring);
    for (uint32_t p = 0; p < ring_identity (ring)->partitions; p++) {
        const slot_t *settling = s_settling (ring, p);
        const slot_t *slot = settling != NULL ? settling : s_lacking (ring, p);
        if (slot == NULL)
            continue;
        self->slots = memory_grow (self->slots, self->count, sizeof *self->slots);
        const recovery_t *old = s_find (&former, p);
        recovery_t *recovery = &self->slots[self->count++];
        if (old != NULL && old->here == slot->slot && old->version == slot->version &&
            old->stages == ring_stages (ring, p))
            *recovery = *old;
        else
            *recovery = (recovery_t){.partition = p,
                                     .here = slot->slot,
                                     .phase = slot->phase,
                                     .incoming = s_comes (ring, slot),
                                     .closes = s_closes (ring, slot),
                                     .settles = settling != NULL,
                                     .stages = ring_stages (ring, p),
                                     .version = slot->version,
                                     .since_us = actor->now_us};
        s_await (recovery, clearing && (slot->phase == SLOT_REBUILD || slot->copied) &&
                               ring_vacated (ring, p));
        self->running += recovery->running;
    }
    for (size_t i = 0; i < former.count; i++) {
        const recovery_t *old = &former.slots[i];
        const pair_t place = {.partition = old->partition, .here = old->here};
        if (!old->begun || !pair_exists (&place, ring))
            continue;
        const slot_t *slot = ring_slot (ring, old->partition, old->here);
        if (old->closes ? slot->owner == 0
                        : slot->owner == ring_self (ring) && slot_is_whole (slot))
            s_publish (old, "done", actor);
        else if (old->incoming && !s_comes (ring, slot))
            s_publish (old, "aborted", actor);
    }
    rebuild_clear (&former);
    if (self->cursor >= self->count)
        self->cursor = 0;
    self->next_us = self->count > 0 ? actor->now_us : UINT64_MAX;
}

bool rebuild_holds (const ring_t *ring, const pair_t *pair, uint64_t version)
{
    if (!pair_exists (pair, ring))
        return false;
    const slot_t *here = ring_slot (ring, pair->partition, pair->here);
    bool lacks = here->owner == ring_self (ring) && (!slot_is_whole (here) || !row_serves (here));
    return (lacks || s_comes (ring, here) || here == s_settling (ring, pair->partition)) &&
           pair_version (pair, ring) == version &&
           ring_slot (ring, pair->partition, pair->there)->owner == pair->peer;
}

/* ---- sources ---- */

/*  The next step of a slot: none is left, a wait, or a merge. */
typedef enum { OBSTACLE_NONE, OBSTACLE_WAIT, OBSTACLE_MERGE } obstacle_t;

/*  Orders the sources differently for each partition, to spread the load over all owners. */
static uint64_t s_score (uint32_t partition, uint64_t owner)
{
    uint64_t pair[2] = {partition, owner};
    return hash_bytes (bytes_view (pair, sizeof pair));
}

/*  Whether `owner` is merged before `other`. The first source sends nearly all the data. */
static bool s_precedes (const ring_t *ring, uint32_t partition, uint64_t owner, uint64_t other)
{
    bool near = region_id (ring_member (ring, owner)->region) == ring_region (ring);
    if (near != (region_id (ring_member (ring, other)->region) == ring_region (ring)))
        return near;
    uint64_t owner_us = ring_distance_us (ring, owner), other_us = ring_distance_us (ring, other);
    if (rtt_is_farther (owner_us, other_us) || rtt_is_farther (other_us, owner_us))
        return owner_us < other_us;
    return s_score (partition, owner) < s_score (partition, other);
}

/*  The next step of a slot that moves here. Its owner is the only source. */
static obstacle_t s_obstacle_to_come (const recovery_t *recovery, const ring_t *ring,
                                      uint8_t *there)
{
    *there = recovery->here;
    if ((recovery->merged >> recovery->here & 1) != 0)
        return OBSTACLE_NONE;
    uint64_t owner = ring_slot (ring, recovery->partition, recovery->here)->owner;
    return ring_reachable (ring, owner) ? OBSTACLE_MERGE : OBSTACLE_WAIT;
}

/*  Whether the slot has this node's records: it is ours, or this node closes one beside its own. */
static bool s_is_here (const recovery_t *recovery, const ring_t *ring, uint8_t slot)
{
    const slot_t *rows = ring_slot (ring, recovery->partition, 0);
    return slot == recovery->here ||
           (rows[slot].owner == ring_self (ring) &&
            !(row_serves (&rows[slot]) && row_serves (&rows[recovery->here])));
}

/*  Whether a hand-over has no receiver, or a rebuild may have a source that is unknown here. That
 *  is the owner of a slot that seems vacant, or of one that has opened if no source could say
 *  so. */
static bool s_lacks_peers (const recovery_t *recovery, const ring_t *ring)
{
    bool vacant = false, served = false;
    for (uint8_t slot = 0; slot < ring_identity (ring)->n; slot++) {
        const slot_t *row = ring_slot (ring, recovery->partition, slot);
        vacant |=
            row->owner == 0 && row->region == ring_region (ring) && row_stage (row) != STAGE_CLOSED;
        served |= row_server (row) != 0;
    }
    bool alone = (ring_identity (ring)->used & CAPABILITY_REPLICAS) &&
                 ring_owners (ring, recovery->partition) == 1;
    return (recovery->closes && !served) || (vacant && !ring_heard_near (ring)) ||
           (alone && !ring_heard (ring));
}

/*  How much a rebuild or hand-over needs the owner of a slot. */
typedef enum { NEED_NONE, NEED_IF_REACHABLE, NEED_ALWAYS } need_t;

static need_t s_need (const recovery_t *recovery, const ring_t *ring, uint8_t slot)
{
    const slot_t *rows = ring_slot (ring, recovery->partition, 0);
    uint32_t region = rows[recovery->here].region;
    if (rows[slot].owner == 0 || s_is_here (recovery, ring, slot) || (recovery->merged >> slot & 1))
        return NEED_NONE;
    if (recovery->settles) {
        bool votes = voters_include (voters_of (rows, ring_identity (ring)->n), rows[slot].region);
        return votes || !recovery->hands_over ? NEED_ALWAYS : NEED_NONE;
    }
    bool any = false, all = true;
    for (uint8_t i = 0; i < ring_identity (ring)->n && rows[slot].region != region; i++)
        if (i != recovery->here && rows[i].region == region && row_serves (&rows[i])) {
            bool ready = rows[i].owner != 0 && slot_is_whole (&rows[i]);
            any |= ready;
            all &= ready;
        }
    return !any ? NEED_ALWAYS : all ? NEED_NONE : NEED_IF_REACHABLE;
}

static obstacle_t s_obstacle (const recovery_t *recovery, const ring_t *ring, uint64_t now_us,
                              uint8_t *there)
{
    if (recovery->incoming)
        return s_obstacle_to_come (recovery, ring, there);
    uint8_t n = ring_identity (ring)->n;
    bool calm = ring_heard_near (ring) || now_us - recovery->since_us >= PATIENCE_US;
    bool waits = false, found = false;
    uint64_t source = 0;
    for (uint8_t slot = 0; slot < n; slot++) {
        uint64_t owner = ring_slot (ring, recovery->partition, slot)->owner;
        const member_t *member = owner != 0 ? ring_member (ring, owner) : NULL;
        need_t need = s_need (recovery, ring, slot);
        if (need == NEED_NONE)
            continue;
        if (member != NULL && member->reachable) {
            if (!found || s_precedes (ring, recovery->partition, owner, source)) {
                *there = slot;
                source = owner;
            }
            found = true;
        } else if (need == NEED_ALWAYS)
            waits = waits || recovery->phase != SLOT_DOUBT || !calm;
    }
    if (found)
        return OBSTACLE_MERGE;
    if (recovery->phase == SLOT_DOUBT)
        waits = waits || !calm;
    else if (!recovery->settles)
        waits = waits || recovery->awaits_leaver || s_lacks_peers (recovery, ring);
    return waits ? OBSTACLE_WAIT : OBSTACLE_NONE;
}

/*  Like s_obstacle, but begins the second pass of a change of voters when the first has ended. */
static obstacle_t s_advance (recovery_t *recovery, const ring_t *ring, uint64_t now_us,
                             uint8_t *there)
{
    obstacle_t obstacle = s_obstacle (recovery, ring, now_us, there);
    if (obstacle != OBSTACLE_NONE || !recovery->settles || recovery->hands_over)
        return obstacle;
    recovery->hands_over = true;
    recovery->merged = 0;
    return s_obstacle (recovery, ring, now_us, there);
}

/*  The first unreachable owner that the slot still has to merge from; 0: there is none. */
static uint64_t s_missing (const recovery_t *recovery, const ring_t *ring)
{
    for (uint8_t slot = 0; slot < ring_identity (ring)->n; slot++) {
        uint64_t owner = ring_slot (ring, recovery->partition, slot)->owner;
        bool wanted = recovery->incoming ? slot == recovery->here
                                         : s_need (recovery, ring, slot) == NEED_ALWAYS;
        if (wanted && owner != 0 && (recovery->merged >> slot & 1) == 0 &&
            !ring_reachable (ring, owner))
            return owner;
    }
    return 0;
}

static void s_tell (const recovery_t *recovery, antientropy_t *actor)
{
    message_t *message = message_new (MESSAGE_slot_rebuilt);
    message->slot_rebuilt.id =
        (slot_id_t){.partition = recovery->partition, .slot = recovery->here};
    message->slot_rebuilt.version = recovery->version;
    message->slot_rebuilt.stages = recovery->stages;
    effects_send_here (EFFECTS (actor), ROLE_GOSSIP, &message);
}

/*  A comparison with the owner of slot `there` begins. */
static pair_t s_begin (rebuild_t *self, recovery_t *recovery, uint8_t there, antientropy_t *actor)
{
    recovery->running = true;
    recovery->needs = 0;
    recovery->source = ring_slot (actor->ring, recovery->partition, there)->owner;
    self->running++;
    if (!recovery->begun)
        s_publish (recovery, s_phase (recovery), actor);
    recovery->begun = true;
    return (pair_t){.partition = recovery->partition,
                    .here = recovery->here,
                    .there = there,
                    .peer = recovery->source};
}

bool rebuild_next (rebuild_t *self, unsigned room, pair_t *pair, antientropy_t *actor)
{
    const ring_t *ring = actor->ring;
    if ((room & ~self->room) != 0) /* a slot may have waited for that */
        self->next_us = actor->now_us;
    self->room = room;
    if (self->next_us > actor->now_us)
        return false;
    uint64_t earliest_us = UINT64_MAX;
    size_t passed = 0, looks = 0;
    for (; passed < self->count && looks < LOOKS_COUNT; passed++) {
        recovery_t *recovery = &self->slots[self->cursor];
        self->cursor = self->cursor + 1 < self->count ? self->cursor + 1 : 0;
        if (recovery->running)
            continue;
        if (recovery->due_us <= actor->now_us || (recovery->needs & room) != 0) {
            uint8_t there = 0;
            looks++;
            obstacle_t obstacle = s_advance (recovery, ring, actor->now_us, &there);
            recovery->awaited_member = obstacle == OBSTACLE_WAIT ? s_missing (recovery, ring) : 0;
            if (obstacle != OBSTACLE_MERGE)
                recovery->needs = 0;
            else if (recovery->incoming) /* its owner answers the reads meanwhile */
                recovery->needs = ROOM_LARGE;
            unsigned needs = recovery->needs != 0 ? recovery->needs : ROOM_TRIAL | ROOM_LARGE;
            if (obstacle == OBSTACLE_MERGE && (needs & room) != 0) {
                *pair = s_begin (self, recovery, there, actor);
                return true;
            }
            if (obstacle == OBSTACLE_MERGE && recovery->needs == 0) { /* trials end soon */
                self->cursor = (size_t) (recovery - self->slots);
                return false;
            }
            if (obstacle == OBSTACLE_NONE)
                s_tell (recovery, actor);
            recovery->due_us = actor->now_us + AGAIN_US;
        }
        if (recovery->due_us < earliest_us)
            earliest_us = recovery->due_us;
    }
    self->next_us = passed == self->count ? earliest_us : actor->now_us;
    return false;
}

void rebuild_put_off (rebuild_t *self, const pair_t *pair, unsigned needs)
{
    recovery_t *recovery = s_find (self, pair->partition);
    if (recovery != NULL)
        recovery->needs = (uint8_t) needs;
}

void rebuild_moved (rebuild_t *self, const pair_t *pair, uint64_t keys, uint64_t left)
{
    recovery_t *recovery = s_find (self, pair->partition);
    if (recovery == NULL || !recovery->running)
        return;
    recovery->running_keys = keys;
    recovery->left_keys = left;
}

void rebuild_ended (rebuild_t *self, const pair_t *pair, uint64_t version, uint64_t keys,
                    bool merged, uint64_t now_us)
{
    recovery_t *recovery = s_find (self, pair->partition);
    if (recovery == NULL || recovery->version + recovery->stages != version || !recovery->running)
        return;
    recovery->running = false;
    self->running--;
    recovery->done_keys += keys;
    recovery->running_keys = recovery->left_keys = 0;
    if (merged)
        recovery->merged |= (uint16_t) (1u << pair->there);
    recovery->due_us = now_us + (merged ? 0 : AGAIN_US);
    if (recovery->due_us < self->next_us)
        self->next_us = recovery->due_us;
    /* This slot is finished before others begin, so that it answers reads early. */
    size_t index = (size_t) (recovery - self->slots);
    if (merged && index < self->cursor)
        self->cursor = index;
}
