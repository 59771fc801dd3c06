/*  adoption.c - see adoption.h. */
#include "adoption.h"

#include "attempts.h"
#include "core/capabilities.h"
#include "reply.h"

/*  Whether the operation needs a capability that is not in use yet. */
static bool s_needs (const coordinator_t *self, const operation_t *operation)
{
    return operation->novel && !(ring_identity (self->ring)->used & CAPABILITY_TYPES);
}

bool adoption_refuses (coordinator_t *self, operation_t *operation, bool patient, uint64_t now_us,
                       effects_t *effects)
{
    bool asked = false;
    if (!s_needs (self, operation))
        return false;
    const member_t *older = ring_lacking (self->ring, CAPABILITY_TYPES, &asked);
    if (older == NULL || asked || (patient && attempts_is_awaited (self, older->node, now_us)))
        return false;
    reply_failure (self, operation, effects, STATUS_UNAVAILABLE,
                   "ttl, fields and counts need support on all members, and %.*s has not confirmed "
                   "it: start or upgrade that node; nothing was stored",
                   (int) older->name.size, (const char *) older->name.data);
    return true;
}

bool adoption_waits (const coordinator_t *self, const operation_t *operation, effects_t *effects)
{
    if (!s_needs (self, operation))
        return false;
    message_t *message = message_new (MESSAGE_use_capabilities);
    message->use_capabilities.capabilities = CAPABILITY_TYPES;
    effects_send_here (effects, ROLE_GOSSIP, &message);
    return true;
}
