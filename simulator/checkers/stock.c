/*  stock.c - see stock.h. */
#include "stock.h"

#include <stdlib.h>

#include "messages/memory.h"
#include "store/record.h"
#include "simulator/names.h"

typedef struct {
    sim_t *sim;
    stock_t *stock;
    size_t prefix;
    size_t damaged;
} stocktaking_t;

static bool s_visit (void *argument, bytes_t key, bytes_t value)
{
    stocktaking_t *taking = argument;
    stored_t record;
    object_t object;
    if (record_decode (value, &record, NULL) != 0 ||
        codec_decode (&object_schema, record.object, &object, NULL) != 0) {
        taking->damaged++;
        return true;
    }
    uint32_t number = key.size <= taking->prefix
                          ? UINT32_MAX
                          : names_key_number (taking->sim, bytes_view (key.data + taking->prefix,
                                                                       key.size - taking->prefix));
    if (taking->stock && number != UINT32_MAX) {
        /* A hint is another record than the owner's. */
        taking->stock->states[number] += record.hash + taking->prefix;
        for (size_t i = 0; i < object.siblings.count; i++) {
            uint32_t put = history_put (&taking->sim->history, object.siblings.items[i].value);
            if (put != NO_CHANGE)
                set_add (taking->stock->puts, put);
            if (put != NO_CHANGE && taking->prefix == RECORD_KEY_PREFIX_BYTES)
                set_add (taking->stock->owned, put);
        }
    }
    codec_clear (&object_schema, &object);
    return true;
}

static size_t s_take (sim_t *sim, const node_t *node, stock_t *stock)
{
    stocktaking_t taking = {.sim = sim, .stock = stock, .prefix = RECORD_KEY_PREFIX_BYTES};
    store_scan (node->store, STORE_DATA, (bytes_t){0}, (bytes_t){0}, 0, s_visit, &taking);
    taking.prefix = RECORD_HINT_PREFIX_BYTES;
    store_scan (node->store, STORE_HINTS, (bytes_t){0}, (bytes_t){0}, 0, s_visit, &taking);
    return taking.damaged;
}

stock_t *stock_new (sim_t *sim, const node_t *node)
{
    stock_t *self = memory_new (1, sizeof *self);
    self->puts = set_new (&sim->history);
    self->owned = set_new (&sim->history);
    self->states = memory_new (sim->plan.keys_count, sizeof *self->states);
    self->damaged = s_take (sim, node, self);
    return self;
}

void stock_destroy (stock_t **self_p)
{
    stock_t *self = *self_p;
    if (!self)
        return;
    free (self->puts);
    free (self->owned);
    free (self->states);
    free (self);
    *self_p = NULL;
}

size_t stock_damaged (sim_t *sim)
{
    size_t count = 0;
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        count += s_take (sim, &sim->nodes[i], NULL);
    return count;
}
