/*  admin_request.c - see admin_request.h. */
#include "admin_request.h"

#include <string.h>

#include "gossip_state.h"
#include "messages/endpoint.h"
#include "messages/memory.h"
#include "admin_reply.h"
#include "actors/gossip/moves/placement.h"
#include "actors/gossip/moves/replication_factor.h"
#include "messages/request.h"
#include "core/capabilities.h"
#include "core/ring.h"

constexpr uint64_t STAY_US = 10'000'000; /* for a later member to announce that it stays */

/*  Whether it has the form tcp://HOST:PORT. The host is looked up when the node connects. */
static bool s_is_endpoint (bytes_t text)
{
    bytes_t host;
    uint16_t port;
    return endpoint_split (text, &host, &port) == NULL;
}

/*  Whether a seed may be a member. A host name may stand for any of them. */
static bool s_may_be_member (const gossip_t *self, bytes_t seed)
{
    bytes_t host;
    uint16_t port;
    if (endpoint_split (seed, &host, &port) != NULL)
        return false;
    bool named = false;
    for (size_t i = 0; i < host.size; i++)
        named |= host.data[i] != '.' && (host.data[i] < '0' || host.data[i] > '9');
    for (size_t i = 0; i < self->table.members_count; i++)
        if (bytes_equal (self->table.members[i].newest.gossip, seed))
            return true;
    return named;
}

/*  Whether a member's `join` repeats the one that made it a member, perhaps before a restart. With
 *  cluster/join = manual, a node that did not found its cluster was told to join it. */
static bool s_is_repeated (const gossip_t *self, const entry_t *own, bytes_t seed)
{
    if (gossip_cluster (self) == 0)
        return false;
    bool told = self->settings.join_manual && own != NULL && own->newest.joined > 0;
    return self->admin.joined || (told && (seed.size == 0 || s_may_be_member (self, seed)));
}

static void s_join (gossip_t *self, const admin_t *admin)
{
    const entry_t *own =
        self->phase == GOSSIP_SERVING ? cluster_state_find (&self->table, self->node) : NULL;
    if (own != NULL && own->newest.state > MEMBER_UP) {
        admin_reply (self, admin->request, STATUS_BAD_REQUEST,
                     "this node is leaving the cluster; to join again, wait until it has left, "
                     "then move its data directory aside, and restart it");
        return;
    }
    bool merges = admin->merge && gossip_cluster (self) != 0;
    if ((self->phase == GOSSIP_SERVING || self->phase == GOSSIP_DISSOLVING) && !merges) {
        bool done = s_is_repeated (self, own, admin->seed);
        admin_reply (self, admin->request, done ? STATUS_OK : STATUS_BAD_REQUEST,
                     done ? "" : "this node is already a member of the cluster");
        return;
    }
    if (merges && self->settings.sharers > 0) {
        admin_reply (self, admin->request, STATUS_BAD_REQUEST,
                     "a node with shards cannot merge: set node/shards = 1, restart it, and "
                     "restart it again when `cartwheel status` shows one shard");
        return;
    }
    if (admin->seed.size == 0 && self->settings.seeds_count == 0) {
        admin_reply (self, admin->request, STATUS_BAD_REQUEST,
                     "cluster/seeds is empty: name the gossip endpoint of a member in `seed`");
        return;
    }
    if (admin->seed.size > 0 && !s_is_endpoint (admin->seed)) {
        admin_reply (
            self, admin->request, STATUS_BAD_REQUEST,
            "`seed` is not an endpoint: give the gossip endpoint of a member, as tcp://HOST:PORT");
        return;
    }
    if (bytes_equal (admin->seed, bytes_text (self->settings.gossip))) {
        admin_reply (self, admin->request, STATUS_BAD_REQUEST, "a node cannot join through itself");
        return;
    }
    if (self->phase == GOSSIP_LOADING || self->phase == GOSSIP_LOOKING) {
        admin_reply (self, admin->request, STATUS_UNAVAILABLE, "the node is starting; try again");
        return;
    }
    admin_reply_join (self, STATUS_UNAVAILABLE, "a later `join` replaced this request");
    self->admin.join_waits = true;
    self->admin.join_request = admin->request;
    if (merges) {
        join_merge_begin (self, admin->seed);
        return;
    }
    self->admin.joined = true;
    bootstrap_seek (self, admin->seed);
}

