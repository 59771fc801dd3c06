/*  event_loop.c - advances virtual time until a checker fails: see sim_state.h. */
#include <assert.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "sim_state.h"

static bool s_is_heard (const sim_t *self, const char *checker)
{
    return !self->failed && (!self->only || strcmp (self->only, checker) == 0) &&
           !self->observers->silences (self, checker);
}

void sim_fail (sim_t *self, const char *checker, const char *format, ...)
{
    if (!s_is_heard (self, checker))
        return;
    va_list arguments;
    va_start (arguments, format);
    vsnprintf (self->what, sizeof self->what, format, arguments);
    va_end (arguments);
    snprintf (self->checker, sizeof self->checker, "%s", checker);
    self->failed = true;
    trace_say (&self->trace, self->now_us, "CHECKER %s: %s", self->checker, self->what);
}

void sim_measure (sim_t *self, const char *checker, grade_t grade, const char *format, ...)
{
    int index = checker_class_measure_index (checker);
    assert (index >= 0);
    measured_t *measured = &self->measures[index];
    if (!s_is_heard (self, checker))
        return;
    measured->taken = true;
    if (grade <= measured->grade)
        return;
    va_list arguments;
    va_start (arguments, format);
    vsnprintf (measured->what, sizeof measured->what, format, arguments);
    va_end (arguments);
    if (self->only) {
        sim_fail (self, checker, "%s", measured->what);
        return;
    }
    measured->grade = grade;
    trace_say (&self->trace, self->now_us, "MEASURE %s: %s", checker, measured->what);
}

void sim_after (sim_t *self, uint64_t delay_us, action_t action)
{
    action.at_us = self->now_us + (delay_us > 0 ? delay_us : 1);
    assert (action.at_us > self->now_us);
    queue_push (&self->queue, action);
}

void sim_pass (sim_t *self, uint64_t until_us, bool answer)
{
    action_t action;
    while (!self->failed && !(answer && self->answered) && self->queue.count > 0 &&
           self->queue.items[0].at_us <= until_us && queue_pop (&self->queue, &action)) {
        self->now_us = action.at_us;
        self->observers->act (self, &action);
    }
    if (!self->failed && !(answer && self->answered))
        self->now_us = until_us;
}
