/*  cmd_ring.c - `cartwheel ring`: each node's slots, their balance, and their spread over zones. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client/routing/routing_table.h"
#include "tools/cli/command.h"
#include "health.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"

typedef struct {
    const ring_reply_t *rings;
    uint32_t n;       /* the fewest slots that a partition has */
    uint64_t *slots;  /* of each node */
    uint64_t total;   /* slots that have an owner */
    uint64_t vacant;  /* slots without an owner */
    uint64_t crowded; /* partitions with two replicas in one named zone */
    double weight;    /* of the shown nodes */
    bool *shown;      /* of each node: the reply has the slots of its region */
} tally_ring_t;

static void s_clear (tally_ring_t *tally)
{
    free (tally->slots);
    free (tally->shown);
}

/*  Whether the node should hold slots. A leaving node hands them over. */
static bool s_stays (const ring_node_t *node)
{
    return !bytes_equal (node->state, bytes_text ("leaving"));
}

static bool s_same_zone (const ring_reply_t *rings, uint64_t a, uint64_t b)
{
    bytes_t zone = rings->nodes.items[a].zone;
    return zone.size && bytes_equal (zone, rings->nodes.items[b].zone);
}

static bool s_count_partition (void *argument, size_t partition, const uint64_t *owners,
                               size_t count)
{
    (void) partition;
    tally_ring_t *tally = argument;
    bool crowded = false;
    for (size_t i = 0; i < count; i++) {
        tally->slots[owners[i]]++;
        for (size_t j = 0; j < i; j++)
            crowded |= s_same_zone (tally->rings, owners[i], owners[j]);
    }
    tally->total += count;
    tally->crowded += crowded;
    if (count < tally->n)
        tally->vacant += tally->n - count;
    return true;
}

static bytes_t s_node_name (const ring_node_t *node)
{
    return node->shard_of.size > 0 ? node->shard_of : node->name;
}

/*  Returns the member's part of its node's weight: the shards divide that. */
static double s_weight (const ring_node_list_t *nodes, size_t index)
{
    size_t shards = 1;
    for (size_t i = 0; i < nodes->count; i++)
        shards += nodes->items[i].shard_of.size > 0 && s_stays (&nodes->items[i]) &&
                  bytes_equal (nodes->items[i].shard_of, s_node_name (&nodes->items[index]));
    return nodes->items[index].weight / (double) shards;
}

/*  Chooses the nodes to show, and adds up their weights. */
static void s_choose (tally_ring_t *tally)
{
    const ring_node_list_t *nodes = &tally->rings->nodes;
    tally->shown = memory_new (nodes->count, sizeof *tally->shown);
    for (size_t i = 0; i < nodes->count; i++) {
        for (size_t k = 0; k < nodes->count && !tally->shown[i]; k++)
            tally->shown[i] =
                tally->total == 0 || (tally->slots[k] > 0 &&
                                      bytes_equal (nodes->items[k].region, nodes->items[i].region));
        if (tally->shown[i] && s_stays (&nodes->items[i]))
            tally->weight += s_weight (nodes, i);
    }
}

static double s_fair (const tally_ring_t *tally, size_t node)
{
    if (tally->weight <= 0 || !s_stays (&tally->rings->nodes.items[node]))
        return 0;
    return (double) tally->total * s_weight (&tally->rings->nodes, node) / tally->weight;
}

static int s_by_name (const void *left, const void *right)
{
    return bytes_compare ((*(const ring_node_t *const *) left)->name,
                          (*(const ring_node_t *const *) right)->name);
}

/*  Sorts the shown nodes by name. The list ends with NULL, and the caller frees it. Counts stay at
 *  each node's original index. */
static const ring_node_t **s_sort (const tally_ring_t *tally)
{
    const ring_reply_t *rings = tally->rings;
    size_t count = 0;
    const ring_node_t **sorted = memory_new (rings->nodes.count + 1, sizeof *sorted);
    for (size_t i = 0; i < rings->nodes.count; i++)
        if (tally->shown[i])
            sorted[count++] = &rings->nodes.items[i];
    qsort (sorted, count, sizeof *sorted, s_by_name);
    return sorted;
}

static void s_print_nodes (const tally_ring_t *tally)
{
    static const char *const titles[] = {"NODE",  "ZONE",   ">WEIGHT", "STATE", ">SLOTS",
                                         ">FAIR", "CLIENT", "VERSION", NULL};
    table_t table;
    table_begin (&table, titles);
    double fullest = 0;
    uint64_t max = 0;
    size_t staying_nodes = 0;
    AUTO_FREE const ring_node_t **sorted = s_sort (tally);
    for (size_t at = 0; sorted[at]; at++) {
        const ring_node_t *node = sorted[at];
        size_t i = (size_t) (node - tally->rings->nodes.items);
        double fair = s_fair (tally, i);
        if (fair > 0 && (double) tally->slots[i] / fair > fullest)
            fullest = (double) tally->slots[i] / fair;
        staying_nodes += s_stays (node);
        max = MAX_OF (tally->slots[i], max);
        table_add (&table, print_text (node->name, false));
        table_add (&table, node->zone.size ? print_text (node->zone, false) : memory_string ("-"));
        table_add (&table, print_format ("%.4g", node->weight));
        table_add (&table, print_text (node->state, false));
        table_add (&table, print_format ("%" PRIu64, tally->slots[i]));
        table_add (&table, print_format ("%.1f", fair));
        table_add (&table, print_text (node->client, false));
        table_add (&table,
                   node->version.size ? print_text (node->version, false) : memory_string ("-"));
    }
    table_print (&table, stdout);
    table_end (&table);
    double mean = staying_nodes ? (double) tally->total / (double) staying_nodes : 0;
    printf ("\nbalance: max over mean %.2f; the fullest node has %.2f times its fair share\n",
            mean > 0 ? (double) max / mean : 0, fullest);
}

