/*  main.c - the command line: finds the command, opens the client, sets the exit status.
 *
 *  Commands, options and exit statuses are a stable interface (docs/man/cartwheel.1).
 */
#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <unistd.h>

#include "actors/runtime/config_table.h"
#include "command.h"
#include "connect.h"
#include "tools/common/descriptors.h"
#include "messages/limits.h"
#include "tools/common/print.h"

#ifndef PACKAGE_VERSION
#define PACKAGE_VERSION "unreleased"
#endif

static const command_t *const s_commands[] = {
    &command_get,     &command_put,      &command_add,    &command_delete, &command_keys,
    &command_inspect, &command_status,   &command_ring,   &command_plan,   &command_join,
    &command_leave,   &command_remove,   &command_pause,  &command_resume, &command_rate,
    &command_top,     &command_monitor,  &command_web,    &command_http,   &command_timeline,
    &command_bench,   &command_export,   &command_import, &command_backup, &command_compact,
    &command_keygen,  &command_simulate, &command_tour,   &command_ping,   &command_shell,
};
#define COMMANDS_COUNT (sizeof s_commands / sizeof s_commands[0])

static const char s_options_help[] =
    "Options, anywhere on the line:\n"
    "  --node ENDPOINT   a node's client endpoint; give it several times, and the next is\n"
    "                    asked when one does not answer ($CARTWHEEL_NODE, else the nodes in the\n"
    "                    cluster file, see cartwheel(1), else " OPTIONS_NODE ")\n"
    "  --timeout MS      how long each request may take in all (3000)\n"
    "  --r N, --w N      replicas that have to answer a read, to store a write (the cluster's)\n"
    "  --certificate FILE, --server-key FILE\n"
    "                    your certificate, and for each --node, in order, that node's public one:\n"
    "                    for nodes with security/curve = yes\n"
    "  --strict          only a key's owners count toward --r and --w, no stand-ins\n"
    "  --json            one JSON document instead of a table; in names, bytes outside\n"
    "                    printable ASCII and backslashes stand as \\xNN; of a command that prints\n"
    "                    nothing, whether it is done\n"
    "  --help            this text, or a command's: cartwheel get --help\n"
    "  --version         the version\n"
    "  --                ends the options: what follows may begin with two dashes\n"
    "\n"
    "Exit status: 0 done, 1 not found, 2 wrong usage, 3 refused or unavailable,\n"
    "4 timed out, or the outcome of a write is not known.\n";

const char *command_name (size_t i)
{
    return i < COMMANDS_COUNT ? s_commands[i]->name : NULL;
}

void command_say (const char *format, ...)
{
    char text[2 * LIMIT_SENTENCE_BYTES];
    va_list arguments;
    va_start (arguments, format);
    vsnprintf (text, sizeof text, format, arguments);
    va_end (arguments);
    fputs ("cartwheel: ", stderr);
    print_escaped (stderr, bytes_text (text), false);
    fputc ('\n', stderr);
}

bool command_agrees (const char *question)
{
    char answer[16] = "";
    if (!isatty (STDIN_FILENO) || !isatty (STDERR_FILENO))
        return false;
    fprintf (stderr, "cartwheel: %s [y/N] ", question);
    if (!fgets (answer, sizeof answer, stdin))
        fputc ('\n', stderr);
    answer[strcspn (answer, "\n")] = 0;
    return !strcasecmp (answer, "y") || !strcasecmp (answer, "yes");
}

static command_exit_t s_exit (cw_status_t status)
{
    switch (status) {
    case CW_OK: return COMMAND_DONE;
    case CW_NOT_FOUND: return COMMAND_ABSENT;
    case CW_TIMEOUT:
    case CW_UNKNOWN: return COMMAND_LATE;
    case CW_BAD_REQUEST:
    case CW_BAD_CONTEXT:
    case CW_TOO_LARGE:
    case CW_TOO_MANY_SIBLINGS:
    case CW_UNAVAILABLE:
    case CW_OVERLOADED:
    case CW_READ_ONLY:
    case CW_FORBIDDEN:
    case CW_INTERNAL:
    case CW_NO_NODE: return COMMAND_REFUSED;
    }
    return COMMAND_REFUSED;
}

command_exit_t command_fail (const cw_client_t *client, cw_status_t status)
{
    command_say ("%s: %s", cw_status_name (status), cw_error (client));
    if (status == CW_NO_NODE && strstr (cw_error (client), "at " OPTIONS_NODE " within"))
        command_say ("`cartwheeld` starts a node there; --node HOST:PORT names another one");
    return s_exit (status);
}

command_exit_t command_reach (cw_client_t *client)
{
    cw_reply_t reply = {0};
    cw_status_t status = cw_ping (client, &reply);
    cw_reply_clear (&reply);
    return status == CW_OK ? COMMAND_DONE : command_fail (client, status);
}

command_exit_t command_fail_reply (const char *why)
{
    command_say ("the node's reply is malformed (%s); is its version much older or newer?", why);
    return COMMAND_REFUSED;
}

command_exit_t command_decode (const cw_client_t *client, cw_status_t status,
                               const cw_reply_t *reply, const schema_t *schema, void *record)
{
    const char *why = NULL;
    if (status != CW_OK)
        return command_fail (client, status);
    if (codec_decode (schema, bytes_view (reply->data, reply->size), record, &why) != 0)
        return command_fail_reply (why);
    return COMMAND_DONE;
}

static void s_help (void)
{
    printf ("cartwheel - looks into, and writes to, a Cartwheel store\n\n"
            "Usage: cartwheel [OPTION ...] COMMAND [ARGUMENT ...]\n\nCommands:\n");
    for (size_t i = 0; i < COMMANDS_COUNT; i++) {
        char *call = print_format ("%s %s", s_commands[i]->name, s_commands[i]->synopsis);
        printf ("  %-29s %s\n", call, s_commands[i]->summary);
        free (call);
    }
    printf ("\n%s\nExample:\n  cartwheel put cart 'milk, bread' && cartwheel get cart\n",
            s_options_help);
}

