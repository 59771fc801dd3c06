/*  comparison.c - see comparison.h. */
#include "comparison.h"

#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "core/merkle.h"
#include "messages/minmax.h"
#include "antientropy_state.h"

constexpr uint64_t BRANCHES_US = 2'000'000;
constexpr uint64_t LEAVES_US = 4'000'000; /* a whole leaf is looked at, however many keys it has */
constexpr uint64_t REST_US = 1'000'000;
constexpr uint64_t BEGIN_BYTES = 2048; /* charged to the rate limit for the descent */
/* The bytes that are counted for a leaf when it is asked for, so that few ask at once. */
constexpr uint64_t LEAF_BYTES = 64;
constexpr uint64_t ENTRY_BYTES = sizeof (leaf_entry_t);

/* ---- life ---- */

comparison_t *comparison_new (const pair_t *pair, direction_t direction, const ring_t *ring,
                              uint64_t number)
{
    comparison_t *self = memory_new (1, sizeof *self);
    self->number = number;
    self->pair = *pair;
    self->direction = direction;
    bool ours = ring_slot (ring, pair->partition, pair->here)->owner == ring_self (ring);
    self->fenced = direction == DIRECTION_PULL || (direction == DIRECTION_PUSH && ours);
    self->version = pair_version (pair, ring);
    self->depth = merkle_depth (ring_identity (ring)->partitions);
    self->nodes = memory_new (1, sizeof *self->nodes);
    self->nodes_count = 1; /* the root */
    self->repair =
        (key_repair_t){.pair = *pair, .direction = direction, .comparison_number = number};
    return self;
}

static void s_drop_answers (comparison_t *self)
{
    for (unsigned side = 0; side < SIDES; side++)
        message_destroy (&self->answers[side]);
}

void comparison_destroy (comparison_t **self_p, in_flight_t *in_flight)
{
    comparison_t *self = *self_p;
    if (self == NULL)
        return;
    key_repair_clear (&self->repair, in_flight);
    s_drop_answers (self);
    free (self->nodes);
    free (self->leaves);
    free (self);
    *self_p = NULL;
}

bool comparison_over (const comparison_t *self)
{
    return self->phase == COMPARISON_DONE || self->phase == COMPARISON_FAILED;
}

bool comparison_rests (const comparison_t *self)
{
    return self->phase == COMPARISON_RESTS;
}

bool comparison_sends (const comparison_t *self)
{
    return self->phase == COMPARISON_REPAIRS && self->repair.request == 0;
}

size_t comparison_differences (const comparison_t *self)
{
    return self->phase == COMPARISON_DESCENDS ? self->nodes_count : self->leaves_count;
}

/* ---- asking ---- */

static void s_put_numbers (number_list_t *list, const uint32_t *numbers, size_t count)
{
    list->items = memory_new (count, sizeof *list->items);
    list->count = count;
    for (size_t i = 0; i < count; i++)
        list->items[i].number = numbers[i];
}

static void s_ask_branches (comparison_t *self, antientropy_t *actor)
{
    self->request = in_flight_request (&actor->in_flight);
    self->due_us = actor->now_us + BRANCHES_US;
    for (unsigned side = 0; side < SIDES; side++) {
        message_t *message = message_new (MESSAGE_branches);
        branches_t *branches = &message->branches;
        branches->request = self->request;
        branches->id = pair_slot (&self->pair, side);
        branches->depth = (uint8_t) self->level;
        s_put_numbers (&branches->nodes, self->nodes, self->nodes_count);
        if (self->fenced && side == SIDE_THERE && self->level == 0)
            ring_rows (actor->ring, self->pair.partition, &branches->rows);
        effects_send (EFFECTS (actor), pair_replica (&self->pair, side), &message);
    }
}

/*  Ends the comparison after the last repair. A fenced one waits for a flush first. */
static void s_end (comparison_t *self, antientropy_t *actor)
{
    self->phase = self->repair.incomplete ? COMPARISON_FAILED : COMPARISON_DONE;
    if (self->phase == COMPARISON_FAILED || !self->fenced)
        return;
    unsigned side = self->direction == DIRECTION_PULL ? SIDE_HERE : SIDE_THERE;
    self->phase = COMPARISON_SETTLES;
    self->request = in_flight_request (&actor->in_flight);
    self->due_us = actor->now_us + BRANCHES_US;
    message_t *message = message_new (MESSAGE_branches);
    message->branches.request = self->request;
    message->branches.id = pair_slot (&self->pair, side);
    s_put_numbers (&message->branches.nodes, &(uint32_t){0}, 1);
    ring_rows (actor->ring, self->pair.partition, &message->branches.rows);
    effects_send (EFFECTS (actor), pair_replica (&self->pair, side), &message);
}

