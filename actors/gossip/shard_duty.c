/*  shard_duty.c - see shard_duty.h. */
#include "shard_duty.h"

#include "core/hash.h"
#include "core/machines.h"
#include "gossip_state.h"

bool shard_duty_leads (const gossip_t *self, const member_t *row)
{
    return self->settings.shard == 0 && row->shard > 0 && row->shard < LIMIT_SHARDS_COUNT &&
           bytes_equal (row->shard_of, bytes_text (self->settings.name));
}

bool shard_duty_is_sibling (const gossip_t *self, const member_t *row)
{
    const settings_t *settings = &self->settings;
    return settings->sharers > 0 &&
           bytes_equal (machines_node_name (row),
                        bytes_text (settings->shard > 0 ? settings->shard_of : settings->name));
}

bool shard_duty_waits (const gossip_t *self)
{
    return self->settings.sharers > 0 && self->duty.shards != 0;
}

bool shard_duty_is_slotless (const gossip_t *self, uint64_t node)
{
    for (uint32_t partition = 0; partition < self->table.identity.partitions; partition++)
        for (uint8_t slot = 0; slot < self->table.identity.n; slot++) {
            const slot_t *row = cluster_state_newest_slot (&self->table, partition, slot);
            if (row->owner == node || row->pending == node)
                return false;
        }
    return true;
}

bool shard_duty_vouches (const gossip_t *self, const member_t *row)
{
    for (size_t i = 0; shard_duty_leads (self, row) && i < self->detector.count; i++) {
        const watched_peer_t *peer = &self->detector.items[i];
        const member_t *other = cluster_state_member (&self->table, peer->node);
        if (peer->heard && peer->reachable && other != NULL && !shard_duty_leads (self, other))
            return shard_duty_is_slotless (self, row->node);
    }
    return false;
}

/* ---- the report ---- */

static uint64_t s_shards (const gossip_t *self)
{
    uint64_t shards = 0;
    for (size_t i = 0; i < self->table.members_count; i++) {
        const member_t *row = &self->table.members[i].now;
        if (row->state <= MEMBER_LEAVING && shard_duty_leads (self, row))
            shards |= UINT64_C (1) << row->shard;
    }
    return shards;
}

static uint64_t s_layout (const gossip_t *self)
{
    const identity_t *identity = &self->table.identity;
    uint64_t layout = 0;
    for (uint32_t partition = 0; partition < identity->partitions; partition++)
        for (uint8_t slot = 0; slot < identity->n; slot++) {
            uint64_t held[] = {cluster_state_slot (&self->table, partition, slot)->owner,
                               partition};
            const member_t *owner = cluster_state_member (&self->table, held[0]);
            if (owner != NULL && (owner->node == self->node || shard_duty_leads (self, owner)))
                layout += hash_bytes (bytes_view (held, sizeof held));
        }
    return layout;
}

void shard_duty_report (gossip_t *self)
{
    const member_t *own =
        gossip_cluster (self) != 0 ? cluster_state_member (&self->table, self->node) : NULL;
    bool outside = self->phase == GOSSIP_IDLE || self->phase == GOSSIP_FOUNDING ||
                   self->phase == GOSSIP_JOINING;
    bool heard = self->settings.sharers > 0 || (own != NULL && self->duty.shards != 0);
    if (!heard || (own == NULL && !outside))
        return;
    message_t *message = message_new (MESSAGE_shard_report);
    message->shard_report = (shard_report_t){.member = own != NULL,
                                             .state = own != NULL ? own->state : 0,
                                             .shards = own != NULL ? self->duty.shards : 0,
                                             .layout = self->duty.layout,
                                             .data = gossip_own_data (self)};
    effects_send_here (EFFECTS (self), ROLE_MONITOR, &message);
}

void shard_duty_follow (gossip_t *self)
{
    if (gossip_cluster (self) == 0 || self->duty.sequence == self->announce.sequence)
        return;
    self->duty.sequence = self->announce.sequence;
    self->duty.shards = s_shards (self);
    self->duty.layout = self->duty.shards != 0 ? s_layout (self) : 0;
    shard_duty_report (self);
}

/* ---- leaving ---- */

const member_t *shard_duty_first (const gossip_t *self, bytes_t name)
{
    for (size_t i = 0; i < self->table.members_count; i++) {
        const member_t *row = &self->table.members[i].now;
        if (row->node != 0 && row->state <= MEMBER_LEAVING && bytes_equal (row->name, name))
            return row;
    }
    return NULL;
}

const char *shard_duty_why_leave (const gossip_t *self)
{
    const member_t *first = shard_duty_first (self, bytes_text (self->settings.shard_of));
    if (self->settings.shard >= self->settings.shards)
        return "node/shards was lowered";
    return first == NULL || first->state == MEMBER_LEAVING ? "its node leaves" : NULL;
}
