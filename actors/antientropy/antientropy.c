/*  antientropy.c - repairs replicas that differ (Dynamo 4.7), and fills slots that lack data.
 *
 *  Takes    snapshot, peers (gossip here); allowance (the coordinator here); replies of replicas.
 *  Emits    roots, branches, leaves, fetch, replicate, purge to any replica; list_tombstones,
 *           list_orphans, discard to the replica here; slot_rebuilt, snapshot_ack to gossip;
 *           repair_progress to the coordinator each second; the `repair` and `transfer` events.
 *
 *  The actor compares the roots of partitions that are due (schedule.h, roots.h), and repairs those
 *  that differ (comparison.h). It fills slots (rebuild.h), deletes records of former slots
 *  (cleanup.h), and purges tombstones (purge.h). These tasks share one window of states in flight
 *  (in_flight.h), which the coordinator sizes. The actor stores nothing: a restart begins anew.
 */
#include <stdlib.h>

#include "messages/memory.h"
#include "messages/minmax.h"
#include "antientropy_state.h"

#define ACTIVE_COUNT 4u  /* exchanges at once, without those that rest */
#define REBUILDS_FEW 16u /* rebuilds at once, unless the slots are small */
#define SMALL_KEYS 4u    /* times s_rebuilds_max: a copy of fewer keys is small */
#define SMALL_LEAVES 64u /* a copy of up to so many differing leaves is small */
/* A comparison that has fetched more gives way to small copies, ... */
constexpr uint64_t SMALL_BYTES = 262'144;
constexpr uint64_t YIELD_US = 3'000'000; /* ... for so long at a time */
constexpr uint64_t PROGRESS_US = 1'000'000;
constexpr uint64_t FOLLOW_US = 100'000; /* between two schedules while only slots change */

/* ---- life ---- */

static void *antientropy_create (const setup_t *setup)
{
    antientropy_t *self = memory_new (1, sizeof *self);
    self->settings = *setup->settings;
    self->rng = setup->rng;
    in_flight_init (&self->in_flight, IN_FLIGHT_STATES, rng_next (&self->rng));
    rebuild_init (&self->rebuild);
    purge_init (&self->purges);
    return self;
}

static void antientropy_destroy (void **core_p)
{
    antientropy_t *self = *core_p;
    if (self == NULL)
        return;
    for (size_t i = 0; i < self->count; i++)
        comparison_destroy (&self->comparisons[i], &self->in_flight);
    roots_clear (&self->root_query);
    schedule_clear (&self->schedule);
    rebuild_clear (&self->rebuild);
    cleanup_clear (&self->cleanup);
    purge_clear (&self->purges);
    free (self->waiting);
    ring_destroy (&self->ring);
    free (self);
    *core_p = NULL;
}

/* ---- the end of a comparison ---- */

static void s_exchanged (antientropy_t *self, const pair_t *pair, uint64_t keys, bool done,
                         bool aborted)
{
    self->repairs += keys;
    self->exchanges += done;
    if (keys > 0)
        pair_publish (pair, keys, self);
    if (done)
        schedule_done (&self->schedule, pair, self->now_us);
    else if (aborted)
        schedule_again (&self->schedule, pair, self->now_us);
    else
        schedule_retry (&self->schedule, pair, self->now_us);
}

/*  The most rebuilds at once. A failed copy does not show the size of its slot. */
static size_t s_rebuilds_max (const antientropy_t *self)
{
    size_t slices = self->in_flight.rate_limit.slices;
    if (self->last_copy_failed || slices < REBUILDS_FEW)
        return REBUILDS_FEW;
    return MIN_OF (slices, REBUILDS_COUNT);
}

