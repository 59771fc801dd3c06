/*  cmd_plan.c - `cartwheel plan`: forecasts the data that a membership change moves or puts at
 *  risk. */
#include <inttypes.h>
#include <msgpack.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "client/admin.h"
#include "tools/cli/command.h"
#include "tools/cli/node_view.h"
#include "tools/cli/vote_report.h"
#include "messages/memory.h"
#include "messages/minmax.h"
#include "tools/commands/status/outlook.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"
#include "plan_region.h"
#include "replicas_request.h"

/*  A node's slots, now and after the change. */
typedef struct {
    bytes_t name;
    uint64_t now;
    uint64_t after;
    bool is_member;
    bool would_be_member; /* after the change */
} load_t;

typedef struct {
    load_t *items;
    size_t count;
    bool has_regions; /* A member may then rightly hold nothing. */
} loads_t;

static void s_clear_loads (loads_t *self)
{
    free (self->items);
}

static load_t *s_load (loads_t *self, bytes_t name)
{
    for (size_t i = 0; i < self->count; i++)
        if (bytes_equal (self->items[i].name, name))
            return &self->items[i];
    self->items = memory_grow (self->items, self->count, sizeof *self->items);
    self->items[self->count] = (load_t){.name = name};
    return &self->items[self->count++];
}

/*  Reads the members' current slots. */
static void s_read_now (loads_t *self, const status_reply_t *condition)
{
    for (size_t i = 0; i < condition->members.count; i++) {
        const member_status_t *fellow = &condition->members.items[i];
        if (node_view_is_gone (fellow))
            continue;
        load_t *load = s_load (self, node_view_name (fellow));
        load->now += fellow->slots;
        load->is_member = true;
    }
}

/*  Returns the name of the member's node. */
static bytes_t s_node_of (const status_reply_t *condition, bytes_t name)
{
    for (size_t i = 0; i < condition->members.count; i++)
        if (bytes_equal (condition->members.items[i].name, name))
            return node_view_name (&condition->members.items[i]);
    return name;
}

/*  Reads the planned slots, a map by name. Returns -1 if it is malformed. The client library has
 *  checked the reply, so it is safe for msgpack-c. */
static int s_read_after (loads_t *self, const status_reply_t *condition, msgpack_unpacked *unpacked,
                         bytes_t raw)
{
    if (msgpack_unpack_next (unpacked, (const char *) raw.data, raw.size, NULL) !=
            MSGPACK_UNPACK_SUCCESS ||
        unpacked->data.type != MSGPACK_OBJECT_MAP)
        return -1;
    const msgpack_object_map *map = &unpacked->data.via.map;
    for (uint32_t i = 0; i < map->size; i++) {
        const msgpack_object *name = &map->ptr[i].key, *slots = &map->ptr[i].val;
        if (name->type != MSGPACK_OBJECT_STR || slots->type != MSGPACK_OBJECT_POSITIVE_INTEGER)
            return -1;
        load_t *load = s_load (
            self, s_node_of (condition, bytes_view (name->via.str.ptr, name->via.str.size)));
        load->after += slots->via.u64;
        load->would_be_member = true;
    }
    return 0;
}

static int s_by_name (const void *left, const void *right)
{
    return bytes_compare (((const load_t *) left)->name, ((const load_t *) right)->name);
}

static void s_print_loads (const loads_t *loads)
{
    static const char *const titles[] = {"NODE", ">SLOTS NOW", ">AFTER", NULL};
    table_t table;
    table_begin (&table, titles);
    uint64_t total = 0, max = 0, nodes = 0;
    if (loads->count)
        qsort (loads->items, loads->count, sizeof *loads->items, s_by_name);
    for (size_t i = 0; i < loads->count; i++) {
        const load_t *load = &loads->items[i];
        table_add (&table, print_text (load->name, false));
        table_add (&table,
                   load->is_member ? print_format ("%" PRIu64, load->now) : memory_string ("-"));
        table_add (&table, load->would_be_member ? print_format ("%" PRIu64, load->after)
                                                 : memory_string ("-"));
        total += load->after;
        nodes += load->would_be_member && (load->after > 0 || !loads->has_regions);
        max = MAX_OF (load->after, max);
    }
    table_print (&table, stdout);
    table_end (&table);
    double fullest = total ? (double) max * (double) nodes / (double) total : 0;
    if (total)
        printf ("\nbalance after: max over mean %.2f\nThe fullest node would hold %.2f times the "
                "average.\n",
                fullest, fullest);
}

