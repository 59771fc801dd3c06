/*  plots.c - see report.h. Writes one SVG file. Loads with the same number of clients share a
 *  scale. The left side has CPU time by thread (the mean of all rounds). The right side has p50,
 *  p99 and p99.9 of the latency on a logarithmic scale.
 */
#include <math.h>
#include <stdio.h>
#include <string.h>

#include "report.h"

#define WIDTH 1200
#define HEAD 92
#define GROUP_HEAD 48 /* above the bars of a group, with its scales */
#define LINE 22       /* of a bar */
#define NAMES 250     /* columns, from the left */
#define BARS 400
#define GAP 70
#define PLOT (WIDTH - NAMES - BARS - GAP - 40)
#define PLOT_LEFT (NAMES + BARS + GAP)
#define GREY "#57606a"
#define KINDS 7
#define LARGE_BYTES 16384u /* values that would make the others' bars invisible */

/*  Threads of one kind share a colour, whatever their server calls them. */
static const struct {
    const char *name;
    const char *colour;
    const char *threads; /* beginnings, with spaces between */
} THREADS[KINDS] = {
    {"network", "#4c78a8", "ZMQbg"},   {"coordinator", "#f58518", "coordinator"},
    {"replica", "#54a24b", "replica"}, {"syncer", "#e45756", "syncer"},
    {"echo", "#72b7b2", "echo"},       {"Berkeley DB", "#b279a2", "store"},
    {"others", "#9d9da1", ""},
};

static size_t s_kind (const char *name)
{
    size_t kind = 0;
    while (kind < KINDS - 1 &&
           strncmp (name, THREADS[kind].threads, strlen (THREADS[kind].threads)) != 0)
        kind++;
    return kind;
}

static void s_text (FILE *file, double x, double y, const char *anchor, const char *text)
{
    fprintf (file, "<text x=\"%.1f\" y=\"%.1f\" text-anchor=\"%s\" fill=\"" GREY "\">%s</text>\n",
             x, y, anchor, text);
}

/*  Marks of 1, 2 and 5 times powers of ten between two values; `place` tells where. */
typedef struct {
    double least;
    double most;
} scale_t;

static double s_latency_x (const scale_t *scale, double us)
{
    double whole = log10 (scale->most) - log10 (scale->least);
    return PLOT_LEFT + PLOT * (log10 (fmax (us, scale->least)) - log10 (scale->least)) / whole;
}

static void s_mark (FILE *file, double x, double top, double height, double value)
{
    char text[32];
    if (value >= 1000)
        snprintf (text, sizeof text, "%g ms", value / 1000);
    else
        snprintf (text, sizeof text, "%g", value);
    fprintf (file, "<path d=\"M%.1f %.1fv%.1f\" stroke=\"#d0d7de\"/>\n", x, top, height);
    s_text (file, x, top - 5, "middle", text);
}

static void s_draw_scales (FILE *file, double top, double height, double most_cpu,
                           const scale_t *latency)
{
    double power = pow (10, floor (log10 (most_cpu / 3)));
    double times = most_cpu / 3 / power;
    double step = power * (times < 2 ? 1 : times < 5 ? 2 : 5);
    for (int i = 0; i * step <= most_cpu; i++)
        s_mark (file, NAMES + BARS * i * step / most_cpu, top, height, i * step);
    for (int power_of = -1; power_of < 8; power_of++)
        for (int i = 0; i < 3; i++) {
            double value = pow (10, power_of) * (i == 0 ? 1 : i == 1 ? 2 : 5);
            bool fine = latency->most / latency->least < 200;
            if (value >= latency->least && value <= latency->most && (i == 0 || fine))
                s_mark (file, s_latency_x (latency, value), top, height, value);
        }
}

