/*  cartwheel_tour.c - the tour's command line and `main`. The steps are in steps.c.
 *
 *  Exits with 0 only if all results are right. It leaves no process behind, even after Ctrl-C.
 */
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tools/common/descriptors.h"
#include "tour.h"
#include "steps.h"

#define TOUR_CLIENTS 16
#define TOUR_CLIENTS_MAX 512
constexpr uint64_t TOUR_WAIT_S = 120;

static const char s_help[] =
    "Usage: cartwheel tour [-- OPTION ...]\n"
    "\n"
    "Load Debian's package index into three nodes (n = 3, r = w = 2), and kill one\n"
    "of them during the load. Read every record back, restart the node, and wait\n"
    "until all replicas are equal. Finally, merge two versions of a shopping cart.\n"
    "\n"
    "  --records N           load only the first N records\n"
    "  --clients N           number of concurrent clients (default: 16)\n"
    "  --file FILE           read records from FILE, separated by blank lines\n"
    "                        (default: the output of `apt-cache dumpavail`)\n"
    "  --wait SECONDS        time limit for the replicas to agree (default: 120)\n"
    "  --data DIRECTORY      keep the nodes' data in this empty directory\n"
    "                        (default: a temporary one in $TMPDIR or /var/tmp)\n"
    "  --program CARTWHEELD  the node's program (default: the one beside this one)\n"
    "\n"
    "Exit status: 0 success, 1 a check failed, 2 usage error, 3 interrupted.\n"
    "\n"
    "Example:\n"
    "  cartwheel tour -- --records 3000\n";

static int s_number (const char *name, const char *text, size_t max, size_t *number)
{
    char *end = NULL;
    unsigned long long value = strtoull (text, &end, 10);
    if (*text >= '0' && *text <= '9' && !*end && value >= 1 && value <= max) {
        *number = (size_t) value;
        return 0;
    }
    tour_complain ("%s must be a whole number from 1 to %zu, not \"%s\"", name, max, text);
    return -1;
}

static int s_take (tour_t *tour, const char *name, const char *value)
{
    if (!strcmp (name, "--records"))
        return s_number (name, value, 100000000, &tour->limit);
    if (!strcmp (name, "--clients"))
        return s_number (name, value, TOUR_CLIENTS_MAX, &tour->clients);
    if (!strcmp (name, "--wait"))
        return s_number (name, value, 86400, &tour->wait_s);
    if (!strcmp (name, "--file"))
        tour->file = value;
    else if (!strcmp (name, "--data"))
        tour->data = value;
    else if (!strcmp (name, "--program"))
        tour->program = value;
    else {
        tour_complain ("unknown option %s; see `cartwheel tour -- --help`", name);
        return -1;
    }
    return 0;
}

static tour_exit_t s_run (tour_t *tour)
{
    package_index_t records;
    local_cluster_t cluster = {0};
    tour_tell ("Reading %s.", tour->file ? tour->file : "the package index (apt-cache dumpavail)");
    int rc = package_index_read (&records, tour);
    /* From here on there is something to clean up. Threads inherit the mask. */
    sigprocmask (SIG_BLOCK, &tour->signals, NULL);
    signal (SIGPIPE, SIG_IGN);
    if (!rc) {
        tour_tell ("  %zu records, %.1f MB", records.count, (double) records.bytes / 1e6);
        rc = local_cluster_create (&cluster, tour);
    }
    if (!rc)
        rc = steps_run (tour, &cluster, &records);
    local_cluster_clear (&cluster);
    package_index_clear (&records);
    if (tour_wait (tour, 0)) {
        tour_complain ("interrupted; everything was cleaned up");
        return TOUR_INTERRUPTED;
    }
    tour_tell (rc ? "FAILED" : "All as it should be.");
    return rc ? TOUR_FAILED : TOUR_FINE;
}

/*  In a container, these variables would lead the tour's nodes to a real node's data. */
static void s_drop_settings (void)
{
    char **kept = environ;
    for (char **variable = environ; *variable; variable++)
        if (strncmp (*variable, "CARTWHEELD_", strlen ("CARTWHEELD_")) != 0)
            *kept++ = *variable;
    *kept = NULL;
}

int main (int argc, char *argv[])
{
    descriptors_fill ();
    s_drop_settings ();
    tour_t tour = {.clients = TOUR_CLIENTS, .wait_s = TOUR_WAIT_S};
    sigemptyset (&tour.signals);
    sigaddset (&tour.signals, SIGINT);
    sigaddset (&tour.signals, SIGTERM);
    sigaddset (&tour.signals, SIGHUP);
    for (int i = 1; i < argc; i += 2) {
        if (!strcmp (argv[i], "--help")) {
            fputs (s_help, stdout);
            return TOUR_FINE;
        }
        if (i + 1 == argc) {
            tour_complain ("expected an option and its value, not \"%s\"", argv[i]);
            return TOUR_USAGE;
        }
        if (s_take (&tour, argv[i], argv[i + 1]))
            return TOUR_USAGE;
    }
    return (int) s_run (&tour);
}
