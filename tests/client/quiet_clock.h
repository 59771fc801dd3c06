/*  quiet_clock.h - replaces client/clock.c, so that a busy machine looks like a quiet one.
 *
 *  The client gives a node one second, and some tests give it less. On a busy machine the threads
 *  of a mock node may wait longer than that for a processor. This clock leaves such waits out. It
 *  counts the CPU time of the process, and the time in which all of its threads sleep.
 */
#ifndef CARTWHEEL_TESTS_QUIET_CLOCK_H
#define CARTWHEEL_TESTS_QUIET_CLOCK_H

#include "client/clock.h"

/*  Sleeps until the clock has gone on by so much. */
void quiet_clock_pause (uint64_t pause_ms);

#endif
