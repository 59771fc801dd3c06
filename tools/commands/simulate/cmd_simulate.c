/*  cmd_simulate.c - `cartwheel simulate DIR`: simulates a folder's nodes under load and faults.
 *
 *  Settings of the actors apply as on real machines. Settings for sockets, folders, certificates
 *  and the log are ignored.
 */
#include <stdlib.h>
#include <string.h>

#include "tools/cli/command.h"
#include "config_folder.h"
#include "messages/memory.h"
#include "simulate_report.h"

#define TROUBLED COMMAND_ABSENT /* exit status if the simulation finds a problem */

/*  Adds a fault that lasts from a quarter of the run to half of it. */
static int s_add (const config_folder_t *folder, trial_order_t *order, trouble_t *trouble,
                  const char *one, const char *other)
{
    const char *names[] = {one, other};
    size_t found[2] = {0, 0};
    for (int i = 0; i < 2 && names[i]; i++) {
        size_t size = strcspn (names[i], ",");
        found[i] = config_folder_find (folder, names[i], size);
        if (found[i] == folder->count) {
            command_say (
                "unknown node \"%.*s\": no configuration file in the folder sets node/name to it",
                (int) size, names[i]);
            return -1;
        }
    }
    *trouble = (trouble_t){.kind = other ? TROUBLE_CUT : TROUBLE_LOST,
                           .node = found[0],
                           .other = found[1],
                           .from_ms = order->minutes * 15000u,
                           .until_ms = order->minutes * 30000u};
    order->troubles_count++;
    if (!other || found[0] != found[1])
        return 0;
    command_say ("--cut takes two nodes, not the same one twice");
    return -1;
}

/*  Parses --lose-region or --cut-region. A trouble names a region by one of its nodes. */
static int s_add_regions (const config_folder_t *folder, const options_t *options,
                          trial_order_t *order, trouble_t *troubles, trouble_kind_t kind)
{
    const char *name, *option = kind == TROUBLE_REGION_CUT ? "--cut-region" : "--lose-region";
    for (size_t i = 0; (name = options_nth (options, option, i)); i++) {
        size_t node = 0;
        while (node < folder->count && strcmp (folder->configs[node]->settings.region, name) != 0)
            node++;
        if (node == folder->count) {
            command_say (
                "unknown region \"%s\": no configuration file in the folder sets node/region to it",
                name);
            return -1;
        }
        trouble_t *trouble = &troubles[order->troubles_count];
        if (s_add (folder, order, trouble, folder->configs[node]->settings.name, NULL) != 0)
            return -1;
        trouble->kind = kind;
    }
    return 0;
}

/*  Parses --lose and --cut. */
static int s_read_troubles (const config_folder_t *folder, const options_t *options,
                            trial_order_t *order, trouble_t *troubles)
{
    if (options_given (options, "--lose") + options_given (options, "--cut") +
            options_given (options, "--lose-region") + options_given (options, "--cut-region") >
        TRIAL_TROUBLES) {
        command_say ("--lose and --cut may be given at most %u times", TRIAL_TROUBLES);
        return -1;
    }
    order->troubles = troubles;
    if (s_add_regions (folder, options, order, troubles, TROUBLE_REGION_LOST) != 0 ||
        s_add_regions (folder, options, order, troubles, TROUBLE_REGION_CUT) != 0)
        return -1;
    const char *value;
    for (size_t i = 0; (value = options_nth (options, "--lose", i)); i++)
        if (strchr (value, ',')) {
            command_say ("--lose takes one node; give the option once for each node");
            return -1;
        } else if (s_add (folder, order, &troubles[order->troubles_count], value, NULL) != 0)
            return -1;
    for (size_t i = 0; (value = options_nth (options, "--cut", i)); i++) {
        const char *comma = strchr (value, ',');
        if (!comma || strchr (comma + 1, ',')) {
            command_say ("--cut takes two nodes, such as node1,node2");
            return -1;
        }
        if (s_add (folder, order, &troubles[order->troubles_count], value, comma + 1) != 0)
            return -1;
    }
    return 0;
}

static int s_read_replicas (const config_folder_t *folder, const options_t *options,
                            trial_order_t *order)
{
    uint8_t first = folder->configs[0]->settings.n;
    order->replicas = (uint8_t) options_number (options, "--replicas");
    unsigned max = order->replicas > first ? order->replicas : first;
    if (order->replicas == 0 || max <= folder->count)
        return 0;
    command_say ("--replicas needs %u nodes here, and the folder has %zu", max, folder->count);
    return -1;
}

