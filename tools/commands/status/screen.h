/*  screen.h - a full-screen terminal display with unbuffered key input. */
#ifndef CARTWHEEL_SCREEN_H
#define CARTWHEEL_SCREEN_H

#include <stdint.h>
#include <termios.h>

typedef struct {
    struct termios before; /* the settings to restore */
    int signals;
    bool coloured;
} screen_t;

#define SCREEN_NOTHING 0 /* the wait timed out */
#define SCREEN_SIZED (-1)
#define SCREEN_ENDED (-2) /* by a signal, or the terminal is gone */

/*  Takes over the terminal; screen_close restores it. Returns -1 unless standard input and output
 *  are terminals. */
int screen_open (screen_t *self);
void screen_close (screen_t *self);

/*  Draws as much of the text as fits. Line `title` is a table's title, and so is each `period`th
 *  after it. `bad` is a bit mask of lines to highlight, for the 64 lines from each title on. */
void screen_draw (const screen_t *self, const char *text, unsigned title, unsigned period,
                  uint64_t bad);
/*  Waits for a key. Returns its byte, or one of the SCREEN_ constants. */
int screen_wait (const screen_t *self, int wait_ms);

#endif
