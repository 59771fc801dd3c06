/*  hello.c - see hello.h. */
#include "hello.h"

#include <stdio.h>
#include <string.h>

#include "messages/endpoint.h"
#include "messages/memory.h"
#include "core/capabilities.h"
#include "gossip_state.h"

#define GOSSIP_PORT_OFFSET 2u /* from the client port, as `cartwheeld --listen` sets them */

bool hello_valid (const hello_t *hello)
{
    return hello->node != 0 && hello->name.size > 0 && hello->gossip.size > 0 &&
           bytes_printable (hello->name) && bytes_printable (hello->gossip) &&
           bytes_printable (hello->cluster_name);
}

static void s_sentence (const settings_t *settings, const hello_t *hello, const char *what,
                        const char *ours, const char *theirs, char *why)
{
    snprintf (why, LIMIT_SENTENCE_BYTES,
              "%s differs: %s (%s) has %s, %.*s (%.*s) has %s; nodes of one cluster must agree, so "
              "change the configuration of the joining node. To change the cluster's setting, "
              "%s",
              what, settings->name, settings->gossip, ours, HELLO_TEXT (hello->name),
              HELLO_TEXT (hello->gossip), theirs,
              strcmp (what, "cluster/n") == 0 ? "run `cartwheel replicas`"
                                              : "export its keys and import them into a new one");
}

static bool s_number_differs (const settings_t *settings, const hello_t *hello, const char *what,
                              uint32_t ours, uint32_t theirs, char *why)
{
    char one[16], other[16];
    if (ours == theirs)
        return false;
    snprintf (one, sizeof one, "%u", ours);
    snprintf (other, sizeof other, "%u", theirs);
    s_sentence (settings, hello, what, one, other, why);
    return true;
}

bool hello_differs (const gossip_t *self, const hello_t *hello, char *why)
{
    const settings_t *settings = &self->settings;
    bool any_n =
        (self->used_capabilities | CAPABILITIES_USED (hello->capabilities)) & CAPABILITY_REPLICAS;
    if (s_number_differs (settings, hello, "the protocol's version", GOSSIP_PROTOCOL,
                          hello->protocol, why))
        return true;
    if (!bytes_equal (hello->cluster_name, bytes_text (settings->cluster))) {
        char theirs[LIMIT_NAME_BYTES + 1];
        snprintf (theirs, sizeof theirs, "%.*s", HELLO_TEXT (hello->cluster_name));
        s_sentence (settings, hello, "cluster/name", settings->cluster, theirs, why);
        return true;
    }
    if (s_number_differs (settings, hello, "cluster/partitions", settings->partitions,
                          hello->partitions, why) ||
        (!any_n && s_number_differs (settings, hello, "cluster/n", settings->n, hello->n, why)))
        return true;
    if (hello->policy == (unsigned) settings->policy)
        return false;
    s_sentence (settings, hello, "conflict/policy", policy_name (settings->policy),
                policy_name (hello->policy), why);
    return true;
}

const char *hello_clean (bytes_t said, char *text)
{
    size_t size = said.size < LIMIT_SENTENCE_BYTES ? said.size : LIMIT_SENTENCE_BYTES - 1;
    for (size_t i = 0; i < size; i++)
        text[i] = said.data[i] < ' ' || said.data[i] == 0x7f ? '?' : (char) said.data[i];
    text[size] = 0;
    return text;
}

/* ---- messages ---- */

static outlook_t s_outlook (const gossip_t *self)
{
    if (gossip_cluster (self) != 0 && gossip_has_left (self))
        return OUTLOOK_LEFT;
    if (gossip_cluster (self) != 0)
        return self->incarnation.unconfirmed ? OUTLOOK_UNCONFIRMED : OUTLOOK_MEMBER;
    if (self->phase == GOSSIP_LOOKING || self->phase == GOSSIP_SERVING ||
        self->phase == GOSSIP_DISSOLVING)
        return OUTLOOK_UNSURE;
    return bootstrap_guard_knows_cluster (&self->bootstrap.guard) ? OUTLOOK_TOLD : OUTLOOK_NONE;
}

const hello_t *hello_of (const message_t *message)
{
    switch (message->type) {
    case MESSAGE_greet: return &message->greet.hello;
    case MESSAGE_greeting: return &message->greeting.hello;
    case MESSAGE_refusal: return &message->refusal.hello;
    case MESSAGE_ask_join: return &message->ask_join.hello;
    case MESSAGE_welcome: return &message->welcome.hello;
    case MESSAGE_digest: return &message->digest.hello;
    default: return NULL;
    }
}

void hello_hear_promise (gossip_t *self, const message_t *message)
{
    const hello_t *hello = hello_of (message);
    if (hello == NULL || hello->cluster == 0 || hello->cluster != gossip_cluster (self) ||
        hello->purged_promise_us <= self->store.purged_promise_us ||
        failure_detector_find (&self->detector, hello->node) == NULL)
        return;
    self->store.purged_promise_us = hello->purged_promise_us;
    self->announce.peers_due = true;
}

void hello_fill (const gossip_t *self, hello_t *hello)
{
    const settings_t *settings = &self->settings;
    const hello_t own = {
        .protocol = GOSSIP_PROTOCOL,
        .capabilities = gossip_capabilities (self),
        .cluster = gossip_cluster (self),
        .cluster_name = bytes_text (settings->cluster),
        .node = self->node,
        .name = bytes_text (settings->name),
        .gossip = bytes_text (settings->gossip),
        .boots = self->boots,
        .partitions = settings->partitions,
        .n = settings->n,
        .policy = settings->policy,
        .public_key = bytes_lend (self->public_key),
        .founding = self->phase == GOSSIP_FOUNDING,
        .data = gossip_data (self),
        .uptime_ms = (self->now_us - self->started_us) / 1000,
        .outlook = (uint8_t) s_outlook (self),
        .purged_promise_us = self->store.purged_promise_us,
    };
    codec_copy (&hello_schema, &own, hello);
    hello->overlaps = second_cluster_tell (self);
}

