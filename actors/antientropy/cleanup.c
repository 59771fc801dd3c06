/*  cleanup.c - see cleanup.h. */
#include "cleanup.h"

#include <stdlib.h>

#include "messages/memory.h"
#include "antientropy_state.h"

/*  The scan is periodic, so the one timer that it needs anyway also repeats a lost request. */
constexpr uint64_t LOOK_US = 2'000'000;      /* between two scans of all partitions, ... */
constexpr uint64_t LOOK_MAX_US = 64'000'000; /* ... doubled up to this while they find nothing */
/* The time until the next round, after the ring of a leaving node has changed. */
constexpr uint64_t SOON_US = 100'000;
constexpr uint64_t ANSWER_US = 5'000'000;    /* a request without an answer is sent again */
constexpr uint64_t PATIENCE_US = 20'000'000; /* for an owner out of reach, if a slot was vacated */
/* The replica may learn of a new ring this much later. */
constexpr uint64_t SNAPSHOT_US = 1'000'000;
#define OURS UINT64_MAX /* This value in `left_us` means that the node has a slot there. */

constexpr uint64_t YIELD_US = 300'000'000; /* half the time after which a purge counts as overdue */
#define YIELD_DIVISOR 32u                  /* Deletes that yield keep this part of `repair/rate`. */
/* After so long without a delete, a new series begins. */
constexpr uint64_t SERIES_GAP_US = 60'000'000;

void cleanup_clear (cleanup_t *self)
{
    free (self->left_us);
    *self = (cleanup_t){0};
}

/*  Returns true if this node owns a slot of the partition, or is taking one. */
static bool s_is_ours (const ring_t *ring, uint32_t partition)
{
    for (uint8_t slot = 0; slot < ring_identity (ring)->n; slot++) {
        const slot_t *row = ring_slot (ring, partition, slot);
        if (row->owner == ring_self (ring) || row->pending == ring_self (ring))
            return true;
    }
    return false;
}

/* ---- the lag ---- */

/*  Records the time at which this node lost each partition. The node does not know its former rings
 *  after a start, so it then assumes that it has just lost all partitions of other nodes. */
static void s_note_left (cleanup_t *self, const ring_t *ring, uint64_t now_us)
{
    bool first = self->left_count != ring_identity (ring)->partitions;
    if (first) {
        free (self->left_us);
        self->left_count = ring_identity (ring)->partitions;
        self->left_us = memory_new (self->left_count, sizeof *self->left_us);
    }
    for (uint32_t p = 0; p < self->left_count; p++)
        if (ring_slot_of (ring, p, ring_self (ring)) >= 0)
            self->left_us[p] = OURS;
        else if (self->left_us[p] == OURS || (first && !s_is_ours (ring, p)))
            self->left_us[p] = now_us;
}

/*  Updates `left_us` for the scanned partitions, which begin at `self->next`. The reply lists those
 *  that still have records, in ascending order. */
static void s_note_scan (cleanup_t *self, const list_orphans_reply_t *reply,
                         const antientropy_t *actor)
{
    const number_list_t *found = &reply->partitions;
    size_t at = 0;
    for (uint32_t p = self->next; p < self->left_count && (reply->next == 0 || p < reply->next);
         p++) {
        uint64_t *left_us = &self->left_us[p];
        if (at < found->count && found->items[at].number == p) {
            at++;
            *left_us = *left_us != 0 ? *left_us : actor->now_us;
        } else if (!s_is_ours (actor->ring, p) && *left_us + SNAPSHOT_US <= actor->now_us)
            *left_us = 0;
    }
}

static void s_note_compared (cleanup_t *self, const cleanup_task_t *task, const ring_t *ring)
{
    if (task->partition >= self->left_count)
        return;
    self->left_us[task->partition] = 0;
    self->unsent += task->compared_owners < ring_owners (ring, task->partition);
}

void cleanup_report (const cleanup_t *self, repair_progress_t *progress)
{
    uint64_t oldest_us = OURS;
    for (uint32_t p = 0; p < self->left_count; p++)
        if (self->left_us[p] != 0 && self->left_us[p] < oldest_us)
            oldest_us = self->left_us[p];
    progress->orphans_us = oldest_us != OURS ? oldest_us : 0;
    progress->unsent = self->unsent;
}

/* ---- the pace ---- */

void cleanup_allow (cleanup_t *self, const allowance_t *allowance, const ring_t *ring,
                    bool disk_low)
{
    /* A leave waits for the deletes. So does the lag of regions, because the next partitions are
     * compared only after them. */
    self->yields = !disk_low && !ring_leaves (ring) && !ring_has_regions (ring) &&
                   self->last_discard_us - self->first_discard_us < YIELD_US;
    rate_limit_set (&self->yield_limit,
                    rate_limit_floor (allowance->slices, allowance->rate / YIELD_DIVISOR));
}

bool cleanup_needs_floor (const cleanup_t *self)
{
    for (size_t i = 0; i < CLEANUP_TASKS_COUNT && !self->yields; i++)
        if (self->tasks[i].phase == CLEANUP_DISCARDS)
            return true;
    return false;
}

