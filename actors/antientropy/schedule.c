/*  schedule.c - see schedule.h. */
#include "schedule.h"

#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "messages/minmax.h"

constexpr uint64_t TENTH_US = 100'000;
#define IN_COMPARISON UINT32_MAX /* schedule_pair_t.due of a pair that is being compared */
#define NEVER (UINT32_MAX - 1)   /* `due` of a pair that the other owner begins */
#define NO_DOUBT UINT32_MAX /* This value in schedule_pair_t.doubt means that there is no doubt. */
constexpr uint64_t SOON_US = 1'000'000;
/* The wait for the other owner to begin, if it saw the same change. */
constexpr uint64_t AFTER_YOU_US = 3'000'000;
/* All members hear of a backlog of hints within this time. */
constexpr uint64_t WAIT_US = 4'000'000;
/* A delivery of hints may begin late or stall for so long. */
constexpr uint64_t STALL_US = 10'000'000;
constexpr uint64_t RETRY_US = 1'000'000;
constexpr uint64_t RETRY_MAX_US = 60'000'000;
#define LOOKS_COUNT 65536u /* pairs that one step examines */
#define AHEAD_SHARE 20u    /* a query includes pairs due within this share of the interval */

/* ---- life ---- */

void schedule_init (schedule_t *self, rng_t rng, uint32_t interval_s, uint64_t now_us)
{
    memset (self, 0, sizeof *self);
    self->rng = rng;
    self->interval_us = (uint64_t) (interval_s > 0 ? interval_s : 1) * 1000000;
    self->begun_us = now_us;
    self->next_us = UINT64_MAX;
    self->earliest = IN_COMPARISON;
}

void schedule_clear (schedule_t *self)
{
    free (self->pairs);
    free (self->peers);
    self->pairs = NULL;
    self->peers = NULL;
    self->count = self->peers_count = 0;
}

/* ---- time ---- */

static uint32_t s_tenths (const schedule_t *self, uint64_t at_us)
{
    uint64_t tenths = at_us > self->begun_us ? (at_us - self->begun_us) / TENTH_US : 0;
    return tenths < IN_COMPARISON ? (uint32_t) tenths : IN_COMPARISON - 1;
}

static uint64_t s_time_us (const schedule_t *self, uint32_t tenths)
{
    return self->begun_us + (uint64_t) tenths * TENTH_US;
}

/*  The `due` that is `wait_us` from now, rounded up. The schedule wakes by then. */
static uint32_t s_after (schedule_t *self, uint64_t now_us, uint64_t wait_us)
{
    uint32_t due = s_tenths (self, now_us + wait_us + TENTH_US - 1);
    uint64_t due_us = s_time_us (self, due);
    if (due_us < self->next_us)
        self->next_us = due_us;
    if (due < self->earliest)
        self->earliest = due;
    return due;
}

/*  A moment of the next second. */
static uint32_t s_soon (schedule_t *self, uint64_t now_us)
{
    return s_after (self, now_us, rng_below (&self->rng, SOON_US - TENTH_US));
}

/* ---- peers ---- */

static int s_by_node (const void *a, const void *b)
{
    const schedule_peer_t *one = a, *other = b;
    return (one->node > other->node) - (one->node < other->node);
}

static schedule_peer_t *s_find_peer (schedule_peer_t *peers, size_t count, uint64_t node)
{
    schedule_peer_t key = {.node = node};
    return count == 0 ? NULL : bsearch (&key, peers, count, sizeof *peers, s_by_node);
}

/*  Lists the other members. A member that was listed already keeps its state. */
static schedule_peer_t *s_list_peers (const schedule_t *self, const ring_t *ring, size_t *count)
{
    size_t members_count;
    const member_t *members = ring_members (ring, &members_count);
    schedule_peer_t *peers = memory_new (members_count, sizeof *peers);
    *count = 0;
    for (size_t i = 0; i < members_count; i++) {
        if (members[i].state > MEMBER_LEAVING || members[i].node == ring_self (ring))
            continue;
        const schedule_peer_t *known =
            s_find_peer (self->peers, self->peers_count, members[i].node);
        peers[(*count)++] =
            known != NULL ? *known
                          : (schedule_peer_t){.node = members[i].node,
                                              .region = region_id (members[i].region),
                                              .begins_here = members[i].node > ring_self (ring)};
    }
    if (*count > 1)
        qsort (peers, *count, sizeof *peers, s_by_node);
    return peers;
}

