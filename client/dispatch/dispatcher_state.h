/*  dispatcher_state.h - what the dispatcher's files share. A job is in the queue of its state:
 *
 *    waiting ──▶ ready ──▶ held ──▶ flying ──▶ ended
 *                ▲   ▲       │        │
 *                │   └───────┴────────┤ a try has failed
 *                └───── paused ◀──────┘ and so has each node
 *
 *  New jobs may wait for room in their group's window (dispatch_pace_t), and so may resends.
 *  A hedged read becomes ready again, and is also listed in `hedges`. Its earlier try returns to
 *  `flying` if that is answered first, or if the later one fails.
 *
 *  Each dispatcher_wake begins an *iteration*, which reads all links and then looks for time-outs.
 *  They are judged by the time of the wake, so a caller that is slow with its results causes none.
 */
#ifndef CARTWHEEL_CLIENT_DISPATCHER_STATE_H
#define CARTWHEEL_CLIENT_DISPATCHER_STATE_H

#include "client/client.h"
#include "dispatcher.h"
#include "retry.h"
#include "try_queue.h"
#include "window.h"

constexpr uint64_t PAUSE_MS = 20; /* after all nodes have failed; doubles until a job succeeds */
constexpr uint64_t CONNECT_LOOK_MS = 10; /* no event tells when a link may connect again */

struct dispatch_group {
    dispatcher_options_t options;
    LIST_ENTRY (dispatch_group) link; /* while it has pending jobs */
    size_t pending;
    queue_t waiting, ready;
    window_t window;
    size_t tries;          /* jobs that are held or flying */
    uint64_t bytes;        /* of the held and flying jobs */
    uint64_t answer_bytes; /* expected size of a read's reply, from recent ones */
    uint64_t batch_ms;     /* the deadline of a batch */
};

struct dispatcher {
    cw_client_t *client;
    dispatcher_options_t options;
    size_t nodes;            /* link i leads to node i % nodes */
    try_queue_t *try_queues; /* one for each watched link, which are the client's first ones */
    size_t count, max_count;
    size_t owners_end;    /* Bulk requests go to owners only below this link. */
    struct pollfd *items; /* of dispatcher_wait */
    dispatch_group_t *own;
    LIST_HEAD (, dispatch_group) groups;
    queue_t paused, ended, hedges;
    size_t pending;
    uint64_t expiry_ms; /* no try times out earlier */
    uint64_t resume_ms; /* when the paused jobs become ready */
    uint64_t pause_ms;
    uint64_t look_ms;   /* when a link needs another iteration */
    uint64_t woke_ms;   /* when this iteration began */
    uint64_t tended_ms; /* when the last one began that has ended */
    size_t visited;     /* links that this iteration has read; over `count` after its end */
    bool stopped, aborted;
    buffer_t buffer;
    data_request_t prepared;
    const dispatch_t *prepared_job; /* whose request `prepared` holds */
    char message[CALL_MESSAGE_CHARS];
};

/* ---- job_flow.c ---- */

/*  Returns the tries on the link of the job's try. */
try_queue_t *job_flow_tries (const dispatcher_t *self, const dispatch_t *job);
/*  Returns the queue that the job is in, or NULL for a new job. */
queue_t *job_flow_queue (dispatcher_t *self, const dispatch_t *job);
/*  Changes the job's state, and puts the job at the end of that queue. */
void job_flow_move (dispatcher_t *self, dispatch_t *job, dispatch_state_t state);
/*  These return when the job ends, and when its flying try is given up. */
uint64_t job_flow_deadline_ms (const dispatcher_t *self, const dispatch_t *job);
uint64_t job_flow_flying_expiry_ms (const dispatcher_t *self, const dispatch_t *job);
/*  Postpones the deadline of a batch. */
void job_flow_note_progress (dispatcher_t *self, const dispatch_t *job, uint64_t now_ms);
/*  Ends a held or flying try, and moves its job to the state `next`. */
void job_flow_end_try (dispatcher_t *self, dispatch_t *job, dispatch_state_t next);
/*  Schedules the end of the pause that the job is about to begin. */
void job_flow_plan_pause (dispatcher_t *self, dispatch_t *job, uint64_t now_ms);
/*  Whether the window lets the job begin a try. */
bool job_flow_has_room (const dispatch_t *job);
/*  Returns a group's first ready job, or NULL. Jobs that have begun come before those that wait, so
 *  the cluster finishes what it has worked for. */
dispatch_t *job_flow_first_ready (dispatcher_t *self, dispatch_group_t *group);
/*  Tells the window how a try has ended. CW_NO_NODE stands for a broken connection. */
void job_flow_adapt_window (const dispatch_t *job, cw_status_t status, uint64_t now_ms);
/*  Makes a late read ready for a second try. The reply to its first one still counts. */
void job_flow_hedge (dispatcher_t *self, dispatch_t *job);
/*  Stops waiting for the earlier try of a hedged read, if there is one. */
void job_flow_drop_hedged (dispatcher_t *self, dispatch_t *job);
/*  Returns the job whose earlier try this reply serves, or NULL. A refusal only ends that try. */
dispatch_t *job_flow_take_hedged (dispatcher_t *self, const link_t *link,
                                  const write_reply_t *head);
/*  Ends a failed try. The job takes `step`, unless it has an earlier try to wait for. */
void job_flow_fail_try (dispatcher_t *self, dispatch_t *job, retry_step_t step, uint64_t now_ms);

/* ---- sender.c ---- */

/*  Whether the link leads to a node of cw_new. */
bool sender_is_given (const dispatcher_t *self, const link_t *link);
/*  Whether the link is connected to a node that may get the job, or with NULL any job. It may greet
 *  the node first. */
bool sender_may_carry (dispatcher_t *self, link_t *link, const dispatch_t *job, uint64_t now_ms);
/*  Builds the job's request in `self->prepared`. */
request_t *sender_prepare (dispatcher_t *self, dispatch_t *job);
/*  Sends the first held try of a link, whose request is given. Returns whether it has left the
 *  queue. */
bool sender_send (dispatcher_t *self, dispatch_t *job, request_t *request, uint64_t now_us);
/*  Begins a try of each ready job that the window has room for. */
void sender_begin_tries (dispatcher_t *self);

/* ---- receiver.c ---- */

/*  Reads one message of a link. If that ends a job, `outcome` gets the reply. */
void receiver_read (dispatcher_t *self, size_t index, dispatch_outcome_t *outcome);

/* ---- upkeep.c ---- */

/*  Adopts a new ring, and watches the links that the client has gained. */
void upkeep_follow_ring (dispatcher_t *self);
/*  Runs after an iteration has read all links: tends each one, and ends what has timed out. */
void upkeep_end_iteration (dispatcher_t *self);

#endif