static rate_limit_t *s_discard_limit (cleanup_t *self, antientropy_t *actor)
{
    return self->yields ? &self->yield_limit : &actor->in_flight.rate_limit;
}

static void s_charge (cleanup_t *self, const discard_reply_t *reply, antientropy_t *actor)
{
    size_t bytes = (size_t) reply->deleted * RATE_LIMIT_DELETE_BYTES;
    if (self->yields)
        bytes += (size_t) reply->bytes;
    rate_limit_spend (s_discard_limit (self, actor), bytes, actor->now_us);
    if (self->last_discard_us == 0 || actor->now_us - self->last_discard_us > SERIES_GAP_US)
        self->first_discard_us = actor->now_us;
    self->last_discard_us = actor->now_us;
}

/* ---- the work ---- */

/*  Whether a slot does not move: it is vacant, or READY, or its rebuild waits for this node's
 *  records (rebuild.h). */
static bool s_is_still (const ring_t *ring, const slot_t *row)
{
    if (row->pending != 0 || (row_stage (row) == STAGE_CLOSING && row->phase == SLOT_READY))
        return false;
    return row->owner == 0 || row->phase == SLOT_READY ||
           (row->phase == SLOT_REBUILD && ring_vacated (ring, row->partition) &&
            ring_clears_out (ring, ring_self (ring)));
}

static bool s_may_compare (const ring_t *ring, uint32_t partition)
{
    if (partition >= ring_identity (ring)->partitions || s_is_ours (ring, partition))
        return false;
    for (uint8_t slot = 0; slot < ring_identity (ring)->n; slot++)
        if (!s_is_still (ring, ring_slot (ring, partition, slot)))
            return false;
    return true;
}

bool cleanup_holds (const ring_t *ring, const pair_t *pair)
{
    return pair_exists (pair, ring) && s_may_compare (ring, pair->partition) &&
           ring_slot (ring, pair->partition, pair->there)->owner == pair->peer;
}

/*  An owner in reach, of slot `first` or a later one. */
static bool s_find_owner (const ring_t *ring, uint32_t partition, uint8_t first, pair_t *pair)
{
    if (!s_may_compare (ring, partition))
        return false;
    for (uint8_t slot = first; slot < ring_identity (ring)->n; slot++) {
        uint64_t owner = ring_slot (ring, partition, slot)->owner;
        if (owner == 0 || !ring_takes_states (ring, owner))
            continue;
        *pair = (pair_t){.partition = partition, .here = slot, .there = slot, .peer = owner};
        return true;
    }
    return false;
}

static void s_ask (cleanup_t *self, antientropy_t *actor)
{
    message_t *message = message_new (MESSAGE_list_orphans);
    self->scan_request = message->list_orphans.request = in_flight_request (&actor->in_flight);
    message->list_orphans.partition = self->next;
    self->due_us = actor->now_us + ANSWER_US;
    effects_send_here (EFFECTS (actor), ROLE_REPLICA, &message);
}

/*  Has the next records deleted, now or when the rate limit allows it. */
static void s_discard (cleanup_t *self, cleanup_task_t *task, antientropy_t *actor)
{
    const rate_limit_t *limit = s_discard_limit (self, actor);
    if (!rate_limit_is_free (limit, actor->now_us)) {
        task->due_us = rate_limit_wake_us (limit, actor->now_us);
        return;
    }
    message_t *message = message_new (MESSAGE_discard);
    task->request = message->discard.request = in_flight_request (&actor->in_flight);
    message->discard.partition = task->partition;
    message->discard.limit = (uint32_t) rate_limit_batch (limit, LIMIT_DISCARD_RECORDS);
    task->due_us = actor->now_us + ANSWER_US;
    effects_send_here (EFFECTS (actor), ROLE_REPLICA, &message);
}

/*  Whether the partition's records stay for an owner that was passed over. No new owner replaces a
 *  vacated slot, so a write would otherwise lose one of its copies. */
static bool s_waits (cleanup_t *self, const cleanup_task_t *task, const antientropy_t *actor)
{
    if (!ring_vacated (actor->ring, task->partition))
        return false;
    if (task->compared_owners >= ring_owners (actor->ring, task->partition))
        return false;
    if (self->await_owners_until_us == 0)
        self->await_owners_until_us = actor->now_us + PATIENCE_US;
    return actor->now_us < self->await_owners_until_us;
}

/*  Finds the next owner to compare the partition with. After the last one, the partition is deleted
 *  here. If a slot of it moves, or no owner is in reach, the partition stays: the replica reports
 *  it again. */
static void s_next_owner (cleanup_t *self, cleanup_task_t *task, antientropy_t *actor, pair_t *pair)
{
    if (s_find_owner (actor->ring, task->partition, task->slot, pair))
        task->phase = CLEANUP_COMPARES;
    else if (task->compared_owners > 0 && s_may_compare (actor->ring, task->partition) &&
             !s_waits (self, task, actor)) {
        task->phase = CLEANUP_DISCARDS;
        s_note_compared (self, task, actor->ring);
        s_discard (self, task, actor);
    } else
        task->phase = CLEANUP_FREE;
}

