/*  cartwheel_simulate.c - the program behind `cartwheel simulate`: simulates a folder's nodes under
 *  load and faults.
 *
 *      cartwheel-simulate DIR text|json SEED MINUTES REPLICAS [FAULT VALUE] ...
 *
 *  Only cmd_simulate.c relies on this form. A FAULT is an option such as --lose. With 0 REPLICAS,
 *  n stays. Settings of the actors apply as on real machines. Settings for sockets, folders,
 *  certificates and the log are ignored.
 */
#include <stdlib.h>
#include <string.h>

#include "tools/cli/command.h"
#include "config_folder.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "simulate_report.h"
#include "tools/common/cleanup.h"

#define TROUBLED COMMAND_ABSENT /* exit status if the simulation finds a problem */
#define MISUSE "this program is a part of `cartwheel simulate`; run that command instead"

enum { AT_FOLDER = 1, AT_FORM, AT_SEED, AT_MINUTES, AT_REPLICAS, AT_FAULTS };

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
            command_say ("unknown node \"%.*s\": no configuration file in the directory sets "
                         "node/name to it",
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
static int s_add_region (const config_folder_t *folder, trial_order_t *order, trouble_t *trouble,
                         const char *name, trouble_kind_t kind)
{
    size_t node = 0;
    while (node < folder->count && strcmp (folder->configs[node]->settings.region, name) != 0)
        node++;
    if (node == folder->count) {
        command_say (
            "unknown region \"%s\": no configuration file in the directory sets node/region to it",
            name);
        return -1;
    }
    int result = s_add (folder, order, trouble, folder->configs[node]->settings.name, NULL);
    trouble->kind = kind;
    return result;
}

static int s_read_trouble (const config_folder_t *folder, trial_order_t *order, trouble_t *trouble,
                           const char *option, const char *value)
{
    const char *comma = strchr (value, ',');
    bool cuts = !strcmp (option, "--cut");
    if (!strcmp (option, "--lose-region"))
        return s_add_region (folder, order, trouble, value, TROUBLE_REGION_LOST);
    if (!strcmp (option, "--cut-region"))
        return s_add_region (folder, order, trouble, value, TROUBLE_REGION_CUT);
    if (!cuts && strcmp (option, "--lose") != 0)
        command_say (MISUSE);
    else if (!cuts && comma)
        command_say ("--lose takes one node; give the option once for each node");
    else if (cuts && (!comma || strchr (comma + 1, ',')))
        command_say ("--cut takes two nodes, such as node1,node2");
    else
        return s_add (folder, order, trouble, value, cuts ? comma + 1 : NULL);
    return -1;
}

/*  Parses the pairs of an option and its value in `words`, up to NULL. */
static int s_read_troubles (const config_folder_t *folder, char *const *words, trial_order_t *order,
                            trouble_t *troubles)
{
    order->troubles = troubles;
    for (; *words; words += 2) {
        if (order->troubles_count == TRIAL_TROUBLES) {
            command_say ("--lose and --cut may be given at most %u times", TRIAL_TROUBLES);
            return -1;
        }
        if (s_read_trouble (folder, order, &troubles[order->troubles_count], words[0], words[1]))
            return -1;
    }
    return 0;
}

static int s_check_replicas (const config_folder_t *folder, const trial_order_t *order)
{
    uint8_t first = folder->configs[0]->settings.n;
    unsigned max = MAX_OF (order->replicas, first);
    if (order->replicas == 0 || max <= folder->count)
        return 0;
    command_say ("--replicas needs %u nodes here, and the directory has %zu", max, folder->count);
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

static command_exit_t s_try (const trial_order_t *order, bool json)
{
    AUTO (trial_destroy) trial_t *trial = trial_new (order);
    trial_run (trial);
    if (json)
        simulate_report_print_json (trial);
    else
        simulate_report_print (trial);
    return simulate_report_is_good (trial) ? COMMAND_DONE : TROUBLED;
}

int main (int argc, char *argv[])
{
    trial_order_t order = {0};
    if (argc < AT_FAULTS || (argc - AT_FAULTS) % 2 != 0 ||
        !(order.minutes = strtoul (argv[AT_MINUTES], NULL, 10)) ||
        order.minutes > COMMAND_SIMULATE_MINUTES ||
        strtoul (argv[AT_REPLICAS], NULL, 10) > LIMIT_REPLICAS) {
        command_say (MISUSE);
        return COMMAND_USAGE;
    }
    order.seed = strtoul (argv[AT_SEED], NULL, 10);
    order.replicas = (uint8_t) strtoul (argv[AT_REPLICAS], NULL, 10);
    trouble_t troubles[TRIAL_TROUBLES];
    AUTO (config_folder_clear) config_folder_t folder = {0};
    if (config_folder_load (&folder, argv[AT_FOLDER], TRIAL_NODES) != 0 ||
        s_check_replicas (&folder, &order) != 0 ||
        s_read_troubles (&folder, argv + AT_FAULTS, &order, troubles) != 0)
        return COMMAND_USAGE;
    AUTO_FREE settings_t *nodes = s_prepare (&folder, &order);
    order.nodes = nodes;
    order.nodes_count = folder.count;
    if (!s_regions_fit (&order))
        return COMMAND_USAGE;
    return (int) command_flush (s_try (&order, !strcmp (argv[AT_FORM], "json")));
}
