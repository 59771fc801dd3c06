/*  join_merge.c - see join_merge.h. */
#include "join_merge.h"

#include "actors/gossip/gossip_state.h"
#include "actors/gossip/admin_reply.h"

#include <stdio.h>

#include "actors/gossip/hello.h"

constexpr uint64_t AGAIN_US = 250'000;     /* between two requests */
constexpr uint64_t SILENCE_US = 2'500'000; /* without an answer; the operator waits for 3 s */
constexpr uint64_t PATIENCE_US = 15'000'000;

void join_merge_clear (gossip_t *self)
{
    bytes_clear (&self->merge.seed);
    self->merge.until_us = 0;
}

static bool s_runs (const gossip_t *self)
{
    return self->merge.until_us != 0 && gossip_cluster (self) != 0;
}

bool join_merge_waits (const gossip_t *self)
{
    return s_runs (self) && self->bootstrap.target.size > 0;
}

/*  The merger has failed. The operator's reply and the log say why. */
static void s_fail (gossip_t *self, const char *why)
{
    char text[LIMIT_SENTENCE_BYTES];
    snprintf (text, sizeof text, "%.*s; this node stays in its own cluster, and keeps its data",
              (int) (sizeof text / 2), why);
    effects_log (EFFECTS (self), LEVEL_WARNING, "not merged: %s", text);
    admin_reply_join (self, STATUS_BAD_REQUEST, text);
    bytes_clear (&self->bootstrap.target);
    join_merge_clear (self);
}

/*  Both nodes are in one cluster: the other one may have joined this one's. */
static void s_end (gossip_t *self)
{
    admin_reply_join (self, STATUS_OK, "");
    bytes_clear (&self->bootstrap.target);
    join_merge_clear (self);
}

/*  Whether the node that was asked is a member of this cluster by now. */
static bool s_has_come (const gossip_t *self)
{
    for (size_t i = 0; i < self->table.members_count; i++) {
        const member_t *row = &self->table.members[i].now;
        if (row->node != 0 && bytes_equal (row->gossip, self->bootstrap.target) &&
            failure_detector_reachable (&self->detector, row->node))
            return true;
    }
    return false;
}

/*  The hello for the other cluster: this node is in none. */
static void s_hello (const gossip_t *self, hello_t *hello)
{
    hello_fill (self, hello);
    hello->node = self->merge.node;
    hello->cluster = 0;
}

static void s_greet (gossip_t *self, bytes_t endpoint)
{
    if (gossip_is_own (self, endpoint))
        return;
    message_t *message = message_new (MESSAGE_greet);
    s_hello (self, &message->greet.hello);
    effects_send_endpoint (EFFECTS (self), endpoint, &message);
}

static void s_ask (gossip_t *self)
{
    message_t *message = message_new (MESSAGE_ask_join);
    member_t own = bootstrap_row (self, MEMBER_JOINING);
    own.node = self->merge.node;
    s_hello (self, &message->ask_join.hello);
    codec_copy (&member_schema, &own, &message->ask_join.member);
    effects_send_endpoint (EFFECTS (self), self->bootstrap.target, &message);
}

void join_merge_begin (gossip_t *self, bytes_t seed)
{
    join_merge_t *merge = &self->merge;
    join_merge_clear (self);
    bytes_clear (&self->bootstrap.target);
    /* the same id in each attempt, so that the other cluster knows it again */
    if (merge->node == 0)
        merge->node = rng_id (&self->rng);
    merge->seed = bytes_copy (seed.data, seed.size);
    merge->heard = false;
    merge->since_us = merge->next_us = self->now_us;
    merge->until_us = self->now_us + PATIENCE_US;
    join_merge_tick (self);
}

uint64_t join_merge_wake (const gossip_t *self)
{
    return s_runs (self) ? self->merge.next_us : UINT64_MAX;
}

void join_merge_tick (gossip_t *self)
{
    join_merge_t *merge = &self->merge;
    if (join_merge_wake (self) > self->now_us)
        return;
    merge->next_us = self->now_us + AGAIN_US;
    if (!merge->heard && self->now_us - merge->since_us >= SILENCE_US)
        s_fail (self,
                "no member of another cluster answers there: give the gossip endpoint of a running "
                "member, as tcp://HOST:PORT");
    else if (self->now_us >= merge->until_us)
        s_fail (self,
                "the other cluster answers, but has not admitted this node: see the log of the "
                "member that was asked, and try again");
    else if (s_has_come (self))
        s_end (self);
    else if (self->bootstrap.target.size > 0)
        s_ask (self);
    else if (merge->seed.size > 0)
        s_greet (self, merge->seed);
    else
        for (size_t i = 0; i < self->settings.seeds_count; i++)
            s_greet (self, bytes_text (self->settings.seeds[i]));
}

/*  Whether the hello is from another cluster while a merger is on. */
static bool s_concerns (const gossip_t *self, const hello_t *hello)
{
    return s_runs (self) && hello_valid (hello) && hello->cluster != 0 &&
           hello->cluster != gossip_cluster (self);
}

bool join_merge_greeted (gossip_t *self, const hello_t *hello)
{
    if (!s_concerns (self, hello) || !join_merge_waits (self) ||
        hello->cluster != self->bootstrap.cluster)
        return false;
    message_t *message = message_new (MESSAGE_greeting);
    s_hello (self, &message->greeting.hello);
    effects_send_endpoint (EFFECTS (self), hello->gossip, &message);
    return true;
}

/*  Whether the operator named a member of this cluster. */
static bool s_is_there (const gossip_t *self, const hello_t *hello)
{
    return s_runs (self) && hello->cluster == gossip_cluster (self) &&
           bytes_equal (self->merge.seed, hello->gossip);
}

bool join_merge_greeting (gossip_t *self, const hello_t *hello)
{
    char why[LIMIT_SENTENCE_BYTES];
    if (s_is_there (self, hello)) {
        s_end (self);
        return false;
    }
    if (!s_concerns (self, hello))
        return false;
    self->merge.heard = true;
    if (self->bootstrap.target.size > 0)
        return true;
    if (hello_differs (self, hello, why))
        s_fail (self, why);
    else {
        self->bootstrap.target = bytes_copy (hello->gossip.data, hello->gossip.size);
        self->bootstrap.cluster = hello->cluster;
        self->merge.next_us = self->now_us;
        join_merge_tick (self);
    }
    return true;
}

bool join_merge_refused (gossip_t *self, const refusal_t *refusal)
{
    char why[LIMIT_SENTENCE_BYTES];
    if (!s_concerns (self, &refusal->hello))
        return false;
    self->merge.heard = true;
    if (hello_differs (self, &refusal->hello, why))
        s_fail (self, why);
    else if (refusal->final) /* otherwise it refuses this node as a member of its own cluster */
        s_fail (self, hello_clean (refusal->message, why));
    return true;
}

void join_merge_switch (gossip_t *self)
{
    effects_log (EFFECTS (self), LEVEL_NOTICE,
                 "leaving this cluster for the other one, with this node's data");
    bootstrap_forget (self);
    join_merge_clear (self);
    self->node = self->merge.node;
    self->merge.node = 0;
    self->admin.joined = true;
    announce_none (self);
}
