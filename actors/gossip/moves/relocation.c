/*  relocation.c - see relocation.h. */
#include "relocation.h"

#include <stdio.h>

#include "actors/gossip/gossip_state.h"
#include "core/machines.h"

/*  Gives a former member's machine an unused name, which is the same for equal values of `id`. */
static void s_retire (gossip_t *self, const member_t *row, uint64_t id)
{
    char name[sizeof "former-0123456789abcdef"];
    snprintf (name, sizeof name, "former-%016llx", (unsigned long long) id);
    cluster_state_rename_machine (&self->table, row->node, bytes_text (name));
}

/*  The claim knows only first shards. */
static bool s_is_on (const member_t *row, uint64_t machine)
{
    return row->shard == 0 && machines_id (row) == machine;
}

void relocation_begin (gossip_t *self, const member_t *before, const member_t *after)
{
    const entry_t *entries = self->table.members, *end = entries + self->table.members_count;
    uint64_t from = machines_id (before), to = machines_id (after), retired = 0;
    bool shared = false;
    if (from == to || after->shard > 0 || after->spread_time == 0 || after->state >= MEMBER_LEFT)
        return;
    for (const entry_t *entry = entries; entry < end; entry++) {
        const member_t *row = &entry->newest;
        if (row->state >= MEMBER_LEFT || !s_is_on (row, to))
            continue;
        shared = true;
        if (bytes_equal (row->peer, after->peer))
            self->spread.displaced = row->node;
    }
    for (const entry_t *entry = entries; entry < end; entry++) {
        const member_t *row = &entry->newest;
        if (row->state < MEMBER_LEFT)
            continue;
        if (s_is_on (row, from))
            cluster_state_rename_machine (&self->table, row->node, machines_of (after));
        else if (s_is_on (row, to) && !shared) {
            retired = retired != 0 ? retired : row->node;
            s_retire (self, row, retired);
        }
    }
}

void relocation_follow (gossip_t *self)
{
    const entry_t *entry = cluster_state_find (&self->table, self->spread.displaced);
    const member_t *own = cluster_state_member (&self->table, self->node);
    if (entry != NULL && own != NULL && entry->newest.state >= MEMBER_LEFT &&
        s_is_on (&entry->newest, machines_id (own)))
        s_retire (self, &entry->newest, entry->newest.node);
}