/*  Ends a comparison that is over or `aborted`, and returns its pair to the task that began it. */
static void s_end (antientropy_t *self, size_t index, bool aborted)
{
    comparison_t *comparison = self->comparisons[index];
    const pair_t *pair = &comparison->pair;
    uint64_t keys = comparison->repair.repaired_keys;
    bool done = comparison->phase == COMPARISON_DONE && !aborted;
    if (comparison->fenced) {
        self->trials -= comparison->trial;
        if (!comparison->trial) {
            self->last_copy_failed = !done;
            self->small_copies =
                keys < SMALL_KEYS * s_rebuilds_max (self) ? self->small_copies + 1 : 0;
        }
        rebuild_ended (&self->rebuild, pair, comparison->version, keys, done, self->now_us);
    } else if (comparison->direction == DIRECTION_PUSH)
        cleanup_ended (&self->cleanup, pair, done);
    else
        s_exchanged (self, pair, keys, done, aborted);
    comparison_destroy (&self->comparisons[index], &self->in_flight);
    self->comparisons[index] = self->comparisons[--self->count];
}

/*  Whether the compared slots still have the owners and phases that they had at the start. */
static bool s_holds (const antientropy_t *self, const comparison_t *comparison)
{
    if (comparison->fenced)
        return rebuild_holds (self->ring, &comparison->pair, comparison->version);
    if (comparison->direction == DIRECTION_PUSH)
        return cleanup_holds (self->ring, &comparison->pair);
    return schedule_admits (&self->schedule, self->ring, &comparison->pair, self->now_us);
}

/*  Aborts comparisons that no longer hold, whose peer is unreachable, or whose task is paused. */
static void s_review (antientropy_t *self)
{
    for (size_t i = self->count; i-- > 0;) {
        const comparison_t *comparison = self->comparisons[i];
        bool paused =
            comparison->direction == DIRECTION_BOTH ? self->exchanges_paused : self->rebuild_paused;
        if (!s_holds (self, comparison) || paused ||
            !ring_reachable (self->ring, comparison->pair.peer))
            s_end (self, i, true);
    }
}

/* ---- the start of a comparison ---- */

static comparison_t *s_begin (antientropy_t *self, const pair_t *pair, direction_t direction)
{
    comparison_t *comparison = comparison_new (pair, direction, self->ring, ++self->last_number);
    self->comparisons[self->count++] = comparison;
    comparison_pump (comparison, self);
    return comparison;
}

/*  Returns the number of two-way comparisons. `active` gets the number of those that do not
 *  rest. */
static size_t s_exchanges (const antientropy_t *self, size_t *active)
{
    size_t count = 0;
    *active = 0;
    for (size_t i = 0; i < self->count; i++) {
        const comparison_t *comparison = self->comparisons[i];
        count += comparison->direction == DIRECTION_BOTH;
        *active += comparison->direction == DIRECTION_BOTH && !comparison_rests (comparison);
    }
    return count;
}

/*  Whether transfers are not paused, and there is room for one more comparison. */
static bool s_may_transfer (const antientropy_t *self)
{
    return !self->rebuild_paused && self->count < COMPARISONS_COUNT;
}

/*  The ROOM_ bits. The rate limit shares its bytes among few large copies, so that the slots do not
 *  all end at once. A small copy waits for flushes and not for bytes, so each two in a row allow
 *  one more large copy. */
static unsigned s_room (const antientropy_t *self)
{
    size_t concurrency =
        rate_limit_concurrency (&self->in_flight.rate_limit, REBUILDS_FEW) + self->small_copies / 2;
    size_t copies = self->rebuild.running - self->trials;
    unsigned room = self->trials < TRIALS_COUNT ? ROOM_TRIAL : 0;
    if (copies < s_rebuilds_max (self))
        room |= copies < concurrency ? ROOM_SMALL | ROOM_LARGE : ROOM_SMALL;
    return room;
}

