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
static int s_add (const config_folder_t *folder, const simulate_t *options, trial_order_t *order,
                  trouble_t *trouble, const char *one, const char *other)
{
    const char *names[] = {one, other};
    size_t found[2] = {0, 0};
    for (int i = 0; i < 2 && names[i]; i++) {
        size_t size = strcspn (names[i], ",");
        found[i] = config_folder_find (folder, names[i], size);
        if (found[i] == folder->count) {
            command_say ("no file here has node/name = %.*s", (int) size, names[i]);
            return -1;
        }
    }
    *trouble = (trouble_t){.kind = other ? TROUBLE_CUT : TROUBLE_LOST,
                           .node = found[0],
                           .other = found[1],
                           .from_ms = options->minutes * 15000u,
                           .until_ms = options->minutes * 30000u};
    order->troubles_count++;
    if (!other || found[0] != found[1])
        return 0;
    command_say ("--cut wants two nodes, not one twice");
    return -1;
}

/*  Parses --lose and --cut. */
static int s_read_troubles (const config_folder_t *folder, const simulate_t *options,
                            trial_order_t *order, trouble_t *troubles)
{
    if (options->lose_count + options->cut_count > TRIAL_TROUBLES) {
        command_say ("--lose and --cut may be given %u times in all", TRIAL_TROUBLES);
        return -1;
    }
    order->troubles = troubles;
    for (size_t i = 0; i < options->lose_count; i++)
        if (strchr (options->lose[i], ',')) {
            command_say ("--lose wants one node; give it once for each");
            return -1;
        } else if (s_add (folder, options, order, &troubles[order->troubles_count],
                          options->lose[i], NULL) != 0)
            return -1;
    for (size_t i = 0; i < options->cut_count; i++) {
        const char *comma = strchr (options->cut[i], ',');
        if (!comma || strchr (comma + 1, ',')) {
            command_say ("--cut wants two nodes that do not reach each other, like node1,node2");
            return -1;
        }
        if (s_add (folder, options, order, &troubles[order->troubles_count], options->cut[i],
                   comma + 1) != 0)
            return -1;
    }
    return 0;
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
                command_say ("%u partitions stand for the %u here, which clients cannot tell",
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

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    const simulate_t *simulate = &options->simulate;
    trial_order_t order = {.seed = simulate->seed, .minutes = simulate->minutes};
    trouble_t troubles[TRIAL_TROUBLES];
    config_folder_t folder;
    command_exit_t result = COMMAND_USAGE;
    (void) client;
    if (config_folder_load (&folder, options->arguments[0], TRIAL_NODES) == 0 &&
        s_read_troubles (&folder, simulate, &order, troubles) == 0) {
        settings_t *nodes = s_prepare (&folder, &order);
        trial_t *trial = trial_new (&order);
        trial_run (trial);
        if (options->json)
            simulate_report_print_json (trial);
        else
            simulate_report_print (trial);
        result = simulate_report_is_good (trial) ? COMMAND_DONE : TROUBLED;
        trial_destroy (&trial);
        free (nodes);
    }
    config_folder_clear (&folder);
    return result;
}

const command_t command_simulate = {
    .name = "simulate",
    .synopsis = "DIR [--lose NODE]",
    .summary = "Tries the configurations of a folder on virtual nodes",
    .help =
        "Runs each DIR/NODE.cfg as a virtual node, with clients that read and write, while\n"
        "something goes wrong, and says what the clients would have seen. Nothing is started,\n"
        "opened or written, and ten minutes take a few seconds. What the files say of replicas,\n"
        "quorums, zones, weights, time-outs, durability, repair and limits counts.\n"
        "  --lose NODE    its machine loses power at a quarter of the time, and is back at half;\n"
        "                 give it once for each node\n"
        "  --cut A,B      so long these two do not reach each other; likewise\n"
        "  --minutes M    how long clients read and write (10)\n"
        "  --seed N       what is left to chance; the same seed is the same run (1)\n"
        "Without --lose and --cut the seed says what goes wrong, one thing after the other.\n"
        "\n"
        "Exit status: 0 when clients were served all the time and nothing was lost, else 1; 2 "
        "when\n"
        "the files have mistakes.\n"
        "\n"
        "Example:\n"
        "  cartwheel simulate ~/shop --lose node3 --cut node1,node2\n",
    .least = 1,
    .most = 1,
    .json = true,
    .offline = true,
    .local = true,
    .run = s_run,
};
