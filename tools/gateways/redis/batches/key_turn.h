/*  key_turn.h - gets a key's turn before a decided write, so that the gateways do not defeat each
 *  other (actors/coordinator/paxos/leases.h).
 *
 *  Only a key with *rivals* asks. It has them for ten seconds after a defeat, a wait for a turn, or
 *  a write that was not `uncontested`. Whatever the answer is, a batch follows, for all commands
 *  that have come meanwhile. The gateway renews the turn while that batch lasts, and then gives it
 *  back. After a defeat it asks again under the same lease id, and so keeps the turn. A RENAME may
 *  keep it over several batches, and so may the readers of a large key (readers_first.h).
 *
 *  Native clients take no turns, and would always be defeated. So for two seconds after a
 *  collision, the key has *gaps*: a gateway whose turn comes in the last tenth of a half second
 *  holds it idle until that ends. The others wait in line. Gaps go by the cluster's time, so that
 *  they coincide.
 */
#ifndef CARTWHEEL_KEY_TURN_H
#define CARTWHEEL_KEY_TURN_H

#include "job_queue.h"

/*  Takes a defeat, or a write that was not `uncontested`. `lead_ms` is as in struct batcher. */
void key_turn_note_collision (const job_queue_t *queue, uint64_t lead_ms);
/*  Returns true if the key has rivals. */
bool key_turn_is_wanted (const job_queue_t *queue);
/*  Asks for the turn, unless an ask is under way or has its answer. The key is then due again. */
void key_turn_ask (job_queue_t *queue);
/*  Takes a defeat. Returns true if it is the first one since the key has asked. */
bool key_turn_note_defeat (job_queue_t *queue);
/*  Takes the end of a batch. It gives the turn back, unless it was defeated or keeps the turn. */
void key_turn_note_batch_end (job_queue_t *queue);

/*  Renews the turns that are due, and gives back those for which no batch has begun. */
void key_turn_tend (batcher_t *batcher);
/*  Returns the time until key_turn_tend is due, and `max_ms` at most. */
long key_turn_wait_ms (const batcher_t *batcher, long max_ms);

#endif
