/*  available.c - see available.h. */
#include "available.h"

#include "messages/absence.h"
#include "messages/minmax.h"
#include "simulator/checkers/slot_table.h"

typedef struct {
    unsigned nodes, owners;
} reach_t;

static bool s_reaches (const sim_t *sim, const node_t *site, const node_t *node)
{
    return node->up &&
           (node == site || sim->links[site->index][node->index].dead_until_us <= sim->now_us);
}

static reach_t s_count (sim_t *sim, const node_t *site)
{
    reach_t reach = {0};
    uint32_t nodes = 0;
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        nodes |= (uint32_t) s_reaches (sim, site, &sim->nodes[i]) << sim->nodes[i].first;
    reach.nodes = (unsigned) __builtin_popcount (nodes);
    for (uint8_t slot = 0; slot < sim->plan.settings.n; slot++)
        reach.owners += s_reaches (sim, site, slot_table_owner (sim, 0, slot));
    return reach;
}

static bool s_is_served (const sim_t *sim, reach_t reach, available_row_t row)
{
    if (reach.nodes < 2)
        return false;
    if (row == AVAILABLE_SET || reach.owners >= 2)
        return true;
    bool max = 2 * reach.nodes > sim->plan.nodes_count - sim->plan.shards_count;
    return reach.owners == 1 && (row == AVAILABLE_WRITE || (row == AVAILABLE_READ && max));
}

available_row_t available_relax (available_row_t row)
{
    return row == AVAILABLE_COUNT ? AVAILABLE_WRITE : MIN_OF (row, AVAILABLE_READ);
}

void available_check_command (sim_t *sim, const node_t *site, available_row_t row,
                              const char *command, bytes_t reply)
{
    reach_t reach = s_count (sim, site);
    bool right = s_is_served (sim, reach, row) ? !bytes_begin (reply, bytes_text ("-"))
                                               : bytes_begin (reply, bytes_text ("-TRYAGAIN"));
    if (!right)
        sim_fail (sim, "available", "with %u nodes and %u owners in reach, %s gets %.*s",
                  reach.nodes, reach.owners, command, (int) reply.size - 2,
                  (const char *) reply.data);
}

void available_check_get (sim_t *sim, const node_t *site, status_t status, bytes_t reply)
{
    reach_t reach = s_count (sim, site);
    absence_level_t wanted = s_is_served (sim, reach, AVAILABLE_MAJORITY) ? ABSENCE_UNSAID
                             : s_is_served (sim, reach, AVAILABLE_READ)   ? ABSENCE_LIKELY
                             : s_is_served (sim, reach, AVAILABLE_WRITE)  ? ABSENCE_DOUBTFUL
                             : s_is_served (sim, reach, AVAILABLE_SET)    ? ABSENCE_NO_OWNER
                                                                          : ABSENCE_UNREAD;
    absence_level_t level = absence_read (reply).level;
    if (level != wanted || status != (wanted ? STATUS_UNAVAILABLE : STATUS_NOT_FOUND))
        sim_fail (sim, "available",
                  "with %u nodes and %u owners in reach, a get is %s with the absence %d, not %d",
                  reach.nodes, reach.owners, status_name (status), (int) level, (int) wanted);
}