/*  Each zone once, with its nodes and slots, in the order of the table above. */
static void s_print_zones (const tally_ring_t *tally)
{
    const ring_reply_t *rings = tally->rings;
    AUTO_FREE const ring_node_t **sorted = s_sort (tally);
    for (size_t i = 0; sorted[i]; i++) {
        bytes_t zone = sorted[i]->zone;
        size_t first = 0;
        while (first < i && !bytes_equal (sorted[first]->zone, zone))
            first++;
        if (first < i)
            continue;
        size_t nodes = 0;
        uint64_t slots = 0;
        for (size_t j = i; sorted[j]; j++)
            if (bytes_equal (sorted[j]->zone, zone)) {
                nodes++;
                slots += tally->slots[sorted[j] - rings->nodes.items];
            }
        AUTO_FREE char *name = zone.size ? print_text (zone, false) : memory_string ("(none)");
        printf ("zone %s: %zu node%s, %" PRIu64 " slots\n", name, nodes, nodes == 1 ? "" : "s",
                slots);
    }
    if (tally->crowded)
        printf ("%" PRIu64 " partitions have two replicas in one zone\n", tally->crowded);
}

/*  Each region once. A node reports only the slots that serve its own requests. */
static void s_print_regions (const tally_ring_t *tally)
{
    const ring_node_list_t *nodes = &tally->rings->nodes;
    for (size_t i = 0; i < nodes->count; i++) {
        const ring_node_t *node = &nodes->items[i], *first = nodes->items;
        while (!bytes_equal (first->region, node->region))
            first++;
        if (first != node || node->region.size == 0)
            continue;
        AUTO_FREE char *name = print_text (node->region, false),
                       *client = print_word (node->client);
        if (tally->shown[i])
            printf ("region %s: shown above\n", name);
        else if (bytes_equal (node->region, tally->rings->region))
            printf ("region %s: no replicas\n", name);
        else
            printf ("region %s: see `cartwheel --node %s ring`\n", name, client);
    }
}

/*  While n changes, the ring has the largest n of any partition, and only `status` the least. */
static command_exit_t s_print (const ring_reply_t *rings, const status_reply_t *status)
{
    AUTO (s_clear)
    tally_ring_t tally = {.rings = rings, .n = status->steps > 0 ? status->n : rings->n};
    tally.slots = memory_new (rings->nodes.count, sizeof *tally.slots);
    if (routing_table_each_partition (rings, s_count_partition, &tally))
        return command_fail_reply ("`owners` has an invalid index");
    AUTO_FREE char *cluster = print_text (rings->cluster, false);
    printf ("cluster %s, ring version %" PRIu64 ": %" PRIu32 " partitions, n = %" PRIu32
            ", r = %" PRIu32 ", w = %" PRIu32 ", %" PRIu64 " slots, %" PRIu64 " of them vacant",
            cluster, rings->version, rings->partitions, rings->n, rings->r, rings->w,
            tally.total + tally.vacant, tally.vacant);
    if (status->steps > 0)
        health_note_replicas (stdout, status);
    puts ("\n");
    s_choose (&tally);
    s_print_nodes (&tally);
    s_print_zones (&tally);
    s_print_regions (&tally);
    return COMMAND_DONE;
}

static command_exit_t s_show (const ring_reply_t *rings, cw_client_t *client)
{
    AUTO (answer_clear) answer_t answer = {0};
    answer_ask (&answer, client, "status", NULL);
    return s_print (rings, &answer.status);
}

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    AUTO (answer_clear) answer_t answer = {0};
    command_exit_t result = command_ask (&answer, client, "ring", NULL);
    if (result != COMMAND_DONE)
        return result;
    if (!options->json)
        return s_show (&answer.ring, client);
    print_json_reply (answer.frame);
    return COMMAND_DONE;
}

const command_t command_ring = {
    .name = "ring",
    .summary = "Show how the data is spread over nodes and zones",
    .help = "A slot is one replica of a partition of the keys. FAIR is the number of slots that a "
            "node's weight calls for. With --json, the nodes of each partition are listed too.",
    .example = "  cartwheel ring --json\n",
    .json = true,
    .run = s_run,
};
