/*  timestamps.c - see timestamps.h. */
#include "timestamps.h"

#include "core/hlc.h"
#include "core/key/backdating.h"
#include "edits.h"
#include "actors/coordinator/load/memory_budget.h"
#include "messages/minmax.h"

static int64_t s_lead_ms (const coordinator_t *self)
{
    return (int64_t) (self->time_ms - self->wall_ms);
}

void timestamps_step (coordinator_t *self, const event_t *event)
{
    bool trusted = s_lead_ms (self) == 0;
    self->wall_ms = event->wall_ms;
    self->wall_us = event->wall_us;
    self->time_ms = wall_clocks_time_ms (&self->clocks, event->wall_ms, event->now_us);
    /* This node's clock has turned out to be ahead, so the last write's time may be wrong. */
    if (trusted && s_lead_ms (self) < 0)
        self->write_hlc = 0;
}

/*  Returns the current time as a hybrid logical clock, later than that of the previous write, also
 *  after its home has rounded that up (hlc_of_slot). */
static uint64_t s_next_hlc (coordinator_t *self)
{
    uint64_t now = hlc_at (self->time_ms, self->wall_us), last = self->write_hlc;
    /* If the clock was set back by much, the new time is used. */
    bool follows = last + LIMIT_N > now && !hlc_is_ahead (last, self->time_ms);
    self->write_hlc = follows ? last + LIMIT_N : now;
    return self->write_hlc;
}

bool timestamps_is_needed (const operation_t *operation)
{
    return operation_writes (operation) && operation->client_op != OP_RESTORE;
}

step_t timestamps_apply (coordinator_t *self, operation_t *operation, const request_t *request)
{
    bool latest = self->settings.policy == POLICY_LAST_WRITE_WINS &&
                  (operation->op == OP_PUT || operation->op == OP_DELETE);
    /* If `hlc` is 0, the home dates the write by its own clock. */
    uint64_t hlc = operation->write.has_changes || latest ? s_next_hlc (self) : 0;
    operation->write.hlc = MAX_OF (hlc, operation->seen.hlc);
    operation->write.lead_ms = s_lead_ms (self);
    if (HAS (request, request, ttl))
        operation->write.expires_ms = self->time_ms + request->ttl * (uint64_t) 1000;
    return operation->write.has_changes ? edits_take (self, operation, request) : STEP_CONTINUE;
}

step_t timestamps_review (coordinator_t *self, operation_t *operation)
{
    char why[LIMIT_SENTENCE_BYTES];
    request_t request;
    if (operation->request.size == 0 || !timestamps_is_needed (operation) ||
        operation->write.lead_ms == s_lead_ms (self))
        return STEP_CONTINUE;
    request_decode (operation->request, &request, why, sizeof why); /* it was checked before */
    if (operation->write.has_changes)
        memory_budget_drop (self, operation, &operation->write.value);
    step_t step = timestamps_apply (self, operation, &request);
    request_clear (&request);
    return step;
}

uint64_t timestamps_yield (const coordinator_t *self, const operation_t *operation,
                           const object_t *base)
{
    uint64_t age_ms = (self->now_us - operation->began_us) / 1000;
    backdating_t write = {.context = &operation->write.context,
                          .read_hlc = operation->seen.hlc,
                          .asked_ms = self->time_ms > age_ms ? self->time_ms - age_ms : 0,
                          .time_ms = self->time_ms};
    return backdating_hlc (&write, base);
}
