/*  cmd_inspect.c - `cartwheel inspect KEY`: each replica's state, side by side. */
#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>

#include "tools/cli/command.h"
#include "tools/cli/key.h"
#include "messages/memory.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"

/*  Formats a field as JSON, or as "?" if the replica did not report it. A digest is shown in
 *  hex. */
static char *s_said (bytes_t raw)
{
    if (raw.size == 0 || raw.data[0] == 0xc0)
        return memory_string ("?");
    if (raw.data[0] == 0xc4 && raw.size >= 2)
        return sodium_bin2hex (memory_new (raw.size, 2), 2 * raw.size, raw.data + 2, raw.size - 2);
    json_auto_t *json = print_json (raw);
    char *text = json_dumps (json, JSON_ENCODE_ANY);
    return text ? text : memory_string ("?");
}

/*  A summary of all replicas. Hints are still in transit, so they may differ from the owners. */
typedef struct {
    size_t owners;
    size_t silent; /* owners that did not reply */
    size_t hints;
    bool differ;
} summary_t;

static summary_t s_sum_up (const inspect_reply_t *inspected)
{
    summary_t sum = {0};
    bytes_t first = bytes_view (NULL, 0);
    for (size_t i = 0; i < inspected->replicas.count; i++) {
        const replica_status_t *replica = &inspected->replicas.items[i];
        bytes_t digest = replica->digest;
        if (!bytes_equal (replica->role, bytes_text ("owner"))) {
            sum.hints++;
            continue;
        }
        sum.owners++;
        if (digest.size == 0 || digest.data[0] == 0xc0)
            sum.silent++;
        else if (first.size && !bytes_equal (first, digest))
            sum.differ = true;
        else
            first = digest;
    }
    return sum;
}

static void s_print_summary (const inspect_reply_t *inspected)
{
    summary_t sum = s_sum_up (inspected);
    printf ("partition %" PRIu32 ", %zu owner%s", inspected->partition, sum.owners,
            sum.owners == 1 ? "" : "s");
    if (sum.silent == sum.owners)
        fputs (", none answered", stdout);
    else if (sum.silent)
        printf (", those that answered %s, %zu did not", sum.differ ? "DIFFER" : "agree",
                sum.silent);
    else if (sum.owners > 1)
        fputs (sum.differ ? ", they DIFFER" : ", they agree", stdout);
    if (sum.hints)
        printf (", %zu hint%s to be delivered", sum.hints, sum.hints == 1 ? " waits" : "s wait");
    putchar ('\n');
}

/*  Whether any replica has the field with this bit. */
static bool s_any (const inspect_reply_t *inspected, uint64_t figure)
{
    for (size_t i = 0; i < inspected->replicas.count; i++)
        if (inspected->replicas.items[i].has & figure)
            return true;
    return false;
}

static char *s_region (const ring_reply_t *ring, bytes_t node)
{
    for (size_t i = 0; i < ring->nodes.count; i++)
        if (bytes_equal (ring->nodes.items[i].name, node))
            return print_text (ring->nodes.items[i].region, false);
    return memory_string ("?");
}

static void s_print (const inspect_reply_t *inspected, const ring_reply_t *ring)
{
    bool ends = s_any (inspected, CODEC_BIT (replica_status, ends));
    bool key_ends = s_any (inspected, CODEC_BIT (replica_status, key_ends));
    bool counts = s_any (inspected, CODEC_BIT (replica_status, count));
    bool fields = s_any (inspected, CODEC_BIT (replica_status, fields));
    const char *titles[14] = {">SLOT",  "NODE",    "REGION", "ROLE",     "REACHABLE",
                              "DIGEST", ">VALUES", ">BYTES", "TOMBSTONE"};
    size_t columns = 9;
    if (ends)
        titles[columns++] = "ENDS";
    if (key_ends)
        titles[columns++] = "KEY_ENDS";
    if (counts)
        titles[columns++] = ">COUNT";
    if (fields)
        titles[columns] = ">FIELDS";
    table_t table;
    table_begin (&table, titles);
    for (size_t i = 0; i < inspected->replicas.count; i++) {
        const replica_status_t *replica = &inspected->replicas.items[i];
        table_add (&table, print_format ("%" PRIu32, replica->slot));
        table_add (&table, print_text (replica->node, false));
        table_add (&table, s_region (ring, replica->node));
        table_add (&table, print_text (replica->role, false));
        table_add (&table, memory_string (replica->reachable ? "yes" : "no"));
        table_add (&table, s_said (replica->digest));
        table_add (&table, s_said (replica->values));
        table_add (&table, s_said (replica->bytes));
        table_add (&table, s_said (replica->tombstone));
        if (ends)
            table_add (&table, HAS (replica_status, replica, ends) ? print_time (replica->ends)
                                                                   : memory_string ("never"));
        if (key_ends)
            table_add (&table, HAS (replica_status, replica, key_ends)
                                   ? print_time (replica->key_ends)
                                   : memory_string (replica->reachable ? "never" : "?"));
        if (counts)
            table_add (&table, HAS (replica_status, replica, count)
                                   ? print_format ("%" PRId64, replica->count)
                                   : memory_string ("?"));
        if (fields)
            table_add (&table, print_format ("%" PRIu32, replica->fields));
    }
    if (ring->region.size == 0)
        table_drop (&table, "REGION");
    s_print_summary (inspected);
    table_print (&table, stdout);
    table_end (&table);
}

/*  Asks for the nodes' regions only if a slot lies beyond those of one region. */
static void s_show (const inspect_reply_t *inspected, cw_client_t *client)
{
    bool wide = false;
    for (size_t i = 0; i < inspected->replicas.count; i++)
        wide |= inspected->replicas.items[i].slot >= LIMIT_REGION_REPLICAS;
    AUTO (answer_clear) answer_t answer = {0};
    if (wide)
        answer_ask (&answer, client, "ring", NULL);
    s_print (inspected, &answer.ring);
}

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    AUTO (bytes_clear) bytes_t key = key_find (options, client, options->arguments[0]);
    AUTO (cw_reply_clear) cw_reply_t reply = {0};
    cw_status_t status = cw_inspect (client, key.data, key.size, &reply);
    inspect_reply_t inspected;
    command_exit_t result =
        command_decode (client, status, &reply, &inspect_reply_schema, &inspected);
    if (result != COMMAND_DONE)
        return result;
    if (options->json)
        print_json_reply (bytes_view (reply.data, reply.size));
    else
        s_show (&inspected, client);
    codec_clear (&inspect_reply_schema, &inspected);
    return COMMAND_DONE;
}

static const option_t s_options[] = {
    {KEY_DATABASE_OPTION},
    {0},
};

const command_t command_inspect = {
    .name = "inspect",
    .synopsis = "KEY",
    .summary = "Compare the replicas of a key",
    .help = "Each copy is listed with its node and digest (checksum). Equal digests mean equal "
            "copies, and `?` means that the node is unreachable. The digest of a hint (a write "
            "kept for another node) may differ. ENDS shows when the first value expires, and "
            "KEY_ENDS when the whole key does.",
    .example = "  cartwheel inspect cart\n",
    .options = s_options,
    .min_arguments = 1,
    .max_arguments = 1,
    .json = true,
    .run = s_run,
};
