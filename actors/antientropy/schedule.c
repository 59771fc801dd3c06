/*  schedule.c - see schedule.h. */
#include "schedule.h"

#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"

#define TENTH_US 100000u
#define OUT UINT32_MAX         /* schedule_turn_t.due of a pair that is being compared */
#define NEVER (UINT32_MAX - 1) /* ... of a pair that the other owner begins */
#define SURE UINT32_MAX /* This value in schedule_turn_t.doubt means that there is no doubt. */
#define SOON_US 1000000u
#define AFTER_YOU_US 3000000u /* for the other owner to begin, if it saw the same change */
#define WAIT_US 4000000u      /* All members hear of a backlog of hints within this time. */
#define RETRY_US 1000000u
#define RETRY_MAX_US 60000000u
#define LOOKS_COUNT 65536u /* turns that one step examines */
#define AHEAD_SHARE 20u    /* a query includes pairs due within this share of the interval */

/* ---- life ---- */

void schedule_init (schedule_t *self, rng_t rng, uint32_t interval_s, uint64_t now_us)
{
    memset (self, 0, sizeof *self);
    self->rng = rng;
    self->interval_us = (uint64_t) (interval_s > 0 ? interval_s : 1) * 1000000;
    self->begun_us = now_us;
    self->next_us = UINT64_MAX;
    self->earliest = OUT;
}

void schedule_clear (schedule_t *self)
{
    free (self->turns);
    free (self->peers);
    self->turns = NULL;
    self->peers = NULL;
    self->count = self->peers_count = 0;
}

/* ---- time ---- */

static uint32_t s_tenths (const schedule_t *self, uint64_t at_us)
{
    uint64_t tenths = at_us > self->begun_us ? (at_us - self->begun_us) / TENTH_US : 0;
    return tenths < OUT ? (uint32_t) tenths : OUT - 1;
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
    const fellow_owner_t *one = a, *other = b;
    return (one->node > other->node) - (one->node < other->node);
}

static fellow_owner_t *s_find_peer (fellow_owner_t *peers, size_t count, uint64_t node)
{
    fellow_owner_t key = {.node = node};
    return count == 0 ? NULL : bsearch (&key, peers, count, sizeof *peers, s_by_node);
}

