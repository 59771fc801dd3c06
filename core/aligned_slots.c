/*  aligned_slots.c - see aligned_slots.h. */
#include "aligned_slots.h"

#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"
#include "machines.h"
#include "ring.h"

/*  Orders the members node by node, and a node's shards by their numbers. */
static int s_order (const void *a, const void *b)
{
    const member_t *one = *(const member_t *const *) a, *other = *(const member_t *const *) b;
    int order = bytes_compare (machines_node_name (one), machines_node_name (other));
    order = order != 0 ? order : one->shard - other->shard;
    return order != 0 ? order : (one->node > other->node) - (one->node < other->node);
}

/*  Fills in for each partition which of `count` shards has it. Their parts differ by 1 at most. */
static void s_divide (uint32_t *shards, uint32_t partitions, size_t count)
{
    uint32_t *held = memory_new (count, sizeof *held);
    memset (shards, 0, partitions * sizeof *shards);
    held[0] = partitions;
    for (uint32_t taker = 1; taker < count; taker++) {
        uint32_t part = partitions / (taker + 1);
        for (uint32_t spared = 2; spared-- > 0;) /* The givers that have most give first. */
            for (uint32_t p = 0; p < partitions && held[taker] < part; p++)
                if (held[shards[p]] > part + spared) {
                    held[shards[p]]--;
                    held[taker]++;
                    shards[p] = taker;
                }
    }
    free (held);
}

void aligned_slots_deal (uint32_t partitions, uint8_t n, const member_list_t *members,
                         uint64_t *owners)
{
    const member_t **sorted = memory_new (members->count, sizeof (member_t *));
    uint32_t *shards = memory_new (partitions, sizeof *shards);
    size_t present = 0, divided = 0;
    for (size_t i = 0; i < members->count; i++)
        if (members->items[i].node != 0 && members->items[i].state <= MEMBER_UP)
            sorted[present++] = &members->items[i];
    qsort (sorted, present, sizeof (member_t *), s_order);
    for (size_t i = 0, count; i < present; i += count) {
        const member_t **ours = sorted + i;
        for (count = 1; i + count < present && ours[count]->shard > 0 &&
                        bytes_equal (ours[count]->shard_of, ours[0]->name);)
            count++;
        if (count == 1)
            continue;
        if (count != divided)
            s_divide (shards, partitions, divided = count);
        for (size_t place = 0; place < (size_t) partitions * n; place++)
            if (owners[place] == ours[0]->node)
                owners[place] = ours[shards[place / n]]->node;
    }
    free (shards);
    free (sorted);
}