/*  Begins the comparisons of rebuilds, as trials if there is no room for a large copy. */
static void s_begin_rebuilds (antientropy_t *self)
{
    pair_t pair;
    while (s_may_transfer (self)) {
        unsigned room = s_room (self);
        if ((room & (ROOM_TRIAL | ROOM_LARGE)) == 0) /* a small copy begins as one of these */
            room = 0;
        if (!rebuild_next (&self->rebuild, room, &pair, self))
            return;
        bool trial = (room & ROOM_LARGE) == 0;
        s_begin (self, &pair, rebuild_direction (&self->rebuild, &pair))->trial = trial;
        self->trials += trial;
    }
}

/*  A trial that has found differences becomes a copy if there is room, and is put off otherwise. */
static void s_judge_trials (antientropy_t *self)
{
    for (size_t i = self->count; self->trials > 0 && i-- > 0;) {
        comparison_t *comparison = self->comparisons[i];
        size_t leaves = comparison_differences (comparison);
        bool small = leaves <= SMALL_LEAVES;
        if (!comparison->trial || leaves == 0 ||
            (small && comparison->phase == COMPARISON_DESCENDS))
            continue;
        unsigned needs = small ? ROOM_SMALL : ROOM_LARGE;
        if ((s_room (self) & needs) != 0) {
            comparison->trial = false;
            self->trials--;
        } else {
            rebuild_put_off (&self->rebuild, &comparison->pair, needs);
            s_end (self, i, true);
        }
    }
}

static bool s_may_ask_roots (const antientropy_t *self)
{
    return !self->exchanges_paused && !self->schedule_outdated && self->root_query.peer == 0 &&
           self->waiting_next == self->waiting_count;
}

static void s_begin_exchanges (antientropy_t *self)
{
    size_t active, count = s_exchanges (self, &active);
    size_t concurrency = rate_limit_concurrency (&self->in_flight.rate_limit, ACTIVE_COUNT);
    while (self->waiting_next < self->waiting_count && count < EXCHANGES_COUNT &&
           active < concurrency && self->count < COMPARISONS_COUNT) {
        const pair_t *pair = &self->waiting[self->waiting_next++];
        if (!schedule_admits (&self->schedule, self->ring, pair, self->now_us) ||
            !ring_takes_states (self->ring, pair->peer)) {
            schedule_retry (&self->schedule, pair, self->now_us);
            continue;
        }
        s_begin (self, pair, DIRECTION_BOTH);
        count++;
        active++;
    }
}

static void s_ask_roots (antientropy_t *self)
{
    if (self->schedule.next_us > self->now_us)
        return;
    pair_t *pairs = memory_new (LIMIT_ROOTS_COUNT, sizeof *pairs);
    size_t count = schedule_pick (&self->schedule, self->now_us, pairs, LIMIT_ROOTS_COUNT);
    if (count > 0)
        roots_ask (&self->root_query, &pairs, count, self);
    free (pairs);
}

static void s_begin_some (antientropy_t *self)
{
    pair_t pair;
    s_begin_rebuilds (self);
    while (s_may_transfer (self) && cleanup_next (&self->cleanup, self, &pair))
        s_begin (self, &pair, DIRECTION_PUSH);
    cleanup_scan (&self->cleanup, self);
    if (!self->exchanges_paused)
        s_begin_exchanges (self);
    if (s_may_ask_roots (self))
        s_ask_roots (self);
}

/* ---- queries of roots ---- */

/*  Reschedules the pairs of a query of roots, and queues those that differ for a comparison. */
static void s_end_root_query (antientropy_t *self)
{
    free (self->waiting);
    self->waiting = memory_new (self->root_query.count, sizeof *self->waiting);
    self->waiting_count = self->waiting_next = 0;
    for (size_t i = 0; i < self->root_query.count; i++) {
        const pair_t *pair = &self->root_query.pairs[i];
        switch (roots_result (&self->root_query, i)) {
        case ROOT_EQUAL:
            self->exchanges++;
            schedule_done (&self->schedule, pair, self->now_us);
            break;
        case ROOT_DIFFERS: self->waiting[self->waiting_count++] = *pair; break;
        case ROOT_UNKNOWN: schedule_retry (&self->schedule, pair, self->now_us); break;
        }
    }
    roots_clear (&self->root_query);
}

