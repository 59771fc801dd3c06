/*  medians.c - see medians.h. */
#include "medians.h"

#include <stdlib.h>
#include <string.h>

static int s_compare (const void *a, const void *b)
{
    double x = *(const double *) a;
    double y = *(const double *) b;
    return (x > y) - (x < y);
}

double medians_of (const double *values, size_t count)
{
    double sorted[MEDIANS_MAX];
    memcpy (sorted, values, count * sizeof *sorted);
    qsort (sorted, count, sizeof *sorted, s_compare);
    return sorted[count / 2];
}

double medians_ratio (const double *values, const double *base, size_t count)
{
    double ratios[MEDIANS_MAX];
    for (size_t i = 0; i < count; i++)
        ratios[i] = base[i] > 0 ? values[i] / base[i] : 0;
    return medians_of (ratios, count);
}
