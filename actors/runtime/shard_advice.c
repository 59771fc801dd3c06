/*  shard_advice.c - see shard_advice.h. */
#include "shard_advice.h"

#include "actors/runtime/system/host.h"
#include "messages/minmax.h"

constexpr uint64_t SAMPLE_US = 5'000'000;
#define BUSY_PERCENT 75u   /* A saturated thread still waits for locks and wake-ups. */
#define SHARD_PERCENT 200u /* of one core */

static uint64_t s_percent (uint64_t before_us, uint64_t after_us, uint64_t over_us)
{
    return after_us > before_us && over_us > 0 ? 100 * (after_us - before_us) / over_us : 0;
}

uint8_t shard_advice_between (const shard_sample_t *before, const shard_sample_t *after,
                              unsigned running)
{
    uint64_t over_us = after->now_us - before->now_us;
    if (s_percent (before->threads_us[0], after->threads_us[0], over_us) < BUSY_PERCENT &&
        s_percent (before->threads_us[1], after->threads_us[1], over_us) < BUSY_PERCENT)
        return 0;
    uint64_t used = running * s_percent (before->process_us, after->process_us, over_us);
    uint64_t allowed = after->cores.limit_percent > used ? after->cores.limit_percent - used : 0;
    uint64_t idle = s_percent (before->cores.idle_us, after->cores.idle_us, over_us);
    uint64_t shards = running + MIN_OF (idle, allowed) / SHARD_PERCENT;
    shards = MIN_OF (shards, LIMIT_SHARDS_COUNT);
    return shards > running ? (uint8_t) shards : 0;
}

void shard_advice_update (shard_advice_t *self, unsigned running, uint64_t now_us)
{
    if (now_us < self->last.now_us + SAMPLE_US)
        return;
    shard_sample_t sample = {.now_us = now_us, .process_us = host_cpu_us ()};
    bool works = self->last.now_us > 0 && s_percent (self->last.process_us, sample.process_us,
                                                     now_us - self->last.now_us) >= BUSY_PERCENT;
    if (works) {
        sample.threads_us[0] = host_role_cpu_us (ROLE_REPLICA);
        sample.threads_us[1] = host_role_cpu_us (ROLE_COORDINATOR);
        sample.cores = host_limits_cores (NULL);
    }
    self->shards = works && self->whole ? shard_advice_between (&self->last, &sample, running) : 0;
    self->last = sample;
    self->whole = works;
}
