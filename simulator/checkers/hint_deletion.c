/*  hint_deletion.c - see hint_deletion.h. */
#include "hint_deletion.h"

#include <stdlib.h>

#include "core/key/object.h"
#include "core/ring.h"
#include "exemptions.h"
#include "messages/memory.h"
#include "simulator/network.h"
#include "slot_table.h"
#include "inventory.h"

/* This is longer than an acknowledgement from a lost disk can be in flight. */
constexpr uint64_t LOST_US = 10'000'000;

/*  A copy of the state that a node has as a hint; empty when it has none. */
static bytes_t s_hint (const sim_t *sim, const node_t *node, const hint_id_t *id)
{
    bytes_t state;
    inventory_read (sim, node->store, id->key, id->slot, &state);
    return bytes_copy (state.data, state.size);
}

void hint_deletion_before (sim_t *sim, const node_t *self, const hint_drop_t *drop)
{
    sim->dropping = memory_new (drop->hints.count, sizeof *sim->dropping);
    for (size_t i = 0; i < drop->hints.count; i++)
        sim->dropping[i] = s_hint (sim, self, &drop->hints.items[i]);
}

/*  Whether merging the state into the record would change nothing. In runs with purges it may add
 *  entries to the context, because compaction drops idle ones. */
static bool s_covers (const sim_t *sim, store_t *disk, bytes_t key, int slot, bytes_t state)
{
    object_t theirs, hint, both;
    if (!inventory_load (sim, disk, key, slot, &theirs))
        return false;
    bool has = false;
    if (object_decode (state, &hint) == 0) {
        object_merge (&theirs, &hint, &both);
        if (sim->plan.purges) {
            context_clear (&both.context);
            codec_copy (&context_schema, &theirs.context, &both.context);
        }
        has = codec_equal (&object_schema, &both, &theirs);
        object_clear (&both);
        object_clear (&hint);
    }
    object_clear (&theirs);
    return has;
}

/*  The same for the data that must survive a crash. With `batch` that is the flushed data. Other
 *  durabilities promise the committed data, which the process sees. */
static bool s_keeps (const sim_t *sim, const node_t *node, bytes_t key, int slot, bytes_t state)
{
    bool flushed = !exemptions_of_durability (sim);
    store_t *disk = flushed ? memory_store_backup (node->store) : NULL;
    bool has = s_covers (sim, disk ? disk : node->store, key, slot, state);
    store_destroy (&disk);
    return has;
}

/*  Whether the key's state at that node has all of this one. */
static bool s_has (const sim_t *sim, const node_t *node, const hint_id_t *id, bytes_t state)
{
    return s_keeps (sim, node, id->key, INVENTORY_OWN, state);
}

/*  Whether the slot is being rebuilt from another owner that has the state. That owner got the hint
 *  while the slot was vacant. If the slot has been closed, any owner may have got it. */
static bool s_comes_back (sim_t *sim, const hint_id_t *id, bytes_t state)
{
    uint32_t n = sim->plan.settings.n;
    const slot_t *rows = &sim->observed.now[(size_t) id->partition * n];
    bool has = false;
    for (size_t i = 0; i < sim->plan.nodes_count && rows[id->slot].stage > 0; i++)
        has = has || s_has (sim, &sim->nodes[i], id, state);
    for (uint32_t slot = 0; slot < n && !has && rows[id->slot].phase == SLOT_REBUILD; slot++) {
        const node_t *owner = slot_table_owner (sim, id->partition, slot);
        has = owner && slot != id->slot && rows[slot].phase == SLOT_READY &&
              s_has (sim, owner, id, state);
    }
    return has;
}

static bool s_is_lost (const sim_t *sim, const node_t *node)
{
    return node->lost_us > 0 && node->lost_us + LOST_US > sim->now_us;
}

/*  Returns true if another node has taken the hint over. A leaving node may pass it to any node,
 *  and an outbox to a relay in the owner's region. */
static bool s_passed_on (const sim_t *sim, const node_t *self, const node_t *owner,
                         const hint_id_t *id, bytes_t state)
{
    for (size_t i = 0; i < sim->plan.nodes_count; i++) {
        bool relays = network_is_remote (self, owner) && !network_is_remote (&sim->nodes[i], owner);
        if (relays && s_is_lost (sim, &sim->nodes[i]))
            return true;
        if ((relays || self->standing >= STANDING_LEAVING) && &sim->nodes[i] != self &&
            s_keeps (sim, &sim->nodes[i], id->key, id->slot, state))
            return true;
    }
    return false;
}

void hint_deletion_after (sim_t *sim, const node_t *self, const hint_drop_t *drop)
{
    for (size_t i = 0; i < drop->hints.count; i++) {
        const hint_id_t *id = &drop->hints.items[i];
        bytes_t left = s_hint (sim, self, id);
        const node_t *owner = slot_table_owner (sim, id->partition, id->slot);
        bool lost = owner && exemptions_apply (sim, EXEMPT_LOST_COPY, s_is_lost (sim, owner));
        bytes_t state = sim->dropping[i];
        if (state.size > 0 && left.size == 0 && owner && !lost && !s_has (sim, owner, id, state) &&
            !s_passed_on (sim, self, owner, id, state) && !s_comes_back (sim, id, state))
            sim_fail (sim, "hint-kept",
                      "node%zu has deleted its hint of %.*s, and node%zu does not have all "
                      "that was in it",
                      self->index + 1, (int) id->key.size, (const char *) id->key.data,
                      owner->index + 1);
        bytes_clear (&left);
        bytes_clear (&sim->dropping[i]);
    }
    free (sim->dropping);
    sim->dropping = NULL;
}
