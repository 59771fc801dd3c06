/*  transfer_progress.c - see transfer_progress.h. */
#include "transfer_progress.h"

#include <inttypes.h>
#include <stdio.h>
#include <unistd.h>

#include "client/clock.h"
#include "messages/minmax.h"
#include "tools/cli/command.h"
#include "tools/common/cleanup.h"
#include "tools/common/print.h"

constexpr uint64_t LINE_S = 5; /* between two lines where there is no terminal */
/* A stall is explained after this time, and repeated at six times that. */
constexpr uint64_t STILL_S = 5;

static double s_now (void)
{
    return (double) clock_now_us () / 1e6;
}

void transfer_progress_begin (transfer_progress_t *self, const char *what)
{
    double now_s = s_now ();
    *self = (transfer_progress_t){.title = what,
                                  .terminal = isatty (STDERR_FILENO) == 1,
                                  .began_s = now_s,
                                  .line_s = now_s,
                                  .moved_s = now_s};
}

void transfer_progress_end (transfer_progress_t *self)
{
    if (self->shown)
        fputc ('\n', stderr);
    self->shown = false;
}

double transfer_progress_seconds (const transfer_progress_t *self)
{
    return s_now () - self->began_s;
}

void transfer_progress_say (transfer_progress_t *self, const char *line)
{
    transfer_progress_end (self);
    command_say ("%s", line);
}

/* ---- display ---- */

/*  Keys gained or lost per second since the first reading. */
static double s_rate (const transfer_progress_t *self, double seconds)
{
    uint64_t keys = self->last.keys;
    uint64_t moved = keys > self->first_keys ? keys - self->first_keys : self->first_keys - keys;
    return seconds > 0 ? (double) moved / seconds : 0;
}

static void s_print (transfer_progress_t *self, double seconds)
{
    uint64_t slots = self->last.slots;
    uint64_t arrived = self->max_slots - slots;
    char left[40] = "";
    if (arrived > 0 && slots > 0)
        snprintf (left, sizeof left, "about %.0f s left, ",
                  seconds * (double) slots / (double) arrived);
    AUTO_FREE char *rest = print_format (
        "%" PRIu64 " of %" PRIu64 " slots to go, %s%zu moving now, %.0f keys/s", slots,
        self->max_slots, left, self->last.moving_slots, s_rate (self, seconds));
    if (self->terminal)
        print_bar (self->title, self->max_slots ? (double) arrived / (double) self->max_slots : 0,
                   rest);
    else
        fprintf (stderr, "%s: %s\n", self->title, rest);
    self->shown = self->terminal;
}

void transfer_progress_complete (transfer_progress_t *self)
{
    self->last.slots = self->last.moving_slots = 0;
    if (self->shown)
        s_print (self, transfer_progress_seconds (self));
}

bool transfer_progress_show (transfer_progress_t *self, reading_t reading)
{
    double now_s = s_now ();
    const reading_t *last = &self->last;
    if (!self->begun || reading.slots != last->slots ||
        reading.moving_slots != last->moving_slots || reading.keys != last->keys ||
        reading.ring_version != last->ring_version)
        self->moved_s = now_s;
    if (!self->begun)
        self->first_keys = reading.keys;
    self->begun = true;
    self->last = reading;
    self->max_slots = MAX_OF (reading.slots, self->max_slots);
    bool still = now_s - self->moved_s >= STILL_S;
    if (still)
        self->moved_s = now_s + 5 * STILL_S;
    if (self->terminal || now_s - self->line_s >= LINE_S) {
        s_print (self, now_s - self->began_s);
        self->line_s = now_s;
    }
    return still;
}
