/*  cartwheeld.c - the program that is a node: reads its configuration, starts it, waits, stops it.
 *
 *  docs/man/cartwheeld.8 is the contract. After SIGTERM or SIGINT the status is 0, once all
 *  acknowledged writes are on disk. Otherwise it is 1 (2 for wrong usage), and the last line says
 *  what to do. Signals are blocked before any thread starts: this one reads them from a signalfd.
 */
#include <czmq.h>
#include <getopt.h>
#include <sys/resource.h>
#include <sys/signalfd.h>

#include "actors/replica/summary.h"
#include "actors/runtime/config.h"
#include "actors/runtime/node.h"
#include "actors/runtime/preflight.h"
#include "actors/runtime/systemd.h"
#include "tools/common/descriptors.h"
#include "messages/memory.h"
#include "folder_export.h"
#include "default_config.h"
#include "store/verify.h"

#ifndef PACKAGE_VERSION
#define PACKAGE_VERSION "unknown"
#endif

#define MISTAKES_BYTES (512u * 1024)

enum { EXIT_DONE = 0, EXIT_FAILED = 1, EXIT_USAGE = 2, EXIT_DAMAGED = 3 };

typedef struct {
    const char *file;
    char *default_file; /* the file, where none was given; owned */
    char **overrides;   /* NULL follows the last one */
    size_t override_count;
    bool check;
    bool salvage;
    const char *verify; /* a folder; NULL: none */
    const char *save;   /* a file for what the node's folder holds; NULL: none */
} arguments_t;

static void s_help (void)
{
    fputs ("Usage: cartwheeld [--config FILE] [--check] [--set SECTION/NAME=VALUE ...]\n"
           "       cartwheeld --export ARCHIVE --config FILE\n"
           "       cartwheeld --salvage [--config FILE]\n"
           "       cartwheeld --verify FOLDER\n\n"
           "Run one Cartwheel node in the foreground, until SIGTERM or SIGINT. SIGHUP\n"
           "reloads the certificates. Without --config, it runs a single local node and\n"
           "prints where its data and settings are.\n\n"
           "  -c, --config FILE       read the configuration from FILE\n"
           "  -s, --set SECTION/NAME=VALUE\n"
           "                          override a setting; may be repeated\n"
           "      --check             check the configuration; exit with 1 on errors\n"
           "      --export ARCHIVE    write a stopped node's keys to a file for\n"
           "                          `cartwheel import`; exit with 3 if some are damaged\n"
           "      --salvage           rebuild a stopped node's damaged store from its\n"
           "                          intact keys; damaged keys are dropped\n"
           "      --verify FOLDER     check a backup, or a stopped node's data folder;\n"
           "                          exit with 1 if it is damaged\n"
           "  -h, --help              show this help\n"
           "  -V, --version           show the version\n\n"
           "See cartwheel.cfg(5) for all settings.\n\n"
           "Example:\n"
           "  cartwheeld --config node.cfg --set log/level=info\n",
           stdout);
}

static int s_verify (const char *folder)
{
    char sentence[LIMIT_SENTENCE_BYTES];
    int result = verify_folder (folder, summary_verify, sentence);
    printf ("%s: %s\n", result == 0 ? "whole" : "not whole", sentence);
    return result == 0 ? EXIT_DONE : EXIT_FAILED;
}

/*  Takes the configuration of the user's own node. As s_arguments. */
static int s_begin_alone (arguments_t *arguments)
{
    /* The data folder would remember these, and the next plain `cartwheeld` could not start. */
    for (char **override = arguments->overrides; *override; override++)
        if (strncmp (*override, "cluster/", strlen ("cluster/")) == 0) {
            fputs ("cartwheeld: --set cluster/... requires --config FILE\n", stderr);
            return EXIT_USAGE;
        }
    char why[LIMIT_SENTENCE_BYTES];
    arguments->default_file = default_config_file (why);
    arguments->file = arguments->default_file;
    if (arguments->file)
        return -1;
    fprintf (stderr, "cartwheeld: %s\n", why);
    return EXIT_USAGE;
}

