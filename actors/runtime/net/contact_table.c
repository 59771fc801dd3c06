/*  contact_table.c - see contact_table.h. */
#include "contact_table.h"

#include "core/ring.h"
#include "messages/memory.h"

static void s_contact_clear (contact_t *peer)
{
    free (peer->name);
    bytes_clear (&peer->key);
    bundle_clear (&peer->bundle);
    for (int role = 0; role < ROLE_COUNT; role++) {
        bytes_clear (&peer->endpoints[role]);
        bytes_clear (&peer->routes[role]);
        send_window_destroy (&peer->windows[role]);
    }
}

void contact_table_clear (contact_table_t *self)
{
    for (size_t i = 0; i < self->count; i++)
        s_contact_clear (&self->items[i]);
    free (self->items);
    *self = (contact_table_t){.count = 0};
}

static int s_contact_order (const void *a, const void *b)
{
    uint64_t one = ((const contact_t *) a)->node;
    uint64_t other = ((const contact_t *) b)->node;
    return (one > other) - (one < other);
}

contact_t *contact_table_find (const contact_table_t *self, uint64_t node)
{
    const contact_t wanted = {.node = node};
    if (self->count == 0)
        return NULL;
    return bsearch (&wanted, self->items, self->count, sizeof wanted, s_contact_order);
}

static bool s_is_member (const member_t *member)
{
    return member->node != 0 && member->state != MEMBER_LEFT && member->state != MEMBER_REMOVED;
}

void contact_table_learn (contact_table_t *self, const snapshot_t *snapshot)
{
    contact_t *peers = memory_new (snapshot->members.count, sizeof *peers);
    size_t count = 0;
    for (size_t i = 0; i < snapshot->members.count; i++) {
        const member_t *member = &snapshot->members.items[i];
        if (!s_is_member (member) || member->node == snapshot->identity.node)
            continue;
        contact_t *peer = &peers[count++];
        peer->node = member->node;
        peer->name = memory_text (member->name.data, member->name.size);
        peer->key = bytes_copy (member->public_key.data, member->public_key.size);
        peer->endpoints[ROLE_REPLICA] = bytes_copy (member->peer.data, member->peer.size);
        peer->endpoints[ROLE_GOSSIP] = bytes_copy (member->gossip.data, member->gossip.size);
        contact_t *before = contact_table_find (self, member->node);
        for (int role = 0; before && role < ROLE_COUNT; role++) {
            peer->routes[role] = bytes_take (&before->routes[role]);
            before->routes[role] = bytes_view (NULL, 0);
            peer->windows[role] = before->windows[role];
            before->windows[role] = NULL;
        }
    }
    qsort (peers, count, sizeof *peers, s_contact_order);
    contact_table_clear (self);
    *self = (contact_table_t){.items = peers, .count = count};
}

bytes_t contact_table_key_at (const contact_table_t *self, bytes_t endpoint)
{
    for (size_t i = 0; i < self->count; i++)
        if (bytes_equal (self->items[i].endpoints[ROLE_GOSSIP], endpoint))
            return bytes_lend (self->items[i].key);
    return bytes_view (NULL, 0);
}
