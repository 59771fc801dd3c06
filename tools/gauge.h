/*  gauge.h - shows the progress of a membership change: slots left, keys per second, time left.
 *
 *  On a terminal it redraws a bar on standard error. Otherwise it prints a line every few
 *  seconds.
 */
#ifndef CARTWHEEL_GAUGE_H
#define CARTWHEEL_GAUGE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/*  One reading of the members that take part in the change. */
typedef struct {
    uint64_t slots;   /* left to move */
    size_t moving;    /* how many of them are moving */
    uint64_t keys;    /* on the nodes that gain or lose keys */
    uint64_t version; /* of the ring */
} reading_t;

typedef struct {
    const char *what; /* the word before the bar */
    bool terminal;
    bool shown; /* a bar is on the terminal */
    bool begun; /* there was a reading */
    reading_t last;
    uint64_t most;  /* the highest number of slots left in any reading */
    uint64_t first; /* keys in the first reading */
    double began_s;
    double line_s;  /* when the last line was printed */
    double moved_s; /* when something last changed */
} gauge_t;

void gauge_begin (gauge_t *self, const char *what);
/*  Ends the bar. */
void gauge_end (gauge_t *self);

/*  Shows the progress. Returns true if it has stalled so long that the caller should explain
 *  why. */
bool gauge_show (gauge_t *self, reading_t reading);

/*  Prints a sentence on a line of its own. */
void gauge_say (gauge_t *self, const char *line);
/*  Seconds since the beginning. */
double gauge_seconds (const gauge_t *self);

#endif