/*  Whether the member could take this node's place: any first shard can, unless this region
 *  has replicas. */
static bool s_may_succeed (const gossip_t *self, const replication_t *wanted, const member_t *row)
{
    return row->shard == 0 && (gossip_is_near (self, row) ||
                               replication_in (wanted, region_id (gossip_region (self))) == 0);
}

/*  Whether such a member stays. */
static bool s_stays_another (const gossip_t *self)
{
    replication_t wanted = cluster_state_replication (&self->table);
    for (size_t i = 0; i < self->table.members_count; i++) {
        const entry_t *entry = &self->table.members[i];
        if (entry->now.node != 0 && entry->now.node != self->node &&
            entry->newest.state <= MEMBER_UP && s_may_succeed (self, &wanted, &entry->newest))
            return true;
    }
    return false;
}

/*  How many members were told to leave after this one. */
static size_t s_later (const gossip_t *self, const member_t *own)
{
    size_t later = 0;
    for (size_t i = 0; i < self->table.members_count; i++) {
        const member_t *row = &self->table.members[i].newest;
        bool after = row->left > own->left || (row->left == own->left && row->node > own->node);
        later += row->state == MEMBER_LEAVING && after;
    }
    return later;
}

void admin_request_stay (gossip_t *self)
{
    const entry_t *own = cluster_state_find (&self->table, self->node);
    if (own->newest.state != MEMBER_LEAVING || s_stays_another (self)) {
        self->admin.all_leaving_us = 0;
        return;
    }
    if (self->admin.all_leaving_us == 0)
        self->admin.all_leaving_us = self->now_us;
    if (self->now_us - self->admin.all_leaving_us < s_later (self, &own->newest) * STAY_US)
        return;
    gossip_set_state (self, MEMBER_UP);
    effects_log (EFFECTS (self), LEVEL_WARNING,
                 "every member was told to leave: this one stays, to keep the data; it can leave "
                 "when another member is up");
}

/*  Begins a leave. Returns NULL, or why that is not possible. */
static const char *s_begin_leave (gossip_t *self, const member_t *own)
{
    if (own->state > MEMBER_UP)
        return NULL;
    if (self->settings.sharers > 0 && self->settings.shard > 0)
        return "this is a further shard: ask the node's first shard to leave, or lower node/shards";
    if (!s_stays_another (self))
        return self->used_capabilities & CAPABILITY_REGIONS
                   ? "the last member of a region with replicas cannot leave: run `cartwheel "
                     "replicas REGION=0` first"
                   : "the last member cannot leave: stop the node instead";
    gossip_set_state (self, MEMBER_LEAVING);
    effects_log (EFFECTS (self), LEVEL_NOTICE,
                 "leaving the cluster: its slots go to the other members; stop this node when "
                 "status says that it has left");
    return NULL;
}

/*  Returns true if this node may hold the data of a vacated slot that another member would get.
 *  Such a slot waits for the data only while this node is leaving (placement.h). */
static bool s_owes_data (const gossip_t *self)
{
    const cluster_state_t *table = &self->table;
    const replication_t wanted = cluster_state_replication (table);
    uint32_t region = region_id (gossip_region (self));
    size_t others = 0;
    for (size_t i = 0; i < table->members_count; i++)
        others += table->members[i].newest.state <= MEMBER_UP &&
                  table->members[i].newest.shard == 0 &&
                  gossip_is_near (self, &table->members[i].newest);
    if (others < replication_in (&wanted, region))
        return false;
    for (uint32_t partition = 0; partition < table->identity.partitions; partition++)
        for (uint8_t slot = 0; slot < table->identity.n; slot++) {
            const slot_t *row = cluster_state_newest_slot (table, partition, slot);
            if (placement_is_vacated (row) && row->region == region)
                return true;
        }
    return false;
}

