/*  purge_pace.c - see purge_pace.h. */
#include "purge_pace.h"

#include "messages/minmax.h"

constexpr uint64_t DEMAND_MS = 8'000; /* The demand is a moving average over this time. */
/* Searches were stopped, and the writes since are not recent. */
constexpr uint64_t DEMAND_GAP_MS = 30'000;
#define DEMAND_KEYS_MAX 100000000u /* between two replies; more could overflow */
#define DEMAND_SCALE 1000000u      /* The average counts millionths of a key. */

void purge_pace_follow (purge_pace_t *self, const ring_t *ring)
{
    uint32_t owned = 0, first = 0;
    for (uint32_t partition = 0; partition < ring_identity (ring)->partitions; partition++) {
        owned += ring_slot_of (ring, partition, ring_self (ring)) >= 0;
        first += ring_first (ring, partition) == ring_self (ring);
    }
    /* Only the first owner purges tombstones with a grace. Each owner helps with expired keys. */
    uint32_t leads = owned > 0 ? first * KEY_PACE_WHOLE_SHARE / owned : 0;
    uint32_t helps = KEY_PACE_WHOLE_SHARE / ring_identity (ring)->n;
    self->share = MAX_OF (leads, helps);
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
    if (self->keys.rate == 0)
        purge_pace_follow (self, ring);
    uint32_t slices = self->slices > 0 && !s_lacks_space (self, ring) ? self->slices : 0;
    key_pace_set (&self->keys, slices, self->demand / DEMAND_SCALE, self->share, now_us);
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
    uint64_t span_ms = MAX_OF (passed_ms, DEMAND_MS);
    keys = MIN_OF (keys, DEMAND_KEYS_MAX);
    if (self->needed == 0 || passed_ms > DEMAND_GAP_MS)
        self->demand = 0;
    else
        self->demand =
            (self->demand * (span_ms - passed_ms) + keys * DEMAND_SCALE * 1000) / span_ms;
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
