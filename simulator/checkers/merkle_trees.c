/*  merkle_trees.c - see merkle_trees.h. */
#include "merkle_trees.h"

#include <stdlib.h>

#include "core/hash.h"
#include "core/merkle.h"
#include "exemptions.h"
#include "messages/memory.h"
#include "simulator/sim_node.h"
#include "store/record.h"
#include "slot_table.h"

constexpr uint64_t ANSWER_US = 1'000'000; /* longer than a replica takes to read its mail */
#define DISPUTES_MAX 3u

/*  Counts the node's slots, in a fixed order. Fills `ids`, unless it is NULL. */
static size_t s_list (sim_t *sim, const node_t *self, slot_id_t *ids)
{
    size_t count = 0;
    for (uint32_t p = 0; p < sim->plan.settings.partitions; p++)
        for (uint8_t s = 0; s < sim->plan.settings.n; s++)
            if (count < LIMIT_ROOTS_COUNT && slot_table_owner (sim, p, s) == self) {
                if (ids)
                    ids[count] = (slot_id_t){.partition = p, .slot = s};
                count++;
            }
    return count;
}

static void s_ask (sim_t *sim, node_t *self)
{
    message_t *message = message_new (MESSAGE_roots);
    roots_t *roots = &message->roots;
    roots->request = 1;
    roots->ids.items = memory_new (s_list (sim, self, NULL), sizeof *roots->ids.items);
    roots->ids.count = s_list (sim, self, roots->ids.items);
    message->from = (address_t){.node = 0, .role = ROLE_MONITOR};
    self->asked = roots->ids.count > 0;
    sim_node_post (sim, self, ROLE_MONITOR, ROLE_REPLICA, &message);
}

typedef struct {
    merkle_t merkle;
    bool sound; /* no damaged record so far */
} recount_t;

static bool s_count (void *argument, bytes_t key, bytes_t value)
{
    recount_t *recount = argument;
    stored_t record;
    if (record_decode (value, &record, NULL) != 0 || key.size <= RECORD_KEY_PREFIX_BYTES) {
        recount->sound = false; /* the hash of a damaged record is unknown */
        return false;
    }
    uint32_t partition = (uint32_t) key.data[0] << 8 | key.data[1];
    bytes_t name =
        bytes_view (key.data + RECORD_KEY_PREFIX_BYTES, key.size - RECORD_KEY_PREFIX_BYTES);
    /* No other record is ever stable. */
    bool may_go = record.live == 0 || (record.flags & RECORD_WIDE);
    if (!(record.flags & RECORD_STABLE) || !may_go)
        merkle_toggle (&recount->merkle, partition, hash_bytes (name), hash_bytes (record.object));
    return true;
}

void merkle_trees_judge (sim_t *sim, node_t *self, const roots_reply_t *reply)
{
    slot_id_t *ids = memory_new (LIMIT_ROOTS_COUNT, sizeof *ids);
    size_t count = s_list (sim, self, ids);
    recount_t recount = {.sound = true};
    self->asked = false;
    merkle_init (&recount.merkle, sim->plan.settings.partitions);
    (void) store_scan (self->store, STORE_DATA, (bytes_t){0}, (bytes_t){0}, 0, s_count, &recount);
    if (reply->roots.count != count)
        sim_fail (sim, "tree", "node%zu was asked for %zu roots and gives %zu", self->index + 1,
                  count, reply->roots.count);
    bool damaged = exemptions_apply (sim, EXEMPT_DAMAGED_RECORD, !recount.sound);
    for (size_t i = 0; i < count && !damaged && !sim->failed; i++) {
        const root_t *root = &reply->roots.items[i];
        if (!root->served)
            sim_fail (sim, "tree", "at rest node%zu has no tree of slot %u of partition %u",
                      self->index + 1, ids[i].slot, ids[i].partition);
        else if (root->hash == merkle_hash (&recount.merkle, ids[i].partition, 0, 0))
            continue;
        else if (++self->differing_roots < DISPUTES_MAX) { /* a purge may have intervened */
            s_ask (sim, self);
            break;
        } else
            sim_fail (sim, "tree", "node%zu's tree of partition %u is not what its store holds",
                      self->index + 1, ids[i].partition);
    }
    merkle_clear (&recount.merkle);
    free (ids);
}

void merkle_trees_check (sim_t *sim)
{
    for (size_t i = 0; i < sim->plan.nodes_count; i++) {
        sim->nodes[i].differing_roots = 0;
        s_ask (sim, &sim->nodes[i]);
    }
    sim_pass (sim, sim->now_us + ANSWER_US, false);
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        if (sim->nodes[i].asked)
            sim_fail (sim, "tree", "node%zu does not say what is in its trees", i + 1);
}
