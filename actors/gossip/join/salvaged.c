/*  salvaged.c - see salvaged.h. */
#include "salvaged.h"

#include "actors/gossip/hello.h"

#define ADVICE                                                                                 \
    ", so its salvaged records could bring deleted keys back; move its data directory aside, " \
    "keep it (`cartwheeld --export` reads the old keys), and start again"

static const char s_removed[] = "a node of this name was removed from the cluster" ADVICE;
static const char s_unknown[] = "the cluster has no member of this node's name" ADVICE;

static bool s_was_named (const member_t *row, bytes_t name)
{
    return row->state > MEMBER_LEAVING && bytes_equal (row->name, name);
}

void salvaged_flag (const gossip_t *self, ask_join_t *ask)
{
    if (!self->bootstrap.salvaged)
        return;
    ask->member.nonce = 0;
    ask->hello.data = true;
}

bool salvaged_is_flagged (const ask_join_t *ask)
{
    return ask->hello.cluster == 0 && ask->member.nonce == 0 && ask->hello.data;
}

void salvaged_refuse (gossip_t *self, const hello_t *hello)
{
    /* Without a known removal, this table may be outdated, so the node is left to ask again. */
    bool removed = false;
    for (size_t i = 0; i < self->table.members_count; i++)
        removed |= s_was_named (&self->table.members[i].newest, hello->name);
    hello_refuse (self, hello, removed, removed ? s_removed : s_unknown);
}

bool salvaged_halt_if_replaced (gossip_t *self, const welcome_t *welcome)
{
    uint64_t was = self->bootstrap.former_node, offered = welcome->identity.node;
    if (!self->bootstrap.salvaged || offered == self->node || offered == was)
        return false;
    bool replaced = was != 0;
    for (size_t i = 0; i < welcome->members.count; i++)
        replaced |= s_was_named (&welcome->members.items[i], bytes_text (self->settings.name));
    if (replaced)
        gossip_halt (self, s_removed);
    return replaced;
}
