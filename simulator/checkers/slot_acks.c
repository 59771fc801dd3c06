/*  slot_acks.c - see slot_acks.h. */
#include "slot_acks.h"

#include <stdlib.h>

#include "core/hash.h"
#include "core/key/object.h"
#include "core/ring.h"
#include "exemptions.h"
#include "messages/memory.h"
#include "simulator/names.h"
#include "slot_table.h"
#include "inventory.h"

void slot_acks_start (sim_t *sim)
{
    size_t count = (size_t) sim->plan.settings.n * sim->plan.keys_count;
    sim->promises.given = memory_new (count, sizeof *sim->promises.given);
    sim->promises.purged = memory_new (sim->plan.keys_count, sizeof *sim->promises.purged);
}

static void s_drop_held (held_promise_t *held)
{
    context_clear (&held->covered);
    *held = (held_promise_t){0};
}

static void s_drop_all (sim_t *sim, size_t node)
{
    held_promise_t *held = sim->promises.held[node];
    for (size_t i = 0; held && i < SIM_PROMISES; i++)
        s_drop_held (&held[i]);
}

void slot_acks_ended (sim_t *sim, const node_t *self)
{
    s_drop_all (sim, self->index);
}

void slot_acks_clear (sim_t *sim)
{
    size_t count = (size_t) sim->plan.settings.n * sim->plan.keys_count;
    for (size_t i = 0; i < SIM_NODES; i++) {
        s_drop_all (sim, i);
        free (sim->promises.held[i]);
    }
    for (size_t i = 0; i < count; i++)
        context_clear (&sim->promises.given[i]);
    free (sim->promises.given);
    for (uint32_t key = 0; key < sim->plan.keys_count; key++)
        context_clear (&sim->promises.purged[key]);
    free (sim->promises.purged);
}

static context_t *s_given (sim_t *sim, uint32_t slot, uint32_t key)
{
    return &sim->promises.given[(size_t) slot * sim->plan.keys_count + key];
}

/*  Joins the context into the sum. */
static void s_add (context_t *sum, const context_t *context)
{
    context_t both = {0};
    context_join (sum, context, &both);
    context_clear (sum);
    *sum = both;
}

/*  ---- writes that are stored, and not acknowledged yet ---- */

/*  The dots that a minted write covers: its client's context, for its field or all, and its own
 *  dot. Returns false if they are unknown. */
static bool s_minted (sim_t *sim, const node_t *self, const mint_t *mint, context_t *covered)
{
    object_t object;
    bool found = mint->remove;
    context_t none = {0};
    if (mint->several || mint->add)
        return false;
    if (mint->field.size > 0 || (mint->fields && !mint->remove))
        context_restrict (&mint->context, mint->field, covered);
    else
        context_join (&mint->context, &none, covered);
    if (!mint->remove && inventory_load (sim, self->store, mint->key, INVENTORY_OWN, &object)) {
        for (size_t i = 0; i < object.siblings.count && !found; i++)
            if (bytes_equal (object.siblings.items[i].value, mint->value)) {
                context_add (covered, object.siblings.items[i].dot);
                found = true;
            }
        object_clear (&object);
    }
    return found;
}

/*  The dots that a state covers. Returns false if it is unreadable. */
static bool s_merged (const replicate_t *replicate, context_t *covered)
{
    object_t object;
    context_t none = {0};
    if (object_decode (replicate->state, &object) != 0)
        return false;
    context_join (&object.context, &none, covered);
    object_clear (&object);
    return true;
}

