/*  node_health.c - see node_health.h. */
#include "node_health.h"

constexpr uint64_t BACKOFF_MS = 500;
#define DOUBLINGS_COUNT 5u /* 16 s */

void node_health_share (node_health_t *self, health_table_t *table, uint64_t digest)
{
    bool was_silent = !self->shared && self->unresponsive;
    self->shared = table ? &table->digests[digest % HEALTH_TABLE_COUNT] : NULL;
    self->digest = digest;
    if (self->shared && was_silent)
        atomic_store (self->shared, digest);
}

static bool s_is_silent (const node_health_t *self)
{
    return self->shared ? atomic_load (self->shared) == self->digest : self->unresponsive;
}

static void s_set_silent (node_health_t *self, bool silent)
{
    self->unresponsive = silent;
    if (self->shared && silent != s_is_silent (self))
        atomic_store (self->shared, silent ? self->digest : 0);
}

/*  Tries that fail together count as one failure. */
static void s_back_off (node_health_t *self, uint64_t now_ms)
{
    if (node_health_is_backing_off (self, now_ms))
        return;
    self->backoff_until_ms = now_ms + ((uint64_t) BACKOFF_MS << self->failures);
    self->failures += self->failures < DOUBLINGS_COUNT;
    self->ejected = false;
}

void node_health_observe (node_health_t *self, observation_t seen, uint64_t now_ms)
{
    switch (seen) {
    case SEEN_SUCCESS:
        self->backoff_until_ms = self->failures = 0;
        s_set_silent (self, false);
        break;
    case SEEN_FAILURE: s_back_off (self, now_ms); break;
    case SEEN_STALL:
        s_back_off (self, now_ms);
        self->ejected = true;
        break;
    case SEEN_SILENCE: s_set_silent (self, true); break;
    case SEEN_LIFE: s_set_silent (self, false); break;
    case SEEN_STRANGER: self->foreign = true; break;
    case SEEN_MEMBER: self->foreign = false; break;
    }
}

node_state_t node_health_state (const node_health_t *self, uint64_t now_ms)
{
    if (self->foreign)
        return NODE_FOREIGN;
    if (s_is_silent (self))
        return NODE_UNRESPONSIVE;
    if (node_health_is_backing_off (self, now_ms))
        return self->ejected ? NODE_EJECTED : NODE_BACKING_OFF;
    return outlier_is_slow (&self->outlier, now_ms) ? NODE_SLOW : NODE_UP;
}

bool node_health_is_unresponsive (const node_health_t *self)
{
    return !self->foreign && s_is_silent (self);
}

bool node_health_is_backing_off (const node_health_t *self, uint64_t now_ms)
{
    return now_ms < self->backoff_until_ms;
}

bool node_health_has_failed (const node_health_t *self)
{
    return self->failures > 0;
}
