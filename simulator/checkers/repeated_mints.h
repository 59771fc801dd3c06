/*  repeated_mints.h - the mints that a coordinator has sent more than once.
 *
 *  A mint that waits for the disk may be sent again. A refusal then speaks for only one try, so the
 *  write's outcome is `unknown`. That is the one failure that the checker `calm` allows on a cold
 *  disk. A mint is also sent again in the search for a home, which `owners-first` allows for.
 */
#ifndef CARTWHEEL_SIM_REPEATED_MINTS_H
#define CARTWHEEL_SIM_REPEATED_MINTS_H

#include "simulator/sim_state.h"

/*  The node sends a mint, or its coordinator takes a reply to one. */
void repeated_mints_sent (const sim_t *sim, node_t *self, const mint_t *mint);
void repeated_mints_answered (const sim_t *sim, node_t *self, const mint_reply_t *reply);

/*  Returns the longest time from the first to the last sending of one mint, among those that the
 *  attempt's node has begun for its key since the attempt was sent. */
uint64_t repeated_mints_search_us (const sim_t *sim, const call_t *attempt);
/*  Whether a repeated mint of the attempt's node and key was refused since the attempt was sent. */
bool repeated_mints_refused (const sim_t *sim, const call_t *attempt);

#endif
