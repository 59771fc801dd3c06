/*  lanes.h - the keys that are due for a round, and the commands that have waited too long.
 *
 *  A key waits in the gateway's fair_queue.h, with concurrency_limit.h as a further window. With
 *  the default time-out:
 *
 *  - After 300 ms the gateway moves to another node, as only its own may be slow.
 *  - After 1 s a command is refused. For exactly one second, its flow then waits only 100 ms.
 *  - Half a second without any answer is a *pause* of the cluster, and no overload. Commands then
 *    wait for the whole time-out, unless refusals have begun.
 *  - A pipeline is not refused, nor any connection for which a round has begun since it was idle.
 *    Only --max-wait bounds their waits.
 *  - A *batch* is a command or a MULTI with many keys. It shares the lane and rules of pipelines.
 */
#ifndef CARTWHEEL_LANES_H
#define CARTWHEEL_LANES_H

#include "round_table.h"

/*  Returns the lane of a key that is due or under way. */
lane_t lanes_lane (const round_t *round);
/*  Makes a key due. It has waiting jobs, and is in no list. */
void lanes_add (round_t *round);
/*  Takes a job that has joined its key, and makes the key due. A single command takes the key out
 *  of the bulk lane.
 *
 *  An EXEC starts all its jobs at once, but only a window of them make their keys due. The others
 *  are *deferred*. Such a job still runs with its unit, or if another job makes its key due. */
void lanes_join (job_t *job);
/*  Takes a job that is about to end, and admits the next deferred one. */
void lanes_leave (job_t *job);
/*  Removes and returns the next key that may have a round, or NULL. It may have lost its jobs. */
round_t *lanes_next (rounds_t *rounds);
/*  Refuses the commands that have waited too long for their turn. */
void lanes_tend (rounds_t *rounds);

/*  Fails a job that waits for no round, if it must not get one. Returns whether it did. */
bool lanes_refuses (job_t *job);
/*  A write is *abandoned* if it has waited beyond the time-out, and its client has gone. It is
 *  dropped, as that client may have written again through another gateway. The time that a write
 *  waits behind its own pipeline does not count.
 *
 *  With --sentinel, clients fail over as soon as their own time-outs end. So a wait of
 *  JOB_FAILOVER_MS is enough, and so is an arrival just after the gateway has stood still. If that
 *  has lasted for the time-out, a write is abandoned even if its client keeps the connection. */
bool lanes_is_abandoned (const job_t *job);
/*  Takes a key whose first `count` jobs the nodes have refused as overloaded. It rests a while. */
void lanes_note_shed (round_t *round, size_t count);

#endif
