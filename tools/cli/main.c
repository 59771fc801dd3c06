/*  main.c - the command line: finds the command, opens the client, sets the exit status.
 *
 *  Commands, options and exit statuses are a stable interface (docs/man/cartwheel.1).
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "actors/runtime/config/config_table.h"
#include "connect.h"
#include "help.h"
#include "key.h"
#include "service_log.h"
#include "client/call.h"
#include "messages/credentials.h"
#include "tools/common/descriptors.h"
#include "tools/common/init_process.h"
#include "tools/common/print.h"

#ifndef PACKAGE_VERSION
#define PACKAGE_VERSION "unreleased"
#endif

/*  Command names of other stores and shells, with ours to suggest. */
static const struct {
    const char *name;
    const char *meant;
} s_elsewhere[] = {
    {"del", "delete"},  {"rm", "delete"},      {"unset", "delete"}, {"erase", "delete"},
    {"ls", "keys"},     {"list", "keys"},      {"scan", "keys"},    {"mget", "get"},
    {"read", "get"},    {"cat", "get"},        {"hset", "write"},   {"store", "put"},
    {"incr", "add"},    {"decr", "add"},       {"info", "status"},  {"members", "status"},
    {"nodes", "ping"},  {"watch", "monitor"},  {"log", "timeline"}, {"dump", "export"},
    {"load", "import"}, {"restore", "import"}, {"exists", "get"},   {"incrby", "add"},
};

static command_exit_t s_unknown (const char *name)
{
    const command_t *meant = NULL;
    size_t min = SIZE_MAX;
    for (size_t i = 0; i < sizeof s_elsewhere / sizeof s_elsewhere[0]; i++)
        if (!strcasecmp (name, s_elsewhere[i].name))
            meant = command_find (s_elsewhere[i].meant);
    for (size_t i = 0; command_at (i) && (!meant || min != SIZE_MAX); i++) {
        size_t slips = config_table_slip (name, command_at (i)->name);
        if (slips < min) {
            min = slips;
            meant = command_at (i);
        }
    }
    if (meant)
        command_say ("unknown command \"%s\"; did you mean %s?", name, meant->name);
    else
        command_say ("unknown command \"%s\"; see `cartwheel --help`", name);
    return COMMAND_USAGE;
}

/*  Checks arguments and options. Prints why they do not fit. */
static bool s_fits (const command_t *command, const options_t *options)
{
    const char *why = command->check && options->count >= command->min_arguments
                          ? command->check (options)
                          : NULL;
    if (why)
        command_say ("%s", why);
    else if (options->count < command->min_arguments)
        command_say ("missing argument");
    else if (options->count > command->max_arguments)
        command_say ("unexpected argument \"%s\"%s", options->arguments[command->max_arguments],
                     command->max_arguments ? "; put quotes around text with spaces" : "");
    else if (command->single_node && strchr (options->endpoints, ' '))
        command_say ("%s acts on one node; give exactly one --node", command->name);
    else
        return true;
    help_usage (stderr, command);
    return false;
}

/*  Prints an error and returns true if a command for a single node has a token that names several
 *  nodes and is not an operator's. s_fits would ask for a --node, which would not help. */
static bool s_lacks_right (const command_t *command, const options_t *options)
{
    const char *token = getenv ("CARTWHEEL_TOKEN");
    if (!command->single_node || !token || !*token || options_given (options, "--node") ||
        !strchr (options->endpoints, ' '))
        return false;
    request_t request = {0};
    GIVE_ADMIN (&request, action, bytes_text ("list"));
    cw_client_t *client = connect_cluster (options);
    bool lacks = client && answer_ask (NULL, client, "user", &request) == CW_FORBIDDEN;
    if (lacks && call_reason (client) == REASON_UNKNOWN_TOKEN)
        command_fail (client, CW_FORBIDDEN);
    else if (lacks)
        command_say ("forbidden: %s is for operators; use the cluster's secret, or a token made "
                     "with --operator",
                     command->name);
    cw_destroy (&client);
    return lacks;
}

static command_exit_t s_run (const command_t *command, options_t *options)
{
    if (options_resolve (options) != 0)
        return COMMAND_USAGE;
    if (s_lacks_right (command, options))
        return COMMAND_REFUSED;
    if (!s_fits (command, options))
        return COMMAND_USAGE;
    key_warn_of_patterns (options);
    cw_client_t *client = NULL;
    if (!command->offline) {
        client = connect_cluster (options);
        if (!client) {
            command_say (errno == ENOTSUP
                             ? "cannot connect to %s: ZeroMQ was built without CURVE"
                             : "invalid endpoint \"%s\"; expected one like " OPTIONS_NODE,
                         options->endpoints);
            return COMMAND_USAGE;
        }
    }
    command_exit_t result = command->run (options, client);
    cw_destroy (&client);
    bool has_json = command->json || (command->has_json && command->has_json (options));
    if (options->json && !has_json) /* With --json, every command prints some JSON. */
        print_json_line (json_pack ("{s:b}", "done", result == COMMAND_DONE), stdout, 2);
    return command_flush (result);
}

static command_exit_t s_dispatch (options_t *options)
{
    const char *word = options->word;
    if (options_given (options, "--version"))
        printf ("cartwheel %s\n", PACKAGE_VERSION);
    else if (word && (!strcmp (word, "help") || !strcmp (word, "-h")))
        help_print (options->count ? command_find (options->arguments[0]) : NULL);
    else if (options_given (options, "--help"))
        help_print (options->command);
    else if (word)
        return options->command ? s_run (options->command, options) : s_unknown (word);
    else {
        command_say ("no command given; see `cartwheel --help`");
        return COMMAND_USAGE;
    }
    return COMMAND_DONE;
}

int main (int argc, char *argv[])
{
    descriptors_fill ();
    init_process_fork ();
    if (argc > 2 && !strcmp (argv[1], "--complete")) {
        help_complete (argc - 2, argv + 2);
        return COMMAND_DONE;
    }
    /* A command that the build has left out does not know its options, so this comes first. */
    const command_t *command = options_find_command (argc - 1, argv + 1);
    if (command && !command->run) {
        command_say ("%s", command->help);
        return COMMAND_USAGE;
    }
    options_t options;
    bool parsed = options_parse (&options, argc - 1, argv + 1) == 0;
    command_exit_t result = parsed ? s_dispatch (&options) : COMMAND_USAGE;
    options_clear (&options);
    service_log_flush ();
    return (int) result;
}