static void s_ask_leaves (comparison_t *self, antientropy_t *actor)
{
    self->leaves_asked = self->leaves_count - self->leaves_next;
    if (self->leaves_asked > LIMIT_LEAVES_COUNT)
        self->leaves_asked = LIMIT_LEAVES_COUNT;
    self->request = in_flight_request (&actor->in_flight);
    self->due_us = actor->now_us + LEAVES_US;
    rate_limit_spend (&actor->in_flight.rate_limit, LEAF_BYTES * self->leaves_asked, actor->now_us);
    for (unsigned side = 0; side < SIDES; side++) {
        message_t *message = message_new (MESSAGE_leaves);
        message->leaves.request = self->request;
        message->leaves.id = pair_slot (&self->pair, side);
        s_put_numbers (&message->leaves.leaves, self->leaves + self->leaves_next,
                       self->leaves_asked);
        effects_send (EFFECTS (actor), pair_replica (&self->pair, side), &message);
    }
}

/* ---- hashes ---- */

/*  The differing children of the requested tree nodes, ascending, owned. NULL: an answer is a
 *  refusal or malformed. One way, a child that is empty at the source is left out. */
static uint32_t *s_differing (const comparison_t *self, size_t *count)
{
    const branches_reply_t *here = &self->answers[SIDE_HERE]->branches_reply;
    const branches_reply_t *there = &self->answers[SIDE_THERE]->branches_reply;
    size_t children = self->nodes_count * LIMIT_TREE_WIDTH;
    *count = 0;
    if (here->result != RESULT_FOUND || there->result != RESULT_FOUND ||
        here->hashes.count != children || there->hashes.count != children)
        return NULL;
    uint32_t *differing = memory_new (children, sizeof *differing);
    for (size_t i = 0; i < children; i++) {
        uint64_t ours = here->hashes.items[i].hash, theirs = there->hashes.items[i].hash;
        if (ours != theirs && !(self->direction == DIRECTION_PULL && theirs == 0) &&
            !(self->direction == DIRECTION_PUSH && ours == 0))
            differing[(*count)++] = self->nodes[i / LIMIT_TREE_WIDTH] * LIMIT_TREE_WIDTH +
                                    (uint32_t) (i % LIMIT_TREE_WIDTH);
    }
    return differing;
}

/*  Keeps the leaves that differ in the second comparison too. */
static void s_confirm (comparison_t *self, const uint32_t *leaves, size_t count)
{
    size_t kept = 0, other = 0;
    for (size_t i = 0; i < self->leaves_count; i++) {
        while (other < count && leaves[other] < self->leaves[i])
            other++;
        if (other < count && leaves[other] == self->leaves[i])
            self->leaves[kept++] = self->leaves[i];
    }
    self->leaves_count = kept;
}

/*  Asks about the parents of the leaves that differed. */
static void s_look_again (comparison_t *self, antientropy_t *actor)
{
    free (self->nodes);
    self->nodes = memory_new (self->leaves_count, sizeof *self->nodes);
    self->nodes_count = 0;
    for (size_t i = 0; i < self->leaves_count; i++) {
        uint32_t parent = self->leaves[i] / LIMIT_TREE_WIDTH;
        if (self->nodes_count == 0 || self->nodes[self->nodes_count - 1] != parent)
            self->nodes[self->nodes_count++] = parent;
    }
    self->level = self->depth - 1;
    self->phase = COMPARISON_CONFIRMS;
    s_ask_branches (self, actor);
}

/*  The leaves that differ are known. */
static void s_reach_leaves (comparison_t *self, antientropy_t *actor, uint32_t *leaves,
                            size_t count)
{
    if (self->phase == COMPARISON_CONFIRMS) {
        s_confirm (self, leaves, count);
        free (leaves);
    } else {
        free (self->leaves);
        self->leaves = leaves;
        self->leaves_count = count;
        if (self->direction == DIRECTION_BOTH && count > 0) {
            self->phase = COMPARISON_RESTS;
            self->due_us = actor->now_us + REST_US;
            return;
        }
    }
    self->phase = COMPARISON_LISTS;
}

