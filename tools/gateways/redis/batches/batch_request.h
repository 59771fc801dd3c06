/*  batch_request.h - sends a request of a batch, and handles what reads and writes have in common.
 *
 *  A batch's queue is `busy`, and it awaits exactly one reply:
 *
 *      state     request  reply goes to  what holds
 *      reading   a get    batch_read.c   No job has run: `taken` is empty.
 *      writing   a write  batch_write.c  The jobs in `taken` have run, and their replies wait.
 *      checking  a get    batch_write.c  The same, and a write without a read is stored.
 *
 *  A batch may read several times, and on a fast path (fast_path.h) not at all. Only a *decided*
 *  batch writes by compare-and-swap (ordering.h). Each handler sends the next request, or calls
 *  batch_end, which frees the batch. Jobs that were *put back* run again in the key's next batch.
 */
#ifndef CARTWHEEL_BATCH_REQUEST_H
#define CARTWHEEL_BATCH_REQUEST_H

#include "batch.h"

/*  Sends `request` with the quorum of the batch's method. `done` gets the outcome. */
void batch_request_send (batch_t *self, cw_op_t op, void (*done) (order_t *));

/*  Returns true if the write has a change of a client that has given up (lanes.h). A change does
 *  not count if a waiting client's SET replaces it before any other command sees it. */
bool batch_request_is_abandoned (const batch_t *self);
/*  Returns true if the present request is a decided write, that is, a compare-and-swap. */
bool batch_request_is_decided_write (const batch_t *self);
/*  Returns true if a request has failed for lack of time, although its key has a majority. */
bool batch_request_is_late (const batch_t *self);
/*  Returns true if the request has failed only because the nodes are slow or silent, and its jobs
 *  wait on, as patient ones do. It notes that *stall* in the jobs (lanes.h). */
bool batch_request_note_stall (const batch_t *self);
/*  Returns true if the failed request has asked a majority, and a downgrade (ordering.h) may
 *  succeed. A read that may skip renewals asks a majority even for a relaxed key. */
bool batch_request_downgrade_may_help (const batch_t *self);

/* ---- failures; each of these ends the batch ---- */

/*  The nodes are overloaded, and have stored nothing. The jobs wait, and are not downgraded. */
void batch_request_on_overload (batch_t *self);
/*  The request has stalled, and has stored nothing. The jobs wait again. */
void batch_request_on_stall (batch_t *self);
/*  Ends a batch whose request to a majority has failed. */
void batch_request_fail_majority (batch_t *self);

#endif
