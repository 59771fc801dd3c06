/*  node_view.c - see node_view.h. */
#include "node_view.h"

const member_status_t *node_view_own (const status_reply_t *status)
{
    for (size_t i = 0; i < status->members.count; i++)
        if (bytes_equal (status->members.items[i].name, status->node))
            return &status->members.items[i];
    return NULL;
}

bool node_view_is_gone (const member_status_t *member)
{
    return bytes_equal (member->state, bytes_text ("left")) ||
           bytes_equal (member->state, bytes_text ("removed"));
}

bytes_t node_view_name (const member_status_t *member)
{
    return bytes_lend (member->shard_of.size > 0 ? member->shard_of : member->name);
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
        sum.reachable += member->reachable;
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
    return one == other || (one->machine.size > 0 && bytes_equal (one->machine, other->machine) &&
                            bytes_equal (one->region, other->region));
}

size_t node_view_count_machines (const status_reply_t *status)
{
    const member_status_t *members = status->members.items;
    size_t count = 0;
    for (size_t i = 0; i < status->members.count; i++) {
        size_t first = 0;
        while (!node_view_share_machine (&members[first], &members[i]))
            first++;
        count += first == i;
    }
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
