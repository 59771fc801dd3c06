/*  round_turn.h - gets a key's turn before a decided write, so that the gateways do not defeat each
 *  other (actors/coordinator/paxos/leases.h).
 *
 *  Only a key with *rivals* asks. It has them for ten seconds after a defeat, a wait for a turn, or
 *  a write that was not `uncontested`. Whatever the answer is, a round follows, for all commands
 *  that have come meanwhile. The gateway renews the turn while that round lasts, and then gives it
 *  back. After a defeat it asks again under the same name, and so keeps the turn. A RENAME may keep
 *  it over several rounds, and so may the readers of a large key (readers_first.h).
 *
 *  Native clients take no turns, and would always be defeated. So for two seconds after a
 *  collision, the key has *gaps*: a gateway whose turn comes in the last tenth of a half second
 *  holds it idle until that ends. The others wait in line. Gaps go by the cluster's time, so that
 *  they coincide.
 */
#ifndef CARTWHEEL_ROUND_TURN_H
#define CARTWHEEL_ROUND_TURN_H

#include "round_table.h"

/*  Takes a defeat, or a write that was not `uncontested`. `lead_ms` is as in struct rounds. */
void round_turn_note_collision (const round_t *round, uint64_t lead_ms);
/*  Returns true if the key has rivals. */
bool round_turn_is_wanted (const round_t *round);
/*  Asks for the turn, unless an ask is under way or has its answer. The key is then due again. */
void round_turn_ask (round_t *round);
/*  Takes a defeat. Returns true if it is the first one since the key has asked. */
bool round_turn_note_defeat (round_t *round);
/*  Takes the end of a round. It gives the turn back, unless it was defeated or keeps the turn. */
void round_turn_land (round_t *round);

/*  Renews the turns that are due, and gives back those for which no round has begun. */
void round_turn_tend (rounds_t *rounds);
/*  Returns the time until that is due, and `max_ms` at most. */
long round_turn_wait_ms (const rounds_t *rounds, long max_ms);

#endif
