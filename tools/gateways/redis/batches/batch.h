/*  batch.h - the jobs that share one read and one write of a key, and what becomes of them.
 *  batch_request.h has its states.
 *
 *  The jobs of one root that follow each other are a *command group*: one command, or what one
 *  MULTI does to the key. No batch splits such a group.
 */
#ifndef CARTWHEEL_BATCH_H
#define CARTWHEEL_BATCH_H

#include "job_queue.h"

#define BATCH_NO_ANSWER "an earlier write of this key got no answer"

typedef struct {
    order_t order;                     /* the present request to the nodes */
    void (*on_reply) (order_t *order); /* handles the outcome of that request */
    concurrency_limit_request_t first_request;
    job_queue_t *queue;
    request_t request;
    size_t job_count; /* the jobs that belong to the batch; all came before its read */
    method_t method;
    uint64_t began_ms, read_ms;
    uint64_t sent_us; /* of the present request */
    bytes_t frame;    /* the bytes into which `read` points */
    get_reply_t read;
    absence_level_t absence; /* How far `read` is trusted without its quorum; 0: fully. */
    bool reads_one_node;     /* See doubtful_read.h. */
    key_details_t details;
    bool reads_details; /* A second read fetches the key's raw state, for `details`. */
    uint8_t rereads;    /* The key has changed so often between those two reads. */
    bool catching_up;   /* A reply has said that the key's owners are catching up. */
    bool bypasses_turn; /* It has begun while the key waited for its turn. */
    fast_path_t fast_path;
    bool completes;       /* Its `replace` is stored, and was sent again for what it has missed. */
    bool reads_all_items; /* A narrow read was refused, or is not enough. */
    bool may_skip_renewals; /* See lazy_renewal.h. */
    key_copy_t copy;
    job_list_t taken; /* the jobs that have run */
    uint8_t put_id[CW_PUT_ID_BYTES];
} batch_t;

/*  Returns the batch's oldest job: the first that has run, or else the first of its queue. */
job_t *batch_first_job (const batch_t *self);
/*  A client that does not read gets only the reply that it needs next. */
bool batch_may_run (const job_t *job);
/*  Takes the jobs for this batch, and runs them unless `copy` is NULL. Once a job is passed over,
 *  so are the later ones of its connection, because the sums of replies only grow here. Returns
 *  whether all taken jobs have run. */
bool batch_take_jobs (batch_t *self, key_copy_t *copy);
/*  Lets the taken jobs wait again, before all others. Returns their command groups. */
size_t batch_put_back (batch_t *self);
/*  Notes in the taken jobs that their changes may be stored, whatever becomes of the batch. */
void batch_note_maybe_stored (batch_t *self);
bool batch_has_several_command_groups (const batch_t *self);
/*  Finishes the taken jobs up to the command group of `root`; NULL: all. */
void batch_finish_jobs (batch_t *self, const job_t *root);
/*  Tells the jobs how long they have waited for the request that has just ended (slow_log.h). */
void batch_note_wait (const batch_t *self);
/*  Notes if the request that has just ended rests on owners that are catching up. The jobs then
 *  count as merged, but keep their method. */
void batch_note_catching_up (batch_t *self);
void batch_clear_request (batch_t *self);
void batch_clear_read (batch_t *self);
/*  Finishes the taken jobs, frees the batch, and makes the key due if jobs wait. */
void batch_end (batch_t *self);
/*  Fails the taken jobs, or the next ones if none was taken, and ends the batch. */
void batch_fail (batch_t *self, outcome_t outcome, const char *why);
/*  Ends the batch, and lets the jobs run again in the key's next batch. */
void batch_repeat (batch_t *self);
/*  Repeats the batch with half of its command groups, until only the one at fault fails. */
void batch_halve (batch_t *self);

#endif
