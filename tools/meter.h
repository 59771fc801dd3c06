/*  meter.h - shows progress on standard error: a bar on a terminal, else a line every few
 *  seconds. */
#ifndef CARTWHEEL_METER_H
#define CARTWHEEL_METER_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

typedef struct {
    const char *title;
    size_t total; /* 0: not known */
    bool terminal;
    uint64_t began_us;
    uint64_t shown_us;
} meter_t;

void meter_begin (meter_t *self, const char *title, size_t total);
/*  Updates the display if an update is due. */
void meter_show (meter_t *self, size_t done);
/*  Ends the line, so that other output may follow. meter_show may be called again. */
void meter_break (const meter_t *self);

#endif
