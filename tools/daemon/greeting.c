/*  greeting.c - see greeting.h. */
#include "greeting.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "actors/runtime/system/log.h"
#include "actors/runtime/system/systemd.h"
#include "client/node_list.h"
#include "messages/credentials.h"
#include "messages/endpoint.h"
#include "messages/escape.h"
#include "tools/common/secret_places.h"

constexpr uint64_t ADDRESS_BYTES = ESCAPE_WORD_BYTES (LIMIT_ENDPOINT_BYTES);
constexpr uint64_t COMMAND_BYTES = ESCAPE_WORD_BYTES (PATH_MAX) + ADDRESS_BYTES + 64;

/*  Writes the node's client endpoint as HOST:PORT, quoted for a shell. */
static char *s_address (const char *endpoint, char word[ADDRESS_BYTES])
{
    return escape_word (bytes_text (endpoint + strlen ("tcp://")), word, ADDRESS_BYTES);
}

/*  Returns true if a command or a client that names no node reaches this endpoint. */
static bool s_is_default (const char *text)
{
    endpoint_t own;
    return !endpoint_parse (text, &own) && own.port == NODE_LIST_PORT &&
           (endpoint_wildcard (&own) || strcmp (own.host, "127.0.0.1") == 0);
}

static bool s_is_found (const config_t *config)
{
    return s_is_default (config->client) || s_is_default (config->local);
}

/*  Writes `cartwheel` with what it needs to find this node, and the file of its secret. */
static void s_write_command (const config_t *config, char command[COMMAND_BYTES])
{
    char path[PATH_MAX], word[ESCAPE_WORD_BYTES (PATH_MAX)], address[ADDRESS_BYTES];
    size_t size = 0;
    if (config->secured && realpath (config->secret, path) && !secret_places_begin_with (path))
        size = (size_t) snprintf (command, COMMAND_BYTES, SECRET_FILE_VARIABLE "=%s ",
                                  escape_word (bytes_text (path), word, sizeof word));
    bool found = s_is_found (config);
    snprintf (command + size, COMMAND_BYTES - size, "cartwheel%s%s", found ? "" : " --node ",
              found ? "" : s_address (config->settings.client, address));
}

static void s_print_facts (const char *file, const config_t *config, bool alone,
                           const char *command)
{
    const settings_t *settings = &config->settings;
    log_print ("\n"
               "%s%s %s clients at %s%s%s\n"
               "  its data         %s\n"
               "  its settings     %s\n"
               "  fixed for ever   node/name = %s, node/region = %s, cluster/name = %s\n",
               alone ? "A node for this machine alone" : "Node ", alone ? "" : settings->name,
               settings->seeds_count > 0 ? "joins its cluster, and listens for"
               : config->waits           ? "waits for a cluster, and listens for"
                                         : "serves",
               settings->client, *config->local ? " and " : "", config->local, config->pin.name,
               file, settings->name, settings->region, settings->cluster);
    if (config->secured)
        log_print ("  who has access   only clients with a token, from `%s user add NAME`\n",
                   command);
    else
        log_print ("  who has access   %s\n",
                   config->curve ? "only clients with a certificate"
                   : config->reachable
                       ? "anyone who reaches that address can read and write all keys"
                       : "every user of this machine");
}

static void s_print_steps (const config_t *config, bool alone, const char *command)
{
    char address[ADDRESS_BYTES];
    bool open = !config->secured && !config->curve;
    if (config->curve && !config->secured) /* Each command would need certificates. */
        return;
    if (config->waits && config->settings.seeds_count == 0)
        log_print ("If this machine was in no cluster before, create one from another terminal:\n"
                   "  %s create\n",
                   command);
    if (alone)
        log_print ("In another terminal%s:\n"
                   "  %s put cart 'milk, bread' && %s get cart\n"
                   "  cartwheel tour   shows what a cluster of three does when a node dies\n"
                   "For other machines, start it with --listen ADDRESS --secure.\n",
                   open && s_is_found (config) ? ", or from a program with `Client()`" : "",
                   command, command);
    else if (config->reachable)
        log_print ("To add a node, run this on another machine:\n  cartwheeld --join %s %s\n",
                   s_address (config->settings.client, address),
                   open ? "--set security/trusted=yes" : "--secure");
    if (config->secured && access (config->secret, R_OK) == 0)
        log_print ("A new node asks for the cluster's secret; `%s secret show` prints it here.\n",
                   command);
    else if (config->secured)
        log_print ("The secret is only in this node's " SECRET_VARIABLE ". Export that variable in "
                   "each terminal and on each machine before you run these commands.\n");
}

void greeting_print (const char *file, const config_t *config)
{
    char command[COMMAND_BYTES];
    bool alone = !config->reachable && config->settings.seeds_count == 0 && !config->waits;
    s_write_command (config, command);
    s_print_facts (file, config, alone, command);
    s_print_steps (config, alone, command);
    log_print ("Ctrl-C ends it; the data stays.\n\n");
}

void greeting_tell_systemd (const config_t *config)
{
    if (config->waits)
        systemd_tell ("READY=1\nSTATUS=" SYSTEMD_NO_CLUSTER);
    else
        systemd_tell ("READY=1\nSTATUS=serving clients at %s", config->client);
}
