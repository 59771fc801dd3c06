/*  purge_pace.c - see purge_pace.h. */
#include "purge_pace.h"

#define BASE_KEYS 96u  /* a second on an owner's disk, ... */
#define SLICE_KEYS 64u /* ... and so many more for each slice */
#define FLOOR_PERCENT 150u
#define DEMAND_MS 8000u            /* The demand is a moving average over this time. */
#define DEMAND_GAP_MS 30000u       /* Searches were stopped, and the writes since are not recent. */
#define DEMAND_KEYS_MAX 100000000u /* between two replies; more could overflow */
#define WHOLE_SHARE 1024u
#define KEY_TOKENS INT64_C (1000000) /* So a rate in keys a second is one in tokens a us. */
#define FILL_US_MAX 60000000u        /* Any bucket is full after this time. */
#define BUSY_US 3000000u             /* longer than the time between two reports */

/*  The bucket holds the keys of a second, and at least one batch. */
static int64_t s_capacity (const purge_pace_t *self)
{
    return (int64_t) (self->rate > LIMIT_PURGE_COUNT ? self->rate : LIMIT_PURGE_COUNT) * KEY_TOKENS;
}

static void s_add (purge_pace_t *self, int64_t tokens)
{
    int64_t capacity = s_capacity (self);
    self->tokens += tokens;
    if (self->tokens > capacity)
        self->tokens = capacity;
    if (self->tokens < -capacity) /* Purges at full speed leave no long debt. */
        self->tokens = -capacity;
}

static void s_fill (purge_pace_t *self, uint64_t now_us)
{
    uint64_t passed_us = now_us - self->filled_us;
    if (self->tokens < 0)
        self->busy_us = now_us + BUSY_US;
    s_add (self, (int64_t) (self->rate * (passed_us < FILL_US_MAX ? passed_us : FILL_US_MAX)));
    self->filled_us = now_us;
}

void purge_pace_follow (purge_pace_t *self, const ring_t *ring)
{
    uint32_t owned = 0, first = 0;
    for (uint32_t partition = 0; partition < ring_identity (ring)->partitions; partition++) {
        owned += ring_slot_of (ring, partition, ring_self (ring)) >= 0;
        first += ring_first (ring, partition) == ring_self (ring);
    }
    /* Only the first owner purges tombstones with a grace. Each owner helps with expired keys. */
    uint32_t leads = owned > 0 ? first * WHOLE_SHARE / owned : 0;
    uint32_t helps = WHOLE_SHARE / ring_identity (ring)->n;
    self->share = leads > helps ? leads : helps;
}

static bool s_lacks_space (const purge_pace_t *self, const ring_t *ring)
{
    size_t count;
    const member_t *members = ring_members (ring, &count);
    bool lacks = self->disk_low_here;
    for (size_t i = 0; i < count && !lacks; i++)
        lacks = members[i].state <= MEMBER_LEAVING && members[i].node != ring_self (ring) &&
                (ring_refuses (ring, members[i].node) & REFUSES_SLOTS) != 0;
    return lacks;
}

static void s_set_rate (purge_pace_t *self, const ring_t *ring, uint64_t now_us)
{
    bool first = self->rate == 0;
    s_fill (self, now_us);
    if (first)
        purge_pace_follow (self, ring);
    self->limited = self->slices > 0 && !s_lacks_space (self, ring);
    /* Without a limit, the bucket only tells whether purges need more than the first slice. */
    uint64_t slices = self->limited ? self->slices : 1;
    uint64_t least = self->demand / KEY_TOKENS * FLOOR_PERCENT / 100;
    self->rate = (least + BASE_KEYS + slices * SLICE_KEYS) * self->share / WHOLE_SHARE + 1;
    if (first)
        self->tokens = s_capacity (self);
}

void purge_pace_allow (purge_pace_t *self, const allowance_t *allowance, const ring_t *ring,
                       uint64_t now_us)
{
    /* A node under load can reach all slices too. Its clients would notice a jump to full speed. */
    bool clients = allowance->slices < LIMIT_SLICES_COUNT || allowance->withheld > 0;
    self->slices = clients ? allowance->slices : 0;
    s_set_rate (self, ring, now_us);
}

/*  `needed` falls when slots are discarded, and is 0 until the replica has counted its records. */
static void s_note_demand (purge_pace_t *self, uint64_t needed, uint64_t now_us)
{
    uint64_t passed_ms = now_us / 1000 - self->needed_us / 1000;
    uint64_t keys = needed > self->needed ? needed - self->needed : 0;
    uint64_t span_ms = passed_ms > DEMAND_MS ? passed_ms : DEMAND_MS;
    keys = keys < DEMAND_KEYS_MAX ? keys : DEMAND_KEYS_MAX;
    if (self->needed == 0 || passed_ms > DEMAND_GAP_MS)
        self->demand = 0;
    else
        self->demand = (self->demand * (span_ms - passed_ms) + keys * KEY_TOKENS * 1000) / span_ms;
    self->needed = needed;
    self->needed_us = now_us;
}

void purge_pace_hear (purge_pace_t *self, const list_tombstones_reply_t *reply, const ring_t *ring,
                      uint64_t now_us)
{
    self->disk_low_here = reply->disk_low;
    s_note_demand (self, reply->needed, now_us);
    s_set_rate (self, ring, now_us);
}

uint32_t purge_pace_keys (purge_pace_t *self, uint64_t now_us)
{
    s_fill (self, now_us);
    if (!self->limited)
        return UINT32_MAX;
    return self->tokens < 0 ? 0 : (uint32_t) (self->tokens / KEY_TOKENS) + 1;
}

void purge_pace_charge (purge_pace_t *self, size_t keys, uint64_t now_us)
{
    s_fill (self, now_us);
    s_add (self, -(int64_t) keys * KEY_TOKENS);
}

void purge_pace_refund (purge_pace_t *self, size_t keys)
{
    s_add (self, (int64_t) keys * KEY_TOKENS);
}

bool purge_pace_is_busy (const purge_pace_t *self, uint64_t now_us)
{
    return now_us < self->busy_us;
}

uint64_t purge_pace_ready_us (const purge_pace_t *self)
{
    if (!self->limited || self->tokens >= 0)
        return 0;
    return self->filled_us + ((uint64_t) -self->tokens + self->rate - 1) / self->rate;
}