/*  -1: go on; else the exit status. */
static int s_arguments (int argc, char **argv, arguments_t *arguments)
{
    static const struct option options[] = {
        {"config", required_argument, NULL, 'c'},
        {"set", required_argument, NULL, 's'},
        {"check", no_argument, NULL, 'C'},
        {"help", no_argument, NULL, 'h'},
        {"version", no_argument, NULL, 'V'},
        {"verify", required_argument, NULL, 'v'},
        {"export", required_argument, NULL, 'e'},
        {"salvage", no_argument, NULL, 'S'},
        {NULL, 0, NULL, 0},
    };
    int option;
    while ((option = getopt_long (argc, argv, "c:s:hV", options, NULL)) != -1) {
        switch (option) {
        case 'c': arguments->file = optarg; break;
        case 's': arguments->overrides[arguments->override_count++] = optarg; break;
        case 'C': arguments->check = true; break;
        case 'v': arguments->verify = optarg; break;
        case 'e': arguments->save = optarg; break;
        case 'S': arguments->salvage = true; break;
        case 'h': s_help (); return EXIT_DONE;
        case 'V': puts ("cartwheeld " PACKAGE_VERSION); return EXIT_DONE;
        default: /* getopt has said what is wrong */
            fputs ("cartwheeld: see `cartwheeld --help`\n", stderr);
            return EXIT_USAGE;
        }
    }
    if (arguments->salvage && (arguments->check || arguments->verify || arguments->save)) {
        fputs ("cartwheeld: --salvage cannot be combined with --check, --export or --verify\n",
               stderr);
        return EXIT_USAGE;
    }
    if (arguments->verify && !arguments->file && optind == argc)
        return s_verify (arguments->verify);
    if (!arguments->file && !arguments->check && !arguments->verify && !arguments->save &&
        optind == argc)
        return s_begin_alone (arguments);
    if (arguments->file && !arguments->verify && optind == argc)
        return -1;
    if (optind < argc)
        fprintf (stderr,
                 "cartwheeld: unexpected argument \"%s\"; name the configuration with --config\n",
                 argv[optind]);
    else
        fputs (arguments->verify ? "cartwheeld: --verify cannot be combined with --config\n"
                                 : "cartwheeld: no configuration given; use --config FILE, or see "
                                   "`cartwheeld --help`\n",
               stderr);
    return EXIT_USAGE;
}

/*  Prints the mistakes to `stream`. NULL when there is one. */
static config_t *s_configure (const arguments_t *arguments, FILE *stream)
{
    buffer_t mistakes;
    buffer_init (&mistakes, MISTAKES_BYTES);
    config_t *config =
        config_load (arguments->file, arguments->overrides, arguments->override_count, &mistakes);
    if (!config)
        fwrite (mistakes.data, 1, mistakes.size, stream);
    buffer_clear (&mistakes);
    return config;
}

/*  Prints what would end a start, now that the file itself is right. */
static int s_check (const arguments_t *arguments, const config_t *config)
{
    buffer_t faults;
    buffer_init (&faults, MISTAKES_BYTES);
    bool good = preflight (config, arguments->file, &faults);
    fwrite (faults.data, 1, faults.size, stdout);
    buffer_clear (&faults);
    char sentence[LIMIT_SENTENCE_BYTES];
    if (!preflight_cache (config, sentence))
        fprintf (stderr, "%s: warning: %s\n", arguments->file, sentence);
    return good ? EXIT_DONE : EXIT_FAILED;
}

/*  A descriptor that tells of signals: SIGHUP, or that the process is to end. */
static int s_block_signals (void)
{
    signal (SIGPIPE, SIG_IGN);
    sigset_t set;
    sigemptyset (&set);
    sigaddset (&set, SIGTERM);
    sigaddset (&set, SIGINT);
    sigaddset (&set, SIGHUP);
    sigprocmask (SIG_BLOCK, &set, NULL); /* threads that start later inherit it */
    return signalfd (-1, &set, SFD_CLOEXEC | SFD_NONBLOCK);
}

/*  As many file descriptors as the user may have: each client and each peer takes one. */
static void s_raise_limits (void)
{
    struct rlimit limit;
    if (getrlimit (RLIMIT_NOFILE, &limit) == 0 && limit.rlim_cur < limit.rlim_max) {
        limit.rlim_cur = limit.rlim_max;
        setrlimit (RLIMIT_NOFILE, &limit);
    }
    zsys_set_max_sockets (LIMIT_SOCKETS_COUNT);
}

static void s_announce (const node_t *node, const config_t *config)
{
    node_log (node, LEVEL_NOTICE,
              "cartwheeld %s, node %s of cluster %s: clients %s, peers %s, gossip %s, monitor %s; "
              "data in %.512s",
              PACKAGE_VERSION, config->settings.name, config->settings.cluster, config->client,
              config->peer, config->gossip,
              *config->settings.monitor ? config->settings.monitor : "off", config->data);
    char cache[LIMIT_SENTENCE_BYTES];
    if (!preflight_cache (config, cache))
        node_log (node, LEVEL_WARNING, "%s", cache);
    else if (cache[0])
        node_log (node, LEVEL_NOTICE, "%s", cache);
    if (config->curve)
        node_log (node, LEVEL_NOTICE, "all connections use CURVE, and need a certificate");
    else if (config->trusted)
        node_log (node, LEVEL_WARNING,
                  "security/trusted = yes and no CURVE: anyone who can reach these addresses can "
                  "read and write all data");
    node_log (node, LEVEL_NOTICE, "serving clients at %s", config->client);
    systemd_tell ("READY=1\nSTATUS=serving clients at %s", config->client);
}