/*  Converts the nodes' settings for the simulator. The caller frees them. */
static settings_t *s_prepare (const config_folder_t *folder, trial_order_t *order)
{
    settings_t *nodes = memory_new (folder->count, sizeof *nodes);
    for (size_t i = 0; i < folder->count; i++) {
        nodes[i] = folder->configs[i]->settings;
        nodes[i].join_manual = false; /* as if the operator had run `join` */
        if (nodes[i].partitions > TRIAL_PARTITIONS) {
            if (i == 0)
                command_say (
                    "simulating %u partitions instead of %u; this makes no difference to clients",
                    TRIAL_PARTITIONS, nodes[i].partitions);
            nodes[i].partitions = TRIAL_PARTITIONS;
        }
        if (folder->configs[i]->engine == ENGINE_MEMORY)
            order->forgetful |= (uint32_t) 1 << i;
    }
    order->nodes = nodes;
    order->nodes_count = folder->count;
    return nodes;
}

static bool s_regions_fit (const trial_order_t *order)
{
    region_replicas_t regions[TRIAL_NODES];
    trial_order_t plain = {.nodes = order->nodes, .nodes_count = order->nodes_count};
    size_t count = trial_regions (&plain, regions);
    uint8_t n = order->nodes[0].n;
    bool fit = count <= LIMIT_REGIONS && n <= LIMIT_REGION_REPLICAS &&
               order->replicas <= LIMIT_REGION_REPLICAS;
    for (size_t i = 0; i < count; i++)
        fit &= regions[i].n == n;
    if (count > 1 && !fit)
        command_say ("at most 3 regions can be simulated, each with at most 3 replicas and at "
                     "least cluster/n nodes");
    return count == 1 || fit;
}

static command_exit_t s_try (const options_t *options, const trial_order_t *order)
{
    trial_t *trial = trial_new (order);
    trial_run (trial);
    if (options->json)
        simulate_report_print_json (trial);
    else
        simulate_report_print (trial);
    command_exit_t result = simulate_report_is_good (trial) ? COMMAND_DONE : TROUBLED;
    trial_destroy (&trial);
    return result;
}

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    trial_order_t order = {.seed = options_number (options, "--seed"),
                           .minutes = options_number (options, "--minutes")};
    trouble_t troubles[TRIAL_TROUBLES];
    config_folder_t folder;
    command_exit_t result = COMMAND_USAGE;
    (void) client;
    if (config_folder_load (&folder, options->arguments[0], TRIAL_NODES) == 0 &&
        s_read_replicas (&folder, options, &order) == 0 &&
        s_read_troubles (&folder, options, &order, troubles) == 0) {
        settings_t *nodes = s_prepare (&folder, &order);
        if (s_regions_fit (&order))
            result = s_try (options, &order);
        free (nodes);
    }
    config_folder_clear (&folder);
    return result;
}

static const option_t s_options[] = {
    {"--lose", "NODE", .help = "cut the power of this node"},
    {"--cut", "A,B", .help = "cut the network between these two nodes"},
    {"--lose-region", "NAME", .help = "cut the power of this region"},
    {"--cut-region", "NAME", .help = "cut this region off from the others"},
    {"--replicas", "N", "change n under load, before the failures", .min = 1,
     .max = LIMIT_REPLICAS},
    {"--minutes", "N", "simulated time", "10", .min = 1, .max = 60},
    {"--seed", "N", "random seed; the same seed repeats a run", "1", .max = 1000000000},
    {0},
};

const command_t command_simulate = {
    .name = "simulate",
    .synopsis = "DIR",
    .summary = "Test configuration files against simulated failures",
    .help =
        "Each DIR/NODE.cfg runs as a simulated node while clients read and write. The report shows "
        "which requests would fail. No real node is started, and ten simulated minutes take a few "
        "seconds. The failures from --lose and --cut happen during the second quarter of the run. "
        "Both options may be repeated. Without them, failures are chosen at random.\n\n"
        "The exit status is 0 if all requests were served and no data was lost, 1 if not, and 2 if "
        "a file has errors.",
    .example = "  cartwheel simulate ~/shop --lose node3 --cut node1,node2\n",
    .options = s_options,
    .completions = COMMAND_FOLDERS,
    .min_arguments = 1,
    .max_arguments = 1,
    .json = true,
    .offline = true,
    .local = true,
    .run = s_run,
};