/* ---- other regions ---- */

static bool s_is_open_in (const ring_t *ring, uint32_t partition, uint32_t region)
{
    for (uint8_t slot = 0; slot < ring_identity (ring)->n; slot++) {
        const slot_t *row = ring_slot (ring, partition, slot);
        if (row->region == region && row_stage (row) == STAGE_OPEN)
            return true;
    }
    return false;
}

/*  Only a region of partition 0 can have slots in all partitions. */
static void s_find_guests (schedule_t *self, const ring_t *ring)
{
    const identity_t *identity = ring_identity (ring);
    for (size_t i = 0; i < self->peers_count; i++)
        self->peers[i].guest = true;
    for (uint8_t slot = 0; slot < identity->n; slot++) {
        uint32_t region = ring_slot (ring, 0, slot)->region, partition = 0;
        while (partition < identity->partitions && s_is_open_in (ring, partition, region))
            partition++;
        for (size_t i = 0; i < self->peers_count && partition == identity->partitions; i++)
            self->peers[i].guest &= self->peers[i].region != region;
    }
}

static bool s_writes_here (const schedule_t *self, const ring_t *ring, const member_t *member)
{
    const schedule_peer_t *peer = s_find_peer (self->peers, self->peers_count, member->node);
    return region_id (member->region) == ring_region (ring) || (peer != NULL && peer->guest);
}

static void s_hear_near (schedule_t *self, const ring_t *ring, uint64_t now_us)
{
    size_t count;
    const member_t *members = ring_members (ring, &count);
    uint64_t hash = 0;
    for (size_t i = 0; i < count; i++)
        if (s_writes_here (self, ring, &members[i]))
            hash += (members[i].node | 1) * (2 * members[i].version + members[i].reachable);
        else if (members[i].state > MEMBER_LEAVING)
            hash += members[i].node | 1;
    if (hash == self->loss_hash)
        return;
    self->loss_hash = hash;
    self->last_loss = s_tenths (self, now_us);
    self->has_new_doubts = true;
    for (size_t i = 0; i < self->count; i++) {
        schedule_pair_t *scheduled = &self->pairs[i];
        if (self->peers[scheduled->peer].region == ring_region (ring))
            continue;
        if (scheduled->doubt == NO_DOUBT)
            scheduled->doubt = self->last_loss;
        scheduled->failures = 0;
        if (scheduled->due != IN_COMPARISON && scheduled->ready)
            scheduled->due = s_after (self, now_us, 1);
    }
}

void schedule_report (schedule_t *self, repair_progress_t *progress)
{
    region_lag_list_t *doubts = &progress->doubts;
    progress->version = self->version;
    self->has_new_doubts = false;
    for (size_t i = 0; self->loss_hash != 0 && i < self->count; i++) {
        const schedule_pair_t *scheduled = &self->pairs[i];
        if (scheduled->doubt == NO_DOUBT)
            continue;
        const region_lag_t doubt = {.region = self->peers[scheduled->peer].region,
                                    .since_us = s_time_us (self, scheduled->doubt)};
        size_t at = 0;
        while (at < doubts->count && doubts->items[at].region != doubt.region)
            at++;
        if (at == doubts->count)
            doubts->items = memory_grow (doubts->items, doubts->count++, sizeof doubt);
        else if (doubts->items[at].since_us < doubt.since_us)
            continue;
        doubts->items[at] = doubt;
    }
}

/* ---- reach ---- */

