/*  stores.c - see stores.h. */
#include "stores.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "core/hash.h"
#include "core/key/object.h"
#include "core/ring.h"
#include "exemptions.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "store/record.h"
#include "simulator/names.h"
#include "inventory.h"
#include "one_machine.h"
#include "slot_table.h"
#include "ttl.h"
#include "simulator/workload.h"

/*  A key can need three passes of 45 s, if its context shrinks and a neighbour goes before it. */
constexpr uint64_t PURGED_US = 240'000'000;
/* The time to repair all differences that one comparison finds. */
constexpr uint64_t EXCHANGE_US = 60'000'000;

/*  One node's copy of one key. */
typedef struct {
    bytes_t key; /* of the record, a view into its node's store */
    uint64_t hash;
    size_t node;
    bool damaged;
} record_copy_t;

typedef struct {
    sim_t *sim;
    size_t node;
    record_copy_t *items;
    size_t count;
    const char *checker;
    bool unread; /* no client has read since the faults */
    bool quiet;  /* differences only set `differ` */
    bool differ; /* a difference was found */
} copies_t;

/*  Whether the put may have two live versions. That needs two minting nodes, or a killed minter
 *  that lost a version which another machine got. With n = 1, that is a fallback. */
static bool s_may_have_twins (const sim_t *sim, uint32_t put)
{
    bool replicated = sim->plan.nodes_count - sim->plan.shards_count > 1;
    const past_write_t *change = &sim->history.changes[put];
    return change->scattered || (replicated && change->twin);
}

/*  Otherwise a put_id makes no second version while the first is live. Siblings with
 *  SIBLING_DAMAGED are exempt: they all have the same id, and no put made them. */
static void s_check_twins (sim_t *sim, size_t node, bytes_t state)
{
    object_t object;
    if (codec_decode (&object_schema, state, &object, NULL) != 0)
        return;
    for (size_t i = 0; i < object.siblings.count; i++)
        for (size_t k = 0; k < i; k++) {
            bytes_t a = object.siblings.items[i].put_id, b = object.siblings.items[k].put_id;
            uint8_t flags = object.siblings.items[i].flags | object.siblings.items[k].flags;
            if (a.size == 0 || !bytes_equal (a, b) || (flags & (SIBLING_DAMAGED | SIBLING_DELETED)))
                continue;
            uint32_t put = history_put (&sim->history, object.siblings.items[i].value);
            if (put == NO_CHANGE ||
                !exemptions_apply (sim, EXEMPT_TWO_MINTERS, s_may_have_twins (sim, put)))
                sim_fail (sim, "twins", "node%zu holds two versions that the put_id of put %d made",
                          node + 1, (int) put);
        }
    codec_clear (&object_schema, &object);
}

static bool s_visit (void *argument, bytes_t key, bytes_t value)
{
    copies_t *copies = argument;
    stored_t record;
    const char *why = "";
    bool damaged = record_decode (value, &record, &why) != 0;
    if (damaged && copies->unread)
        record = (stored_t){0}; /* the node cannot notice the damage without a read */
    else if (key.size <= RECORD_KEY_PREFIX_BYTES || damaged) {
        sim_fail (copies->sim, "equal-replicas", "node%zu holds a damaged record: %s",
                  copies->node + 1, why);
        return false;
    }
    if (!damaged && hash_bytes (record.object) != record.hash)
        sim_fail (copies->sim, "equal-replicas",
                  "node%zu holds a record whose hash is another state's", copies->node + 1);
    bytes_t name =
        bytes_view (key.data + RECORD_KEY_PREFIX_BYTES, key.size - RECORD_KEY_PREFIX_BYTES);
    /* Some workloads keep their writes out of sim->history. */
    if (!damaged && workload_keeps_history (copies->sim) && !names_is_aside (name))
        s_check_twins (copies->sim, copies->node, record.object);
    copies->items = memory_grow (copies->items, copies->count, sizeof *copies->items);
    copies->items[copies->count++] =
        (record_copy_t){.key = bytes_copy (key.data, key.size),
                        .hash = damaged ? 0 : hash_bytes (record.object),
                        .damaged = damaged,
                        .node = copies->node};
    return true;
}

