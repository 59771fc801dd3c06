/*  scheduling.h - the kernel's scheduling policy for the threads of a node (node/scheduling).
 *
 *  With SCHED_BATCH a thread that wakes interrupts no other one, and so finds more work. Under load
 *  that saves CPU time. But beside busy programs each wake then waits for the end of a time slice.
 *  So `auto` uses SCHED_BATCH only while requests wait for each other anyway.
 *
 *  A policy that the process was started with stays. A refusal by the kernel costs only CPU time.
 */
#ifndef CARTWHEEL_SCHEDULING_H
#define CARTWHEEL_SCHEDULING_H

#include <stddef.h>
#include <stdint.h>

/*  A node is under load if so many requests wait behind another one within the window. */
#define SCHEDULING_QUEUED_COUNT 64u
constexpr uint64_t SCHEDULING_WINDOW_US = 50'000;
constexpr uint64_t SCHEDULING_HOLD_US = 1'000'000; /* SCHED_BATCH stays so long after the load */

typedef enum { SCHEDULING_NORMAL, SCHEDULING_BATCH, SCHEDULING_AUTO } scheduling_mode_t;

/*  Zeroed: it never changes the policy. */
typedef struct {
    bool adapts;
    bool batch;         /* this module has set SCHED_BATCH */
    size_t writes;      /* conditional writes in this iteration of the loop */
    size_t queued;      /* requests that waited behind another one in this window */
    uint64_t window_us; /* the end of the window */
    uint64_t hold_us;   /* the end of SCHED_BATCH */
    int refusal;        /* 0, or the errno of the kernel's last refusal */
    bool refusal_told;
} scheduling_t;

/*  With SCHEDULING_BATCH, sets the policy of all threads. Later threads inherit it. */
void scheduling_init (scheduling_t *self, scheduling_mode_t mode);
/*  Takes back what scheduling_note has set. */
void scheduling_clear (scheduling_t *self);
/*  Notes a conditional write that gets its proposal in this iteration. It makes three round trips,
 *  so it counts as two more requests if it waits behind another one. */
void scheduling_note_write (scheduling_t *self);
/*  Notes the number of client requests in an iteration, 0 too. It may set the policy of all
 *  threads. */
void scheduling_note (scheduling_t *self, size_t requests, uint64_t now_us);
/*  If the kernel has refused a change of the policy, this returns the errno once. Otherwise it
 *  returns 0. */
int scheduling_refusal (scheduling_t *self);

#endif
