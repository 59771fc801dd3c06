/*  adoption.c - see adoption.h. */
#include "adoption.h"

#include "attempts.h"
#include "core/capabilities.h"
#include "reply.h"

#define WANTED_US 200000u /* writes wait so long for a wanted capability, once in a process */

/*  The capabilities that the operation needs, and that are not in use yet. Shares in a context
 *  leave marks. */
static uint32_t s_needs (const coordinator_t *self, const operation_t *operation)
{
    uint32_t needs = operation->needs | (operation->shares.size > 0 ? CAPABILITY_CHANGES : 0);
    return needs == 0 ? 0 : needs & ~ring_identity (self->ring)->used;
}

bool adoption_refuses (coordinator_t *self, operation_t *operation, bool patient, uint64_t now_us,
                       effects_t *effects)
{
    bool asked = false;
    if (!s_needs (self, operation))
        return false;
    if (!(operation->needs & CAPABILITY_CHANGES) &&
        ring_lacking (self->ring, CAPABILITY_CHANGES, &asked) != NULL && !asked)
        bytes_clear (&operation->shares); /* a count is deleted as the older release does it */
    const member_t *older = ring_lacking (self->ring, s_needs (self, operation), &asked);
    if (older == NULL || asked || (patient && attempts_is_awaited (self, older->node, now_us)))
        return false;
    reply_failure (self, operation, effects, STATUS_UNAVAILABLE,
                   "%s need support on all members, and %.*s has not confirmed "
                   "it: start or upgrade that node; nothing was stored",
                   operation->needs & CAPABILITY_CHANGES
                       ? "the end of a key and writes with several changes"
                       : "ttl, fields and counts",
                   (int) older->name.size, (const char *) older->name.data);
    return true;
}

static void s_ask (uint32_t capabilities, effects_t *effects)
{
    message_t *message = message_new (MESSAGE_use_capabilities);
    message->use_capabilities.capabilities = capabilities;
    effects_send_here (effects, ROLE_GOSSIP, &message);
}

bool adoption_waits (coordinator_t *self, const operation_t *operation, uint64_t now_us,
                     effects_t *effects)
{
    uint32_t needs = s_needs (self, operation);
    uint32_t wants = operation->wants & ~ring_identity (self->ring)->used;
    if (needs != 0)
        s_ask (needs, effects);
    if (wants == 0 || !ring_supports (self->ring, wants))
        return needs != 0;
    s_ask (wants, effects);
    if (self->wanted_us == 0)
        self->wanted_us = now_us;
    uint64_t spare_us = now_us + WANTED_US;
    bool hurried = spare_us >= operation->deadline_us ||
                   (operation->until_ms != 0 && spare_us / 1000 >= operation->until_ms);
    return needs != 0 || (!hurried && now_us < self->wanted_us + WANTED_US);
}
