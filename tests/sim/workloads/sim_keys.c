/*  sim_keys.c - see sim_keys.h. */
#include "sim_keys.h"

#include "actors/replica/metadata_store.h"
#include "core/secret_change.h"
#include "messages/minmax.h"
#include "simulator/checkers/hooks.h"

#define NODE_KEY "0123456789012345678901234567890123456789"
#define NEW_ROW_KEY "thirty-two bytes that sign rows."
#define FORMER_ROW_KEY "the key of rows before a change."
/* When a node binds a new key, its links are down for up to this long. */
constexpr uint64_t REBIND_US = 300'000;

message_t *sim_keys_read (const sim_t *sim, const node_t *node)
{
    secret_file_t file = tokens_of (sim)->nodes[node->index].file;
    bool both = file == FILE_BOTH, open = tokens_of (sim)->was_open;
    if (file == FILE_FORMER && open)
        return NULL;
    message_t *message = message_new (MESSAGE_access);
    message->access.keyring =
        (keyring_t){.stage = both ? KEYS_OFFERED : KEYS_FINISHED,
                    .node_key = bytes_text (NODE_KEY),
                    .operator_key = bytes_text (WORKLOAD_OPERATOR_KEY),
                    .row_key = bytes_text (file == FILE_FORMER ? FORMER_ROW_KEY : NEW_ROW_KEY),
                    .former_row_key = bytes_text (both && !open ? FORMER_ROW_KEY : ""),
                    .two_lines = both};
    return message;
}

static bool s_reaches (const sim_t *sim, size_t caller, size_t port)
{
    key_stage_t stage = tokens_of (sim)->nodes[caller].stage;
    return secret_change_binds_new (tokens_of (sim)->nodes[port].stage)
               ? stage != KEYS_NONE
               : secret_change_tries_former (stage);
}

/*  Gives the node's sockets the keys of this `access`, which may be NULL. */
static void s_rekey (sim_t *sim, size_t node, const message_t *message)
{
    const keyring_t *keyring = message ? &message->access.keyring : NULL;
    key_stage_t *stage = &tokens_of (sim)->nodes[node].stage, before = *stage;
    bool has_new = keyring && bytes_equal (keyring->row_key, bytes_text (NEW_ROW_KEY));
    *stage = has_new ? keyring->stage : KEYS_NONE;
    for (size_t i = 0; i < sim->plan.nodes_count && *stage != before; i++) {
        if (i == node || !sim->nodes[i].up)
            continue;
        if (!tokens_of (sim)->went_back && (!s_reaches (sim, node, i) || !s_reaches (sim, i, node)))
            sim_fail (sim, "secret", "node%zu in stage %d and node%zu in stage %d cannot connect",
                      node + 1, (int) *stage, i + 1, (int) tokens_of (sim)->nodes[i].stage);
        if (secret_change_binds_new (*stage) == secret_change_binds_new (before))
            continue;
        uint64_t until_us = sim->now_us + rng_below (&tokens_of (sim)->rng, REBIND_US);
        link_t *in = &sim->links[i][node], *out = &sim->links[node][i];
        in->dead_until_us = MAX_OF (in->dead_until_us, until_us);
        out->dead_until_us = MAX_OF (out->dead_until_us, until_us);
    }
}

/*  A node that starts resumes the stage that is stored on its disk. */
static message_t *s_start (sim_t *sim, const node_t *node)
{
    message_t *message = sim_keys_read (sim, node);
    user_row_list_t rows;
    metadata_store_users (node->store, &rows);
    if (message && tokens_of (sim)->went_back != node)
        secret_change_resume (&message->access.keyring, &rows);
    user_rows_shift (&rows, rows.count);
    s_rekey (sim, node->index, message);
    tokens_start (sim, node);
    return message;
}

static void s_sent (sim_t *sim, node_t *node, const node_t *, const effect_t *effect)
{
    if (effect->message->type == MESSAGE_access)
        s_rekey (sim, node->index, effect->message);
}

static bool s_connect (const sim_t *sim, const node_t *from, const node_t *to, role_id_t role,
                       bytes_t frame)
{
    head_t head;
    const char *why;
    bool has_port = role == ROLE_REPLICA || role == ROLE_GOSSIP; /* Others only get answers. */
    if (message_peek (frame, &head, &why) == 0 && head.type == MESSAGE_secret_finished)
        has_port = false;
    return has_port ? s_reaches (sim, from->index, to->index)
                    : s_reaches (sim, to->index, from->index);
}

static bytes_t s_of_client (bytes_t connection)
{
    return bytes_text (connection.size == SIM_KEYS_FORMER_BYTES ? "" : WORKLOAD_OPERATOR_KEY);
}

const cluster_keys_t sim_keys = {.start = s_start, .connect = s_connect, .of_client = s_of_client};

void sim_keys_begin (sim_t *sim)
{
    static const hooks_t hooks = {.sent = s_sent};
    hooks_add (sim, &hooks, 0);
}
