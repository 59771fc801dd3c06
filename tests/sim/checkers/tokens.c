/*  tokens.c - see tokens.h. */
#include "tokens.h"

#include <stdio.h>

#include "actors/gossip/users/user_sync.h"
#include "messages/certificate.h"
#include "simulator/checkers/hooks.h"

static const hooks_t s_hooks;

token_history_t *tokens_of (const sim_t *sim)
{
    return hooks_state (sim, &s_hooks);
}

void tokens_start (sim_t *sim, const node_t *node)
{
    tokens_of (sim)->nodes[node->index].started_us = sim->now_us;
    tokens_of (sim)->nodes[node->index].confirmed = false;
    tokens_of (sim)->nodes[node->index].started_new =
        tokens_of (sim)->nodes[node->index].stage != KEYS_NONE;
}

/*  Returns true if the node must know of the change by now. */
static bool s_binds (const sim_t *sim, const token_change_t *change, size_t node, bool at_rest)
{
    uint64_t started_us = tokens_of (sim)->nodes[node].started_us;
    bool all_others = (change->nodes | 1u << node) == (1u << sim->plan.nodes_count) - 1;
    if (change->nodes == 0)
        return false;
    return at_rest || (change->nodes >> node & 1) ||
           (all_others && change->acked_us < started_us &&
            sim->now_us < started_us + USER_SYNC_ALONE_US);
}

/*  Returns true if the node must serve the token, provided that its user was not removed. */
static bool s_owes (const sim_t *sim, const token_change_t *token, size_t node, bool at_rest)
{
    bool confirmed = token->nodes >> node & 1;
    if (token->former)
        return confirmed && tokens_of (sim)->nodes[node].stage <= KEYS_OFFERED;
    return (confirmed || at_rest || tokens_of (sim)->nodes[node].started_new) &&
           s_binds (sim, token, node, at_rest);
}

static void s_check (sim_t *sim, size_t node, bool at_rest)
{
    const token_history_t *self = tokens_of (sim);
    for (size_t i = 0; i < self->count && (at_rest || self->nodes[node].confirmed); i++) {
        const token_change_t *token = &self->changes[i];
        bool served = self->nodes[node].served >> i & 1, doubtful = false;
        for (const token_change_t *other = self->changes; other < self->changes + self->count;
             other++) {
            if (!other->removes || other->user != token->user)
                continue;
            doubtful = true;
            if (served && s_binds (sim, other, node, at_rest))
                sim_fail (sim, "users", "node%zu serves token %zu of the removed user %u", node + 1,
                          i, token->user);
        }
        if (served && token->former && self->nodes[node].stage > KEYS_OFFERED)
            sim_fail (sim, "secret", "node%zu serves the former token %zu after its switch",
                      node + 1, i);
        if (!served && !doubtful && s_owes (sim, token, node, at_rest))
            sim_fail (sim, "users", "node%zu lacks the acknowledged token %zu", node + 1, i);
        if (at_rest && !doubtful && token->nodes != 0 && !(self->nodes[node].listed >> i & 1))
            sim_fail (sim, "users", "node%zu has forgotten the user %u", node + 1, token->user);
    }
}

static void s_acknowledged (sim_t *sim, const admin_reply_t *reply)
{
    token_change_t *change = &tokens_of (sim)->changes[reply->request];
    user_reply_t said;
    codec_decode_or_empty (&user_reply_schema, reply->users, &said);
    change->acked_us = sim->now_us;
    change->nodes = (1u << sim->plan.nodes_count) - 1;
    for (size_t node = 0; node < sim->plan.nodes_count; node++)
        for (size_t i = 0; i < said.pending.count; i++)
            if (bytes_equal (said.pending.items[i].name,
                             bytes_text (sim->nodes[node].settings.name)))
                change->nodes &= ~(1u << node);
    codec_clear (&user_reply_schema, &said);
    for (size_t node = 0; node < sim->plan.nodes_count; node++)
        if (sim->nodes[node].up)
            s_check (sim, node, false);
}

/*  Returns the changes whose users have a row among these, as bits. */
static uint64_t s_listed (const token_history_t *self, const user_row_list_t *tokens)
{
    uint64_t listed = 0;
    for (size_t i = 0; i < self->count; i++) {
        char name[16];
        snprintf (name, sizeof name, TOKENS_USER_NAME, self->changes[i].user);
        for (size_t k = 0; k < tokens->count; k++)
            listed |= (uint64_t) bytes_equal (tokens->items[k].name, bytes_text (name)) << i;
    }
    return listed;
}

static void s_sent (sim_t *sim, node_t *node, const node_t *, const effect_t *effect)
{
    const message_t *message = effect->message;
    if (message->type == MESSAGE_admin_reply && message->admin_reply.users.size > 0 &&
        message->admin_reply.request <
            tokens_of (sim)->count) /* The coordinator's ids are higher. */
        s_acknowledged (sim, &message->admin_reply);
    if (message->type != MESSAGE_access || effect->to.role != ROLE_COORDINATOR)
        return;
    uint64_t served = 0;
    uint8_t key[LIMIT_PUBLIC_KEY_BYTES];
    for (size_t i = 0; i < message->access.tokens.count; i++)
        if (certificate_decode (message->access.tokens.items[i].key, key) == 0)
            served |= UINT64_C (1) << key[0];
    tokens_of (sim)->nodes[node->index].served = served;
    tokens_of (sim)->nodes[node->index].listed =
        s_listed (tokens_of (sim), &message->access.tokens);
    tokens_of (sim)->nodes[node->index].confirmed = message->access.confirmed;
    s_check (sim, node->index, false);
}

void tokens_check_at_rest (sim_t *sim)
{
    for (size_t node = 0; node < sim->plan.nodes_count; node++)
        s_check (sim, node, true);
}

static const hooks_t s_hooks = {.sent = s_sent};

token_history_t *tokens_begin (sim_t *sim)
{
    return hooks_add (sim, &s_hooks, sizeof (token_history_t));
}
