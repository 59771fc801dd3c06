/*  chart.h - stacked line charts as a self-contained SVG file. */
#ifndef CARTWHEEL_CHART_H
#define CARTWHEEL_CHART_H

#include <stddef.h>
#include <stdio.h>

typedef struct {
    const char *name;
    const char *colour;
    bool dashed;
    const double *x; /* rising */
    const double *y; /* a logarithmic scale omits values that are not above 0 */
    size_t count;    /* 0: it is not drawn */
} line_series_t;

typedef struct {
    const char *title;
    const char *x_title;
    const char *const *x_labels; /* for x = 0, 1, 2 ..., ended by NULL; NULL: show numbers */
    bool logarithmic;            /* the y axis */
    const line_series_t *series;
    size_t count;
} panel_t;

/*  Texts are not escaped: they must not contain XML's special characters. */
void chart_write (FILE *file, const char *title, const char *subtitle, const panel_t *panels,
                  size_t count);

#endif