static bool s_is_too_late (const gossip_t *self, const member_t *own)
{
    return own->state >= MEMBER_LEFT || self->drain.draining || s_owes_data (self);
}

/*  Calls a leave off. Returns NULL, or why that is not possible. */
static const char *s_cancel_leave (gossip_t *self, const member_t *own)
{
    if (own->state <= MEMBER_UP)
        return NULL;
    if (s_is_too_late (self, own))
        return "it is too late to call the leave off; when this node has left, it may join again "
               "after you move its data directory aside";
    gossip_set_state (self, MEMBER_UP);
    effects_log (EFFECTS (self), LEVEL_NOTICE,
                 "the leave is called off: this node stays, and gets its slots back");
    return NULL;
}

void admin_request_steer (gossip_t *self)
{
    if (self->settings.sharers == 0 || self->settings.shard == 0)
        return;
    const member_t *own = &cluster_state_find (&self->table, self->node)->newest;
    const char *reason = shard_duty_why_leave (self);
    if (reason != NULL && own->state <= MEMBER_UP && s_stays_another (self)) {
        gossip_set_state (self, MEMBER_LEAVING);
        effects_log (EFFECTS (self), LEVEL_NOTICE, "this shard hands over its slots, because %s",
                     reason);
    } else if (reason == NULL && own->state > MEMBER_UP && !s_is_too_late (self, own)) {
        gossip_set_state (self, MEMBER_UP);
        effects_log (EFFECTS (self), LEVEL_NOTICE,
                     "this shard stays, because its node stays, and node/shards includes it");
    }
}

void admin_request_follow (gossip_t *self)
{
    const member_t *own = cluster_state_member (&self->table, self->node);
    if (own != NULL && own->version >= self->admin.leave_version)
        admin_reply_leave (self, STATUS_OK, "");
}

static void s_leave (gossip_t *self, const admin_t *admin)
{
    const entry_t *own =
        gossip_cluster (self) != 0 ? cluster_state_find (&self->table, self->node) : NULL;
    const char *refusal = "this node is not a member";
    if (own != NULL && own->now.node != 0 && own->newest.state <= MEMBER_LEFT)
        refusal = (admin->cancel ? s_cancel_leave : s_begin_leave) (self, &own->newest);
    if (refusal != NULL) {
        admin_reply (self, admin->request, STATUS_BAD_REQUEST, refusal);
        return;
    }
    admin_reply_leave (self, STATUS_UNAVAILABLE, "a later `leave` replaced this request");
    self->admin.leave_waits = true;
    self->admin.leave_request = admin->request;
    self->admin.leave_version = own->newest.version;
    admin_request_follow (self);
}

void admin_request_take (gossip_t *self, const message_t *message)
{
    const admin_t *admin = &message->admin;
    if (admin->op == OP_CREATE)
        bootstrap_create (self, admin->request);
    else if (admin->op == OP_JOIN)
        s_join (self, admin);
    else if (admin->op == OP_LEAVE)
        s_leave (self, admin);
    else if (admin->op == OP_REMOVE)
        removal_vote_ask (self, admin);
    else if (admin->op == OP_REPLICAS)
        replication_factor_ask (self, admin);
    else if (admin->op == OP_SPREAD)
        spread_ask (self, admin);
    else if (admin->op == OP_USER || admin->op == OP_SECRET)
        user_admin_take (self, admin);
    else
        admin_reply (self, admin->request, STATUS_BAD_REQUEST, "unknown membership operation");
}
