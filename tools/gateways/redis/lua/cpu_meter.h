/*  cpu_meter.h - counts a task's CPU time toward a limit.
 *
 *  A thread's CPU time includes the pauses of a virtual machine, as when its host fetches a page.
 *  A pause must not fail a short task. So one reading counts a fifth of the limit at most, and a
 *  task has to read the meter more often than that.
 */
#ifndef CARTWHEEL_CPU_METER_H
#define CARTWHEEL_CPU_METER_H

#include <stdint.h>

/*  A zeroed meter has counted nothing, and has not started. */
typedef struct {
    uint64_t used_us;
    uint64_t read_us; /* the thread's CPU time at the last reading; 0 before the start */
    uint64_t tick_us; /* the coarse clock at the last reading */
} cpu_meter_t;

/*  Starts or resumes the count. The time since the last reading is left out. */
void cpu_meter_start (cpu_meter_t *self);
/*  Adds the time since the last reading. This costs a system call. */
void cpu_meter_read (cpu_meter_t *self, uint32_t limit_ms);
/*  Reads the meter once in a tick of the coarse clock, so an inner loop may call this. */
void cpu_meter_poll (cpu_meter_t *self, uint32_t limit_ms);

static inline bool cpu_meter_exceeds (const cpu_meter_t *self, uint32_t limit_ms)
{
    return self->used_us > limit_ms * (uint64_t) 1000;
}

#endif
