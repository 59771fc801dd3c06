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

#include "random_clients.h"

constexpr uint64_t OPERATOR_AGAIN_US = 2'000'000; /* until a command is repeated */
constexpr uint64_t OPERATOR_DISMISS_S = 300;      /* for all members but one to leave */

/*  A story's own way to carry out a change of its plan. Each function replaces that step of the
 *  operator, unless it is NULL. */
typedef struct operator_script {
    /* Begins the change. Returns false if that is not possible now. */
    bool (*begin) (sim_t *sim, operator_command_t *command);
    /* Returns true if the cluster has carried the change out. */
    bool (*is_over) (sim_t *sim, const operator_command_t *command);
    /* Sends the commands once more. Returns the time until the next step, or 0 for the usual. */
    uint64_t (*send) (sim_t *sim, operator_command_t *command);
    /* Replaces all steps. Returns the time until the next call, or 0 if there is none. */
    uint64_t (*act) (sim_t *sim, operator_command_t *command);
    bool disrupts; /* The script cuts links or ends nodes, although the plan may have no faults. */
} operator_script_t;

void operator_init (sim_t *sim);
void operator_clear (sim_t *sim);

/*  Call when the load begins: schedules the reconfigurations. */
void operator_start (sim_t *sim);
/*  Continues a reconfiguration. An action with an outdated `generation` is ignored. */
void operator_act (sim_t *sim, uint32_t reconfig, uint64_t generation);
/*  Takes the reply to a command. The operator reads outcomes from the nodes' disks; the reply
 *  matters only if no member knows the node that is to be removed. */
void operator_receive (sim_t *sim, uint32_t attempt, status_t status);
/*  For scripts: starts the next node that is to join. Returns false if there is none. */
bool operator_join (sim_t *sim, operator_command_t *command);
/*  For scripts: returns the usual request of the command, and sets `to` to the node that gets
 *  it. */
request_spec_t operator_describe (sim_t *sim, const operator_command_t *command, const node_t **to);
/*  For scripts: sends the usual request of the command. */
void operator_send (sim_t *sim, operator_command_t *command);
/*  Whether all commands are done. */
bool operator_is_done (const sim_t *sim);
/*  At rest: restarts removed nodes, if the plan says so, and checks that they halt. */
void operator_return (sim_t *sim);

/*  At rest: all members are told to leave at once. One stays, with all data. */
void operator_dismiss (sim_t *sim);

/*  Call when a node has persisted a member's row. */
void operator_learn (sim_t *sim, const member_t *member);

#endif
