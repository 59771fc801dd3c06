/*  voting.h - the regions that vote on conditional writes (core/voters.h).
 *
 *  Checker `voters`: at rest, each partition has a settled record with the chosen voters.
 */
#ifndef CARTWHEEL_SIM_VOTING_H
#define CARTWHEEL_SIM_VOTING_H

#include "core/voters.h"
#include "simulator/sim_state.h"

/*  A partition as the simulator sees it. */
typedef struct {
    slot_t rows[LIMIT_N];
    member_t members[SIM_NODES];
    partition_view_t view; /* It points into `rows` and `members`. */
} true_partition_t;

/*  Fills `truth` with the newest rows of the partition, and with the members as they really are. */
void voting_look (const sim_t *sim, uint32_t partition, true_partition_t *truth);

/*  Returns true if no partition has a change of voters due or under way. */
bool voting_is_settled (const sim_t *sim);

#endif