static void s_take_branches (comparison_t *self, antientropy_t *actor)
{
    size_t count;
    uint32_t *differing = s_differing (self, &count);
    if (differing == NULL)
        self->phase = COMPARISON_FAILED;
    else if (count == 0 || self->level + 1 == self->depth)
        s_reach_leaves (self, actor, differing, count);
    else {
        free (self->nodes);
        self->nodes = differing;
        self->nodes_count = count;
        self->level++;
        if (!self->fenced) /* that asks at the next pump, unless it is put off */
            s_ask_branches (self, actor);
    }
}

/* ---- keys ---- */

/*  Whether the reply covers some of the requested leaves, and its entries are sorted. */
static bool s_sound (const comparison_t *self, const leaves_reply_t *reply)
{
    if (reply->result != RESULT_FOUND || reply->covered == 0 || reply->covered > self->leaves_asked)
        return false;
    for (size_t i = 1; i < reply->entries.count; i++)
        if (reply->entries.items[i - 1].key_hash > reply->entries.items[i].key_hash)
            return false;
    return true;
}

/*  How many of the entries from `at` on have the same key hash, which several keys may share. */
static size_t s_same (const leaf_entry_list_t *list, size_t at, size_t end)
{
    size_t count = 1;
    while (at + count < end && list->items[at + count].key_hash == list->items[at].key_hash)
        count++;
    return count;
}

/*  How many entries are in leaves up to this one. */
static size_t s_until (const leaf_entry_list_t *list, uint32_t partitions, unsigned depth,
                       uint32_t leaf)
{
    size_t end = list->count;
    while (end > 0 && merkle_node (partitions, depth, list->items[end - 1].key_hash) > leaf)
        end--;
    return end;
}

/*  The key hashes whose entries differ in the two lists, ascending, owned. */
static uint64_t *s_differing_keys (const leaf_entry_list_t *ours, size_t ours_end,
                                   const leaf_entry_list_t *theirs, size_t theirs_end,
                                   direction_t direction, size_t *count)
{
    uint64_t *keys = memory_new (ours_end + theirs_end, sizeof *keys);
    *count = 0;
    size_t h = 0, t = 0;
    while (h < ours_end || t < theirs_end) {
        uint64_t here = h < ours_end ? ours->items[h].key_hash : UINT64_MAX;
        uint64_t there = t < theirs_end ? theirs->items[t].key_hash : UINT64_MAX;
        bool have = h < ours_end && (t == theirs_end || here <= there);
        bool they_have = t < theirs_end && (h == ours_end || there <= here);
        size_t our_count = have ? s_same (ours, h, ours_end) : 0;
        size_t their_count = they_have ? s_same (theirs, t, theirs_end) : 0;
        bool equal = our_count == their_count;
        for (size_t i = 0; equal && i < our_count; i++)
            equal = ours->items[h + i].hash == theirs->items[t + i].hash;
        if (!equal && (they_have || direction != DIRECTION_PULL) &&
            (have || direction != DIRECTION_PUSH))
            keys[(*count)++] = they_have ? there : here;
        h += our_count;
        t += their_count;
    }
    return keys;
}

static void s_take_leaves (comparison_t *self, antientropy_t *actor)
{
    leaves_reply_t *here = &self->answers[SIDE_HERE]->leaves_reply;
    leaves_reply_t *there = &self->answers[SIDE_THERE]->leaves_reply;
    if (!s_sound (self, here) || !s_sound (self, there)) {
        self->phase = COMPARISON_FAILED;
        return;
    }
    rate_limit_spend (&actor->in_flight.rate_limit,
                      ENTRY_BYTES * (here->entries.count + there->entries.count), actor->now_us);
    size_t covered = MIN_OF (here->covered, there->covered);
    uint32_t last = self->leaves[self->leaves_next + covered - 1];
    uint32_t partitions = ring_identity (actor->ring)->partitions;
    size_t count;
    uint64_t *keys = s_differing_keys (
        &here->entries, s_until (&here->entries, partitions, self->depth, last), &there->entries,
        s_until (&there->entries, partitions, self->depth, last), self->direction, &count);
    key_repair_begin (&self->repair, &keys, count);
    self->leaves_next += covered;
    self->phase = COMPARISON_REPAIRS;
}

