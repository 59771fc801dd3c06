/*  row_merge.c - see row_merge.h. */
#include "row_merge.h"

#include "hello.h"
#include "push.h"
#include "removal.h"

/*  Takes the rows of one partition, from `first` on. It takes none of them if one names a member
 *  that this node does not know yet. Returns the place of the next partition's first row. */
static size_t s_take_partition (gossip_t *self, const slot_list_t *slots, size_t first)
{
    size_t end = first;
    bool known = true;
    for (; end < slots->count && slots->items[end].partition == slots->items[first].partition;
         end++) {
        uint64_t owner = slots->items[end].owner;
        known &= owner == 0 || cluster_state_find (&self->table, owner) != NULL;
    }
    for (size_t i = first; known && i < end; i++) {
        cluster_state_widen (&self->table, slots->items[i].slot);
        slot_t row = slot_phase_row (self, &slots->items[i]);
        cluster_state_offer_slot (&self->table, &row);
    }
    return end;
}

static bool s_rows_valid (const gossip_t *self, const rows_t *rows)
{
    for (size_t i = 0; i < rows->members.count; i++)
        if (!row_member_valid (&rows->members.items[i]))
            return false;
    for (size_t i = 0; i < rows->slots.count; i++)
        if (!row_slot_valid (&self->table.identity, &rows->slots.items[i]))
            return false;
    return true;
}

void row_merge_digest (gossip_t *self, const message_t *message)
{
    const digest_t *digest = &message->digest;
    if (!hello_valid (&digest->hello) || digest->hello.node != message->from.node ||
        digest->hello.cluster != message->origin.cluster)
        return;
    if (digest->hello.cluster !=
        gossip_cluster (self)) { /* one of the two nodes has changed its cluster */
        join_greet (self, &digest->hello, message);
        return;
    }
    if (digest->groups.count != cluster_state_groups (&self->table))
        return;
    if (removal_refuse (self, &digest->hello))
        return;
    if (!cluster_state_active (&self->table, message->from.node)) {
        hello_unknown (self, &digest->hello);
        return;
    }
    push_missing (self, message);
}

void row_merge_rows (gossip_t *self, const message_t *message)
{
    const rows_t *rows = &message->rows;
    const member_t *sender = cluster_state_member (&self->table, message->from.node);
    if (sender == NULL || sender->state > MEMBER_LEAVING)
        return;
    if (!s_rows_valid (self, rows)) {
        if (gossip_may_complain (self, sender->gossip))
            effects_log (
                EFFECTS (self), LEVEL_WARNING,
                "refused malformed gossip from %.*s; check that both nodes run the same version",
                HELLO_TEXT (sender->name));
        return;
    }
    /* If this node has lost its folder, an old row may give it slots that it gave away since. A
     * digest brings the new rows. */
    bool recent = !self->table.identity.adopted ||
                  failure_detector_recent (&self->detector, message->from.node, &message->origin);
    cluster_state_hear (&self->table, &rows->members);
    for (size_t i = 0; i < rows->members.count; i++)
        if (rows->members.items[i].node != self->node)
            cluster_state_offer_member (&self->table, &rows->members.items[i]);
    for (size_t i = 0; recent && i < rows->slots.count;)
        i = s_take_partition (self, &rows->slots, i);
    /* This comes last, because it may write rows of slots anew, above those of this message. */
    for (size_t i = 0; i < rows->members.count; i++)
        if (rows->members.items[i].node == self->node)
            incarnation_row (self, message, &rows->members.items[i]);
}

void row_merge_rows_here (gossip_t *self, const rows_t *rows)
{
    if (gossip_cluster (self) == 0 || !s_rows_valid (self, rows))
        return;
    for (size_t i = 0; i < rows->slots.count;)
        i = s_take_partition (self, &rows->slots, i);
}
