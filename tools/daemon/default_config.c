/*  default_config.c - see default_config.h. */
#include "default_config.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "actors/runtime/host.h"
#include "messages/limits.h"
#include "messages/memory.h"
#include "tools/common/atomic_file.h"

/*  Uses the names and ports of config/node.cfg, so that a copy of that file opens the same data. */
static const char s_text[] =
    "#   One node for this machine alone. `cartwheeld` without arguments runs it; "
    "cartwheel.cfg(5)\n"
    "#   explains these settings and all others.\n"
    "\n"
    "node\n"
    "    name = node1\n"
    "    data = node1                    # a folder beside this file\n"
    "\n"
    "listen\n"
    "    client = tcp://127.0.0.1:7101\n"
    "    peer = tcp://127.0.0.1:7102\n"
    "    gossip = tcp://127.0.0.1:7103\n"
    "    monitor = tcp://127.0.0.1:7104\n"
    "\n"
    "cluster\n"
    "    name = demo\n"
    "    n = 1                           # replicas of each key; fixed once there is data\n"
    "    r = 1\n"
    "    w = 1\n";

/*  Finds the user's data folder. Returns false if the environment names none. */
static bool s_find_folder (char folder[LIMIT_PATH_BYTES])
{
    const char *data = getenv ("XDG_DATA_HOME"), *home = getenv ("HOME");
    int size = 0;
    if (data && *data == '/')
        size = snprintf (folder, LIMIT_PATH_BYTES, "%s/cartwheel", data);
    else if (home && *home == '/')
        size = snprintf (folder, LIMIT_PATH_BYTES, "%s/.local/share/cartwheel", home);
    return size > 0 && size < (int) LIMIT_PATH_BYTES;
}

static int s_write (const char *file, char *why)
{
    atomic_file_t output;
    if (atomic_file_open (&output, file, ATOMIC_FILE_PUBLIC, why) != 0)
        return -1;
    fputs (s_text, output.file);
    int rc = atomic_file_commit (&output, "", true, why);
    atomic_file_discard (&output);
    return rc == 0 || access (file, F_OK) == 0 ? 0 : -1; /* another process may have written it */
}

char *default_config_file (char *why)
{
    char folder[LIMIT_PATH_BYTES];
    if (!s_find_folder (folder)) {
        snprintf (why, LIMIT_SENTENCE_BYTES,
                  "no configuration given; use --config FILE, or see `cartwheeld --help`");
        return NULL;
    }
    if (host_make_folder (folder) != 0) {
        snprintf (
            why, LIMIT_SENTENCE_BYTES,
            "the folder %.300s cannot be created: %s; give a configuration with --config FILE",
            folder, strerror (errno));
        return NULL;
    }
    size_t size = strlen (folder) + sizeof "/node1.cfg";
    char *file = memory_new (size, 1);
    snprintf (file, size, "%s/node1.cfg", folder);
    if (access (file, F_OK) == 0 || s_write (file, why) == 0)
        return file;
    free (file);
    return NULL;
}

void default_config_announce (const char *file, const config_t *config)
{
    fprintf (stderr,
             "\n"
             "A node for this machine alone serves clients at %s\n"
             "  its data         %s\n"
             "  its settings     %s\n"
             "In another terminal, or from a program with `Client()`:\n"
             "  cartwheel put cart 'milk, bread' && cartwheel get cart\n"
             "  cartwheel tour   shows what a cluster of three does when a node dies\n"
             "Ctrl-C ends it; the data stays.\n"
             "\n",
             config->client, config->data, file);
}