/*  Lists the other members. A member that was listed already keeps its state. */
static fellow_owner_t *s_list_peers (const schedule_t *self, const ring_t *ring, size_t *count)
{
    size_t members_count;
    const member_t *members = ring_members (ring, &members_count);
    fellow_owner_t *peers = memory_new (members_count, sizeof *peers);
    *count = 0;
    for (size_t i = 0; i < members_count; i++) {
        if (members[i].state > MEMBER_LEAVING || members[i].node == ring_self (ring))
            continue;
        const fellow_owner_t *known = s_find_peer (self->peers, self->peers_count, members[i].node);
        peers[(*count)++] = known != NULL
                                ? *known
                                : (fellow_owner_t){.node = members[i].node,
                                                   .region = region_id (members[i].region),
                                                   .ours = members[i].node > ring_self (ring)};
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
    const fellow_owner_t *peer = s_find_peer (self->peers, self->peers_count, member->node);
    return region_id (member->region) == ring_region (ring) || (peer != NULL && peer->guest);
}

static void s_hear_near (schedule_t *self, const ring_t *ring, uint64_t now_us)
{
    size_t count;
    const member_t *members = ring_members (ring, &count);
    uint64_t near = 0;
    for (size_t i = 0; i < count; i++)
        if (s_writes_here (self, ring, &members[i]))
            near += (members[i].node | 1) * (2 * members[i].version + members[i].reachable);
        else if (members[i].state > MEMBER_LEAVING)
            near += members[i].node | 1;
    if (near == self->near)
        return;
    self->near = near;
    self->lost = s_tenths (self, now_us);
    self->news = true;
    for (size_t i = 0; i < self->count; i++) {
        schedule_turn_t *turn = &self->turns[i];
        if (self->peers[turn->peer].region == ring_region (ring))
            continue;
        if (turn->doubt == SURE)
            turn->doubt = self->lost;
        turn->failures = 0;
        if (turn->due != OUT && turn->ready)
            turn->due = s_after (self, now_us, 1);
    }
}

void schedule_report (schedule_t *self, repair_progress_t *progress)
{
    region_lag_list_t *doubts = &progress->doubts;
    progress->version = self->version;
    self->news = false;
    for (size_t i = 0; self->near != 0 && i < self->count; i++) {
        const schedule_turn_t *turn = &self->turns[i];
        if (turn->doubt == SURE)
            continue;
        const region_lag_t doubt = {.region = self->peers[turn->peer].region,
                                    .since_us = s_time_us (self, turn->doubt)};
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

void schedule_hear (schedule_t *self, const ring_t *ring, uint64_t now_us)
{
    if (ring_has_regions (ring))
        s_hear_near (self, ring, now_us);
    size_t members_count;
    const member_t *members = ring_members (ring, &members_count);
    bool any = false;
    for (size_t i = 0; i < members_count; i++) {
        fellow_owner_t *peer = s_find_peer (self->peers, self->peers_count, members[i].node);
        if (peer == NULL)
            continue;
        bool back = !peer->reachable;
        bool changed = peer->ours ? back || peer->nonce != members[i].nonce : back && peer->met;
        bool delivers = ring_refuses (ring, peer->node) & REFUSES_COMPARISONS;
        if (members[i].reachable ? back || delivers || peer->nonce != members[i].nonce
                                 : peer->reachable)
            self->wait_us = now_us + WAIT_US;
        peer->reachable = members[i].reachable;
        peer->nonce = members[i].nonce;
        peer->met = peer->met || peer->reachable;
        peer->due = peer->reachable && changed;
        any = any || peer->due;
    }
    if (!any)
        return;
    uint32_t soon = s_soon (self, now_us);
    uint32_t later = s_after (self, now_us, AFTER_YOU_US);
    for (size_t i = 0; i < self->count; i++) {
        schedule_turn_t *turn = &self->turns[i];
        const fellow_owner_t *peer = &self->peers[turn->peer];
        if (!peer->due || turn->due == OUT || !turn->ready)
            continue;
        turn->failures = 0;
        uint32_t due = peer->ours ? soon : later;
        if (turn->due > due)
            turn->due = due;
    }
    for (size_t i = 0; i < self->peers_count; i++)
        self->peers[i].due = false;
}

void schedule_allow (schedule_t *self, const allowance_t *allowance, uint64_t now_us)
{
    if (allowance->backlog)
        self->wait_us = now_us + WAIT_US;
}

/* ---- pairs ---- */

bool schedule_admits (const schedule_t *self, const ring_t *ring, const pair_t *pair,
                      uint64_t now_us)
{
    if (!pair_exists (pair, ring) || (now_us < self->wait_us && ring_is_distant (ring, pair->peer)))
        return false;
    const slot_t *here = ring_slot (ring, pair->partition, pair->here);
    const slot_t *there = ring_slot (ring, pair->partition, pair->there);
    return here->owner == ring_self (ring) && here->phase == SLOT_READY &&
           there->owner == pair->peer && there->phase == SLOT_READY;
}

static int s_order (const schedule_turn_t *turn, uint32_t partition, uint8_t there)
{
    if (turn->partition != partition)
        return turn->partition < partition ? -1 : 1;
    return (turn->there > there) - (turn->there < there);
}

/*  A new list of turns while it is built. */
typedef struct {
    const ring_t *ring;
    fellow_owner_t *peers;
    size_t peers_count;
    schedule_turn_t *turns;
    size_t count;
    size_t before; /* position in the old list */
    uint32_t now, soon;
} making_t;

/*  Adds a pair, which keeps its turn when it was in the old list. */
static void s_add (const schedule_t *self, making_t *making, const schedule_turn_t *fresh)
{
    while (making->before < self->count &&
           s_order (&self->turns[making->before], fresh->partition, fresh->there) < 0)
        making->before++;
    making->turns = memory_grow (making->turns, making->count, sizeof *making->turns);
    schedule_turn_t *turn = &making->turns[making->count++];
    *turn = *fresh;
    if (making->before == self->count)
        return;
    const schedule_turn_t *old = &self->turns[making->before];
    if (s_order (old, fresh->partition, fresh->there) == 0 && old->here == fresh->here &&
        old->ready == fresh->ready &&
        self->peers[old->peer].node == making->peers[fresh->peer].node) {
        turn->due = old->due;
        turn->failures = old->failures;
        turn->begun = old->begun;
        turn->doubt = old->doubt;
    } else if (fresh->doubt != SURE && old->partition == fresh->partition && old->doubt != SURE)
        turn->doubt = old->doubt;
}

static void s_add_partition (const schedule_t *self, making_t *making, uint32_t partition)
{
    int here = ring_slot_of (making->ring, partition, ring_self (making->ring));
    if (here < 0)
        return;
    const slot_t *own = ring_slot (making->ring, partition, (uint8_t) here);
    uint8_t n = ring_identity (making->ring)->n;
    for (uint8_t there = 0; there < n; there++) {
        const slot_t *slot = ring_slot (making->ring, partition, there);
        bool ready = own->phase == SLOT_READY && slot->phase == SLOT_READY;
        bool far = slot->region != own->region;
        if (there == here || !(ready || far))
            continue;
        const fellow_owner_t *peer = s_find_peer (making->peers, making->peers_count, slot->owner);
        if (peer == NULL)
            continue;
        const schedule_turn_t fresh = {.partition = partition,
                                       .ready = ready,
                                       .doubt = far ? making->now : SURE,
                                       .due = ready && (peer->ours || far) ? making->soon : NEVER,
                                       .peer = (uint16_t) (peer - making->peers),
                                       .here = (uint8_t) here,
                                       .there = there};
        s_add (self, making, &fresh);
    }
}

void schedule_follow (schedule_t *self, const ring_t *ring, uint64_t now_us)
{
    making_t making = {.ring = ring, .now = s_tenths (self, now_us), .soon = s_soon (self, now_us)};
    making.peers = s_list_peers (self, ring, &making.peers_count);
    for (uint32_t p = 0; making.peers_count > 0 && p < ring_identity (ring)->partitions; p++)
        s_add_partition (self, &making, p);
    schedule_clear (self);
    self->version = ring_version (ring);
    self->turns = making.turns;
    self->count = making.count;
    self->peers = making.peers;
    self->peers_count = making.peers_count;
    self->news = ring_has_regions (ring);
    if (ring_has_regions (ring))
        s_find_guests (self, ring);
    self->cursor = self->passed = 0;
    self->earliest = OUT;
    if (self->next_us > now_us)
        self->next_us = now_us;
    schedule_hear (self, ring, now_us);
}

/* ---- turns ---- */

static schedule_turn_t *s_find (schedule_t *self, const pair_t *pair)
{
    size_t low = 0, high = self->count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (s_order (&self->turns[middle], pair->partition, pair->there) < 0)
            low = middle + 1;
        else
            high = middle;
    }
    if (low == self->count || s_order (&self->turns[low], pair->partition, pair->there) != 0)
        return NULL;
    schedule_turn_t *turn = &self->turns[low];
    return self->peers[turn->peer].node == pair->peer && turn->ready ? turn : NULL;
}

static pair_t s_pair (const schedule_t *self, const schedule_turn_t *turn)
{
    return (pair_t){.partition = turn->partition,
                    .here = turn->here,
                    .there = turn->there,
                    .peer = self->peers[turn->peer].node};
}

size_t schedule_pick (schedule_t *self, uint64_t now_us, pair_t *pairs, size_t max)
{
    if (self->next_us > now_us)
        return 0;
    uint32_t now = s_tenths (self, now_us);
    uint32_t ahead = now + (uint32_t) (self->interval_us / AHEAD_SHARE / TENTH_US);
    size_t count = 0;
    uint16_t peer = 0;
    for (size_t looks = 0; self->passed < self->count && looks < LOOKS_COUNT && count < max;
         looks++) {
        schedule_turn_t *turn = &self->turns[self->cursor];
        self->cursor = self->cursor + 1 < self->count ? self->cursor + 1 : 0;
        self->passed++;
        if (!self->peers[turn->peer].reachable || turn->due == OUT)
            continue;
        bool fits = count == 0 ? turn->due <= now : turn->peer == peer && turn->due <= ahead;
        if (fits) {
            peer = turn->peer;
            pairs[count++] = s_pair (self, turn);
            turn->due = OUT;
            turn->begun = now;
        } else if (turn->due < self->earliest)
            self->earliest = turn->due;
    }
    if (count == 0 && self->passed < self->count)
        return 0; /* the next call goes on from here */
    bool rests = count == 0 && self->earliest > now;
    self->next_us = !rests                    ? now_us
                    : self->earliest >= NEVER ? UINT64_MAX
                                              : s_time_us (self, self->earliest);
    self->passed = 0;
    self->earliest = OUT;
    return count;
}

/*  Only the node that compares a pair puts it back. After a change of owners another node does. */
static void s_put_back (schedule_t *self, const pair_t *pair, uint64_t now_us, uint64_t wait_us)
{
    schedule_turn_t *turn = s_find (self, pair);
    if (turn != NULL)
        turn->due = s_after (self, now_us, wait_us);
}

void schedule_done (schedule_t *self, const pair_t *pair, uint64_t now_us)
{
    schedule_turn_t *turn = s_find (self, pair);
    if (turn == NULL)
        return;
    turn->failures = 0;
    if (turn->doubt != SURE && turn->begun <= self->lost) {
        if (turn->begun > turn->doubt)
            turn->doubt = turn->begun;
        s_put_back (self, pair, now_us, 1);
        return;
    }
    turn->doubt = SURE;
    if (!self->peers[turn->peer].ours) {
        turn->due = NEVER;
        return;
    }
    uint64_t tenth_us = self->interval_us / 10;
    s_put_back (self, pair, now_us,
                self->interval_us - tenth_us + rng_below (&self->rng, 2 * tenth_us + 1));
}

void schedule_retry (schedule_t *self, const pair_t *pair, uint64_t now_us)
{
    schedule_turn_t *turn = s_find (self, pair);
    if (turn == NULL)
        return;
    uint64_t wait_us = (uint64_t) RETRY_US << turn->failures;
    uint64_t max_us = self->interval_us < RETRY_MAX_US ? self->interval_us : RETRY_MAX_US;
    if (wait_us >= max_us)
        wait_us = max_us;
    else if (turn->failures == 0 || now_us >= self->wait_us) /* a wait for hints is no failure */
        turn->failures++;
    s_put_back (self, pair, now_us, wait_us + rng_below (&self->rng, wait_us / 4 + 1));
}

void schedule_again (schedule_t *self, const pair_t *pair, uint64_t now_us)
{
    s_put_back (self, pair, now_us, 0);
}
