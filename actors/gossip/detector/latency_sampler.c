/*  latency_sampler.c - see latency_sampler.h. */
#include "latency_sampler.h"

#include <stdlib.h>

#include "actors/gossip/gossip_state.h"
#include "core/hash.h"
#include "core/machines.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "neighbours.h"

constexpr uint64_t LATE_US = 100'000; /* TCP needs twice as long to resend a packet. */
/* Trouble is over after this time without a sign of it. */
constexpr uint64_t RECENT_US = 10'000'000;
constexpr uint64_t WINDOW_US = 30'000'000; /* Older samples do not count. */
#define ALERT_FACTOR 10u                   /* of the samples in a second */
#define EXCUSED_COUNT 2u                   /* the max nodes that are left out */

/* ---- taking samples ---- */

static void s_record (latency_sampler_t *self, uint32_t target, uint64_t took_us, uint64_t now_us)
{
    uint16_t took_ms = (uint16_t) MIN_OF (took_us / 1000, UINT16_MAX);
    uint16_t late_ms = took_us > LATE_US ? took_ms : 0;
    self->samples[self->taken++ % LATENCY_SAMPLER_COUNT] =
        (latency_sample_t){.at_us = now_us, .target = target, .late_ms = late_ms};
}

static void s_rest (gossip_t *self)
{
    latency_sampler_t *sampler = &self->sampler;
    uint64_t mean_us = GOSSIP_SECOND_US / (self->now_us < sampler->alert_us ? ALERT_FACTOR : 1);
    sampler->due_us = self->now_us + mean_us / 2 + rng_below (&self->rng, mean_us);
    sampler->asked = 0;
}

/*  Returns the row of a reachable peer on another node of this region, and otherwise NULL. */
static const member_t *s_target (const gossip_t *self, const watched_peer_t *peer)
{
    if (peer == NULL || !peer->reachable)
        return NULL;
    const member_t *own = cluster_state_member (&self->table, self->node);
    const member_t *row = cluster_state_member (&self->table, peer->node);
    if (own == NULL || row == NULL || !gossip_is_near (self, row) || machines_share_node (own, row))
        return NULL;
    return row;
}

/*  The `target` of a sample to this member. */
static uint32_t s_node_of (const member_t *row)
{
    return (uint32_t) hash_bytes (machines_node_name (row)) | 1;
}

size_t latency_sampler_draw (rng_t *rng, const uint32_t *targets, size_t count)
{
    size_t chosen, shards;
    do {
        chosen = rng_below (rng, count);
        shards = 0;
        for (size_t i = 0; i < count; i++)
            shards += targets[i] == targets[chosen];
    } while (shards > 1 && rng_below (rng, shards) > 0);
    return chosen;
}

/*  Returns a random target, or NULL if there is none. */
static const watched_peer_t *s_choose (gossip_t *self)
{
    const failure_detector_t *detector = &self->detector;
    uint64_t *nodes = memory_new (detector->count, sizeof *nodes);
    size_t count = 0;
    for (size_t i = 0; i < detector->count; i++)
        if (s_target (self, &detector->items[i]) != NULL)
            nodes[count++] = detector->items[i].node;
    count = neighbours_select (self->node, detector->count, nodes, count);
    uint32_t *targets = memory_new (count, sizeof *targets);
    for (size_t i = 0; i < count; i++)
        targets[i] = s_node_of (cluster_state_member (&self->table, nodes[i]));
    uint64_t node = count > 0 ? nodes[latency_sampler_draw (&self->rng, targets, count)] : 0;
    free (targets);
    free (nodes);
    return failure_detector_find (detector, node);
}

static void s_ask (gossip_t *self, const probe_t *said)
{
    latency_sampler_t *sampler = &self->sampler;
    const watched_peer_t *peer = s_choose (self);
    if (peer == NULL || sampler->due_us == 0) {
        s_rest (self);
        return;
    }
    uint64_t delay_us = self->now_us - sampler->due_us;
    if (delay_us > LATE_US / 2)
        sampler->alert_us = self->now_us + RECENT_US;
    if (delay_us > LATE_US)
        s_record (sampler, 0, delay_us, self->now_us);
    failure_detector_send (&self->detector, peer, self->now_us, said, EFFECTS (self));
    sampler->asked = peer->node;
    sampler->sent_us = self->now_us;
    /* A sample without an answer counts for nothing: silence is the failure detector's matter. */
    sampler->due_us = self->now_us + UINT64_C (2) * GOSSIP_SECOND_US;
}

void latency_sampler_tick (gossip_t *self, const probe_t *said)
{
    if (!self->settings.samples_latency)
        return;
    if (self->now_us >= self->sampler.due_us)
        s_ask (self, said);
    effects_wake (EFFECTS (self), self->sampler.due_us);
}

bool latency_sampler_take (gossip_t *self, uint64_t node, const probe_reply_t *reply)
{
    latency_sampler_t *sampler = &self->sampler;
    const watched_peer_t *peer = failure_detector_find (&self->detector, node);
    const member_t *row = s_target (self, peer);
    if (row == NULL || reply->sent_us > self->now_us)
        return false;
    uint64_t took_us = self->now_us - reply->sent_us;
    if (!bytes_equal (row->zone, bytes_text (self->settings.zone)))
        took_us = took_us > peer->distance_us ? took_us - peer->distance_us : 0;
    /* A peer's count can only be compared with one of as many samples. */
    if (took_us > LATE_US || reply->late_ms > 0)
        sampler->alert_us = self->now_us + RECENT_US;
    if (node != sampler->asked || reply->sent_us != sampler->sent_us)
        return false;
    s_record (sampler, s_node_of (row), took_us, self->now_us);
    s_rest (self);
    return true;
}

/* ---- the report ---- */

typedef struct {
    uint32_t target;
    latency_report_t sum;
} tally_t;

static void s_add (latency_report_t *sum, latency_report_t part)
{
    sum->probes += part.probes;
    sum->late_probes += part.late_probes;
    if (part.late_ms > sum->late_ms)
        sum->late_ms = part.late_ms;
}

static int s_worst_first (const void *left, const void *right)
{
    const tally_t *one = left, *other = right;
    if (one->sum.late_probes != other->sum.late_probes)
        return other->sum.late_probes - one->sum.late_probes;
    return (one->target > other->target) - (one->target < other->target);
}

void latency_sampler_beat (latency_sampler_t *self, uint64_t now_us)
{
    tally_t tallies[1 + LATENCY_SAMPLER_COUNT];
    tallies[0] = (tally_t){0}; /* This member's own delays are never left out. */
    size_t nodes = 0;
    for (size_t i = 0; i < self->taken && i < LATENCY_SAMPLER_COUNT; i++) {
        const latency_sample_t *sample = &self->samples[i];
        uint64_t age_us = now_us - sample->at_us;
        if (age_us > WINDOW_US)
            continue;
        size_t place = 0;
        while (place <= nodes && tallies[place].target != sample->target)
            place++;
        if (place > nodes)
            tallies[++nodes] = (tally_t){.target = sample->target};
        s_add (&tallies[place].sum,
               (latency_report_t){.probes = 1,
                                  .late_probes = sample->late_ms > 0,
                                  .late_ms = age_us < RECENT_US ? sample->late_ms : 0});
    }
    qsort (tallies + 1, nodes, sizeof *tallies, s_worst_first);
    self->report = tallies[0].sum;
    size_t excused = nodes / 2 < EXCUSED_COUNT ? (nodes + 1) / 2 : EXCUSED_COUNT;
    for (size_t i = 1 + excused; i <= nodes; i++)
        s_add (&self->report, tallies[i].sum);
}
