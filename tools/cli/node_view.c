/*  node_view.c - see node_view.h. */
#include "node_view.h"

#include <stdlib.h>

#include "core/hash.h"
#include "messages/memory.h"

static member_t s_row (const member_status_t *member)
{
    return (member_t){.node = hash_bytes (member->name),
                      .name = bytes_lend (member->name),
                      .state = node_view_is_gone (member) ? MEMBER_LEFT : MEMBER_UP,
                      .region = bytes_lend (member->region),
                      .machine = bytes_lend (member->machine),
                      .shard_of = bytes_lend (member->shard_of),
                      .shard = member->shard_of.size > 0};
}

member_list_t node_view_rows (const status_reply_t *status)
{
    member_list_t rows = {.items = memory_new (status->members.count, sizeof (member_t))};
    for (; rows.count < status->members.count; rows.count++)
        rows.items[rows.count] = s_row (&status->members.items[rows.count]);
    return rows;
}

uint64_t *node_view_ids (const status_reply_t *status, node_view_by_t by)
{
    member_list_t rows = node_view_rows (status);
    for (size_t i = 0; i < rows.count; i++) /* Two members may have one name. */
        for (size_t k = 0; k < i; k++)
            rows.items[i].node += rows.items[i].node == rows.items[k].node;
    uint64_t *ids = by == BY_UNIT ? machines_units (&rows) : machines_nodes (&rows);
    for (size_t i = 0; i < rows.count; i++)
        if (by == BY_MACHINE && rows.items[i].machine.size > 0)
            ids[i] = machines_id (&rows.items[i]);
        else if (by == BY_MEMBER)
            ids[i] = rows.items[i].node;
    free (rows.items);
    return ids;
}

bool node_view_is_in_state (const member_status_t *member, const char *state)
{
    return bytes_equal (member->state, bytes_text (state));
}

const member_status_t *node_view_find (const status_reply_t *status, bytes_t name)
{
    for (size_t i = 0; i < status->members.count; i++)
        if (bytes_equal (status->members.items[i].name, name))
            return &status->members.items[i];
    return NULL;
}

const member_status_t *node_view_own (const status_reply_t *status)
{
    return node_view_find (status, status->node);
}

bool node_view_is_gone (const member_status_t *member)
{
    return bytes_equal (member->state, bytes_text ("left")) ||
           bytes_equal (member->state, bytes_text ("removed"));
}

bytes_t node_view_name (const member_status_t *member)
{
    const member_t row = s_row (member);
    return machines_node_name (&row);
}

bool node_view_leads (const status_reply_t *status, const member_status_t *member)
{
    for (size_t i = 0; i < status->members.count && member->shard_of.size > 0; i++) {
        const member_status_t *other = &status->members.items[i];
        if (bytes_equal (other->name, member->shard_of) ||
            (other < member && bytes_equal (other->shard_of, member->shard_of)))
            return false;
    }
    return true;
}

bool node_view_includes (const member_status_t *lead, const member_status_t *member)
{
    return member == lead ||
           (member->shard_of.size > 0 && bytes_equal (member->shard_of, node_view_name (lead)));
}

node_sum_t node_view_sum (const status_reply_t *status, const member_status_t *lead)
{
    node_sum_t sum = {0};
    for (size_t i = 0; i < status->members.count; i++) {
        const member_status_t *member = &status->members.items[i];
        if (!node_view_includes (lead, member))
            continue;
        sum.shards++;
        sum.reachable_shards += member->reachable;
        sum.slots += member->slots;
    }
    return sum;
}

size_t node_view_count_nodes (const status_reply_t *status)
{
    size_t count = 0;
    for (size_t i = 0; i < status->members.count; i++)
        count += node_view_leads (status, &status->members.items[i]);
    return count;
}

bool node_view_share_machine (const member_status_t *one, const member_status_t *other)
{
    const member_t rows[] = {s_row (one), s_row (other)};
    return one == other ||
           (one->machine.size > 0 && machines_id (&rows[0]) == machines_id (&rows[1]));
}

size_t node_view_count_machines (const status_reply_t *status)
{
    uint64_t *ids = node_view_ids (status, BY_MACHINE);
    size_t count = machines_count_ids (ids, status->members.count);
    free (ids);
    return count;
}

static bool s_has_name (const member_status_t *member, bytes_t name)
{
    return bytes_equal (member->name, name) || bytes_equal (node_view_name (member), name);
}

bool node_view_is_named (const status_reply_t *status, const member_status_t *member, bytes_t name)
{
    size_t count = 0;
    bool one_region = true;
    for (size_t i = 0; i < status->members.count; i++) {
        const member_status_t *other = &status->members.items[i];
        if (s_has_name (other, name))
            return s_has_name (member, name);
        if (bytes_equal (other->machine, name)) {
            count++;
            one_region &= bytes_equal (other->region, member->region);
        }
    }
    return status->machines.spread && count > 1 && one_region &&
           bytes_equal (member->machine, name);
}