/*  Returns the queued pairs to the schedule, so that their roots are compared again. */
static void s_forget_waiting (antientropy_t *self)
{
    while (self->waiting_next < self->waiting_count)
        schedule_again (&self->schedule, &self->waiting[self->waiting_next++], self->now_us);
}

/* ---- messages ---- */

static void s_follow (antientropy_t *self)
{
    if (!self->schedule_outdated || self->now_us < self->reschedule_us)
        return;
    schedule_follow (&self->schedule, self->ring, self->now_us);
    self->schedule_outdated = false;
    self->reschedule_us = self->now_us + FOLLOW_US;
}

static void s_ring (antientropy_t *self, const event_t *event)
{
    size_t before = rebuild_lacking (&self->rebuild);
    uint64_t members = self->ring != NULL ? ring_members_hash (self->ring) : 0;
    ring_follow (&self->ring, event->message, EFFECTS (self));
    if (self->ring == NULL)
        return;
    if (ring_members_hash (self->ring) != members)
        self->reschedule_us = self->now_us;
    self->schedule_outdated = true;
    s_follow (self);
    rebuild_follow (&self->rebuild, self);
    cleanup_follow (&self->cleanup, self->ring, self->now_us);
    purge_follow (&self->purges, self->ring, self->now_us);
    s_review (self);
    size_t now = rebuild_lacking (&self->rebuild);
    if (before == 0 && now > 0)
        effects_log (EFFECTS (self), LEVEL_NOTICE, "rebuilding %zu %s other replicas", now,
                     now == 1 ? "slot from its" : "slots from their");
    else if (before > 0 && now == 0)
        effects_log (EFFECTS (self), LEVEL_NOTICE, "all slots are rebuilt");
}

static void s_peers (antientropy_t *self, const event_t *event)
{
    if (self->ring == NULL)
        return;
    ring_apply_peers (self->ring, &event->message->peers, self->now_us);
    schedule_hear (&self->schedule, self->ring, self->now_us);
    purge_follow (&self->purges, self->ring, self->now_us);
    s_review (self);
}

/*  Applies the allowance. Its floor holds only while a slot is copied, or discarded in a hurry. */
static void s_limit (antientropy_t *self)
{
    bool moves = cleanup_needs_floor (&self->cleanup);
    for (size_t i = 0; i < self->count && !moves; i++)
        moves = self->comparisons[i]->direction != DIRECTION_BOTH;
    if (self->allowance.slices > 0)
        rate_limit_set (
            &self->in_flight.rate_limit,
            rate_limit_floor (self->allowance.slices, moves ? self->allowance.rate : 0));
}

static void s_allowance (antientropy_t *self, const event_t *event)
{
    const allowance_t *allowance = &event->message->allowance;
    self->allowance = *allowance;
    schedule_allow (&self->schedule, allowance, self->now_us);
    s_limit (self);
    self->exchanges_paused = allowance->anti_entropy_paused;
    self->rebuild_paused = allowance->transfers_paused;
    if (self->exchanges_paused)
        s_forget_waiting (self);
    purge_pause (&self->purges, self->exchanges_paused && !allowance->yields);
    if (self->ring == NULL)
        return;
    purge_pace_allow (&self->purges.pace, allowance, self->ring, self->now_us);
    cleanup_allow (&self->cleanup, allowance, self->ring, self->purges.pace.disk_low_here);
    s_review (self);
}

/*  The side that sent an answer in a comparison with `peer`; SIDES: neither. Node 0 is this
 *  node. */
static unsigned s_side (uint64_t node, uint64_t peer)
{
    return node == 0 ? SIDE_HERE : node == peer ? SIDE_THERE : SIDES;
}