static void s_hear_backlog (schedule_t *self, uint64_t now_us)
{
    self->wait_us = self->backlog_us = now_us + WAIT_US;
}

void schedule_hear (schedule_t *self, const ring_t *ring, uint64_t now_us)
{
    if (ring_has_regions (ring))
        s_hear_near (self, ring, now_us);
    size_t members_count;
    const member_t *members = ring_members (ring, &members_count);
    bool any = false, lasts = now_us < self->wait_us + STALL_US;
    for (size_t i = 0; i < members_count; i++) {
        schedule_peer_t *peer = s_find_peer (self->peers, self->peers_count, members[i].node);
        if (peer == NULL)
            continue;
        bool back = !peer->reachable;
        bool changed = peer->begins_here ? back || peer->nonce != members[i].nonce
                                         : back && peer->was_reachable;
        bool delivers = ring_refuses (ring, peer->node) & REFUSES_COMPARISONS;
        bool returns = members[i].reachable && (back || peer->nonce != members[i].nonce);
        if (members[i].reachable && delivers)
            s_hear_backlog (self, now_us);
        else if (returns || (peer->reachable && !members[i].reachable))
            self->wait_us = now_us + WAIT_US;
        peer->catches_up = returns || (peer->catches_up && lasts);
        peer->reachable = members[i].reachable;
        peer->nonce = members[i].nonce;
        peer->was_reachable = peer->was_reachable || peer->reachable;
        peer->just_reachable = peer->reachable && changed;
        any = any || peer->just_reachable;
    }
    if (!any)
        return;
    uint32_t soon = s_soon (self, now_us);
    uint32_t later = s_after (self, now_us, AFTER_YOU_US);
    for (size_t i = 0; i < self->count; i++) {
        schedule_pair_t *scheduled = &self->pairs[i];
        const schedule_peer_t *peer = &self->peers[scheduled->peer];
        if (!peer->just_reachable || scheduled->due == IN_COMPARISON || !scheduled->ready)
            continue;
        scheduled->failures = 0;
        uint32_t due = peer->begins_here ? soon : later;
        if (scheduled->due > due)
            scheduled->due = due;
    }
    for (size_t i = 0; i < self->peers_count; i++)
        self->peers[i].just_reachable = false;
}

void schedule_allow (schedule_t *self, const allowance_t *allowance, uint64_t now_us)
{
    if (allowance->backlog)
        s_hear_backlog (self, now_us);
}

/* ---- pairs ---- */

/*  In a cluster with regions, the backlog may be that of a narrow link, which can last for ever. */
static bool s_waits (const schedule_t *self, const ring_t *ring, uint64_t node, uint64_t now_us)
{
    if (ring_is_distant (ring, node))
        return now_us < self->wait_us;
    if (now_us >= self->backlog_us || ring_has_regions (ring))
        return false;
    const schedule_peer_t *peer = s_find_peer (self->peers, self->peers_count, node);
    return peer != NULL && peer->catches_up;
}

bool schedule_admits (const schedule_t *self, const ring_t *ring, const pair_t *pair,
                      uint64_t now_us)
{
    if (!pair_exists (pair, ring) || s_waits (self, ring, pair->peer, now_us))
        return false;
    const slot_t *here = ring_slot (ring, pair->partition, pair->here);
    const slot_t *there = ring_slot (ring, pair->partition, pair->there);
    return here->owner == ring_self (ring) && here->phase == SLOT_READY &&
           there->owner == pair->peer && there->phase == SLOT_READY;
}

static int s_order (const schedule_pair_t *scheduled, uint32_t partition, uint8_t there)
{
    if (scheduled->partition != partition)
        return scheduled->partition < partition ? -1 : 1;
    return (scheduled->there > there) - (scheduled->there < there);
}

/*  A new list of pairs while it is built. */
typedef struct {
    const ring_t *ring;
    schedule_peer_t *peers;
    size_t peers_count;
    schedule_pair_t *pairs;
    size_t count;
    size_t before; /* The position that the builder has reached in the old list of pairs. */
    uint32_t now, soon;
} builder_t;