/*  Restarts the node on a new store, in place of one that is damaged or outdated. */
static node_state_t s_renew (node_t *node, const config_t *config, char *why)
{
    if (node_renew (node, why) != 0)
        return NODE_FAILED;
    s_announce (node, config);
    return NODE_RUNS;
}

static int s_save (const config_t *config, const char *file)
{
    char sentence[LIMIT_SENTENCE_BYTES];
    folder_export_t result = folder_export (config, file, sentence);
    fprintf (stderr, "cartwheeld: %s\n", sentence);
    if (result == FOLDER_EXPORT_DAMAGED)
        return EXIT_DAMAGED;
    return result == FOLDER_EXPORT_WHOLE ? EXIT_DONE : EXIT_FAILED;
}

static int s_salvage (const config_t *config)
{
    char why[LIMIT_SENTENCE_BYTES];
    bool done = node_salvage (config, why) == 0;
    fprintf (stderr, "cartwheeld: %s\n", done ? "the folder is salvaged; start the node" : why);
    return done ? EXIT_DONE : EXIT_FAILED;
}

/*  Does what a signal asks for. The one that asks the process to end, or 0. */
static uint32_t s_heed (node_t *node, int signals)
{
    struct signalfd_siginfo signal;
    if (read (signals, &signal, sizeof signal) != sizeof signal)
        return 0;
    if (signal.ssi_signo != SIGHUP)
        return signal.ssi_signo;
    node_reload (node);
    return 0;
}

/*  Runs the node to its end; the exit status. */
static int s_run (const arguments_t *arguments, const config_t *config, int signals)
{
    char why[LIMIT_SENTENCE_BYTES] = "";
    node_t *node =
        preflight_descriptors (config, why) == 0 ? node_new (config, PACKAGE_VERSION, why) : NULL;
    if (!node) {
        fprintf (stderr, "cartwheeld: %s\n", why);
        return EXIT_FAILED;
    }
    s_announce (node, config);
    if (arguments->default_file)
        default_config_announce (arguments->default_file, config);
    node_state_t state;
    uint32_t asked = 0; /* SIGINT or SIGTERM, once it came */
    do {
        state = node_wait (node, signals, -1, why);
        if (state == NODE_ASIDE)
            state = s_renew (node, config, why);
        if (state == NODE_RUNS)
            asked = s_heed (node, signals);
    } while (state == NODE_RUNS && !asked);
    bool failed = state != NODE_RUNS;
    systemd_tell ("STOPPING=1\nSTATUS=%s", failed ? why : "finishing the requests in progress");
    if (!failed)
        node_log (node, LEVEL_NOTICE, "stopping: %s", asked == SIGINT ? "SIGINT" : "SIGTERM");
    if (node_destroy (&node, why) != 0)
        failed = true;
    if (failed)
        fprintf (stderr, "cartwheeld: %s\n", why);
    return failed ? EXIT_FAILED : EXIT_DONE;
}

int main (int argc, char **argv)
{
    descriptors_fill ();
    arguments_t arguments = {.overrides = memory_new ((size_t) argc, sizeof (char *))};
    int status = s_arguments (argc, argv, &arguments);
    if (status < 0) {
        config_t *config = s_configure (&arguments, arguments.check ? stdout : stderr);
        status = config ? EXIT_DONE : EXIT_FAILED;
        if (!config && !arguments.check)
            fprintf (stderr, "cartwheeld: fix the errors above in %s, then start again\n",
                     arguments.file);
        if (config && !arguments.check && arguments.save)
            status = s_save (config, arguments.save);
        else if (config && arguments.salvage)
            status = s_salvage (config);
        else if (config) {
            int signals = s_block_signals ();
            zsys_handler_set (NULL); /* CZMQ would take SIGINT and SIGTERM for itself */
            s_raise_limits ();
            if (arguments.check)
                status = s_check (&arguments, config);
            else
                status = s_run (&arguments, config, signals);
            close (signals);
        }
        config_destroy (&config);
    }
    free (arguments.overrides);
    free (arguments.default_file);
    return status;
}
