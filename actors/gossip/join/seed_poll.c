/*  seed_poll.c - see seed_poll.h. */
#include "seed_poll.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

#include "actors/gossip/gossip_state.h"

constexpr uint64_t FRESH_US = 3'500'000;   /* three greetings, of which two may be lost */
constexpr uint64_t OPENING_US = 1'000'000; /* The first greetings do not ask which seed answers. */
/*  A name server commonly keeps a name for 30 s, and so does a node's own resolver. */
constexpr uint64_t STALE_NAME_US = 90'000'000;

static bool s_is_fresh (const gossip_t *self, uint64_t at_us)
{
    return at_us != 0 && self->now_us - at_us < FRESH_US;
}

static bool s_needs_all (const gossip_t *self)
{
    return self->settings.bootstrap != BOOTSTRAP_TIMEOUT;
}

/* ---- answers ---- */

static seed_answer_t s_classify (const gossip_t *self, const hello_t *hello)
{
    if (!bytes_equal (hello->cluster_name, bytes_text (self->settings.cluster)))
        return SEED_UNCLEAR;
    if (hello->cluster != 0)
        return SEED_MEMBER;
    return bootstrap_guard_outlook (hello) == OUTLOOK_NONE ? SEED_EMPTY : SEED_UNCLEAR;
}

static void s_record (gossip_t *self, size_t index, uint64_t node, seed_answer_t answer)
{
    polled_seed_t *seed = &self->bootstrap.poll.seeds[index];
    seed->answer = answer;
    seed->node = node;
    seed->answered_us = self->now_us;
}

/*  `greeted` is the seed whose greeting the hello answers, from 1. It is 0 if that is not said. */
static void s_take_answer (gossip_t *self, const hello_t *hello, size_t greeted)
{
    const settings_t *settings = &self->settings;
    if (hello->node == 0 || hello->node == self->node || greeted > settings->seeds_count)
        return;
    seed_answer_t answer = s_classify (self, hello);
    bool listed = false;
    for (size_t i = 0; i < settings->seeds_count; i++)
        if (bytes_equal (hello->gossip, bytes_text (settings->seeds[i]))) {
            s_record (self, i, hello->node, answer);
            listed = true;
        }
    if (greeted > 0 && !bytes_equal (hello->gossip, bytes_text (settings->seeds[greeted - 1])))
        s_record (self, greeted - 1, hello->node, listed ? SEED_UNCLEAR : answer);
    else if (!listed && self->now_us - self->bootstrap.since_us > OPENING_US)
        self->bootstrap.poll.unmatched_us = self->now_us;
}

void seed_poll_hear (gossip_t *self, const message_t *message)
{
    seed_poll_t *poll = &self->bootstrap.poll;
    if (message->type == MESSAGE_greeting)
        s_take_answer (self, &message->greeting.hello, message->greeting.seed);
    else if (message->type == MESSAGE_refusal)
        s_take_answer (self, &message->refusal.hello, message->refusal.seed);
    else if (message->type == MESSAGE_seed_connected &&
             message->seed_connected.seed - 1u < self->settings.seeds_count) {
        poll->seeds[message->seed_connected.seed - 1].connected_us = self->now_us;
        poll->connected = true;
    }
}

bool seed_poll_is_open (const gossip_t *self)
{
    return s_needs_all (self) || self->bootstrap.poll.connected;
}

/* ---- the decision ---- */

static seed_answer_t s_answer (const gossip_t *self, size_t index)
{
    const polled_seed_t *seed = &self->bootstrap.poll.seeds[index];
    return s_is_fresh (self, seed->answered_us) ? seed->answer : SEED_SILENT;
}

/*  Returns the node at that seed if it knows no cluster, or else 0. */
static uint64_t s_empty_node (const gossip_t *self, size_t index)
{
    seed_answer_t answer = s_answer (self, index);
    if (answer == SEED_SILENT && gossip_is_seed (self, index))
        return self->node;
    return answer == SEED_EMPTY ? self->bootstrap.poll.seeds[index].node : 0;
}

/*  Returns true if the seed knows no cluster, and no other seed leads to the same node. */
static bool s_has_agreed (const gossip_t *self, size_t index)
{
    const settings_t *settings = &self->settings;
    uint64_t node = s_empty_node (self, index);
    for (size_t i = 0; i < settings->seeds_count; i++)
        if (s_empty_node (self, i) == node &&
            strcmp (settings->seeds[i], settings->seeds[index]) != 0)
            return false;
    return node != 0;
}

/*  Returns true if the seed runs, and its answers may go to a stale address. */
static bool s_may_be_misled (const gossip_t *self, size_t index)
{
    const seed_poll_t *poll = &self->bootstrap.poll;
    return s_answer (self, index) == SEED_SILENT && !gossip_is_seed (self, index) &&
           s_is_fresh (self, poll->seeds[index].connected_us) &&
           !s_is_fresh (self, poll->unmatched_us) &&
           self->now_us - self->started_us < STALE_NAME_US;
}

static bool s_is_awaited (const gossip_t *self, size_t index)
{
    if (gossip_is_own (self, bytes_text (self->settings.seeds[index])))
        return false;
    if (s_needs_all (self))
        return !s_has_agreed (self, index);
    return s_answer (self, index) == SEED_MEMBER || s_may_be_misled (self, index);
}

void seed_poll_list (const gossip_t *self, bool (*belongs) (const gossip_t *, size_t), char *list)
{
    size_t used = 0;
    list[0] = '\0';
    for (size_t i = 0; i < self->settings.seeds_count; i++) {
        const char *seed = self->settings.seeds[i];
        if (!belongs (self, i))
            continue;
        bool fits = used + 1 + strlen (seed) + sizeof " ..." <= SEED_POLL_LIST_BYTES;
        used += (size_t) snprintf (list + used, SEED_POLL_LIST_BYTES - used, " %s",
                                   fits ? seed : "...");
        if (!fits)
            return;
    }
}

bool seed_poll_waits (const gossip_t *self, char *why)
{
    char seeds[SEED_POLL_LIST_BYTES];
    seed_poll_list (self, s_is_awaited, seeds);
    if (seeds[0] == '\0')
        return false;
    static const char *const steps[] = {
        [BOOTSTRAP_TIMEOUT] = "They run: check that they are gossip endpoints of this cluster, and "
                              "that advertise/gossip leads from there to this node",
        [BOOTSTRAP_ALL_SEEDS] =
            "Start them, and check that each leads to a different node of this cluster. If they "
            "are gone for good, take them out of cluster/seeds, or start the first seed once with "
            "cluster/bootstrap = timeout: it then founds an empty cluster",
        [BOOTSTRAP_MANUAL] =
            "Start them, and check that each leads to a different node with this secret. If one is "
            "gone for good, take it out of cluster/seeds, and restart this node"};
    assert (self->settings.bootstrap < BOOTSTRAP_AUTO);
    snprintf (why, LIMIT_SENTENCE_BYTES, "these seeds may have the cluster's data:%s. %s", seeds,
              steps[self->settings.bootstrap]);
    return true;
}
