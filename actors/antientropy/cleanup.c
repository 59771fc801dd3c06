/*  cleanup.c - see cleanup.h. */
#include "cleanup.h"

#include <stdlib.h>

#include "messages/memory.h"

/*  The scan is periodic, so the one timer that it needs anyway also repeats a lost request. */
#define LOOK_US 2000000u      /* between two scans of all partitions, ... */
#define LOOK_MAX_US 64000000u /* ... doubled up to this while they find nothing */
#define SOON_US 100000u       /* until the next one, after the ring of a leaving node has changed */
#define ANSWER_US 5000000u    /* a request without an answer is sent again */
#define PATIENCE_US 20000000u /* for an owner out of reach, if a slot was vacated */
#define SNAPSHOT_US 1000000u  /* The replica may learn of a new ring this much later. */
#define OURS UINT64_MAX       /* This value in `left_us` means that the node has a slot there. */

void cleanup_clear (cleanup_t *self)
{
    free (self->left_us);
    *self = (cleanup_t){0};
}

static bool s_leaves (const ring_t *ring)
{
    const member_t *own = ring_member (ring, ring_self (ring));
    return own != NULL && own->state == MEMBER_LEAVING;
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
static void s_note_scan (cleanup_t *self, const list_orphans_reply_t *reply, const means_t *means)
{
    const number_list_t *found = &reply->partitions;
    size_t at = 0;
    for (uint32_t p = self->next; p < self->left_count && (reply->next == 0 || p < reply->next);
         p++) {
        uint64_t *left_us = &self->left_us[p];
        if (at < found->count && found->items[at].number == p) {
            at++;
            *left_us = *left_us != 0 ? *left_us : means->now_us;
        } else if (!s_is_ours (means->ring, p) && *left_us + SNAPSHOT_US <= means->now_us)
            *left_us = 0;
    }
}

static void s_note_compared (cleanup_t *self, const lane_t *lane, const ring_t *ring)
{
    if (lane->partition >= self->left_count)
        return;
    self->left_us[lane->partition] = 0;
    self->unsent += lane->compared < ring_owners (ring, lane->partition);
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

static void s_ask (cleanup_t *self, means_t *means)
{
    message_t *message = message_new (MESSAGE_list_orphans);
    self->asked = message->list_orphans.request = in_flight_request (means->in_flight);
    message->list_orphans.partition = self->next;
    self->due_us = means->now_us + ANSWER_US;
    effects_send_here (means->effects, ROLE_REPLICA, &message);
}

/*  Has the next records deleted, now or when the rate limit allows it. */
static void s_discard (lane_t *lane, means_t *means)
{
    const rate_limit_t *limit = &means->in_flight->rate_limit;
    if (!rate_limit_is_free (limit, means->now_us)) {
        lane->due_us = rate_limit_wake_us (limit, means->now_us);
        return;
    }
    message_t *message = message_new (MESSAGE_discard);
    lane->asked = message->discard.request = in_flight_request (means->in_flight);
    message->discard.partition = lane->partition;
    message->discard.limit = (uint32_t) rate_limit_batch (limit, LIMIT_DISCARD_RECORDS);
    lane->due_us = means->now_us + ANSWER_US;
    effects_send_here (means->effects, ROLE_REPLICA, &message);
}

/*  Whether the partition's records stay for an owner that was passed over. No new owner replaces a
 *  vacated slot, so a write would otherwise lose one of its copies. */
static bool s_waits (cleanup_t *self, const lane_t *lane, const means_t *means)
{
    if (!ring_vacated (means->ring, lane->partition))
        return false;
    if (lane->compared >= ring_owners (means->ring, lane->partition))
        return false;
    if (self->patience_us == 0)
        self->patience_us = means->now_us + PATIENCE_US;
    return means->now_us < self->patience_us;
}

/*  Finds the next owner to compare the partition with. After the last one, the partition is deleted
 *  here. If a slot of it moves, or no owner is in reach, the partition stays: the replica reports
 *  it again. */
static void s_next_owner (cleanup_t *self, lane_t *lane, means_t *means, pair_t *pair)
{
    if (s_find_owner (means->ring, lane->partition, lane->slot, pair))
        lane->phase = LANE_COMPARES;
    else if (lane->compared > 0 && s_may_compare (means->ring, lane->partition) &&
             !s_waits (self, lane, means)) {
        lane->phase = LANE_DISCARDS;
        s_note_compared (self, lane, means->ring);
        s_discard (lane, means);
    } else
        lane->phase = LANE_FREE;
}

/*  Does what is due in a lane. If the lane is `open`, it takes waiting partitions. Returns whether
 *  a comparison of `pair` begins. */
static bool s_advance (cleanup_t *self, lane_t *lane, bool open, means_t *means, pair_t *pair)
{
    if (lane->phase == LANE_COMPARES)
        return false;
    if (lane->phase == LANE_DISCARDS && lane->due_us <= means->now_us)
        s_discard (lane, means);
    if (lane->phase == LANE_SEEKS_OWNER)
        s_next_owner (self, lane, means, pair);
    while (open && lane->phase == LANE_FREE && self->count > 0) {
        *lane = (lane_t){.partition = self->partitions[--self->count]};
        s_next_owner (self, lane, means, pair);
    }
    return lane->phase == LANE_COMPARES;
}

static bool s_is_busy (const cleanup_t *self)
{
    for (size_t i = 0; i < CLEANUP_LANES_COUNT; i++)
        if (self->lanes[i].phase != LANE_FREE)
            return true;
    return self->count > 0;
}

bool cleanup_discards (const cleanup_t *self)
{
    for (size_t i = 0; i < CLEANUP_LANES_COUNT; i++)
        if (self->lanes[i].phase == LANE_DISCARDS)
            return true;
    return false;
}

void cleanup_scan (cleanup_t *self, means_t *means)
{
    if (!s_is_busy (self) && self->due_us <= means->now_us)
        s_ask (self, means);
}

bool cleanup_next (cleanup_t *self, means_t *means, pair_t *pair)
{
    size_t open = rate_limit_lanes (&means->in_flight->rate_limit, CLEANUP_LANES_COUNT);
    for (size_t i = 0; i < CLEANUP_LANES_COUNT; i++)
        if (s_advance (self, &self->lanes[i], i < open, means, pair))
            return true;
    return false;
}

void cleanup_ended (cleanup_t *self, const pair_t *pair, bool done)
{
    for (size_t i = 0; i < CLEANUP_LANES_COUNT; i++) {
        lane_t *lane = &self->lanes[i];
        if (lane->phase != LANE_COMPARES || lane->partition != pair->partition)
            continue;
        lane->phase = done ? LANE_SEEKS_OWNER : LANE_FREE; /* a later scan reports it again */
        lane->slot = pair->there + 1;
        lane->compared++;
        return;
    }
}

/*  A scan has passed the last partition. */
static void s_pause (cleanup_t *self, const means_t *means)
{
    self->due_us = means->now_us + self->pause_us;
    if (self->pause_us < LOOK_US || s_leaves (means->ring))
        self->pause_us = LOOK_US;
    else if (self->pause_us < LOOK_MAX_US)
        self->pause_us *= 2;
}

/*  Records were deleted, so more may be due. */
static void s_discarded (cleanup_t *self, const discard_reply_t *reply, const means_t *means)
{
    rate_limit_t *limit = &means->in_flight->rate_limit;
    for (size_t i = 0; i < CLEANUP_LANES_COUNT; i++) {
        lane_t *lane = &self->lanes[i];
        if (lane->phase != LANE_DISCARDS || lane->asked == 0 || lane->asked != reply->request)
            continue;
        rate_limit_spend (limit, (size_t) reply->deleted * RATE_LIMIT_DELETE_BYTES, means->now_us);
        lane->phase = reply->done ? LANE_FREE : LANE_DISCARDS;
        lane->due_us = self->due_us = means->now_us;
    }
}

void cleanup_answer (cleanup_t *self, const message_t *message, means_t *means)
{
    if (message->type == MESSAGE_discard_reply) {
        s_discarded (self, &message->discard_reply, means);
        return;
    }
    const list_orphans_reply_t *reply = &message->list_orphans_reply;
    if (self->asked == 0 || reply->request != self->asked)
        return;
    self->asked = 0;
    for (; self->count < reply->partitions.count && self->count < LIMIT_LEFTOVERS_COUNT;
         self->count++)
        self->partitions[self->count] = reply->partitions.items[self->count].number;
    s_note_scan (self, reply, means);
    self->next = reply->next;
    self->due_us = means->now_us;
    if (self->count > 0 && self->pause_us > LOOK_US)
        self->pause_us = LOOK_US;
    if (reply->next == 0)
        s_pause (self, means);
}

void cleanup_follow (cleanup_t *self, const ring_t *ring, uint64_t now_us)
{
    if (ring_has_regions (ring) || self->left_us != NULL)
        s_note_left (self, ring, now_us);
    self->pause_us = s_leaves (ring) ? SOON_US : LOOK_US;
    if (self->asked == 0 && self->due_us > now_us + self->pause_us)
        self->due_us = now_us + self->pause_us;
}

uint64_t cleanup_wake_us (const cleanup_t *self)
{
    uint64_t wake_us = s_is_busy (self) ? UINT64_MAX : self->due_us;
    for (size_t i = 0; i < CLEANUP_LANES_COUNT; i++)
        if (self->lanes[i].phase == LANE_DISCARDS && self->lanes[i].due_us < wake_us)
            wake_us = self->lanes[i].due_us;
    return wake_us;
}