static int s_compare (const void *a, const void *b)
{
    const record_copy_t *left = a, *right = b;
    int order = bytes_compare (left->key, right->key);
    if (order != 0)
        return order;
    return left->node < right->node ? -1 : left->node > right->node;
}

/*  Records a difference, and reports it unless `quiet`. */
static void s_differ (copies_t *copies, const char *format, ...)
    __attribute__ ((format (printf, 2, 3)));
static void s_differ (copies_t *copies, const char *format, ...)
{
    char text[256];
    va_list arguments;
    copies->differ = true;
    va_start (arguments, format);
    vsnprintf (text, sizeof text, format, arguments);
    va_end (arguments);
    if (!copies->quiet)
        sim_fail (copies->sim, copies->checker, "%s", text);
}

/*  Compares the `count` copies of one key, from `first` on, with each other and with its owners. */
static void s_check_key (copies_t *copies, size_t first, size_t count)
{
    sim_t *sim = copies->sim;
    const record_copy_t *items = copies->items + first;
    uint32_t partition = (uint32_t) items->key.data[0] << 8 | items->key.data[1];
    int size = (int) (items->key.size - RECORD_KEY_PREFIX_BYTES);
    const char *name = (const char *) items->key.data + RECORD_KEY_PREFIX_BYTES;
    size_t owners = 0;
    bool damaged = false;
    for (size_t i = 0; i < count; i++)
        damaged |= items[i].damaged;
    if (exemptions_apply (sim, EXEMPT_DAMAGED_RECORD, damaged))
        return;
    for (uint32_t s = 0; s < sim->plan.settings.n; s++) {
        const node_t *owner = slot_table_owner (sim, partition, s);
        bool holds = false;
        for (size_t i = 0; owner && i < count; i++)
            holds = holds || items[i].node == owner->index;
        if (owner && !holds)
            s_differ (copies, "node%zu owns %.*s and holds no state of it", owner->index + 1, size,
                      name);
        owners += owner != NULL;
    }
    if (count != owners)
        s_differ (copies, "%zu nodes hold %.*s, which has %zu owners", count, size, name, owners);
    for (size_t i = 1; i < count; i++)
        if (items[i].hash != items[0].hash)
            s_differ (copies, "node%zu and node%zu hold different states of %.*s",
                      items[0].node + 1, items[i].node + 1, size, name);
}

/*  Gathers all copies of all keys, and compares them. */
static void s_compare_all (copies_t *copies)
{
    sim_t *sim = copies->sim;
    for (size_t i = 0; i < sim->plan.nodes_count; i++) {
        copies->node = i;
        if (store_scan (sim->nodes[i].store, STORE_DATA, (bytes_t){0}, (bytes_t){0}, 0, s_visit,
                        copies) != STORE_OK)
            sim_fail (sim, "equal-replicas", "the store of node%zu cannot be read", i + 1);
    }
    if (copies->count > 0)
        qsort (copies->items, copies->count, sizeof *copies->items, s_compare);
    for (size_t first = 0, end; first < copies->count && !sim->failed; first = end) {
        for (end = first + 1; end < copies->count; end++)
            if (!bytes_equal (copies->items[first].key, copies->items[end].key))
                break;
        s_check_key (copies, first, end - first);
        sim->score.checked += !copies->quiet;
    }
    for (size_t i = 0; i < copies->count; i++)
        bytes_clear (&copies->items[i].key);
    free (copies->items);
}

void stores_check (sim_t *sim)
{
    copies_t copies = {.sim = sim, .checker = "equal-replicas"};
    s_compare_all (&copies);
}

void stores_await_equal (sim_t *sim)
{
    uint64_t until_us = sim->now_us + sim->plan.settings.repair_s * 4000000u + EXCHANGE_US;
    while (!sim->failed) {
        copies_t copies = {
            .sim = sim, .checker = "converge", .unread = true, .quiet = sim->now_us < until_us};
        s_compare_all (&copies);
        if (!copies.differ || !copies.quiet)
            return;
        sim_pass (sim, sim->now_us + 500000, false);
    }
}