static void s_help_command (const command_t *command)
{
    printf ("Usage: cartwheel [OPTION ...] %s%s%s\n\n%s.\n\n%s\n%s", command->name,
            *command->synopsis ? " " : "", command->synopsis, command->summary, command->help,
            s_options_help);
}

const command_t *command_find (const char *name)
{
    for (size_t i = 0; i < COMMANDS_COUNT; i++)
        if (!strcmp (s_commands[i]->name, name))
            return s_commands[i];
    return NULL;
}

/*  Command names of other stores and shells, with ours to suggest. */
static const struct {
    const char *name;
    const char *meant;
} s_elsewhere[] = {
    {"del", "delete"},  {"rm", "delete"},      {"unset", "delete"}, {"erase", "delete"},
    {"ls", "keys"},     {"list", "keys"},      {"scan", "keys"},    {"mget", "get"},
    {"read", "get"},    {"cat", "get"},        {"write", "put"},    {"store", "put"},
    {"incr", "add"},    {"decr", "add"},       {"info", "status"},  {"members", "status"},
    {"nodes", "ping"},  {"watch", "monitor"},  {"log", "timeline"}, {"dump", "export"},
    {"load", "import"}, {"restore", "import"}, {"exists", "get"},   {"incrby", "add"},
};

static command_exit_t s_unknown (const char *name)
{
    const command_t *meant = NULL;
    size_t least = SIZE_MAX;
    for (size_t i = 0; i < sizeof s_elsewhere / sizeof s_elsewhere[0]; i++)
        if (!strcasecmp (name, s_elsewhere[i].name))
            meant = command_find (s_elsewhere[i].meant);
    for (size_t i = 0; i < COMMANDS_COUNT && (!meant || least != SIZE_MAX); i++) {
        size_t slips = config_table_slip (name, s_commands[i]->name);
        if (slips < least) {
            least = slips;
            meant = s_commands[i];
        }
    }
    if (meant)
        command_say ("there is no command %s; did you mean %s?", name, meant->name);
    else
        command_say ("there is no command %s; see `cartwheel --help`", name);
    return COMMAND_USAGE;
}

/*  Treats `cartwheel help get` as `cartwheel get --help`, and `-h` as `--help`. */
static void s_take_help (options_t *options)
{
    if (!options->command || (strcmp (options->command, "help") && strcmp (options->command, "-h")))
        return;
    options->help = true;
    options->command = options->count ? options->arguments[0] : NULL;
}

/*  Checks arguments and options. Returns COMMAND_DONE, or prints why and returns COMMAND_USAGE. */
static command_exit_t s_check (const command_t *command, const options_t *options)
{
    if (options->count < command->least) {
        command_say ("something is missing: cartwheel %s %s; see `cartwheel %s --help`",
                     command->name, command->synopsis, command->name);
        return COMMAND_USAGE;
    }
    if (options->count > command->most) {
        command_say (
            "\"%s\" is one word too many: cartwheel %s%s%s; a text with spaces wants quotes",
            options->arguments[command->most], command->name, *command->synopsis ? " " : "",
            command->synopsis);
        return COMMAND_USAGE;
    }
    bool piped =
        options->count && !strcmp (options->arguments[0], "-") && !strcmp (command->name, "export");
    if (options->json && piped) {
        command_say (
            "the export takes standard output, so --json cannot; --json-lines exports JSON");
        return COMMAND_USAGE;
    }
    if (command->single && strchr (options->endpoints, ' ')) {
        command_say ("%s acts on the one node that it reaches; give one --node", command->name);
        return COMMAND_USAGE;
    }
    return COMMAND_DONE;
}

static command_exit_t s_run (const command_t *command, options_t *options)
{
    if (!command->local && options_find_cluster (options) != 0)
        return COMMAND_USAGE;
    command_exit_t result = s_check (command, options);
    if (result != COMMAND_DONE)
        return result;
    cw_client_t *client = NULL;
    if (!command->offline) {
        client = connect_cluster (options);
        if (!client) {
            command_say (errno == ENOTSUP ? "%s need CURVE, and ZeroMQ was built without it here"
                                          : "\"%s\" is no endpoint; one looks like " OPTIONS_NODE,
                         options->endpoints);
            return COMMAND_USAGE;
        }
    }
    result = command->run (options, client);
    cw_destroy (&client);
    if (options->json && !command->json) /* its output is always JSON */
        print_json_line (json_pack ("{s:b}", "done", result == COMMAND_DONE), stdout, 2);
    if ((fflush (stdout) || ferror (stdout)) && result == COMMAND_DONE) {
        command_say ("standard output cannot be written: %s", strerror (errno));
        return COMMAND_REFUSED;
    }
    return result;
}

int main (int argc, char *argv[])
{
    descriptors_fill ();
    options_t options;
    command_exit_t result = COMMAND_USAGE;
    if (options_parse (&options, argc, argv) == 0) {
        s_take_help (&options);
        const command_t *command = options.command ? command_find (options.command) : NULL;
        result = COMMAND_DONE;
        if (options.version)
            printf ("cartwheel %s\n", PACKAGE_VERSION);
        else if (options.help && command)
            s_help_command (command);
        else if (options.help)
            s_help ();
        else if (!options.command) {
            command_say ("a command is missing; see `cartwheel --help`");
            result = COMMAND_USAGE;
        } else
            result = command ? s_run (command, &options) : s_unknown (options.command);
    }
    options_clear (&options);
    return (int) result;
}