static void s_answer (antientropy_t *self, message_t *message, uint64_t node)
{
    if (message->type == MESSAGE_roots_reply) {
        unsigned side = s_side (node, self->root_query.peer);
        if (side != SIDES && roots_answer (&self->root_query, &message->roots_reply, side))
            s_end_root_query (self);
        return;
    }
    for (size_t i = 0; i < self->count; i++) {
        unsigned side = s_side (node, self->comparisons[i]->pair.peer);
        if (side != SIDES && comparison_answer (self->comparisons[i], self, message, side))
            return;
    }
}

static void s_settled (antientropy_t *self, const in_flight_entry_t *ended, bool stored)
{
    for (size_t i = 0; i < self->count; i++)
        if (self->comparisons[i]->number == ended->task)
            comparison_settled (self->comparisons[i], stored, ended->is_repair);
}

static void s_replicated (antientropy_t *self, const message_t *message, uint64_t node)
{
    in_flight_entry_t ended;
    bool stored;
    if (in_flight_settle (&self->in_flight, &message->replicate_reply, node, &ended, &stored))
        s_settled (self, &ended, stored);
}

/*  Takes a reply for a purge. Without a ring, no request was sent. */
static void s_purge (antientropy_t *self, message_t *message, uint64_t node)
{
    if (self->ring == NULL)
        return;
    purges_t *purges = &self->purges;
    if (message->type == MESSAGE_purge_reply)
        purge_answer (purges, &message->purge_reply, node, self);
    else if (node == 0)
        purge_found (purges, &message->list_tombstones_reply, self);
    if (purges->lacking.peer != 0)
        schedule_again (&self->schedule, &purges->lacking, self->now_us);
    purges->lacking.peer = 0;
}

static void s_message (antientropy_t *self, const event_t *event)
{
    message_t *message = event->message;
    uint64_t node = message->from.node;
    if (self->ring != NULL && node == ring_self (self->ring))
        node = 0;
    /* clang-format off */
    switch (message->type) {
    case MESSAGE_snapshot:  s_ring (self, event); break;
    case MESSAGE_peers:     s_peers (self, event); break;
    case MESSAGE_allowance: s_allowance (self, event); break;
    case MESSAGE_roots_reply:
    case MESSAGE_branches_reply:
    case MESSAGE_leaves_reply:
    case MESSAGE_fetch_reply: s_answer (self, message, node); break;
    case MESSAGE_list_orphans_reply:
    case MESSAGE_discard_reply: cleanup_answer (&self->cleanup, message, self); break;
    case MESSAGE_replicate_reply: s_replicated (self, message, node); break;
    case MESSAGE_purge_reply:
    case MESSAGE_list_tombstones_reply: s_purge (self, message, node); break;
    default: break; /* no message for anti-entropy: harmless */
    }
    /* clang-format on */
}

/* ---- the step ---- */

static void s_progress (antientropy_t *self)
{
    for (size_t i = 0; i < self->count; i++) {
        const comparison_t *comparison = self->comparisons[i];
        if (comparison->fenced)
            rebuild_moved (&self->rebuild, &comparison->pair, comparison->repair.repaired_keys,
                           key_repair_left (&comparison->repair));
    }
    rebuild_publish (&self->rebuild, self);
    message_t *message = message_new (MESSAGE_repair_progress);
    message->repair_progress.exchanges = self->exchanges;
    message->repair_progress.repairs = self->repairs;
    message->repair_progress.purges_busy = key_pace_is_busy (&self->purges.pace.keys, self->now_us);
    schedule_report (&self->schedule, &message->repair_progress);
    cleanup_report (&self->cleanup, &message->repair_progress);
    rebuild_report (&self->rebuild, &message->repair_progress.slots);
    effects_send_here (EFFECTS (self), ROLE_COORDINATOR, &message);
    self->progress_us = self->now_us + PROGRESS_US;
}

/*  Whether comparisons with many bytes give way to a small copy. While clients wait, a large state
 *  uses up the rate limit for seconds, and a small copy needs it for each of its steps. */