/* ---- purges ---- */

typedef struct {
    const sim_t *sim;
    uint64_t time_us; /* since 1970, when the wait began */
    bool brief;       /* Only keys count that have expired by then, and brief tombstones. */
    uint32_t count;   /* of tombstones */
    char name[40];    /* of one of them */
} tombstones_left_t;

/*  Returns true if the state has promised a ballot after `time_us`, by a clock that was ahead. */
static bool s_has_ballot (bytes_t state, uint64_t time_us)
{
    object_t object;
    object_decode_or_empty (state, &object);
    bool has = object.promise_us > time_us;
    object_clear (&object);
    return has;
}

static bool s_must_go (const tombstones_left_t *left, const stored_t *record)
{
    if (left->brief)
        return (record->flags & (RECORD_ENDS | RECORD_KEY_ENDS)) &&
               record->seen_ms * 1000 <= left->time_us + (record->live == 0 ? PURGED_US / 2 : 0);
    return record->live == 0 || (record->flags & (RECORD_WIDE | RECORD_TYPED)) == RECORD_WIDE;
}

static bool s_find_tombstone (void *argument, bytes_t key, bytes_t value)
{
    tombstones_left_t *left = argument;
    stored_t record;
    if (record_decode (value, &record, NULL) == 0 && s_must_go (left, &record) &&
        key.size > RECORD_KEY_PREFIX_BYTES &&
        !exemptions_apply (left->sim, EXEMPT_FUTURE_PROMISE,
                           s_has_ballot (record.object, left->time_us))) {
        left->count++;
        snprintf (left->name, sizeof left->name, "%.*s", (int) (key.size - RECORD_KEY_PREFIX_BYTES),
                  (const char *) key.data + RECORD_KEY_PREFIX_BYTES);
    }
    return true;
}

void stores_await_purged (sim_t *sim)
{
    /* If a clock was ahead, a tombstone's grace period begins again when that is noticed. */
    uint64_t grace_s = sim->plan.purges_expired_only ? 0 : sim->plan.settings.grace_s;
    uint64_t until_us = sim->now_us + 2 * grace_s * 1000000u + PURGED_US;
    uint64_t time_us = sim->wall_ms * 1000 + sim->now_us;
    if (!sim->plan.purges)
        return;
    for (;;) {
        size_t node = 0;
        tombstones_left_t left = {
            .sim = sim, .time_us = time_us, .brief = sim->plan.purges_expired_only};
        for (; node < sim->plan.nodes_count && left.count == 0; node++)
            (void) store_scan (sim->nodes[node].store, STORE_DATA, (bytes_t){0}, (bytes_t){0}, 0,
                               s_find_tombstone, &left);
        /* A damaged tombstone cannot be purged. */
        if (left.count == 0 || sim->failed ||
            exemptions_apply (sim, EXEMPT_DAMAGED_RECORD, inventory_damaged_header (sim)))
            return;
        if (sim->now_us > until_us) {
            sim_fail (sim, "purged",
                      "node%zu holds %u tombstones, one of %s, four minutes after they were old "
                      "enough, with all members up",
                      node, left.count, left.name);
            return;
        }
        sim_pass (sim, sim->now_us + 1000000, false);
    }
}

/* ---- at an acknowledgement ---- */

static bool s_holds (const sim_t *sim, store_t *disk, int slot, const past_write_t *change)
{
    char text[32];
    object_t object;
    bool found = false;
    inventory_load (sim, disk, names_key (change->key, text, sizeof text), slot, &object);
    for (size_t i = 0; i < object.siblings.count; i++)
        found |= bytes_equal (object.siblings.items[i].value, change->value);
    object_clear (&object);
    return found;
}

/*  By node: the slots for which its disk holds the put at this moment, as owner and as hints. */
typedef struct {
    unsigned own[SIM_NODES];
    unsigned hints[SIM_NODES];
} stored_slots_t;