static void s_greet (gossip_t *self, bytes_t endpoint, size_t seed)
{
    if (gossip_is_own (self, endpoint))
        return;
    message_t *message = message_new (MESSAGE_greet);
    hello_fill (self, &message->greet.hello);
    message->greet.seed = (uint8_t) seed;
    message->greet.polls = gossip_cluster (self) == 0 && seed_poll_is_open (self);
    effects_send_endpoint (EFFECTS (self), endpoint, &message);
}

void hello_greet (gossip_t *self, bytes_t endpoint)
{
    s_greet (self, endpoint, 0);
}

void hello_greet_seed (gossip_t *self, size_t index)
{
    bytes_t seed = bytes_text (self->settings.seeds[index]);
    s_greet (self, seed, gossip_had_endpoint (self, seed) ? 0 : index + 1);
}

static bool s_is_member_at (const gossip_t *self, bytes_t client)
{
    for (size_t i = 0; i < self->table.members_count; i++) {
        const member_t *row = &self->table.members[i].newest;
        if (row->state <= MEMBER_LEAVING && bytes_equal (row->client, client))
            return true;
    }
    return false;
}

void hello_greet_hosts (gossip_t *self)
{
    for (size_t i = 0; i < self->settings.join_hosts_count; i++) {
        bytes_t host = bytes_text (self->settings.join_hosts[i]);
        char gossip[ENDPOINT_TEXT_BYTES];
        if (!s_is_member_at (self, host) && endpoint_shift (host, GOSSIP_PORT_OFFSET, gossip))
            hello_greet (self, bytes_text (gossip));
    }
}

/*  Returns the gossip endpoint of a reachable member of another node, or no bytes. A sibling needs
 *  it if all nodes have new addresses: its only seed is a shard that cannot confirm it. */
static bytes_t s_other_node (const gossip_t *self)
{
    for (size_t i = 0; i < self->table.members_count; i++) {
        const member_t *row = &self->table.members[i].newest;
        if (row->state <= MEMBER_LEAVING && !shard_duty_is_sibling (self, row) &&
            failure_detector_reachable (&self->detector, row->node))
            return bytes_copy (row->gossip.data, row->gossip.size);
    }
    return bytes_view (NULL, 0);
}

static uint8_t s_polled_seed (const gossip_t *self)
{
    return self->greet != NULL && self->greet->polls ? self->greet->seed : 0;
}

/*  Sends the answer to a hello. The greeting of an outsider is answered over its own connection,
 *  because its advertised name may be stale, or mean another machine here. */
static void s_reply (gossip_t *self, const hello_t *hello, message_t **message_p)
{
    bool outsider = hello->cluster != 0 ? hello->cluster != self->table.identity.cluster
                                        : bootstrap_guard_outlook (hello) != OUTLOOK_UNSURE;
    if (self->greet != NULL && outsider)
        effects_send_back (EFFECTS (self), hello->gossip, message_p);
    else
        effects_send_endpoint (EFFECTS (self), hello->gossip, message_p);
}

void hello_answer (gossip_t *self, const hello_t *hello)
{
    message_t *message = message_new (MESSAGE_greeting);
    greeting_t *greeting = &message->greeting;
    hello_fill (self, &greeting->hello);
    const entry_t *entry = cluster_state_find (&self->table, hello->node);
    /* A node that starts takes one answer for the knowledge of all members. A member that has left
     * has old knowledge. */
    bool stale = entry != NULL && entry->newest.state <= MEMBER_LEAVING && gossip_has_left (self);
    if (entry != NULL && !stale) {
        greeting->you.items = memory_new (1, sizeof (member_t));
        codec_copy (&member_schema, &entry->newest, &greeting->you.items[greeting->you.count++]);
        greeting->mark = gossip_watermark_of (self, entry->newest.node, entry->newest.nonce);
        cluster_state_excluded (&self->table, LIMIT_EXCLUDED_COUNT, &greeting->excluded);
        if (shard_duty_is_sibling (self, &entry->newest))
            greeting->via = s_other_node (self);
        greeting->slotless = shard_duty_vouches (self, &entry->newest);
    }
    greeting->seed = s_polled_seed (self);
    s_reply (self, hello, &message);
}

static void s_send_refusal (gossip_t *self, const hello_t *hello, bool final, const char *why)
{
    message_t *message = message_new (MESSAGE_refusal);
    hello_fill (self, &message->refusal.hello);
    message->refusal.message = bytes_copy (why, strlen (why));
    message->refusal.final = final;
    message->refusal.nonce = self->sender_nonce;
    message->refusal.seed = s_polled_seed (self);
    s_reply (self, hello, &message);
}

void hello_log_refusal (gossip_t *self, const hello_t *hello, const char *why)
{
    if (gossip_may_complain (self, hello->gossip))
        effects_log (EFFECTS (self), LEVEL_WARNING, "refused %.*s (%.*s): %s",
                     HELLO_TEXT (hello->name), HELLO_TEXT (hello->gossip), why);
}

void hello_refuse (gossip_t *self, const hello_t *hello, bool final, const char *why)
{
    hello_log_refusal (self, hello, why);
    s_send_refusal (self, hello, final, why);
}

void hello_unknown (gossip_t *self, const hello_t *hello)
{
    s_send_refusal (self, hello, false,
                    "this node does not know the sender as a member: it must join first");
}