void slot_acks_stored (sim_t *sim, const node_t *self, const message_t *message)
{
    const mint_t *mint = message->type == MESSAGE_mint ? &message->mint : NULL;
    const replicate_t *replicate = message->type == MESSAGE_replicate ? &message->replicate : NULL;
    if (!sim->observed.founded || self->view.cluster != sim->observed.cluster ||
        !(mint || replicate) || (mint ? mint->hint : replicate->hint))
        return;
    held_promise_t held = {.to = message->from,
                           .request = mint ? mint->request : replicate->request,
                           .slot = mint ? mint->slot : replicate->slot,
                           .hash = mint ? 0 : hash_bytes (replicate->state),
                           .key = names_key_number (sim, mint ? mint->key : replicate->key)};
    bool known = held.key != UINT32_MAX && held.slot < sim->plan.settings.n;
    if (!known ||
        !(mint ? s_minted (sim, self, mint, &held.covered) : s_merged (replicate, &held.covered))) {
        context_clear (&held.covered);
        return;
    }
    const slot_t *row =
        &self->view.slots[(size_t) slot_table_partition (sim, held.key) * sim->plan.settings.n +
                          held.slot];
    /* The slot moves here, and its owner acknowledges the write. */
    if (row->owner != self->view.node) {
        context_clear (&held.covered);
        return;
    }
    held.pending = row->pending;
    held_promise_t **ring = &sim->promises.held[self->index];
    if (!*ring)
        *ring = memory_new (SIM_PROMISES, sizeof **ring);
    size_t *next = &sim->promises.next[self->index];
    s_drop_held (&(*ring)[*next]);
    (*ring)[*next] = held;
    *next = (*next + 1) % SIM_PROMISES;
}

/* ---- acknowledgements ---- */

/*  The write that a reply acknowledges. One request may have both a local mint and another node's
 *  state, and the hash tells them apart. If the same state came twice, the first one counts. */
static held_promise_t *s_find (sim_t *sim, const node_t *self, address_t to, uint64_t request,
                               uint8_t slot, uint64_t hash)
{
    held_promise_t *held = sim->promises.held[self->index];
    for (size_t i = 0; held && i < SIM_PROMISES; i++) {
        held_promise_t *item = &held[(sim->promises.next[self->index] + i) % SIM_PROMISES];
        if (item->covered.vv.count + item->covered.ex.count > 0 && item->request == request &&
            item->slot == slot && item->hash == hash && item->to.role == to.role &&
            item->to.node == to.node)
            return item;
    }
    return NULL;
}

/*  Whether the node covers all these dots: on disk with `batch`, else in its process. */
static bool s_covers (sim_t *sim, const node_t *node, uint32_t key, const context_t *covered)
{
    char text[32];
    object_t object;
    bool flushed = !exemptions_of_durability (sim);
    store_t *disk = flushed ? memory_store_backup (node->store) : NULL;
    bool has = inventory_load (sim, disk ? disk : node->store, names_key (key, text, sizeof text),
                               INVENTORY_OWN, &object) &&
               context_includes (&object.context, covered);
    object_clear (&object);
    store_destroy (&disk);
    return has;
}

static void s_check_dual (sim_t *sim, const node_t *self, const held_promise_t *held)
{
    const slot_t *row =
        &self->view.slots[(size_t) slot_table_partition (sim, held->key) * sim->plan.settings.n +
                          held->slot];
    const node_t *taker = slot_table_node (sim, held->pending);
    if (!taker || row->pending != held->pending ||
        exemptions_apply (sim, EXEMPT_LOST_COPY,
                          taker->lost || taker->unclean || taker->standing >= STANDING_DEAD))
        return;
    if (!s_covers (sim, taker, held->key, &held->covered))
        sim_fail (sim, "dual",
                  "node%zu acknowledges a write of key-%u in slot %u of partition %u, which moves "
                  "to node%zu, and that has not got it",
                  self->index + 1, held->key, held->slot, row->partition, taker->index + 1);
}

void slot_acks_said (sim_t *sim, const node_t *self, address_t to, const message_t *message)
{
    const replicate_reply_t *stored = &message->replicate_reply;
    const mint_reply_t *minted = &message->mint_reply;
    held_promise_t *held = NULL;
    if (message->type == MESSAGE_replicate_reply && stored->result == RESULT_STORED)
        held = s_find (sim, self, to, stored->request, stored->slot, stored->hash);
    else if (message->type == MESSAGE_mint_reply && minted->status == STATUS_OK && minted->durable)
        held = s_find (sim, self, to, minted->request, minted->slot, 0);
    if (!held)
        return;
    s_check_dual (sim, self, held);
    s_add (s_given (sim, held->slot, held->key), &held->covered);
    s_drop_held (held);
}

