/*  inventory.c - see inventory.h. */
#include "inventory.h"

#include <stdlib.h>

#include "core/hash.h"
#include "core/ring.h"
#include "core/key/counter_share.h"
#include "messages/memory.h"
#include "store/record.h"
#include "simulator/names.h"

typedef struct {
    sim_t *sim;
    inventory_t *inventory;
    size_t prefix;
    size_t damaged;
} inventory_scan_t;

static void s_note (const sim_t *sim, inventory_t *self, uint32_t key, const object_t *object,
                    bool owned)
{
    int64_t count;
    if (counter_share_sum (object, (bytes_t){0}, &count))
        self->adds[key] |= (uint64_t) count;
    for (size_t i = 0; i < object->siblings.count; i++) {
        uint32_t put = history_put (&sim->history, object->siblings.items[i].value);
        if (put == NO_CHANGE)
            continue;
        set_add (self->puts, put);
        set_add (owned ? self->owned : self->hinted, put);
    }
}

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
        s_note (scan->sim, scan->inventory, number, &object,
                scan->prefix == RECORD_KEY_PREFIX_BYTES);
    }
    codec_clear (&object_schema, &object);
    return true;
}

static size_t s_take (sim_t *sim, const node_t *node, inventory_t *inventory)
{
    inventory_scan_t scan = {.sim = sim, .inventory = inventory, .prefix = RECORD_KEY_PREFIX_BYTES};
    (void) store_scan (node->store, STORE_DATA, (bytes_t){0}, (bytes_t){0}, 0, s_visit, &scan);
    scan.prefix = RECORD_HINT_PREFIX_BYTES;
    (void) store_scan (node->store, STORE_HINTS, (bytes_t){0}, (bytes_t){0}, 0, s_visit, &scan);
    return scan.damaged;
}

static inventory_t *s_new (const sim_t *sim)
{
    inventory_t *self = memory_new (1, sizeof *self);
    self->puts = set_new (&sim->history);
    self->owned = set_new (&sim->history);
    self->hinted = set_new (&sim->history);
    self->states = memory_new (sim->plan.keys_count, sizeof *self->states);
    self->adds = memory_new (sim->plan.keys_count, sizeof *self->adds);
    return self;
}

inventory_t *inventory_new (sim_t *sim, const node_t *node)
{
    inventory_t *self = s_new (sim);
    self->damaged = s_take (sim, node, self);
    return self;
}

inventory_t *inventory_merged (const sim_t *sim, uint32_t nodes)
{
    inventory_t *self = s_new (sim);
    for (uint32_t key = 0; key < sim->plan.keys_count; key++) {
        object_t object;
        bytes_t all = inventory_merge (sim, key, nodes);
        if (object_decode (all, &object) == 0)
            s_note (sim, self, key, &object, false);
        object_clear (&object);
        bytes_clear (&all);
    }
    return self;
}

void inventory_destroy (inventory_t **self_p)
{
    inventory_t *self = *self_p;
    if (!self)
        return;
    free (self->puts);
    free (self->owned);
    free (self->hinted);
    free (self->states);
    free (self->adds);
    free (self);
    *self_p = NULL;
}

static bool s_count (void *argument, bytes_t key, bytes_t value)
{
    (void) key, (void) value;
    ++*(uint64_t *) argument;
    return true;
}

uint64_t inventory_count (const node_t *node, store_database_t database, bytes_t from, bytes_t to)
{
    uint64_t count = 0;
    (void) store_scan (node->store, database, from, to, 0, s_count, &count);
    return count;
}

int inventory_read (const sim_t *sim, store_t *store, bytes_t key, int slot, bytes_t *state)
{
    uint8_t data[RECORD_HINT_KEY_BYTES];
    uint64_t hash = hash_bytes (key);
    uint32_t partition = ring_partition (sim->plan.settings.partitions, hash);
    bool hint = slot != INVENTORY_OWN;
    bytes_t value, name = hint ? record_hint_key (data, partition, (uint8_t) slot, hash, key)
                               : record_key (data, partition, hash, key);
    stored_t record;
    int rc = store_get (store, hint ? STORE_HINTS : STORE_DATA, name, &value);
    if (rc == STORE_OK && record_decode (value, &record, NULL) != 0)
        rc = RECORDS_DAMAGED;
    *state = rc == STORE_OK ? record.object : bytes_view (NULL, 0);
    return rc;
}

bool inventory_load (const sim_t *sim, store_t *store, bytes_t key, int slot, object_t *object)
{
    bytes_t state;
    *object = (object_t){0};
    return inventory_read (sim, store, key, slot, &state) == STORE_OK &&
           object_decode (state, object) == 0;
}

bytes_t inventory_state (const sim_t *sim, const node_t *node, const mint_t *mint)
{
    bytes_t state;
    inventory_read (sim, node->store, mint->key, mint->hint ? mint->slot : INVENTORY_OWN, &state);
    return state;
}

bytes_t inventory_merge (const sim_t *sim, uint32_t key, uint32_t nodes)
{
    char text[32];
    bytes_t all = {0}, name = names_key (key, text, sizeof text);
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        for (uint8_t slot = 0; (nodes >> i & 1) && slot <= sim->plan.settings.n; slot++) {
            mint_t place = {.key = name, .slot = slot, .hint = slot < sim->plan.settings.n};
            bytes_t more = object_merge_states (all, inventory_state (sim, &sim->nodes[i], &place));
            if (more.size == 0)
                continue;
            bytes_clear (&all);
            all = more;
        }
    return all;
}

size_t inventory_damaged (sim_t *sim)
{
    size_t count = 0;
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        count += s_take (sim, &sim->nodes[i], NULL);
    return count;
}

bool inventory_damaged_header (const sim_t *sim)
{
    const damaged_record_t *damaged = &sim->damaged_record;
    bytes_t value;
    stored_t header;
    return damaged->key.size > 0 &&
           store_get (sim->nodes[damaged->node].store, STORE_DATA, damaged->key, &value) ==
               STORE_OK &&
           record_decode_header (value, &header, NULL) != 0;
}