/*  Adds a pair, which keeps its times if it was in the old list. */
static void s_add (const schedule_t *self, builder_t *builder, const schedule_pair_t *fresh)
{
    while (builder->before < self->count &&
           s_order (&self->pairs[builder->before], fresh->partition, fresh->there) < 0)
        builder->before++;
    builder->pairs = memory_grow (builder->pairs, builder->count, sizeof *builder->pairs);
    schedule_pair_t *scheduled = &builder->pairs[builder->count++];
    *scheduled = *fresh;
    if (builder->before == self->count)
        return;
    const schedule_pair_t *old = &self->pairs[builder->before];
    if (s_order (old, fresh->partition, fresh->there) == 0 && old->here == fresh->here &&
        old->ready == fresh->ready &&
        self->peers[old->peer].node == builder->peers[fresh->peer].node) {
        scheduled->due = old->due;
        scheduled->failures = old->failures;
        scheduled->begun = old->begun;
        scheduled->doubt = old->doubt;
    } else if (fresh->doubt != NO_DOUBT && old->partition == fresh->partition &&
               old->doubt != NO_DOUBT)
        scheduled->doubt = old->doubt;
}

static void s_add_partition (const schedule_t *self, builder_t *builder, uint32_t partition)
{
    int here = ring_slot_of (builder->ring, partition, ring_self (builder->ring));
    if (here < 0)
        return;
    const slot_t *own = ring_slot (builder->ring, partition, (uint8_t) here);
    uint8_t n = ring_identity (builder->ring)->n;
    for (uint8_t there = 0; there < n; there++) {
        const slot_t *slot = ring_slot (builder->ring, partition, there);
        bool ready = own->phase == SLOT_READY && slot->phase == SLOT_READY;
        bool remote = slot->region != own->region;
        if (there == here || !(ready || remote))
            continue;
        const schedule_peer_t *peer =
            s_find_peer (builder->peers, builder->peers_count, slot->owner);
        if (peer == NULL)
            continue;
        const schedule_pair_t fresh = {.partition = partition,
                                       .ready = ready,
                                       .doubt = remote ? builder->now : NO_DOUBT,
                                       .due = ready && (peer->begins_here || remote) ? builder->soon
                                                                                     : NEVER,
                                       .peer = (uint16_t) (peer - builder->peers),
                                       .here = (uint8_t) here,
                                       .there = there};
        s_add (self, builder, &fresh);
    }
}

void schedule_follow (schedule_t *self, const ring_t *ring, uint64_t now_us)
{
    builder_t builder = {
        .ring = ring, .now = s_tenths (self, now_us), .soon = s_soon (self, now_us)};
    builder.peers = s_list_peers (self, ring, &builder.peers_count);
    for (uint32_t p = 0; builder.peers_count > 0 && p < ring_identity (ring)->partitions; p++)
        s_add_partition (self, &builder, p);
    schedule_clear (self);
    self->version = ring_version (ring);
    self->pairs = builder.pairs;
    self->count = builder.count;
    self->peers = builder.peers;
    self->peers_count = builder.peers_count;
    self->has_new_doubts = ring_has_regions (ring);
    if (ring_has_regions (ring))
        s_find_guests (self, ring);
    self->cursor = self->examined = 0;
    self->earliest = IN_COMPARISON;
    if (self->next_us > now_us)
        self->next_us = now_us;
    schedule_hear (self, ring, now_us);
}

/* ---- due pairs ---- */

static schedule_pair_t *s_find (schedule_t *self, const pair_t *pair)
{
    size_t low = 0, high = self->count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (s_order (&self->pairs[middle], pair->partition, pair->there) < 0)
            low = middle + 1;
        else
            high = middle;
    }
    if (low == self->count || s_order (&self->pairs[low], pair->partition, pair->there) != 0)
        return NULL;
    schedule_pair_t *scheduled = &self->pairs[low];
    return self->peers[scheduled->peer].node == pair->peer && scheduled->ready ? scheduled : NULL;
}

