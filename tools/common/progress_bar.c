/*  progress_bar.c - see progress_bar.h. */
#include "progress_bar.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "client/clock.h"
#include "messages/minmax.h"
#include "print.h"

constexpr uint64_t PROGRESS_BAR_TERMINAL_US = 100'000;
constexpr uint64_t PROGRESS_BAR_LINE_US = 5'000'000;

void progress_bar_begin (progress_bar_t *self, const char *title, size_t total)
{
    uint64_t now_us = clock_now_us ();
    *self = (progress_bar_t){.title = title,
                             .total = total,
                             .terminal = isatty (STDERR_FILENO) == 1,
                             .began_us = now_us,
                             .shown_us = now_us};
}

static void s_show_bar (const progress_bar_t *self, size_t done, double rate)
{
    char *rest = print_format ("%3zu %% %zu, %.0f/s", 100 * done / self->total, done, rate);
    print_bar (self->title, (double) done / (double) self->total, rest);
    free (rest);
}

void progress_bar_show (progress_bar_t *self, size_t done)
{
    uint64_t now_us = clock_now_us ();
    bool whole = done == self->total;
    if (now_us - self->shown_us <
            (self->terminal ? PROGRESS_BAR_TERMINAL_US : PROGRESS_BAR_LINE_US) &&
        !(whole && self->terminal))
        return;
    self->shown_us = now_us;
    double seconds = (double) (now_us - self->began_us) / 1e6;
    double rate = seconds > 0 ? (double) done / seconds : 0;
    if (self->terminal && self->total)
        s_show_bar (self, MIN_OF (done, self->total), rate);
    else if (self->terminal)
        fprintf (stderr, "\r%s %zu, %.0f/s   ", self->title, done, rate);
    else if (self->total)
        fprintf (stderr, "%s: %zu of %zu, %zu %%, %.0f/s\n", self->title, done, self->total,
                 100 * done / self->total, rate);
    else
        fprintf (stderr, "%s: %zu, %.0f/s\n", self->title, done, rate);
}

void progress_bar_break (const progress_bar_t *self)
{
    if (self->terminal)
        fputc ('\n', stderr);
}
