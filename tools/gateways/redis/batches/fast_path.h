/*  fast_path.h - lets a batch read less than the whole key, or nothing.
 *
 *  A batch of plain EXPIREs is one `expire`. On a relaxed key, a batch of plain SETs is one write
 *  with `replace`. Other keys cannot use that, because such a SET is sometimes stored twice.
 *  Their jobs run on a copy that presumes a string. If the reply does not bear that out, they run
 *  again in a batch that reads. Other batches read only the items that their commands name,
 *  and the ranks that they need.
 *
 *  If a key has many counters, the context of such a read is *narrow*: it lacks the shares of the
 *  other items. It must not delete the key, or a concurrent increment would bring back their sums.
 *
 *  Each function takes the first `count` waiting jobs of the queue.
 */
#ifndef CARTWHEEL_FAST_PATH_H
#define CARTWHEEL_FAST_PATH_H

#include "job_queue.h"

/*  Returns the kind of write that serves these jobs without a read, or FAST_PATH_NONE. */
fast_path_t fast_path_choose (job_queue_t *queue, size_t count, method_t method);
/*  Takes the outcome of a write without a read. Returns true if its jobs have to run again. */
bool fast_path_has_missed (job_queue_t *queue, fast_path_t fast_path, const order_t *order);
/*  Returns a get to send after a `replace` was stored without `replaced`. If the reply has
 *  `covered`, the write has missed nothing, and is not repeated. A repeat would not be a twin of
 *  the first write, so a delete during a network partition could miss one of the two. */
request_t fast_path_make_check (const job_queue_t *queue);

/*  Returns false if a get may leave out `times`. */
bool fast_path_needs_times (const job_queue_t *queue, size_t count);
/*  Gives a get `only`, `prefixes` and `ranks`, which codec_clear frees. Returns false, and gives it
 *  nothing, if the jobs need the whole key. */
bool fast_path_narrow (const job_queue_t *queue, size_t count, request_t *get);
/*  Makes the context of a write the key's floor. `narrow`: that of its read was narrow. Each get
 *  carries the floor and needs no shares, so a large floor loses them. */
void fast_path_keep_floor (job_queue_t *queue, bytes_t context, bool narrow);
/*  Returns true if a command of a set has met a hash, of which a narrow get has left fields out.
 *  Only the whole key tells whether it is a native client's set. */
bool fast_path_hides_members (const job_queue_t *queue, size_t count, const key_copy_t *copy);

#endif