static void s_draw_row (FILE *file, const run_t *run, const row_t *row, double y, double most_cpu,
                        const scale_t *latency)
{
    double sums[KINDS] = {0}, x = NAMES;
    char text[32];
    s_text (file, NAMES - 10, y + 15, "end", row->name);
    for (size_t i = 0; i < row->usage.count; i++)
        sums[s_kind (row->usage.threads[i].name)] +=
            (double) row->usage.threads[i].cpu_ns / 1e3 / (double) row->operations;
    for (size_t i = 0; i < KINDS; i++) {
        double width = BARS * sums[i] / most_cpu;
        fprintf (file,
                 "<rect x=\"%.1f\" y=\"%.1f\" width=\"%.1f\" height=\"%d\" fill=\"%s\">"
                 "<title>%s %.1f us</title></rect>\n",
                 x, y + 3, width, LINE - 6, THREADS[i].colour, THREADS[i].name, sums[i]);
        x += width;
    }
    snprintf (text, sizeof text, "%.1f", (x - NAMES) * most_cpu / BARS);
    s_text (file, x + 5, y + 15, "start", text);
    double p50 = s_latency_x (latency, run_median (run, row, FIGURE_P50));
    double p99 = s_latency_x (latency, run_median (run, row, FIGURE_P99));
    double p999 = s_latency_x (latency, run_median (run, row, FIGURE_P999));
    double middle = y + LINE / 2.0;
    fprintf (file,
             "<path d=\"M%.1f %.1fH%.1f\" stroke=\"#4c78a8\" stroke-width=\"2\"/>\n"
             "<circle cx=\"%.1f\" cy=\"%.1f\" r=\"5\" fill=\"#4c78a8\"/>\n"
             "<circle cx=\"%.1f\" cy=\"%.1f\" r=\"4\" fill=\"#f58518\"/>\n"
             "<circle cx=\"%.1f\" cy=\"%.1f\" r=\"3.5\" fill=\"#e45756\"/>\n",
             p50, middle, p999, p50, middle, p99, middle, p999, middle);
}

static bool s_large (const load_t *load)
{
    return load->bytes >= LARGE_BYTES;
}

static bool s_alike (const row_t *a, const row_t *b)
{
    return a->load->clients == b->load->clients && a->load->depth == b->load->depth &&
           s_large (a->load) == s_large (b->load);
}

/*  Draws all loads with the clients and depth of `first`. Returns where the next group begins. */
static double s_draw_group (FILE *file, const run_t *run, const row_t *first, double top)
{
    double most_cpu = 0.1, height = 0;
    scale_t latency = {.least = 1e9, .most = 1};
    for (const row_t *row = first; row < run->rows + run->count; row++) {
        if (!s_alike (row, first))
            continue;
        height += LINE;
        most_cpu = fmax (most_cpu, 1.15 * run_median (run, row, FIGURE_CPU));
        latency.least = fmin (latency.least, 0.8 * run_median (run, row, FIGURE_P50));
        latency.most = fmax (latency.most, 1.2 * run_median (run, row, FIGURE_P999));
    }
    latency.least = fmax (latency.least, 0.1);
    const char *clients = strrchr (first->name, ',') + 2;
    fprintf (file, "<text x=\"20\" y=\"%.1f\" font-weight=\"bold\">%s%s</text>\n", top + 24,
             clients, s_large (first->load) ? ", large values" : "");
    top += GROUP_HEAD;
    s_draw_scales (file, top, height, most_cpu, &latency);
    for (const row_t *row = first; row < run->rows + run->count; row++)
        if (s_alike (row, first)) {
            s_draw_row (file, run, row, top, most_cpu, &latency);
            top += LINE;
        }
    return top;
}

static bool s_first_of_group (const run_t *run, size_t index)
{
    size_t i = 0;
    while (!s_alike (&run->rows[i], &run->rows[index]))
        i++;
    return i == index;
}

static void s_draw_head (FILE *file)
{
    double x = NAMES;
    fprintf (file,
             "<text x=\"20\" y=\"32\" font-size=\"18\" font-weight=\"bold\">What an operation "
             "costs</text>\n"
             "<text x=\"%d\" y=\"58\">CPU time of all the servers' threads, us</text>\n"
             "<text x=\"%d\" y=\"58\">latency, us: p50, p99, p99.9</text>\n",
             NAMES, PLOT_LEFT);
    for (size_t i = 0; i < KINDS; i++) {
        fprintf (file, "<rect x=\"%.1f\" y=\"68\" width=\"10\" height=\"10\" fill=\"%s\"/>\n", x,
                 THREADS[i].colour);
        s_text (file, x + 14, 78, "start", THREADS[i].name);
        x += 24 + 6.6 * (double) strlen (THREADS[i].name);
    }
}

void report_write_svg (const run_t *run, const char *path)
{
    FILE *file = report_open (path);
    double height = HEAD + 20 + LINE * (double) run->count;
    for (size_t i = 0; i < run->count; i++)
        height += s_first_of_group (run, i) ? GROUP_HEAD : 0;
    fprintf (file,
             "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"%d\" height=\"%.0f\" "
             "viewBox=\"0 0 %d %.0f\" font-family=\"sans-serif\" font-size=\"12\" "
             "fill=\"#1f2328\">\n<rect width=\"100%%\" height=\"100%%\" fill=\"#ffffff\"/>\n",
             WIDTH, height, WIDTH, height);
    s_draw_head (file);
    double top = HEAD;
    for (size_t i = 0; i < run->count; i++)
        if (s_first_of_group (run, i))
            top = s_draw_group (file, run, &run->rows[i], top);
    fprintf (file, "</svg>\n");
    fclose (file);
}