static void s_print_verdict (const plan_reply_t *planned, bool regions, uint32_t partitions)
{
    if (planned->down_nodes.size > 0) {
        fputs ("Writes that only ", stdout);
        print_escaped (stdout, planned->down_nodes, false);
        puts (" have would be lost.");
    } else if (planned->last_copies > 0 && planned->lost == 0)
        puts ("Writes that the remaining owners have missed would be lost.");
    puts (planned->lost      ? "Data would be lost."
          : planned->below_r ? "Some keys would have too few replicas for a read."
          : planned->below_w ? "Some keys would have too few replicas for a write."
          : planned->last_copies && (planned->undecidable || !regions)
              ? "Plain reads and writes continue."
          : planned->undecidable ? "No data is at risk, and plain reads and writes continue."
          : regions              ? "No partition is at risk, and local reads and writes continue."
                                 : "No data is at risk, and reads and writes continue.");
    if (planned->below_r + planned->below_w > 0 && HAS (plan_reply, planned, ownerless)) {
        outlook_describe_new_keys (stdout, partitions, planned->unwritable, planned->ownerless);
        putchar ('\n');
    }
    if (planned->undecidable > 0)
        puts ("Conditional writes (locks) would stop.");
    if (planned->voters.count > 0 && regions) {
        fputs (planned->undecidable > 0 ? "Afterwards they would need "
                                        : "Conditional writes (locks) continue, and would need ",
               stdout);
        vote_report_need (stdout, &planned->voters, planned->votes_needed);
        puts (".");
    }
    putchar ('\n');
}

static void s_print_parts (const plan_reply_t *planned, const loads_t *loads, uint32_t partitions)
{
    AUTO_FREE char *bytes = print_bytes (planned->bytes);
    printf ("%" PRIu64 " slots would move, about %s\n", planned->moves, bytes);
    printf ("partitions at risk: %" PRIu64 " below r, %" PRIu64 " below w, %" PRIu64 " lost\n",
            planned->below_r, planned->below_w, planned->lost);
    s_print_verdict (planned, loads->has_regions, partitions);
    s_print_loads (loads);
    if (planned->seconds > 0) {
        AUTO_FREE char *time = print_duration (planned->seconds);
        printf ("time: about %s at repair/rate, the speed limit for moving data\n", time);
    }
    if (planned->warnings.count)
        putchar ('\n');
    for (size_t i = 0; i < planned->warnings.count; i++) {
        fputs ("warning: ", stdout);
        print_escaped (stdout, planned->warnings.items[i].text, false);
        putchar ('\n');
    }
}

static command_exit_t s_print (const plan_reply_t *planned, const status_reply_t *condition)
{
    AUTO (s_clear_loads) loads_t loads = {.has_regions = condition->regions.count > 1};
    AUTO (msgpack_unpacked_destroy) msgpack_unpacked unpacked = {0};
    s_read_now (&loads, condition);
    if (s_read_after (&loads, condition, &unpacked, planned->load) != 0)
        return command_fail_reply ("`load` is not a map of names to slots");
    s_print_parts (planned, &loads, condition->partitions);
    return COMMAND_DONE;
}

/*  The value of a repeated option for node `index`: its own, the only one, or NULL. */
static const char *s_value_for (const options_t *options, const char *name, size_t index)
{
    return options_nth (options, name, options_given (options, name) == 1 ? 0 : index);
}

/*  Parses digits, and perhaps a point and more digits, as in a node's configuration. Returns 0 for
 *  anything else, and for NULL. */
static double s_weight (const char *text)
{
    size_t whole = text ? strspn (text, "0123456789") : 0;
    size_t part = whole && text[whole] == '.' ? 1 + strspn (text + whole + 1, "0123456789") : 0;
    return whole && part != 1 && !text[whole + part] ? strtod (text, NULL) : 0;
}

static cw_status_t s_join (const options_t *options, cw_client_t *client, size_t names,
                           cw_reply_t *reply)
{
    AUTO_FREE cw_candidate_t *nodes = memory_new (names, sizeof *nodes);
    for (size_t i = 0; i < names; i++) {
        nodes[i].name = options->arguments[i + 1];
        nodes[i].zone = s_value_for (options, "--zone", i);
        nodes[i].weight = s_weight (s_value_for (options, "--weight", i));
    }
    cw_plan_t plan = {.join = nodes, .join_count = names};
    return admin_plan (client, &plan, options_nth (options, "--region", 0),
                       options_nth (options, "--machine", 0), reply);
}

static cw_status_t s_replicas (const options_t *options, cw_client_t *client, cw_reply_t *reply)
{
    AUTO (request_clear) request_t request = {0};
    replicas_request_read (&request, options, 1);
    cw_status_t status = replicas_request_admit (client, &request, false);
    return status == CW_OK ? admin_ask (client, "plan", &request, reply) : status;
}

static cw_status_t s_spread (cw_client_t *client, cw_reply_t *reply)
{
    request_t request = {0};
    GIVE_ADMIN (&request, spread, true);
    return admin_ask (client, "plan", &request, reply);
}

/*  Prints the plan beside the members' current slots. */
static command_exit_t s_show_beside (const plan_reply_t *planned, cw_client_t *client)
{
    AUTO (answer_clear) answer_t answer = {0};
    command_exit_t result = command_ask (&answer, client, "status", NULL);
    return result == COMMAND_DONE ? s_print (planned, &answer.status) : result;
}