static bool s_yields (const antientropy_t *self)
{
    if (self->now_us >= self->yield_us || self->in_flight.rate_limit.slices == LIMIT_SLICES_COUNT ||
        self->in_flight.waiting >= RATE_LIMIT_BYTES) /* then nothing can be fetched */
        return false;
    for (size_t i = 0; i < self->count; i++) {
        const comparison_t *comparison = self->comparisons[i];
        if (comparison->direction == DIRECTION_PULL && comparison->repair.bytes <= SMALL_BYTES &&
            comparison_differences (comparison) <= SMALL_LEAVES)
            return true;
    }
    return false;
}

/*  Advances all comparisons. Another one is first each time, so that none takes the whole
 *  window. */
static void s_pump (antientropy_t *self)
{
    self->first_served++;
    bool yields = s_yields (self);
    if (!yields && rate_limit_is_free (&self->in_flight.rate_limit, self->now_us))
        self->yield_us = self->now_us + YIELD_US;
    for (size_t i = 0; i < self->count; i++) {
        comparison_t *comparison = self->comparisons[(self->first_served + i) % self->count];
        if (yields && comparison->repair.bytes > SMALL_BYTES && comparison_sends (comparison))
            in_flight_forget (&self->in_flight, comparison->number);
        else
            comparison_pump (comparison, self);
    }
    for (size_t i = self->count; i-- > 0;)
        if (comparison_over (self->comparisons[i]))
            s_end (self, i, false);
}

static void s_wake (antientropy_t *self)
{
    effects_wake (EFFECTS (self), self->progress_us);
    if (self->schedule_outdated)
        effects_wake (EFFECTS (self), self->reschedule_us);
    effects_wake (EFFECTS (self), in_flight_wake_us (&self->in_flight, self->now_us));
    for (size_t i = 0; i < self->count; i++)
        effects_wake (EFFECTS (self), comparison_wake_us (self->comparisons[i]));
    if (self->root_query.peer != 0)
        effects_wake (EFFECTS (self), self->root_query.due_us);
    effects_wake (EFFECTS (self), purge_wake_us (&self->purges, self->ring, self->now_us));
    if (s_may_transfer (self) && (s_room (self) & (ROOM_TRIAL | ROOM_LARGE)) != 0)
        effects_wake (EFFECTS (self), self->rebuild.next_us);
    if (s_may_transfer (self))
        effects_wake (EFFECTS (self), cleanup_wake_us (&self->cleanup));
    if (s_may_ask_roots (self))
        effects_wake (EFFECTS (self), self->schedule.next_us);
}

/*  Does all that is due, and sets the next tick. */
static void s_advance (antientropy_t *self)
{
    s_follow (self);
    in_flight_entry_t ended;
    while (in_flight_expire (&self->in_flight, self->now_us, &ended))
        s_settled (self, &ended, false);
    if (self->root_query.peer != 0 && self->root_query.due_us <= self->now_us)
        s_end_root_query (self);
    s_judge_trials (self);
    s_pump (self);
    s_begin_some (self);
    s_limit (self);
    purge_pump (&self->purges, self);
    if (self->progress_us <= self->now_us || self->schedule.has_new_doubts)
        s_progress (self);
    s_wake (self);
}

static void antientropy_step (void *core, const event_t *event, effects_t *effects)
{
    antientropy_t *self = core;
    self->now_us = event->now_us;
    self->wall_ms = event->wall_ms;
    self->effects = effects;
    if (!self->has_schedule)
        schedule_init (&self->schedule, self->rng, self->settings.repair_s, self->now_us);
    self->has_schedule = true;
    self->stopping = self->stopping || event->kind == EVENT_STOP;
    if (event->kind == EVENT_MESSAGE)
        s_message (self, event);
    if (!self->stopping && self->ring != NULL)
        s_advance (self);
    self->effects = NULL;
}

const role_t antientropy_role = {
    .id = ROLE_ANTIENTROPY,
    .create = antientropy_create,
    .step = antientropy_step,
    .destroy = antientropy_destroy,
};
