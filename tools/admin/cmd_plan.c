/*  cmd_plan.c - `cartwheel plan`: forecasts the data that a membership change moves or puts at
 *  risk. */
#include <inttypes.h>
#include <msgpack.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tools/cli/command.h"
#include "messages/memory.h"
#include "tools/common/print.h"

/*  A node's slots, now and after the change. */
typedef struct {
    bytes_t name;
    uint64_t now;
    uint64_t after;
    bool is;       /* it is a member now */
    bool would_be; /* it is a member after the change */
} load_t;

typedef struct {
    load_t *items;
    size_t count;
} loads_t;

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
        if (bytes_equal (fellow->state, bytes_text ("left")) ||
            bytes_equal (fellow->state, bytes_text ("removed")))
            continue;
        load_t *load = s_load (self, fellow->name);
        load->now = fellow->slots;
        load->is = true;
    }
}

/*  Reads the planned slots, a map by name. Returns -1 if it is malformed. The client library has
 *  checked the reply, so it is safe for msgpack-c. */
static int s_read_after (loads_t *self, msgpack_unpacked *unpacked, bytes_t raw)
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
        load_t *load = s_load (self, bytes_view (name->via.str.ptr, name->via.str.size));
        load->after = slots->via.u64;
        load->would_be = true;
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
    uint64_t total = 0, most = 0, nodes = 0;
    if (loads->count)
        qsort (loads->items, loads->count, sizeof *loads->items, s_by_name);
    for (size_t i = 0; i < loads->count; i++) {
        const load_t *load = &loads->items[i];
        table_add (&table, print_text (load->name, false));
        table_add (&table, load->is ? print_format ("%" PRIu64, load->now) : memory_string ("-"));
        table_add (&table,
                   load->would_be ? print_format ("%" PRIu64, load->after) : memory_string ("-"));
        total += load->after;
        nodes += load->would_be;
        most = load->after > most ? load->after : most;
    }
    table_print (&table, stdout);
    table_end (&table);
    if (total)
        printf ("\nbalance after: max over mean %.2f\n",
                (double) most * (double) nodes / (double) total);
}

static void s_print_parts (const plan_reply_t *planned, const loads_t *loads)
{
    char *bytes = print_bytes (planned->bytes);
    printf ("%" PRIu64 " slots would move, about %s\n", planned->moves, bytes);
    free (bytes);
    printf ("partitions at risk: %" PRIu64 " below r, %" PRIu64 " below w, %" PRIu64 " lost\n\n",
            planned->below_r, planned->below_w, planned->lost);
    s_print_loads (loads);
    if (planned->seconds > 0) {
        char *time = print_duration (planned->seconds);
        printf ("time: about %s at repair/rate\n", time);
        free (time);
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
    loads_t loads = {0};
    msgpack_unpacked unpacked;
    msgpack_unpacked_init (&unpacked);
    s_read_now (&loads, condition);
    bool good = s_read_after (&loads, &unpacked, planned->load) == 0;
    if (good)
        s_print_parts (planned, &loads);
    free (loads.items);
    msgpack_unpacked_destroy (&unpacked);
    return good ? COMMAND_DONE : command_fail_reply ("a load that is not slots by name");
}

/*  Which value of a repeated option applies to node `index`: its own, or the only one. */
static size_t s_turn (size_t count, size_t index)
{
    return count == 1 ? 0 : index;
}

static cw_status_t s_join (const options_t *options, cw_client_t *client, size_t names,
                           cw_reply_t *reply)
{
    cw_candidate_t *nodes = memory_new (names, sizeof *nodes);
    for (size_t i = 0; i < names; i++) {
        nodes[i].name = options->arguments[i + 1];
        if (options->zones_count)
            nodes[i].zone = options->zones[s_turn (options->zones_count, i)];
        if (options->weights_count)
            nodes[i].weight = options->weights[s_turn (options->weights_count, i)];
    }
    cw_plan_t plan = {.join = nodes, .join_count = names};
    cw_status_t status = cw_plan (client, &plan, reply);
    free (nodes);
    return status;
}

/*  Prints the plan beside the members' current slots. */
static command_exit_t s_show_beside (const plan_reply_t *planned, cw_client_t *client)
{
    cw_reply_t reply = {0};
    cw_status_t status = cw_status (client, &reply);
    status_reply_t condition;
    command_exit_t result =
        command_decode (client, status, &reply, &status_reply_schema, &condition);
    if (result == COMMAND_DONE) {
        result = s_print (planned, &condition);
        codec_clear (&status_reply_schema, &condition);
    }
    cw_reply_clear (&reply);
    return result;
}

static command_exit_t s_show (const options_t *options, cw_client_t *client, cw_status_t status,
                              const cw_reply_t *reply)
{
    plan_reply_t planned;
    command_exit_t result = command_decode (client, status, reply, &plan_reply_schema, &planned);
    if (result != COMMAND_DONE)
        return result;
    if (options->json)
        print_json_reply (bytes_view (reply->data, reply->size), NULL);
    else
        result = s_show_beside (&planned, client);
    codec_clear (&plan_reply_schema, &planned);
    return result;
}

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    const char *change = options->arguments[0];
    size_t names = options->count - 1;
    bool join = !strcmp (change, "join");
    bool leave = !strcmp (change, "leave");
    if (!join && !leave && strcmp (change, "lose") != 0) {
        command_say ("plan wants join, leave or lose, not \"%s\"", change);
        return COMMAND_USAGE;
    }
    if (!join && (options->zones_count || options->weights_count)) {
        command_say ("--zone and --weight belong to plan join; members have theirs");
        return COMMAND_USAGE;
    }
    if ((options->zones_count > 1 && options->zones_count != names) ||
        (options->weights_count > 1 && options->weights_count != names)) {
        command_say ("give one --zone and --weight for all nodes, or one for each NAME, in order");
        return COMMAND_USAGE;
    }
    cw_reply_t reply = {0};
    cw_plan_t plan = {0};
    if (leave)
        plan = (cw_plan_t){.leave = options->arguments + 1, .leave_count = names};
    else
        plan = (cw_plan_t){.lose = options->arguments + 1, .lose_count = names};
    cw_status_t status =
        join ? s_join (options, client, names, &reply) : cw_plan (client, &plan, &reply);
    command_exit_t result = s_show (options, client, status, &reply);
    cw_reply_clear (&reply);
    return result;
}

const command_t command_plan = {
    .name = "plan",
    .synopsis = "join|leave|lose NAME ...",
    .summary = "Says what a change of the members would move and put at risk",
    .help = "Nothing is changed. `join` is for nodes that are not there yet: --zone and --weight "
            "say how\n"
            "they will be configured, once for all or once for each NAME in order. `leave` is for "
            "members\n"
            "that hand their slots over, `lose` for members that are gone without doing so; their "
            "slots\n"
            "are then rebuilt from other owners. Partitions below r or w have fewer owners than "
            "that which\n"
            "answer, after a loss or when all is done. The bytes are an estimate from what the "
            "node holds.\n"
            "The time assumes this node's repair/rate: an idle cluster may be faster, a slow disk "
            "slower.\n"
            "\n"
            "Example:\n"
            "  cartwheel plan join node4 --zone rack-b --weight 2\n"
            "  cartwheel plan lose node1 node2\n",
    .least = 2,
    .most = LIMIT_MEMBERS_COUNT + 1,
    .json = true,
    .run = s_run,
};
