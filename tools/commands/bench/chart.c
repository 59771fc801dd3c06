/*  chart.c - see chart.h. */
#include "chart.h"

#include <math.h>

#define WIDTH 900
#define HEAD 64 /* above the first panel */
#define PANEL 260
#define LEFT 64 /* of the drawn area, in its panel */
#define RIGHT 40
#define TOP 46
#define BOTTOM 48
#define GREY "#57606a"

/*  The drawn area and what it shows. */
typedef struct {
    double top;
    double x_min, x_max;
    double y_min, y_max; /* on a logarithmic scale: of the logarithm */
    bool logarithmic;
} frame_t;

static double s_x (const frame_t *frame, double x)
{
    double span = frame->x_max - frame->x_min;
    return LEFT + (x - frame->x_min) / span * (WIDTH - LEFT - RIGHT);
}

static double s_y (const frame_t *frame, double y)
{
    double value = frame->logarithmic ? log10 (y) : y;
    double share = (value - frame->y_min) / (frame->y_max - frame->y_min);
    return frame->top + TOP + (1 - share) * (PANEL - TOP - BOTTOM);
}

static void s_text (FILE *file, double x, double y, const char *anchor, const char *text)
{
    fprintf (file, "<text x=\"%.1f\" y=\"%.1f\" text-anchor=\"%s\" fill=\"" GREY "\">%s</text>\n",
             x, y, anchor, text);
}

/*  A tick distance that gives about `wanted` ticks: 1, 2 or 5 times a power of ten. */
static double s_step (double span, double wanted)
{
    double power = pow (10, floor (log10 (span / wanted)));
    double times = span / wanted / power;
    return power * (times <= 1 ? 1 : times <= 2 ? 2 : times <= 5 ? 5 : 10);
}

/*  `12 k` for 12000. */
static void s_number (double number, char text[32])
{
    if (number >= 1e6)
        snprintf (text, 32, "%g M", number / 1e6);
    else if (number >= 1e4)
        snprintf (text, 32, "%g k", number / 1e3);
    else
        snprintf (text, 32, "%g", number);
}

static void s_mark_y (FILE *file, const frame_t *frame, double value)
{
    char text[32];
    double y = s_y (frame, value);
    fprintf (file, "<path d=\"M%d %.1fH%d\" stroke=\"#d0d7de\"/>\n", LEFT, y, WIDTH - RIGHT);
    s_number (value, text);
    s_text (file, LEFT - 8, y + 4, "end", text);
}

static void s_draw_y (FILE *file, const frame_t *frame)
{
    if (!frame->logarithmic) {
        double step = s_step (frame->y_max, 4);
        for (int i = 0; i * step <= frame->y_max * 1.0001; i++)
            s_mark_y (file, frame, i * step);
        return;
    }
    bool fine = frame->y_max - frame->y_min < 2.5;
    for (int power = (int) frame->y_min - 1; power <= frame->y_max + 1; power++)
        for (int times = 1; times <= 5; times += times == 1 ? 1 : 3) {
            double place = power + log10 (times);
            if ((times == 1 || fine) && place >= frame->y_min - 1e-9 &&
                place <= frame->y_max + 1e-9)
                s_mark_y (file, frame, times * pow (10, power));
        }
}

static void s_draw_x (FILE *file, const frame_t *frame, const panel_t *panel)
{
    double base = frame->top + PANEL - BOTTOM;
    fprintf (file, "<path d=\"M%d %.1fH%d\" stroke=\"" GREY "\"/>\n", LEFT, base, WIDTH - RIGHT);
    double step = panel->x_labels ? 1 : fmax (s_step (frame->x_max - frame->x_min, 10), 1);
    double first = ceil (frame->x_min / step);
    for (size_t label = 0; (first + (double) label) * step <= frame->x_max * 1.0001; label++) {
        double value = (first + (double) label) * step;
        char text[32];
        s_number (value, text);
        if (panel->x_labels && !panel->x_labels[label])
            break;
        s_text (file, s_x (frame, value), base + 17, "middle",
                panel->x_labels ? panel->x_labels[label] : text);
    }
    s_text (file, (LEFT + WIDTH - RIGHT) / 2.0, base + 36, "middle", panel->x_title);
}

