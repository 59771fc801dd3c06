/*  data_path.c - see data_path.h. */
#include "data_path.h"

#include "actors/replica/metadata_store.h"
#include "simulator/checkers/membership.h"
#include "simulator/settle.h"
#include "simulator/sim_node.h"

constexpr uint64_t NOTICE_US = 15'000'000;
#define EVERY_SEEDS 8u

static const char *const s_faults[] = {"peer port", "disk", ""};

/*  Makes the replica wait for a flush, as a write would. */
static void s_write (sim_t *sim, node_t *node)
{
    load_rows_reply_t rows = {0};
    metadata_store_load (node->store, &rows);
    message_t *message = message_new (MESSAGE_persist_rows);
    codec_copy (&identity_schema, &rows.identity, &message->persist_rows.identity);
    message->from.role = ROLE_MONITOR;
    sim_node_post (sim, node, ROLE_MONITOR, ROLE_REPLICA, &message);
    codec_clear (&load_rows_reply_schema, &rows);
}

static bool s_names (const status_reply_t *status, const node_t *node, const char *fault)
{
    for (size_t i = 0; i < status->members.count; i++) {
        const member_status_t *member = &status->members.items[i];
        if (bytes_equal (member->name, bytes_text (node->settings.name)) &&
            (*fault ? !member->reachable && bytes_equal (member->fault, bytes_text (fault))
                    : HAS (member_status, member, misses)))
            return true;
    }
    return false;
}

void data_path_check (sim_t *sim)
{
    node_t *nodes[LIMIT_MESH_COUNT];
    size_t count = 0, kind = sim->plan.seed / EVERY_SEEDS % 3;
    if (sim->plan.seed % EVERY_SEEDS != 0 || membership_count (sim) > LIMIT_MESH_COUNT)
        return;
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        if (membership_has (&sim->nodes[i]))
            nodes[count++] = &sim->nodes[i];
    if (count < 3)
        return;
    node_t *victim = nodes[0];
    victim->port_closed = kind == 0;
    victim->deaf_to = kind == 2 ? nodes[1] : NULL;
    if (kind != 1) /* Doubled frames that are on their way still arrive. */
        sim_pass (sim, sim->now_us + sim->plan.linger_us, false);
    else {
        victim->hung_until_us = sim->now_us + NOTICE_US + 1000000;
        s_write (sim, victim);
    }
    sim_pass (sim, sim->now_us + NOTICE_US, false);
    status_reply_t status = {0};
    if (!settle_status (sim, nodes[2], &status) || !s_names (&status, victim, s_faults[kind]))
        sim_fail (sim, "data-path", "the status of node%zu does not name the fault `%s` of node%zu",
                  nodes[2]->index + 1, kind < 2 ? s_faults[kind] : "cut", victim->index + 1);
    codec_clear (&status_reply_schema, &status);
    victim->port_closed = false;
    victim->deaf_to = NULL;
    settle_await_peace (sim);
}