static command_exit_t s_show (const options_t *options, cw_client_t *client, cw_status_t status,
                              const cw_reply_t *reply)
{
    plan_reply_t planned;
    command_exit_t result = command_decode (client, status, reply, &plan_reply_schema, &planned);
    if (result != COMMAND_DONE)
        return result;
    if (options->json)
        print_json_reply (bytes_view (reply->data, reply->size));
    else
        result = s_show_beside (&planned, client);
    codec_clear (&plan_reply_schema, &planned);
    return result;
}

static const char *s_check (const options_t *options)
{
    const char *change = options->arguments[0], *weight;
    size_t names = options->count - 1;
    size_t zones = options_given (options, "--zone"), weights = options_given (options, "--weight");
    bool join = !strcmp (change, "join");
    bool replicas = !strcmp (change, "replicas");
    bool lose = !strcmp (change, "lose"), cut = !strcmp (change, "cut");
    size_t regions = options_given (options, "--region");
    bool spread = !strcmp (change, "spread");
    if (!join && !replicas && !lose && !cut && !spread && strcmp (change, "leave") != 0)
        return "the change must be join, leave, lose, cut, replicas or spread";
    if (spread && names)
        return "plan spread takes no NAME";
    if (options_given (options, "--machine") > join)
        return "--machine applies only to plan join, once";
    if (cut && (names || !regions))
        return "plan cut takes --region, and no NAME";
    if (!lose && !cut && regions > join)
        return "--region applies only to plan lose and cut, and once to plan join";
    bool decides = options_given (options, "--deciding");
    if (decides && !replicas)
        return "--deciding applies only to plan replicas";
    if (!names && !decides && !spread && (join || !regions))
        return replicas ? "N is missing" : "NAME is missing";
    if (!join && (zones || weights))
        return "--zone and --weight apply only to plan join";
    if ((zones > 1 && zones != names) || (weights > 1 && weights != names))
        return "give --zone and --weight once for all nodes, or once for each NAME";
    for (size_t i = 0; (weight = options_nth (options, "--weight", i)); i++)
        if (s_weight (weight) < 0.01 || s_weight (weight) > 100)
            return "--weight must be a number from 0.01 to 100";
    return replicas ? replicas_request_check (options, 1) : NULL;
}

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    const char *change = options->arguments[0];
    size_t names = options->count - 1;
    bool join = !strcmp (change, "join");
    bool leave = !strcmp (change, "leave");
    if (!strcmp (change, "cut"))
        return plan_region_cut (options, client);
    AUTO (cw_reply_clear) cw_reply_t reply = {0};
    cw_plan_t plan = {0};
    if (leave)
        plan = (cw_plan_t){.leave = options->arguments + 1, .leave_count = names};
    else
        plan = (cw_plan_t){.lose = options->arguments + 1, .lose_count = names};
    cw_status_t status = join                           ? s_join (options, client, names, &reply)
                         : !strcmp (change, "replicas") ? s_replicas (options, client, &reply)
                         : !strcmp (change, "spread")   ? s_spread (client, &reply)
                         : options_given (options, "--region")
                             ? plan_region_lose (options, client, &reply)
                             : cw_plan (client, &plan, &reply);
    return s_show (options, client, status, &reply);
}

static const option_t s_options[] = {
    {"--region", "REGION",
     .help =
         "region of the new nodes; with `lose` or `cut`, a whole region that fails or is cut off"},
    {"--deciding", "REGION", .help = "with `replicas`, the primary region"},
    {"--machine", "MACHINE", .help = "machine of the new nodes, if they share one with others"},
    {"--zone", "ZONE", .help = "zone of a new node"},
    {"--weight", "WEIGHT", .help = "a new node's relative share of the data, 0.01 to 100"},
    {0},
};

const command_t command_plan = {
    .name = "plan",
    .synopsis = "CHANGE [NAME ... | N]",
    .summary = "Preview the effect of adding or losing nodes",
    .help = "The plan changes nothing, and shows how much data would move, and whether reads or "
            "writes would fail. CHANGE is `join`, `leave`, `replicas` or `spread` for that "
            "command, `lose` for a permanent failure, or `cut` for a network partition. With "
            "`leave` and `lose`, NAME may be a machine.\n\n"
            "Sizes and times are estimated from the answering node's data and repair/rate. Give "
            "--zone and --weight once for all nodes, or once for each NAME.",
    .example = "  cartwheel plan join node4 --zone rack-b --weight 2\n"
               "  cartwheel plan lose node1 node2\n",
    .options = s_options,
    .completions = "join leave lose cut replicas spread",
    .min_arguments = 1,
    .max_arguments = LIMIT_MEMBERS_COUNT + 1,
    .json = true,
    .check = s_check,
    .run = s_run,
};
