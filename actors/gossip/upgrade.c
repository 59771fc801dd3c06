/*  upgrade.c - see upgrade.h. */
#include "upgrade.h"

#include <stdio.h>

#include "core/capabilities.h"
#include "hello.h"

#define ANSWER_US 1000000u /* a member that runs gets so long to say more than its row does */

void upgrade_use (gossip_t *self, uint32_t capabilities)
{
    if ((capabilities & ~self->used_capabilities) == 0)
        return;
    self->used_capabilities |= capabilities;
    cluster_state_use (&self->table, self->used_capabilities);
}

bool upgrade_hear (gossip_t *self, const heartbeat_t *beat)
{
    uint64_t capabilities = beat->capabilities;
    if (failure_detector_know (&self->detector, beat, self->now_us))
        self->announce.peers_due = true;
    upgrade_use (self, CAPABILITIES_USED (capabilities) & CAPABILITIES_KNOWN);
    return CAPABILITIES_LACKING (capabilities, self->used_capabilities) == 0;
}

/*  A member that is not known to have these capabilities. NULL: there is none. The row of a member
 *  counts if it has said nothing for `silence_us`. */
static const member_t *s_lacking (const gossip_t *self, uint32_t capabilities, uint64_t silence_us)
{
    for (size_t i = 0; i < self->detector.count; i++) {
        const watched_peer_t *peer = &self->detector.items[i];
        const member_t *row = cluster_state_member (&self->table, peer->node);
        bool silent = peer->wall_us == 0 && self->now_us >= peer->since_us + silence_us;
        if (silent && silence_us > 0 && row != NULL)
            silent = !gossip_has_weak_answer_of (self, row->name);
        uint64_t known = silent && row != NULL ? row->capabilities : peer->capabilities;
        if (CAPABILITIES_LACKING (known | CAPABILITIES_REQUIRED, capabilities) != 0)
            return row;
    }
    return NULL;
}

const member_t *upgrade_lacking (const gossip_t *self, uint32_t capabilities)
{
    return s_lacking (self, capabilities, ANSWER_US);
}

void upgrade_adopt (gossip_t *self, uint32_t wanted)
{
    if (gossip_cluster (self) != 0 && upgrade_lacking (self, wanted) == NULL)
        upgrade_use (self, wanted & CAPABILITIES_KNOWN);
}

bool upgrade_refuse (gossip_t *self, const hello_t *hello, effects_t *effects)
{
    char why[LIMIT_SENTENCE_BYTES];
    uint32_t used = CAPABILITIES_USED (hello->capabilities) & ~self->used_capabilities;
    const member_t *older = used != 0 ? s_lacking (self, used, 0) : NULL;
    if (CAPABILITIES_LACKING (hello->capabilities, self->used_capabilities) != 0)
        snprintf (why, sizeof why,
                  "this cluster has data that the release of %.*s does not support: upgrade it",
                  HELLO_TEXT (hello->name));
    else if (older != NULL)
        snprintf (why, sizeof why,
                  "%.*s has data that the release of the member %.*s does not support: upgrade "
                  "that member first",
                  HELLO_TEXT (hello->name), HELLO_TEXT (older->name));
    else
        return false;
    hello_refuse (self, hello, true, why, effects);
    return true;
}
