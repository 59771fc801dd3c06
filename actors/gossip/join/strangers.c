/*  strangers.c - see strangers.h. */
#include "strangers.h"

/*  A node that may not found a cluster waits this long for its seeds before it sends an inquiry. */
constexpr uint64_t SEEDS_FIRST_US = 500'000;
constexpr uint64_t AGAIN_US = 500'000; /* between two inquiries */

static bool s_is_seed (const gossip_t *self, bytes_t endpoint)
{
    for (size_t i = 0; i < self->settings.seeds_count; i++)
        if (bytes_equal (endpoint, bytes_text (self->settings.seeds[i])))
            return true;
    return bytes_equal (endpoint, self->bootstrap.seed);
}

/*  Returns true if the message answers a greeting of this node, and not one of an earlier node at
 *  the same address. */
static bool s_is_answer (const gossip_t *self, const message_t *message)
{
    char why[LIMIT_SENTENCE_BYTES];
    if (message->type == MESSAGE_refusal) /* other refusals may answer an inquiry */
        return hello_differs (self, &message->refusal.hello, why);
    if (message->type != MESSAGE_greeting)
        return false;
    const member_list_t *you = &message->greeting.you;
    return you->count == 0 || you->items[0].node == self->node;
}

/*  A node without a cluster greets only its seeds, so it trusts each answer. If it had a cluster
 *  before, it trusts only that one, because other nodes may have those addresses by now. That
 *  ends when each of its former peers has said that it has lost that cluster too. */
static bool s_seeker_told (const gossip_t *self, const hello_t *hello, const message_t *message)
{
    const bootstrap_t *bootstrap = &self->bootstrap;
    if (hello->cluster != 0 && hello->cluster == bootstrap->cluster)
        return true;
    if (hello->cluster != 0 && bootstrap->former_cluster != 0) {
        if (hello->cluster == bootstrap->former_cluster)
            return true;
        if (bootstrap_guard_knows_cluster (&bootstrap->guard))
            return false;
    }
    return s_is_seed (self, hello->gossip) || s_is_answer (self, message);
}

static bool s_member_told (const gossip_t *self, const hello_t *hello, const message_t *message)
{
    if (cluster_state_find (&self->table, hello->node) != NULL ||
        message->origin.cluster == gossip_cluster (self))
        return true; /* A member has joined the other cluster, or is about to. */
    if (gossip_had_endpoint (self, hello->gossip))
        return false; /* Even if the address is a seed, it meant the member that had it. */
    if (s_is_seed (self, hello->gossip))
        return true;
    /* A sender that has this node as a seed is no stranger, if its cluster has no data. */
    if (message->type == MESSAGE_greet)
        return message->greet.seed != 0 && !hello->data;
    /* While no member is down, an answer comes from a seed under another name. With --join, it may
     * come from a host of that option. */
    return s_is_answer (self, message) && !gossip_seeds_own (self) &&
           self->settings.join_hosts_count == 0 && failure_detector_all_reachable (&self->detector);
}

bool strangers_told (const gossip_t *self, const hello_t *hello, const message_t *message)
{
    return gossip_cluster (self) != 0 ? s_member_told (self, hello, message)
                                      : s_seeker_told (self, hello, message);
}

/*  Returns true if the table has no member but this node and its further shards. */
static bool s_is_alone (const gossip_t *self)
{
    for (size_t i = 0; i < self->table.members_count; i++) {
        const member_t *row = &self->table.members[i].newest;
        if (row->node != self->node && !shard_duty_leads (self, row))
            return false;
    }
    return true;
}

/*  Returns true if this node has no cluster yet, or has founded one that is still unused. */
static bool s_is_free (const gossip_t *self)
{
    const bootstrap_t *bootstrap = &self->bootstrap;
    if (self->drain.draining)
        return false;
    if (gossip_cluster (self) != 0)
        return s_is_alone (self) && !gossip_data (self);
    return bootstrap_seeks (self) && bootstrap->target.size == 0 &&
           bootstrap->former_cluster == 0 &&
           (bootstrap_entitled (self) || self->now_us - bootstrap->since_us >= SEEDS_FIRST_US);
}

void strangers_inquire (gossip_t *self, const hello_t *hello)
{
    bootstrap_t *bootstrap = &self->bootstrap;
    if (hello->cluster == 0 || hello->cluster == gossip_cluster (self) || !s_is_free (self) ||
        self->now_us < bootstrap->inquire_us)
        return;
    bootstrap->inquired = hello->cluster;
    bootstrap->inquire_us = self->now_us + AGAIN_US;
    member_t own = bootstrap_row (self, MEMBER_JOINING);
    own.nonce = 0;
    message_t *message = message_new (MESSAGE_ask_join);
    hello_fill (self, &message->ask_join.hello);
    message->ask_join.hello.cluster = 0;
    message->ask_join.hello.data = false; /* else it is the request of salvaged.h */
    codec_copy (&member_schema, &own, &message->ask_join.member);
    effects_send_endpoint (EFFECTS (self), hello->gossip, &message);
}

bool strangers_is_home (const gossip_t *self, const welcome_t *welcome)
{
    const hello_t *hello = &welcome->hello;
    if (!hello_valid (hello) || hello->cluster == 0 || hello->cluster != self->bootstrap.inquired ||
        hello->cluster == gossip_cluster (self) || !s_is_free (self))
        return false;
    bool placed = false, seeded = bootstrap_entitled (self);
    for (size_t i = 0; i < welcome->members.count; i++) {
        const member_t *row = &welcome->members.items[i];
        if (row->node == welcome->identity.node)
            placed = gossip_is_own (self, row->gossip) &&
                     bytes_equal (row->name, bytes_text (self->settings.name));
        else
            seeded |= s_is_seed (self, row->gossip);
    }
    return placed && seeded;
}
