/*  transfer_progress.h - shows the progress of a membership change: slots left, keys per second,
 *  time left.
 *
 *  On a terminal it redraws a bar on standard error. Otherwise it prints a line every few
 *  seconds.
 */
#ifndef CARTWHEEL_TRANSFER_PROGRESS_H
#define CARTWHEEL_TRANSFER_PROGRESS_H

#include <stddef.h>
#include <stdint.h>

/*  One reading of the members that take part in the change. */
typedef struct {
    uint64_t slots; /* left to move */
    size_t moving_slots;
    uint64_t keys; /* on the nodes that gain or lose keys */
    uint64_t ring_version;
} reading_t;

typedef struct {
    const char *title; /* the word before the bar */
    bool terminal;
    bool shown; /* a bar is on the terminal */
    bool begun; /* there was a reading */
    reading_t last;
    uint64_t max_slots;  /* the highest number of slots left in any reading */
    uint64_t first_keys; /* keys in the first reading */
    double began_s;
    double line_s;  /* when the last line was printed */
    double moved_s; /* when something last changed */
} transfer_progress_t;

void transfer_progress_begin (transfer_progress_t *self, const char *title);
/*  The change is complete: fills the bar, if one is shown. */
void transfer_progress_complete (transfer_progress_t *self);
/*  Ends the bar. */
void transfer_progress_end (transfer_progress_t *self);

/*  Shows the progress. Returns true if it has stalled so long that the caller should explain
 *  why. */
bool transfer_progress_show (transfer_progress_t *self, reading_t reading);

/*  Prints a sentence on a line of its own. */
void transfer_progress_say (transfer_progress_t *self, const char *line);
/*  Seconds since the beginning. */
double transfer_progress_seconds (const transfer_progress_t *self);

#endif
