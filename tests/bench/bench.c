/*  bench.c - compares Cartwheel's cost with its parts and its peers (see docs/benchmarks.md).
 *
 *  bench [OPTION ...] CARTWHEELD loads|peers|shop|steady|budgets; the options are in USAGE below.
 */
#include <errno.h>
#include <getopt.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "budgets.h"
#include "keeper.h"
#include "loads.h"
#include "report.h"
#include "steady.h"

static const char USAGE[] =
    "usage: bench [OPTION ...] CARTWHEELD loads|peers|shop|steady|budgets\n"
    "  --rounds N       interleaved (5); `steady` ends earlier, in its steady state\n"
    "  --seconds S      of each load in each round (1)\n"
    "  --operations N   a load ends earlier, after so many\n"
    "  --only REGEX     only loads (or budgets) whose name it matches, for example 'one: get'\n"
    "  --before PROGRAM another cartwheeld, whose loads run in turn with the first one's\n"
    "  --keys N         of a node with many keys, for budgets (1000000)\n"
    "  --many N         operations of a long run, for budgets (1000000)\n"
    "  --json FILE      writes all figures, which plots.py can draw\n";

typedef struct {
    run_options_t run;
    const char *json;
} options_t;

static int s_usage (void)
{
    fputs (USAGE, stderr);
    return 2;
}

/*  From the root, for servers have a folder of their own. */
static const char *s_path (const char *program)
{
    const char *path = realpath (program, NULL);
    if (path != NULL)
        return path;
    fprintf (stderr, "bench: %s: %s\n", program, strerror (errno));
    exit (2);
}

/*  0, or -1 when it is not understood. */
static int s_option (options_t *self, int option)
{
    const char *text = optarg;
    char *end = NULL;
    if (option == 'r')
        self->run.rounds = strtoul (text, &end, 10);
    else if (option == 's')
        self->run.seconds = strtod (text, &end);
    else if (option == 'n')
        self->run.operations = strtoull (text, &end, 10);
    else if (option == 'b')
        self->run.before = *text ? s_path (text) : NULL;
    else if (option == 'k')
        self->run.keys = (uint32_t) strtoul (text, &end, 10);
    else if (option == 'm')
        self->run.many = strtoull (text, &end, 10);
    else if (option == 'o')
        self->run.only = *text ? text : NULL;
    else if (option == 'j')
        self->json = text;
    else
        return -1;
    return end != NULL && (end == text || *end != 0) ? -1 : 0;
}

static int s_report (const options_t *options, const load_t *loads, size_t count, bool promises)
{
    run_t run;
    run_loads (&run, &options->run, loads, count);
    if (run.count == 0) {
        fprintf (stderr, "bench: no load has a name that matches; tests/bench/loads.c has them\n");
        return 2;
    }
    report_print (&run);
    if (promises)
        report_promises (&run);
    if (options->json != NULL)
        report_write_json (&run, options->json);
    uint64_t failed = 0;
    for (size_t i = 0; i < run.count; i++)
        failed += run.rows[i].failed;
    run_clear (&run);
    return failed > 0;
}

int main (int count, char **words)
{
    static const struct option LONG[] = {{"rounds", required_argument, NULL, 'r'},
                                         {"seconds", required_argument, NULL, 's'},
                                         {"operations", required_argument, NULL, 'n'},
                                         {"only", required_argument, NULL, 'o'},
                                         {"before", required_argument, NULL, 'b'},
                                         {"keys", required_argument, NULL, 'k'},
                                         {"many", required_argument, NULL, 'm'},
                                         {"json", required_argument, NULL, 'j'},
                                         {0}};
    options_t options = {.run = {.rounds = 5, .seconds = 1, .keys = 1000000, .many = 1000000}};
    for (int option; (option = getopt_long (count, words, "", LONG, NULL)) != -1;)
        if (s_option (&options, option) != 0)
            return s_usage ();
    if (count - optind != 2 || options.run.rounds == 0 || options.run.rounds > MEDIANS_MAX ||
        !(options.run.seconds > 0))
        return s_usage ();
    options.run.program = s_path (words[optind]);
    const char *what = words[optind + 1];
    keeper_begin ();
    if (strcmp (what, "loads") == 0)
        return s_report (&options, loads_all, loads_all_count, false);
    if (strcmp (what, "peers") == 0)
        return s_report (&options, loads_peers, loads_peers_count, true);
    if (strcmp (what, "shop") == 0)
        return s_report (&options, loads_shop, loads_shop_count, false);
    if (strcmp (what, "steady") == 0)
        return steady_print (&options.run, loads_steady, loads_steady_count);
    if (strcmp (what, "budgets") != 0)
        return s_usage ();
    budgets_print (&options.run);
    return 0;
}
