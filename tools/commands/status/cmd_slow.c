/*  cmd_slow.c - `cartwheel slow`: the slowest requests of all nodes, and where their time went. */

#include "event_text.h"
#include "slow_list.h"
#include "tools/cli/command.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"

#define INDENT "          "

static double s_ms (json_t *map, const char *name)
{
    return (double) event_number (map, name) / 1e3;
}

static void s_print_receipt (json_t *request)
{
    size_t index;
    json_t *attempt;
    json_array_foreach (json_object_get (request, "explain"), index, attempt)
    {
        printf (INDENT "%s (%s): %s", event_field (attempt, "node"), event_field (attempt, "role"),
                event_field (attempt, "result"));
        if (json_object_get (attempt, "asked"))
            printf (", from %.1f to %.1f ms", s_ms (attempt, "asked"),
                    s_ms (attempt, "asked") + s_ms (attempt, "took"));
        putchar ('\n');
    }
}

static void s_print_request (json_t *request, bool explains)
{
    AUTO_FREE char *time = print_time (event_number (request, "time"));
    printf ("%5.0f ms  %s  %s  ", s_ms (request, "took"), time, event_field (request, "node"));
    if (!json_object_get (request, "op"))
        printf ("pause");
    else if (!json_object_get (request, "key"))
        printf ("%s (%s)", event_field (request, "op"), event_field (request, "status"));
    else
        printf ("%s %s (%s)", event_field (request, "op"), event_field (request, "key"),
                event_field (request, "status"));
    printf ("\n" INDENT "%s\n", event_field (request, "message"));
    if (explains)
        s_print_receipt (request);
}

static void s_print (json_t *list, bool explains)
{
    json_t *requests = json_object_get (list, "requests"), *request;
    size_t index, nodes = event_number (list, "nodes");
    size_t members = nodes + json_array_size (json_object_get (list, "missing")) +
                     json_array_size (json_object_get (list, "too_old"));
    json_array_foreach (requests, index, request)
    {
        s_print_request (request, explains);
    }
    if (json_array_size (requests) == 0 && nodes > 0)
        printf ("No request was slow%s.\n", nodes < members ? " at the nodes that answered" : "");
    if (event_number (list, "more") > 0)
        printf ("Raise --limit to see %ju more.\n", (uintmax_t) event_number (list, "more"));
}

static void s_tell_gaps (json_t *list)
{
    size_t index;
    json_t *name;
    json_array_foreach (json_object_get (list, "missing"), index, name)
    {
        command_say ("%s does not answer, so its slow requests are missing",
                     json_string_value (name));
    }
    json_array_foreach (json_object_get (list, "too_old"), index, name)
    {
        command_say (
            "%s runs an older release, which keeps no slow requests; upgrade it to see them",
            json_string_value (name));
    }
}

static command_exit_t s_run (const options_t *options, cw_client_t *client)
{
    slow_list_filter_t filter = {.max_count = options_number (options, "--limit")};
    if (!event_since (options, &filter.since_ms))
        return COMMAND_USAGE;
    json_auto_t *list = NULL;
    cw_status_t status = slow_list_gather (options, client, filter, &list);
    if (status != CW_OK)
        return command_fail (client, status);
    s_tell_gaps (list);
    if (options->json)
        print_json_line (json_incref (list), stdout, 2);
    else
        s_print (list, options_given (options, "--explain") > 0);
    return event_number (list, "nodes") > 0 ? COMMAND_DONE : COMMAND_REFUSED;
}

static const option_t s_options[] = {
    {"--since", "TIME", .help = "show only what happened since TIME: " EVENT_TIME_HELP},
    {"--limit", "N", .help = "show the N slowest", .default_value = "20", .min = 1, .max = 1000000},
    {"--explain", .help = "also show what each replica did, and when"},
    {0},
};

const command_t command_slow = {
    .name = "slow",
    .summary = "Show the slowest requests, and where their time went",
    .help = "A request is slow if it exceeds the setting request/slow, or times out. "
            "Pauses of a node are listed too. Each node keeps its 64 latest entries and 64 of the "
            "slowest, until it restarts. Monitoring users see no keys.",
    .example = "  cartwheel slow --since 10m --explain\n",
    .options = s_options,
    .json = true,
    .run = s_run,
};
