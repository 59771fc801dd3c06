/*  inventory.c - see inventory.h. */
#include "inventory.h"

#include <stdlib.h>

#include "core/hash.h"
#include "core/ring.h"
#include "core/share.h"
#include "messages/memory.h"
#include "store/record.h"
#include "simulator/names.h"

typedef struct {
    sim_t *sim;
    inventory_t *inventory;
    size_t prefix;
    size_t damaged;
} inventory_scan_t;

static bool s_visit (void *argument, bytes_t key, bytes_t value)
{
    inventory_scan_t *scan = argument;
    stored_t record;
    object_t object;
    if (record_decode (value, &record, NULL) != 0 ||
        codec_decode (&object_schema, record.object, &object, NULL) != 0) {
        scan->damaged++;
        return true;
    }
    uint32_t number = key.size <= scan->prefix
                          ? UINT32_MAX
                          : names_key_number (scan->sim, bytes_view (key.data + scan->prefix,
                                                                     key.size - scan->prefix));
    if (scan->inventory && number != UINT32_MAX) {
        /* The prefix tells a hint from the owner's record. */
        scan->inventory->states[number] += record.hash + scan->prefix;
        int64_t count;
        if (share_sum (&object, (bytes_t){0}, &count))
            scan->inventory->adds[number] |= (uint64_t) count;
        for (size_t i = 0; i < object.siblings.count; i++) {
            uint32_t put = history_put (&scan->sim->history, object.siblings.items[i].value);
            if (put != NO_CHANGE)
                set_add (scan->inventory->puts, put);
            if (put != NO_CHANGE && scan->prefix == RECORD_KEY_PREFIX_BYTES)
                set_add (scan->inventory->owned, put);
        }
    }
    codec_clear (&object_schema, &object);
    return true;
}

static size_t s_take (sim_t *sim, const node_t *node, inventory_t *inventory)
{
    inventory_scan_t scan = {.sim = sim, .inventory = inventory, .prefix = RECORD_KEY_PREFIX_BYTES};
    store_scan (node->store, STORE_DATA, (bytes_t){0}, (bytes_t){0}, 0, s_visit, &scan);
    scan.prefix = RECORD_HINT_PREFIX_BYTES;
    store_scan (node->store, STORE_HINTS, (bytes_t){0}, (bytes_t){0}, 0, s_visit, &scan);
    return scan.damaged;
}

inventory_t *inventory_new (sim_t *sim, const node_t *node)
{
    inventory_t *self = memory_new (1, sizeof *self);
    self->puts = set_new (&sim->history);
    self->owned = set_new (&sim->history);
    self->states = memory_new (sim->plan.keys_count, sizeof *self->states);
    self->adds = memory_new (sim->plan.keys_count, sizeof *self->adds);
    self->damaged = s_take (sim, node, self);
    return self;
}

void inventory_destroy (inventory_t **self_p)
{
    inventory_t *self = *self_p;
    if (!self)
        return;
    free (self->puts);
    free (self->owned);
    free (self->states);
    free (self->adds);
    free (self);
    *self_p = NULL;
}

bytes_t inventory_state (const sim_t *sim, const node_t *node, const mint_t *mint)
{
    uint8_t data[RECORD_HINT_KEY_BYTES];
    uint64_t hash = hash_bytes (mint->key);
    uint32_t partition = ring_partition (sim->plan.settings.partitions, hash);
    bytes_t value, key = mint->hint ? record_hint_key (data, partition, mint->slot, hash, mint->key)
                                    : record_key (data, partition, hash, mint->key);
    stored_t record;
    bool found =
        store_get (node->store, mint->hint ? STORE_HINTS : STORE_DATA, key, &value) == STORE_OK &&
        record_decode (value, &record, NULL) == 0;
    return found ? record.object : bytes_view (NULL, 0);
}

size_t inventory_damaged (sim_t *sim)
{
    size_t count = 0;
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        count += s_take (sim, &sim->nodes[i], NULL);
    return count;
}
