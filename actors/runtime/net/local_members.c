/*  local_members.c - see local_members.h. */
#include "local_members.h"

#include <stdio.h>
#include <unistd.h>

#include "core/hash.h"
#include "core/ring.h"
#include "messages/endpoint.h"
#include "messages/presence.h"

static uint64_t s_mark (bytes_t cluster, bytes_t name, bytes_t gossip)
{
    const uint64_t parts[] = {hash_bytes (cluster), hash_bytes (name), hash_bytes (gossip)};
    return hash_bytes (bytes_view (parts, sizeof parts));
}

/*  Returns 0 unless the row is that of another member on loopback. */
static uint64_t s_mark_of (const snapshot_t *snapshot, const member_t *row)
{
    char text[LIMIT_ENDPOINT_BYTES + 1];
    endpoint_t gossip;
    if (row->node == snapshot->identity.node || row->state > MEMBER_LEAVING ||
        row->gossip.size == 0)
        return 0;
    snprintf (text, sizeof text, "%.*s", (int) row->gossip.size, (const char *) row->gossip.data);
    if (endpoint_parse (text, &gossip) || !endpoint_is_loopback (&gossip))
        return 0;
    return s_mark (snapshot->identity.cluster_name, row->name, row->gossip);
}

void local_members_follow (local_members_t *self, const snapshot_t *snapshot)
{
    const member_list_t *members = &snapshot->members;
    local_members_t next = {0};
    for (size_t i = 0; i < members->count; i++)
        next.sum += s_mark_of (snapshot, &members->items[i]);
    if (next.sum == self->sum || (next.sum != 0 && (next.presence = presence_open ()) < 0))
        return;
    for (size_t i = 0; next.sum != 0 && i < members->count; i++) {
        uint64_t mark = s_mark_of (snapshot, &members->items[i]);
        if (mark != 0)
            presence_add (next.presence, mark);
    }
    local_members_clear (self);
    *self = next;
}

void local_members_clear (local_members_t *self)
{
    if (self->sum != 0)
        close (self->presence);
    *self = (local_members_t){0};
}

bool local_members_include (const settings_t *settings)
{
    return presence_has (s_mark (bytes_text (settings->cluster), bytes_text (settings->name),
                                 bytes_text (settings->gossip)));
}