static void s_draw_series (FILE *file, const frame_t *frame, const line_series_t *series)
{
    const char *dashes = series->dashed ? " stroke-dasharray=\"5 4\"" : "";
    fprintf (file, "<polyline fill=\"none\" stroke=\"%s\" stroke-width=\"2\"%s points=\"",
             series->colour, dashes);
    for (size_t i = 0; i < series->count; i++)
        if (!frame->logarithmic || series->y[i] > 0)
            fprintf (file, "%.1f,%.1f ", s_x (frame, series->x[i]), s_y (frame, series->y[i]));
    fprintf (file, "\"/>\n");
}

/*  Draws the title on the left and the legend on the right. */
static void s_draw_names (FILE *file, const frame_t *frame, const panel_t *panel)
{
    double y = frame->top + 26;
    fprintf (file, "<text x=\"%d\" y=\"%.1f\" font-weight=\"bold\">%s</text>\n", LEFT, y,
             panel->title);
    double x = WIDTH - RIGHT;
    for (size_t i = panel->count; i-- > 0;) {
        const line_series_t *series = &panel->series[i];
        if (!series->count)
            continue;
        s_text (file, x, y, "end", series->name);
        x -= 7.5 * (double) snprintf (NULL, 0, "%s", series->name) + 30;
        fprintf (file, "<path d=\"M%.1f %.1fh22\" stroke=\"%s\" stroke-width=\"2\"%s/>\n", x, y - 4,
                 series->colour, series->dashed ? " stroke-dasharray=\"5 4\"" : "");
        x -= 16;
    }
}

/*  Computes the axis ranges. A range is never empty, which avoids a division by 0. */
static frame_t s_frame (const panel_t *panel, double top)
{
    frame_t frame = {.top = top, .x_max = 1, .logarithmic = panel->logarithmic};
    double min = INFINITY, max = 0;
    bool any = false;
    for (size_t i = 0; i < panel->count; i++)
        for (size_t j = 0; j < panel->series[i].count; j++) {
            double x = panel->series[i].x[j], y = panel->series[i].y[j];
            frame.x_min = any ? fmin (frame.x_min, x) : x;
            frame.x_max = fmax (frame.x_max, x);
            any = true;
            max = fmax (max, y);
            min = y > 0 ? fmin (min, y) : min;
        }
    if (frame.x_min >= frame.x_max)
        frame.x_min = frame.x_max - 1;
    if (max <= 0)
        max = min = 1;
    frame.y_max = panel->logarithmic ? log10 (max * 1.1) : max * 1.05;
    frame.y_min = panel->logarithmic ? log10 (min / 1.1) : 0;
    return frame;
}

void chart_write (FILE *file, const char *title, const char *subtitle, const panel_t *panels,
                  size_t count)
{
    int height = HEAD + PANEL * (int) count;
    fprintf (file,
             "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"%d\" height=\"%d\" "
             "viewBox=\"0 0 %d %d\" font-family=\"sans-serif\" font-size=\"13\" fill=\"#1f2328\">\n"
             "<title>%s</title>\n<rect width=\"100%%\" height=\"100%%\" fill=\"#ffffff\"/>\n"
             "<text x=\"%d\" y=\"30\" font-size=\"18\" font-weight=\"bold\">%s</text>\n",
             WIDTH, height, WIDTH, height, title, LEFT, title);
    s_text (file, LEFT, 52, "start", subtitle);
    for (size_t i = 0; i < count; i++) {
        frame_t frame = s_frame (&panels[i], HEAD + PANEL * (double) i);
        s_draw_y (file, &frame);
        s_draw_x (file, &frame, &panels[i]);
        for (size_t j = 0; j < panels[i].count; j++)
            if (panels[i].series[j].count)
                s_draw_series (file, &frame, &panels[i].series[j]);
        s_draw_names (file, &frame, &panels[i]);
    }
    fprintf (file, "</svg>\n");
}
