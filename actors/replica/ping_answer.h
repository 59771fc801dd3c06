/*  ping_answer.h - the answer to a coordinator's ping (coordinator/load/pings.h).
 *
 *  A ping is answered at once, so it overtakes the requests that wait for a page, a commit, a flush
 *  or a slot's next owner. The answer therefore names the oldest of them. It also says whether the
 *  disk is what keeps the replica busy.
 */
#ifndef CARTWHEEL_PING_ANSWER_H
#define CARTWHEEL_PING_ANSWER_H

#include "core/effects.h"

struct replica;

/*  Commits are timed only while pings are frequent, since that costs a tick for each. */
typedef struct {
    uint64_t pinged_us;
    uint64_t until_us;   /* Commits are timed until then. */
    uint64_t began_us;   /* of the commit in the last step; 0: there was none */
    uint64_t since_us;   /* In the time since then, ... */
    uint64_t commits_us; /* ... commits have taken this long. */
} commit_times_t;

void ping_answer_send (struct replica *replica, const message_t *ping, effects_t *effects);

/*  Call at the beginning of each step. */
void ping_answer_note_step (commit_times_t *self, uint64_t now_us);
/*  Call in a step that has committed writes. */
void ping_answer_note_commit (commit_times_t *self, uint64_t now_us, effects_t *effects);

#endif