/* ---- phases ---- */

bool comparison_answer (comparison_t *self, antientropy_t *actor, message_t *message, unsigned side)
{
    if (message->type == MESSAGE_fetch_reply) {
        if (self->repair.request == 0 || self->repair.request != message->fetch_reply.request)
            return false;
        key_repair_fetched (&self->repair, actor, &message->fetch_reply, side);
        return true;
    }
    bool leaves = self->phase == COMPARISON_LISTS;
    message_type_t wanted = leaves ? MESSAGE_leaves_reply : MESSAGE_branches_reply;
    uint64_t request = message->type == MESSAGE_leaves_reply ? message->leaves_reply.request
                                                             : message->branches_reply.request;
    if (self->request == 0 || message->type != wanted || request != self->request)
        return false;
    if (self->phase == COMPARISON_SETTLES) {
        bool shown = message->branches_reply.result == RESULT_FOUND;
        self->phase = shown ? COMPARISON_DONE : COMPARISON_FAILED;
        self->request = 0;
        return true;
    }
    if (self->answers[side] != NULL)
        return true; /* a duplicate */
    /* The reply holds only numbers, so it borrows nothing from its frame. */
    message_t *answer = self->answers[side] = message_new (message->type);
    size_t size = message_schema (message->type)->size;
    memcpy (message_record (answer), message_record (message), size);
    memset (message_record (message), 0, size);
    if (self->answers[SIDE_HERE] == NULL || self->answers[SIDE_THERE] == NULL)
        return true;
    self->request = 0;
    if (leaves)
        s_take_leaves (self, actor);
    else
        s_take_branches (self, actor);
    s_drop_answers (self);
    return true;
}

void comparison_settled (comparison_t *self, bool stored, bool counts)
{
    key_repair_settled (&self->repair, stored, counts);
}

/*  Asks for the root's children when the rate limit allows it. A fenced one does not wait: its slot
 *  may answer no read until the end. */
static void s_begin (comparison_t *self, antientropy_t *actor)
{
    rate_limit_t *limit = &actor->in_flight.rate_limit;
    if (!self->fenced) {
        if (!rate_limit_is_free (limit, actor->now_us))
            return;
        rate_limit_spend (limit, BEGIN_BYTES, actor->now_us);
    }
    s_ask_branches (self, actor);
}

/*  Lists the next leaves while earlier states are being stored. Ends after the last leaf. */
static void s_list (comparison_t *self, antientropy_t *actor)
{
    if (self->leaves_next < self->leaves_count) {
        if (!rate_limit_is_free (&actor->in_flight.rate_limit, actor->now_us))
            return;
        self->phase = COMPARISON_LISTS;
        s_ask_leaves (self, actor);
    } else if (key_repair_over (&self->repair))
        s_end (self, actor);
}

void comparison_pump (comparison_t *self, antientropy_t *actor)
{
    if (self->request != 0 && self->due_us <= actor->now_us)
        self->phase = COMPARISON_FAILED;
    switch (self->phase) {
    case COMPARISON_DESCENDS:
        if (self->request == 0)
            s_begin (self, actor);
        break;
    case COMPARISON_RESTS:
        if (self->due_us <= actor->now_us)
            s_look_again (self, actor);
        break;
    case COMPARISON_LISTS:
        if (self->request == 0)
            s_list (self, actor);
        break;
    case COMPARISON_REPAIRS:
        key_repair_pump (&self->repair, actor);
        if (self->repair.failed)
            self->phase = COMPARISON_FAILED;
        else if (key_repair_idle (&self->repair))
            s_list (self, actor);
        break;
    case COMPARISON_CONFIRMS:
    case COMPARISON_SETTLES:
    case COMPARISON_DONE:
    case COMPARISON_FAILED: break;
    }
}

uint64_t comparison_wake_us (const comparison_t *self)
{
    if (self->phase == COMPARISON_REPAIRS)
        return self->repair.request != 0 ? self->repair.due_us : UINT64_MAX;
    return self->request != 0 || self->phase == COMPARISON_RESTS ? self->due_us : UINT64_MAX;
}
