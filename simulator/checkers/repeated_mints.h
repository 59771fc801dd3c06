/*  repeated_mints.h - the one failure that the checker `calm` allows on a cold disk.
 *
 *  A mint that waits for the disk may be sent again. A refusal then speaks for only one try, so the
 *  write's outcome is `unknown`.
 */
#ifndef CARTWHEEL_SIM_REPEATED_MINTS_H
#define CARTWHEEL_SIM_REPEATED_MINTS_H

#include "simulator/sim_state.h"

/*  The node sends a mint, or its coordinator takes a reply to one. */
void repeated_mints_sent (const sim_t *sim, node_t *self, const mint_t *mint);
void repeated_mints_answered (const sim_t *sim, node_t *self, const mint_reply_t *reply);

/*  Whether a repeated mint of the attempt's node and key was refused since the attempt was sent. */
bool repeated_mints_refused (const sim_t *sim, const call_t *attempt);

#endif