static pair_t s_pair (const schedule_t *self, const schedule_pair_t *scheduled)
{
    return (pair_t){.partition = scheduled->partition,
                    .here = scheduled->here,
                    .there = scheduled->there,
                    .peer = self->peers[scheduled->peer].node};
}

size_t schedule_pick (schedule_t *self, uint64_t now_us, pair_t *pairs, size_t max)
{
    if (self->next_us > now_us)
        return 0;
    uint32_t now = s_tenths (self, now_us);
    uint32_t ahead = now + (uint32_t) (self->interval_us / AHEAD_SHARE / TENTH_US);
    size_t count = 0;
    uint16_t peer = 0;
    for (size_t looks = 0; self->examined < self->count && looks < LOOKS_COUNT && count < max;
         looks++) {
        schedule_pair_t *scheduled = &self->pairs[self->cursor];
        self->cursor = self->cursor + 1 < self->count ? self->cursor + 1 : 0;
        self->examined++;
        if (!self->peers[scheduled->peer].reachable || scheduled->due == IN_COMPARISON)
            continue;
        bool fits =
            count == 0 ? scheduled->due <= now : scheduled->peer == peer && scheduled->due <= ahead;
        if (fits) {
            peer = scheduled->peer;
            pairs[count++] = s_pair (self, scheduled);
            scheduled->due = IN_COMPARISON;
            scheduled->begun = now;
        } else if (scheduled->due < self->earliest)
            self->earliest = scheduled->due;
    }
    if (count == 0 && self->examined < self->count)
        return 0; /* the next call goes on from here */
    bool rests = count == 0 && self->earliest > now;
    self->next_us = !rests                    ? now_us
                    : self->earliest >= NEVER ? UINT64_MAX
                                              : s_time_us (self, self->earliest);
    self->examined = 0;
    self->earliest = IN_COMPARISON;
    return count;
}

/*  Only the node that compares a pair puts it back. After a change of owners another node does. */
static void s_put_back (schedule_t *self, const pair_t *pair, uint64_t now_us, uint64_t wait_us)
{
    schedule_pair_t *scheduled = s_find (self, pair);
    if (scheduled != NULL)
        scheduled->due = s_after (self, now_us, wait_us);
}

void schedule_done (schedule_t *self, const pair_t *pair, uint64_t now_us)
{
    schedule_pair_t *scheduled = s_find (self, pair);
    if (scheduled == NULL)
        return;
    scheduled->failures = 0;
    if (scheduled->doubt != NO_DOUBT && scheduled->begun <= self->last_loss) {
        if (scheduled->begun > scheduled->doubt)
            scheduled->doubt = scheduled->begun;
        s_put_back (self, pair, now_us, 1);
        return;
    }
    scheduled->doubt = NO_DOUBT;
    if (!self->peers[scheduled->peer].begins_here) {
        scheduled->due = NEVER;
        return;
    }
    uint64_t tenth_us = self->interval_us / 10;
    s_put_back (self, pair, now_us,
                self->interval_us - tenth_us + rng_below (&self->rng, 2 * tenth_us + 1));
}

void schedule_retry (schedule_t *self, const pair_t *pair, uint64_t now_us)
{
    schedule_pair_t *scheduled = s_find (self, pair);
    if (scheduled == NULL)
        return;
    uint64_t wait_us = (uint64_t) RETRY_US << scheduled->failures;
    uint64_t max_us = MIN_OF (self->interval_us, RETRY_MAX_US);
    if (wait_us >= max_us)
        wait_us = max_us;
    else if (scheduled->failures == 0 ||
             now_us >= self->wait_us) /* a wait for hints is no failure */
        scheduled->failures++;
    s_put_back (self, pair, now_us, wait_us + rng_below (&self->rng, wait_us / 4 + 1));
}

void schedule_again (schedule_t *self, const pair_t *pair, uint64_t now_us)
{
    s_put_back (self, pair, now_us, 0);
}
