/*  workload.h - how a story plugs into a run. A *workload* is a table of functions with its own
 *  state.
 *
 *  A plan lists its workloads (scenario_add). Others are added while the run goes on, as the
 *  gateways are. A workload stays in the run until its end, so that late replies find their owner.
 *  Each function of a table may be NULL.
 */
#ifndef CARTWHEEL_SIM_WORKLOAD_H
#define CARTWHEEL_SIM_WORKLOAD_H

#include "sim_state.h"

/*  Clients that take the place of those of random_clients.h, and send through that module. */
typedef struct main_clients {
    /* The client's timer fires: it begins an operation, or its request has timed out. */
    void (*act) (sim_t *sim, uint32_t client);
    /* The reply to an attempt reaches its client. */
    void (*receive) (sim_t *sim, uint32_t attempt, status_t status, bytes_t frame);
    /* Checks a node's reply to an add, or to an attempt with `own_write`. */
    void (*judge_write) (sim_t *sim, uint32_t attempt, status_t status, bytes_t frame);
    /* Clients whose writes are not in history.h give these three functions. The first one checks a
     * get or a `ttl`. The others describe the write of an attempt with `own_write`. */
    void (*judge_read) (sim_t *sim, uint32_t attempt, status_t status, const get_reply_t *got);
    bool (*may_be_changed) (const sim_t *sim, const call_t *attempt);
    bool (*was_resent) (const sim_t *sim, const call_t *attempt);
} main_clients_t;

/*  The secret of a cluster that is not open. */
typedef struct cluster_keys {
    /* Returns the `access` message for a node that starts, or NULL. The caller destroys it. */
    message_t *(*start) (sim_t *sim, const node_t *node);
    /* Returns true if the keys of the two nodes let a frame for that role pass. */
    bool (*connect) (const sim_t *sim, const node_t *from, const node_t *to, role_id_t role,
                     bytes_t frame);
    /* Returns the public key of a client's connection. */
    bytes_t (*of_client) (bytes_t connection);
} cluster_keys_t;

/*  The public key of each client of an open cluster. */
#define WORKLOAD_OPERATOR_KEY "operator"

#define WORKLOAD_OPTIONS_COUNT 4u

typedef struct workload {
    /* The printed plan names the workload, and each of its options by the number of its bit. */
    const char *name;
    const char *options[WORKLOAD_OPTIONS_COUNT];
    /* A plan calls its workloads in the order of their ranks, whichever was added first. */
    unsigned rank;
    /* The owners of its keys may still be removing expired values when the run is at rest. */
    bool has_expiring_keys;
    const main_clients_t *main_clients; /* At most one workload of a run has main clients. */
    const cluster_keys_t *keys;         /* At most one workload of a run has the cluster's keys. */

    /* These are the phases of a run, in their order. A scene has only the first and the last. */
    void (*create) (sim_t *sim);     /* No node exists yet. */
    void (*prepare) (sim_t *sim);    /* The cluster is complete, and no client runs yet. */
    void (*start) (sim_t *sim);      /* The main clients have started, and the faults have not. */
    void (*play) (sim_t *sim);       /* The main clients run, and faults strike. */
    void (*after_load) (sim_t *sim); /* The main clients are done, and faults still strike. */
    void (*finish) (sim_t *sim);     /* The faults are over, and the stores are not checked yet. */
    void (*at_rest) (sim_t *sim);    /* The run is at rest, and has passed all checks so far. */
    void (*clear) (sim_t *sim);      /* The state is about to be freed, and frees what it owns. */

    /* An ACTION_WORKLOAD that names this workload is due. */
    void (*act) (sim_t *sim, const action_t *action);
    /* Returns true if the connection is the workload's. Each kind of client has another length. */
    bool (*owns_connection) (bytes_t connection);
    /* A coordinator replies on a connection that the workload owns. */
    void (*answer) (sim_t *sim, bytes_t connection, bytes_t frame);
    /* An actor halts its node. That fails the run, unless this function marks the node as gone. */
    void (*halted) (sim_t *sim, node_t *node);
    /* Returns true if the checker with this name must not fail the run at this moment. */
    bool (*silences) (const sim_t *sim, const char *checker);
} workload_t;

/*  Adds the workload to the run, unless it is there already. */
void workload_add (sim_t *sim, const workload_t *workload);
/*  Adds the workload, which has no state yet, and returns its new state of so many zeroed bytes. */
void *workload_open (sim_t *sim, const workload_t *workload, size_t bytes);
/*  Clears and frees the workload's state, if it has one. sim_destroy does that too. */
void workload_close (sim_t *sim, const workload_t *workload);

/*  Returns the workload's state, or NULL if it has none. */
static inline void *workload_state (const sim_t *sim, const workload_t *workload)
{
    for (size_t i = 0; i < sim->workloads_count; i++)
        if (sim->workloads[i].table == workload)
            return sim->workloads[i].state;
    return NULL;
}

/*  Calls that function of each workload that has it, with `sim` and the further arguments. */
#define WORKLOADS_CALL(sim, function, ...)                 \
    for (size_t i_ = 0; i_ < (sim)->workloads_count; i_++) \
        if ((sim)->workloads[i_].table->function != NULL)  \
    (sim)->workloads[i_].table->function ((sim) __VA_OPT__ (, ) __VA_ARGS__)

/*  Returns true if the writes of the main clients are in history.h. */
static inline bool workload_keeps_history (const sim_t *sim)
{
    return sim->main_clients == NULL || sim->main_clients->judge_read == NULL;
}

#endif
