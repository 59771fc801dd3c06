/*  operator.h - an operator that adds nodes, lets them leave, and removes dead ones.
 *
 *  Each change begins at its time, and its command is repeated until the cluster has accepted it.
 *  Checkers:
 *
 *  - `left`: a node that has left holds no slot, record or hint.
 *  - `removed`: a removed node halts if it returns.
 *  - `one-stays`: if all members are told to leave, one stays. With n = 1 it then serves.
 */
#ifndef CARTWHEEL_SIM_OPERATOR_H
#define CARTWHEEL_SIM_OPERATOR_H

#include "sim_state.h"

void operator_init (sim_t *sim);
void operator_clear (sim_t *sim);

/*  Call when the load begins: schedules the reconfigurations. */
void operator_start (sim_t *sim);
/*  Continues a reconfiguration. An action with an outdated `generation` is ignored. */
void operator_act (sim_t *sim, uint32_t reconfig, uint64_t generation);
/*  Takes the reply to a command. The operator reads outcomes from the nodes' disks; the reply
 *  matters only if no member knows the node that is to be removed. */
void operator_receive (sim_t *sim, uint32_t attempt, status_t status);
/*  Whether all commands are done. */
bool operator_is_done (const sim_t *sim);
/*  At rest: restarts removed nodes, if the plan says so, and checks that they halt. */
void operator_return (sim_t *sim);

/*  At rest: all members are told to leave at once. One stays, with all data. */
void operator_dismiss (sim_t *sim);

/*  Call after operator_dismiss. The last member gets n = 1, and must close all vacant slots. */
void operator_shrink (sim_t *sim);

/*  Call when a node has persisted a member's row. */
void operator_learn (sim_t *sim, const member_t *member);

#endif
