/*  tour.h - the options, clock and output functions that all parts of the tour share.
 *
 *  The tour loads real data into three nodes, and kills one of them during the load. It reads every
 *  byte back, restarts the node, and shows Dynamo's shopping cart (section 4.4). It describes each
 *  step, and fails if any result is wrong.
 */
#ifndef CARTWHEEL_TOUR_H
#define CARTWHEEL_TOUR_H

#include <signal.h>
#include <stddef.h>
#include <stdint.h>

#include "core/histogram.h"
#include "client/clock.h"

typedef struct {
    const char *program; /* cartwheeld; NULL: the one beside this program */
    const char *data;    /* an empty folder for the nodes, kept; NULL: a temporary one */
    const char *file;    /* records; NULL: `apt-cache dumpavail` */
    size_t limit;        /* of records; 0: all */
    size_t clients;      /* threads */
    size_t wait_s;       /* time-out for hint delivery and for replicas to agree */
    sigset_t signals;    /* the signals that end the tour; blocked in all threads */
} tour_t;

typedef enum { TOUR_FINE, TOUR_FAILED, TOUR_USAGE, TOUR_INTERRUPTED } tour_exit_t;

/*  These print a line on standard output, and `tour: ...` on standard error. */
void tour_tell (const char *format, ...) __attribute__ ((format (printf, 1, 2)));
void tour_complain (const char *format, ...) __attribute__ ((format (printf, 1, 2)));

/*  Waits `wait_ms`. Returns true at once if a signal ends the tour. Only for the main thread. */
bool tour_wait (const tour_t *tour, unsigned wait_ms);

/*  Prints count, rate and percentiles of requests that took `took_us` in total. */
void tour_report (const char *what, const histogram_t *latency, uint64_t bytes, uint64_t took_us);
/*  Prints a line with the percentiles alone. */
void tour_report_latency (const char *what, const histogram_t *latency);

#endif
