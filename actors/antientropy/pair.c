/*  pair.c - see pair.h. */
#include "pair.h"

#include "antientropy_state.h"

bool pair_exists (const pair_t *pair, const ring_t *ring)
{
    const identity_t *identity = ring_identity (ring);
    return pair->partition < identity->partitions && pair->here < identity->n &&
           pair->there < identity->n;
}

uint64_t pair_version (const pair_t *pair, const ring_t *ring)
{
    return ring_slot (ring, pair->partition, pair->here)->version +
           ring_stages (ring, pair->partition);
}

slot_id_t pair_slot (const pair_t *pair, unsigned side)
{
    return (slot_id_t){.partition = pair->partition,
                       .slot = side == SIDE_HERE ? pair->here : pair->there};
}

address_t pair_replica (const pair_t *pair, unsigned side)
{
    return (address_t){.node = side == SIDE_HERE ? 0 : pair->peer, .role = ROLE_REPLICA};
}

void pair_publish (const pair_t *self, uint64_t keys, antientropy_t *actor)
{
    const member_t *member = ring_member (actor->ring, self->peer);
    if (member == NULL)
        return;
    repair_event_t event = {0};
    GIVE (repair_event, &event, node, bytes_text (actor->settings.name));
    GIVE (repair_event, &event, time, actor->wall_ms);
    GIVE (repair_event, &event, kind, bytes_text ("anti_entropy"));
    GIVE (repair_event, &event, peer, bytes_lend (member->name));
    GIVE (repair_event, &event, keys, keys);
    effects_publish (EFFECTS (actor), "repair", &repair_event_schema, &event);
}
