/*  capability_gate.c - see capability_gate.h. */
#include "capability_gate.h"

#include "core/capabilities.h"
#include "reply.h"
#include "warmup.h"

/*  The capabilities that the operation needs, and that are not in use yet. Shares in a context
 *  leave marks. */
static uint32_t s_needs (const coordinator_t *self, const operation_t *operation)
{
    uint32_t needs = operation->needs | (operation->seen.shares.size > 0 ? CAPABILITY_CHANGES : 0);
    if (operation->paxos != NULL)
        needs |= CAPABILITY_TYPES | CAPABILITY_CHANGES | CAPABILITY_LIFETIMES | CAPABILITY_PAXOS;
    return needs == 0 ? 0 : needs & ~ring_identity (self->ring)->used;
}

step_t capability_gate_check (coordinator_t *self, operation_t *operation, bool patient,
                              uint64_t now_us, effects_t *effects)
{
    bool asked = false;
    if (!s_needs (self, operation))
        return STEP_CONTINUE;
    const member_t *older = ring_lacking (self->ring, s_needs (self, operation), &asked);
    if (older == NULL || asked || (patient && warmup_is_awaited (self, older->node, now_us)))
        return STEP_CONTINUE;
    return reply_failure_for (
        self, operation, effects, REASON_OLDER_MEMBER,
        "such requests need support on all members, and %.*s has not confirmed it: "
        "start or upgrade that node; nothing was stored",
        (int) older->name.size, (const char *) older->name.data);
}

bool capability_gate_request (const coordinator_t *self, const operation_t *operation,
                              effects_t *effects)
{
    if (!s_needs (self, operation))
        return false;
    message_t *message = message_new (MESSAGE_use_capabilities);
    message->use_capabilities.capabilities = s_needs (self, operation);
    effects_send_here (effects, ROLE_GOSSIP, &message);
    return true;
}