/*  The slot, as a bit, for which the node holds the partition's data. That is its own slot, or a
 *  vacant one whose data it still has to hand over. A removed node serves its former slot until it
 *  learns of its removal (consistency.md). The table has lost that slot, so any may be it. So it
 *  is with each node in a split brain, where the table is that of one side. */
static unsigned s_stands_for (sim_t *sim, uint32_t partition, const node_t *node)
{
    unsigned vacant = 0;
    for (uint32_t s = 0; s < sim->plan.settings.n; s++) {
        const node_t *owner = slot_table_owner (sim, partition, s);
        /* A node on an older copy serves the slots that it had then, until it meets a member. */
        const slot_t *own = &node->view.slots[partition * sim->plan.settings.n + s];
        if (owner == node || (node->restored && slot_table_node (sim, own->owner) == node))
            return 1u << s;
        if (!owner)
            vacant = 1u << s;
    }
    bool unaware = exemptions_apply (sim, EXEMPT_REMOVED_NODE,
                                     node->standing == STANDING_REMOVED && node->up) ||
                   sim->sides == SIDES_DIVIDED;
    return unaware ? (1u << sim->plan.settings.n) - 1 : vacant;
}

static void s_find_stored_slots (sim_t *sim, const past_write_t *change, stored_slots_t *stored)
{
    uint32_t partition = slot_table_partition (sim, change->key);
    memset (stored, 0, sizeof *stored);
    for (size_t i = 0; i < sim->plan.nodes_count; i++) {
        store_t *disk = memory_store_backup (sim->nodes[i].store);
        if (s_holds (sim, disk, INVENTORY_OWN, change))
            stored->own[i] = s_stands_for (sim, partition, &sim->nodes[i]);
        for (int slot = 0; slot < (int) sim->plan.settings.n; slot++)
            stored->hints[i] |= (unsigned) s_holds (sim, disk, slot, change) << slot;
        store_destroy (&disk);
    }
}

/*  The most nodes from `node` on that can each be matched with a distinct slot outside `taken`. */
static uint32_t s_match (const sim_t *sim, const stored_slots_t *stored, size_t node,
                         unsigned taken)
{
    if (node == sim->plan.nodes_count)
        return 0;
    uint32_t best = s_match (sim, stored, node + 1, taken);
    unsigned free = (stored->own[node] | stored->hints[node]) & ~taken;
    for (unsigned s = 0; s < sim->plan.settings.n; s++)
        if (free >> s & 1) {
            uint32_t count = 1 + s_match (sim, stored, node + 1, taken | 1u << s);
            best = MAX_OF (count, best);
        }
    return best;
}

void stores_check_durable (sim_t *sim, const call_t *attempt)
{
    uint32_t index = attempt->change;
    const past_write_t *change = &sim->history.changes[index];
    stored_slots_t stored;
    uint32_t owners = 0, copies = 0, holding = 0;
    history_touch (&sim->history);
    if (change->remove || exemptions_of_durability (sim) || exemptions_of_replaced (sim, index) ||
        ttl_is_gone (sim, change))
        return;
    s_find_stored_slots (sim, change, &stored);
    for (size_t i = 0; i < sim->plan.nodes_count; i++) {
        owners += stored.own[i] != 0;
        holding |= (uint32_t) ((stored.own[i] | stored.hints[i]) != 0) << i;
        copies += (uint32_t) (stored.own[i] != 0) + (uint32_t) __builtin_popcount (stored.hints[i]);
    }
    /* Nodes that acknowledged the put and then lost their disks count too. */
    owners += change->lost;
    copies += change->lost;
    uint32_t counted = change->strict ? owners : change->lost + s_match (sim, &stored, 0, 0);
    if (counted < change->w && copies >= change->w)
        sim_fail (sim, "no-double-count",
                  "put %u of key-%u was answered ok with w=%u%s; disks have %u copies of it, and "
                  "%u count",
                  index, change->key, change->w, change->strict ? " by owners" : "", copies,
                  counted);
    else if (counted < change->w)
        sim_fail (sim, "durable",
                  "put %u of key-%u was answered ok with w=%u, and %u disks have it", index,
                  change->key, change->w, counted);
    else
        one_machine_check_acks (sim, attempt, holding);
}