/*  Does what is due in a task. If the task is `open`, it takes waiting partitions. Returns whether
 *  a comparison of `pair` begins. */
static bool s_advance (cleanup_t *self, cleanup_task_t *task, bool open, antientropy_t *actor,
                       pair_t *pair)
{
    if (task->phase == CLEANUP_COMPARES)
        return false;
    if (task->phase == CLEANUP_DISCARDS && task->due_us <= actor->now_us)
        s_discard (self, task, actor);
    if (task->phase == CLEANUP_SEEKS_OWNER)
        s_next_owner (self, task, actor, pair);
    while (open && task->phase == CLEANUP_FREE && self->count > 0) {
        *task = (cleanup_task_t){.partition = self->partitions[--self->count]};
        s_next_owner (self, task, actor, pair);
    }
    return task->phase == CLEANUP_COMPARES;
}

static bool s_is_busy (const cleanup_t *self)
{
    for (size_t i = 0; i < CLEANUP_TASKS_COUNT; i++)
        if (self->tasks[i].phase != CLEANUP_FREE)
            return true;
    return self->count > 0;
}

void cleanup_scan (cleanup_t *self, antientropy_t *actor)
{
    if (!s_is_busy (self) && self->due_us <= actor->now_us)
        s_ask (self, actor);
}

bool cleanup_next (cleanup_t *self, antientropy_t *actor, pair_t *pair)
{
    size_t open = rate_limit_concurrency (&actor->in_flight.rate_limit, CLEANUP_TASKS_COUNT);
    for (size_t i = 0; i < CLEANUP_TASKS_COUNT; i++)
        if (s_advance (self, &self->tasks[i], i < open, actor, pair))
            return true;
    return false;
}

void cleanup_ended (cleanup_t *self, const pair_t *pair, bool done)
{
    for (size_t i = 0; i < CLEANUP_TASKS_COUNT; i++) {
        cleanup_task_t *task = &self->tasks[i];
        if (task->phase != CLEANUP_COMPARES || task->partition != pair->partition)
            continue;
        task->phase = done ? CLEANUP_SEEKS_OWNER : CLEANUP_FREE; /* a later scan reports it again */
        task->slot = pair->there + 1;
        task->compared_owners++;
        return;
    }
}

/*  A scan has passed the last partition. */
static void s_pause (cleanup_t *self, const antientropy_t *actor)
{
    self->due_us = actor->now_us + self->pause_us;
    if (self->pause_us < LOOK_US || ring_leaves (actor->ring))
        self->pause_us = LOOK_US;
    else if (self->pause_us < LOOK_MAX_US)
        self->pause_us *= 2;
}

/*  Records were deleted, so more may be due. */
static void s_discarded (cleanup_t *self, const discard_reply_t *reply, antientropy_t *actor)
{
    for (size_t i = 0; i < CLEANUP_TASKS_COUNT; i++) {
        cleanup_task_t *task = &self->tasks[i];
        if (task->phase != CLEANUP_DISCARDS || task->request == 0 ||
            task->request != reply->request)
            continue;
        s_charge (self, reply, actor);
        task->phase = reply->done ? CLEANUP_FREE : CLEANUP_DISCARDS;
        task->due_us = self->due_us = actor->now_us;
    }
}

void cleanup_answer (cleanup_t *self, const message_t *message, antientropy_t *actor)
{
    if (message->type == MESSAGE_discard_reply) {
        s_discarded (self, &message->discard_reply, actor);
        return;
    }
    const list_orphans_reply_t *reply = &message->list_orphans_reply;
    if (self->scan_request == 0 || reply->request != self->scan_request)
        return;
    self->scan_request = 0;
    for (; self->count < reply->partitions.count && self->count < LIMIT_LEFTOVERS_COUNT;
         self->count++)
        self->partitions[self->count] = reply->partitions.items[self->count].number;
    s_note_scan (self, reply, actor);
    self->next = reply->next;
    self->due_us = actor->now_us;
    if (self->count > 0 && self->pause_us > LOOK_US)
        self->pause_us = LOOK_US;
    if (reply->next == 0)
        s_pause (self, actor);
}

void cleanup_follow (cleanup_t *self, const ring_t *ring, uint64_t now_us)
{
    if (ring_has_regions (ring) || self->left_us != NULL)
        s_note_left (self, ring, now_us);
    self->pause_us = ring_leaves (ring) ? SOON_US : LOOK_US;
    if (self->scan_request == 0 && self->due_us > now_us + self->pause_us)
        self->due_us = now_us + self->pause_us;
}

uint64_t cleanup_wake_us (const cleanup_t *self)
{
    uint64_t wake_us = s_is_busy (self) ? UINT64_MAX : self->due_us;
    for (size_t i = 0; i < CLEANUP_TASKS_COUNT; i++)
        if (self->tasks[i].phase == CLEANUP_DISCARDS && self->tasks[i].due_us < wake_us)
            wake_us = self->tasks[i].due_us;
    return wake_us;
}
