/*  progress_bar.h - shows progress on standard error: a bar on a terminal, else a line every few
 *  seconds. */
#ifndef CARTWHEEL_PROGRESS_BAR_H
#define CARTWHEEL_PROGRESS_BAR_H

#include <stddef.h>
#include <stdint.h>

typedef struct {
    const char *title;
    size_t total; /* 0: not known */
    bool terminal;
    uint64_t began_us;
    uint64_t shown_us;
} progress_bar_t;

void progress_bar_begin (progress_bar_t *self, const char *title, size_t total);
/*  Updates the display if an update is due. */
void progress_bar_show (progress_bar_t *self, size_t done);
/*  Ends the line, so that other output may follow. progress_bar_show may be called again. */
void progress_bar_break (const progress_bar_t *self);

#endif
