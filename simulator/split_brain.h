/*  split_brain.h - during a partition, an operator on each side removes running members of the
 *  other side. Then the sides meet (actors/gossip/removal_conflicts.h has the rule).
 *
 *  No other fault occurs. Until the sides agree, checkers that require one owner are off. Writes
 *  that either side acknowledged must remain.
 *
 *  Checker `one-side`: all members of one side stay.
 */
#ifndef CARTWHEEL_SIM_SPLIT_BRAIN_H
#define CARTWHEEL_SIM_SPLIT_BRAIN_H

#include "sim_state.h"

/*  Splits the nodes into two sides. */
void split_brain_begin (sim_t *sim);
/*  Each operator asks a member of its side to remove the victims that are still members. */
void split_brain_send_commands (sim_t *sim);
/*  Whether all nodes agree on the members. The sides meet when both operators are done. */
bool split_brain_is_over (sim_t *sim);

/*  Call when a node halts. After the sides have met, a halt means that the node was removed. */
void split_brain_halted (sim_t *sim, node_t *node);
/*  Whether a checker is off at this moment. */
bool split_brain_silences (const sim_t *sim, const char *checker);

#endif
