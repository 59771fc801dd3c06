/*  ping_answer.h - the answer to a coordinator's ping (coordinator/load/pings.h).
 *
 *  A ping is answered at once, so it overtakes the requests that wait for a page, a commit, a flush
 *  or a slot's next owner. The answer therefore names the oldest of them. It also says how long a
 *  write would wait for the disk, and what keeps the replica busy.
 */
#ifndef CARTWHEEL_PING_ANSWER_H
#define CARTWHEEL_PING_ANSWER_H

#include "core/effects.h"
#include "core/event.h"

struct replica;

/*  Batches are timed only while pings are frequent, since that costs a tick for each. */
typedef struct {
    uint64_t pinged_us;
    uint64_t until_us;   /* Batches are timed until this time. */
    uint64_t began_us;   /* When the last step began, if it was part of a batch; otherwise 0. */
    bool committed;      /* The last step has committed writes. */
    bool open;           /* A batch has begun. */
    uint64_t since_us;   /* when the measurement of `busy_us` and `commits_us` began */
    uint64_t busy_us;    /* the time of all batches since `since_us` */
    uint64_t commits_us; /* The time that commits have taken since `since_us`. */
    /* Until this time, a step that has waited for the disk's queue still counts. */
    uint64_t stalled_us;
    uint64_t stalls_us; /* store_stalled_us at the last step */
} work_times_t;

void ping_answer_send (struct replica *replica, const message_t *ping);

/*  Call at the beginning of each step. */
void ping_answer_note_step (struct replica *replica, const event_t *event);
/*  Call in the step that ends a batch. */
void ping_answer_note_end (work_times_t *self, bool committed, uint64_t now_us, effects_t *effects);

#endif
