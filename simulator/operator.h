/*  operator.h - an operator that adds nodes, lets them leave, and removes dead ones.
 *
 *  Each change begins at its time, and its command is repeated until the cluster has accepted
 *  it.
 *
 *  Checkers: `left`: a node that has left holds no slot, record or hint. `removed`: a removed
 *  node ends if it returns. `one-stays`: if all members are told to leave, one stays.
 */
#ifndef CARTWHEEL_SIM_OPERATOR_H
#define CARTWHEEL_SIM_OPERATOR_H

#include "run.h"

void operator_init (sim_t *sim);
void operator_clear (sim_t *sim);

/*  The load begins. */
void operator_start (sim_t *sim);
/*  Goes on with a reconfig; `turn` counts what was done for it: older appointments mean nothing. */
void operator_act (sim_t *sim, uint32_t reconfig, uint64_t turn);
/*  The answer to one of its requests. What becomes of them it sees by itself, but for a node that nobody knows. */
void operator_receive (sim_t *sim, uint32_t attempt, status_t status);
/*  Whether all commands are done. */
bool operator_is_done (const sim_t *sim);
/*  At rest: removed nodes come back, where the plan says so, and must end. */
void operator_return (sim_t *sim);

/*  At rest: all members are told to leave at once. One stays, with all data. */
void operator_dismiss (sim_t *sim);

/*  A node says of a member what it has persisted. */
void operator_learn (sim_t *sim, const member_t *member);

#endif
