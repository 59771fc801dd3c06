/*  gossip_state.c - see gossip_state.h. */
#include "gossip_state.h"

#include <assert.h>

#include "core/capabilities.h"
#include "core/hash.h"
#include "messages/memory.h"

constexpr uint64_t COMPLAINT_US = 10'000'000; /* between two lines about the same node */

uint64_t gossip_cluster (const gossip_t *self)
{
    return self->phase == GOSSIP_SERVING && self->persist.in_effect ? self->table.identity.cluster
                                                                    : 0;
}

bool gossip_data (const gossip_t *self)
{
    return self->store.has_data || failure_detector_data (&self->detector);
}

bool gossip_own_data (const gossip_t *self)
{
    return self->store.has_data || !self->store.known;
}

bool gossip_has_left (const gossip_t *self)
{
    const entry_t *own = cluster_state_find (&self->table, self->node);
    return own != NULL && own->newest.state >= MEMBER_LEFT;
}

uint64_t gossip_capabilities (const gossip_t *self)
{
    return CAPABILITIES_SAY (CAPABILITIES_KNOWN, self->used_capabilities);
}

bytes_t gossip_region (const gossip_t *self)
{
    return region_stored (bytes_text (self->settings.region));
}

bool gossip_is_near (const gossip_t *self, const member_t *row)
{
    return bytes_equal (row->region, gossip_region (self));
}

bool gossip_is_able (const gossip_t *self, uint64_t node, uint8_t refusals)
{
    if (node == self->node)
        return !(self->store.refuses & refusals);
    const watched_peer_t *peer = failure_detector_find (&self->detector, node);
    return peer != NULL && peer->reachable && !(peer->refuses & refusals);
}

bool gossip_is_own (const gossip_t *self, bytes_t endpoint)
{
    return bytes_equal (endpoint, bytes_text (self->settings.gossip));
}

bool gossip_had_endpoint (const gossip_t *self, bytes_t endpoint)
{
    for (size_t i = 0; i < self->table.members_count; i++) {
        const member_t *row = &self->table.members[i].newest;
        if (row->node != self->node && bytes_equal (row->gossip, endpoint))
            return true;
    }
    return false;
}

bool gossip_is_seed (const gossip_t *self, size_t index)
{
    return self->bootstrap.own_seeds[index] ||
           gossip_is_own (self, bytes_text (self->settings.seeds[index]));
}

bool gossip_seeds_own (const gossip_t *self)
{
    for (size_t i = 0; i < self->settings.seeds_count; i++)
        if (!gossip_is_seed (self, i))
            return false;
    return true;
}

uint64_t gossip_watermark_of (const gossip_t *self, uint64_t node, uint64_t nonce)
{
    uint64_t mark = failure_detector_watermark (&self->detector, node, nonce);
    bytes_t saved = self->store.peer_watermarks;
    for (size_t at = 0; nonce != 0 && at + 16 <= saved.size; at += 16) {
        uint64_t saved_mark = bytes_read_number (saved.data + at + 8, 8);
        if (bytes_read_number (saved.data + at, 8) == nonce && saved_mark > mark)
            mark = saved_mark;
    }
    return mark;
}

bool gossip_may_complain (gossip_t *self, bytes_t whom)
{
    uint64_t *last_us = &self->complained_us[hash_bytes (whom) % GOSSIP_COMPLAINTS];
    if (*last_us != 0 && self->now_us - *last_us < COMPLAINT_US)
        return false;
    *last_us = self->now_us;
    return true;
}

void gossip_send (gossip_t *self, uint64_t node, bytes_t endpoint, message_t **message_p)
{
    const member_t *member = cluster_state_member (&self->table, node);
    if (member != NULL && (endpoint.size == 0 || bytes_equal (endpoint, member->gossip)))
        effects_send (EFFECTS (self), (address_t){.node = node, .role = ROLE_GOSSIP}, message_p);
    else
        effects_send_endpoint (EFFECTS (self), endpoint, message_p);
}

void gossip_halt (gossip_t *self, const char *sentence)
{
    self->phase = GOSSIP_HALTED;
    effects_halt (EFFECTS (self), "%s", sentence);
}

void gossip_set_state (gossip_t *self, member_state_t state)
{
    const entry_t *own = cluster_state_find (&self->table, self->node);
    member_t row;
    codec_copy (&member_schema, &own->newest, &row);
    row.state = state;
    row.version++;
    if (state <= MEMBER_LEAVING)
        row.left = state == MEMBER_LEAVING ? cluster_state_time (&self->table) + 1 : 0;
    cluster_state_offer_member (&self->table, &row);
    codec_clear (&member_schema, &row);
}

void gossip_serve (gossip_t *self)
{
    self->phase = GOSSIP_SERVING;
    self->placement.replan = true;
}

/* ---- to the replica ---- */

void gossip_ask_stats (gossip_t *self)
{
    message_t *stats = message_new (MESSAGE_store_stats);
    stats->store_stats.request = self->store.request = ++self->request;
    effects_send_here (EFFECTS (self), ROLE_REPLICA, &stats);
}

void gossip_persist (gossip_t *self, message_t **persist_p)
{
    assert (self->persist.in_flight == NULL);
    self->persist.in_flight = *persist_p;
    *persist_p = NULL;
    self->persist.in_flight->persist_rows.request = ++self->request;
    message_t *copy = message_copy (self->persist.in_flight);
    effects_send_here (EFFECTS (self), ROLE_REPLICA, &copy);
}

bool gossip_has_weak_answers (const gossip_t *self)
{
    const weak_answers_t *weak = &self->incarnation.weak;
    return weak->since_us > 0 && self->now_us - weak->since_us < WEAK_MAX_AGE_US;
}

bool gossip_has_weak_answer_of (const gossip_t *self, bytes_t name)
{
    const weak_answers_t *weak = &self->incarnation.weak;
    uint64_t hash = hash_bytes (name);
    for (size_t i = 0; i < weak->count; i++)
        if (weak->senders[i] == hash)
            return gossip_has_weak_answers (self);
    return false;
}