/* ---- purges ---- */

void slot_acks_purged (sim_t *sim, const node_t *self, const node_t *to, const purge_t *purge)
{
    for (size_t i = 0; i < purge->entries.count; i++) {
        const purge_entry_t *entry = &purge->entries.items[i];
        ++*(entry->idle.count > 0 ? &sim->score.compactions : &sim->score.purges);
        uint32_t key = names_key_number (sim, entry->key);
        object_t object;
        if (key == UINT32_MAX)
            continue;
        if (entry->idle.count > 0) {
            s_add (&sim->promises.purged[key], &(context_t){.vv = entry->idle});
            continue;
        }
        /* The sender's copy may have been damaged since the purge began. */
        if (!inventory_load (sim, self->store, entry->key, INVENTORY_OWN, &object) && to &&
            to->store)
            inventory_load (sim, to->store, entry->key, INVENTORY_OWN, &object);
        s_add (&sim->promises.purged[key], &object.context);
        object_clear (&object);
    }
}

/* ---- losses and moves ---- */

/*  Forgets all acknowledgements of the slot. */
static void s_release (sim_t *sim, uint32_t partition, uint32_t slot)
{
    for (uint32_t key = 0; key < sim->plan.keys_count; key++)
        if (slot_table_partition (sim, key) == partition)
            context_clear (s_given (sim, slot, key));
}

void slot_acks_lost (sim_t *sim, const node_t *self)
{
    uint8_t n = sim->plan.settings.n;
    s_drop_all (sim, self->index); /* the process may run on and still acknowledge them */
    for (uint32_t p = 0; p < sim->plan.settings.partitions; p++)
        for (uint8_t s = 0; s < n; s++)
            if (slot_table_node (sim, sim->observed.now[(size_t) p * n + s].owner) == self)
                s_release (sim, p, s);
}

static void s_check_slot (sim_t *sim, const slot_t *row)
{
    node_t *owner = slot_table_node (sim, row->owner);
    if (owner && exemptions_apply (sim, EXEMPT_VACANT_SLOT, owner->standing == STANDING_REMOVED))
        return; /* the slot is vacant, even if no member is left to take it */
    for (uint32_t key = 0; owner && key < sim->plan.keys_count && !sim->failed; key++) {
        context_t *given = s_given (sim, row->slot, key);
        char text[32];
        object_t object;
        if (given->vv.count == 0 || slot_table_partition (sim, key) != row->partition)
            continue;
        inventory_load (sim, owner->store, names_key (key, text, sizeof text), INVENTORY_OWN,
                        &object);
        s_add (&object.context, &sim->promises.purged[key]);
        if (!context_includes (&object.context, given))
            sim_fail (sim, "slot-forgets",
                      "node%zu owns slot %u of partition %u by version %d, and has not all of "
                      "key-%u that the slot has acknowledged",
                      owner->index + 1, row->slot, row->partition, (int) row->version, key);
        object_clear (&object);
    }
}

void slot_acks_pass (sim_t *sim, const slot_t *former, const slot_t *now)
{
    const node_t *taker = slot_table_node (sim, now->owner);
    if (former->owner == now->owner)
        return;
    if (!taker || now->force != former->force ||
        exemptions_apply (sim, EXEMPT_LOST_COPY, taker->lost || taker->unclean))
        s_release (sim, now->partition, now->slot);
    else
        s_check_slot (sim, now);
}

void slot_acks_check (sim_t *sim)
{
    for (size_t place = 0; place < slot_table_places (sim) && !sim->failed; place++)
        s_check_slot (sim, &sim->observed.now[place]);
}
