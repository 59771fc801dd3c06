/*  tour.c - see tour.h. */
#include "tour.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <time.h>

#include "messages/limits.h"
#include "messages/secret_text.h"

void tour_tell (const char *format, ...)
{
    va_list arguments;
    va_start (arguments, format);
    vprintf (format, arguments);
    va_end (arguments);
    putchar ('\n');
    fflush (stdout);
}

void tour_complain (const char *format, ...)
{
    char text[2 * LIMIT_SENTENCE_BYTES];
    va_list arguments;
    va_start (arguments, format);
    vsnprintf (text, sizeof text, format, arguments);
    va_end (arguments);
    fprintf (stderr, "tour: %s\n", secret_text_hide (text));
}

bool tour_wait (const tour_t *tour, unsigned wait_ms)
{
    struct timespec wait = {.tv_sec = wait_ms / 1000, .tv_nsec = (long) (wait_ms % 1000) * 1000000};
    int number = sigtimedwait (&tour->signals, NULL, &wait);
    if (number <= 0)
        return false;
    /* Raise it again, so that the callers see it too. */
    raise (number);
    return true;
}

void tour_report_latency (const char *what, const histogram_t *latency)
{
    tour_tell ("  %s: p50 %.2f ms, p99 %.2f, p99.9 %.2f, longest %.2f", what,
               (double) histogram_percentile (latency, 50) / 1000,
               (double) histogram_percentile (latency, 99) / 1000,
               (double) histogram_percentile (latency, 99.9) / 1000,
               (double) histogram_max (latency) / 1000);
}

void tour_report (const char *what, const histogram_t *latency, uint64_t bytes, uint64_t took_us)
{
    double seconds = took_us ? (double) took_us / 1e6 : 1e-6;
    tour_tell ("  %s: %" PRIu64 " records, %.1f MB in %.1f s: %.0f/s, %.1f MB/s", what,
               latency->count, (double) bytes / 1e6, seconds, (double) latency->count / seconds,
               (double) bytes / 1e6 / seconds);
    tour_report_latency ("latency", latency);
}
