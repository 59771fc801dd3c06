/*  trial_clients.h - ordinary applications: they read, and write over what they read, one
 *  request at a time, with the node's defaults.
 *
 *  They retry as the client libraries do (client/README.md). Each request's final outcome is
 *  counted as before, during or after the faults.
 */
#ifndef CARTWHEEL_SIM_TRIAL_CLIENTS_H
#define CARTWHEEL_SIM_TRIAL_CLIENTS_H

#include "random_clients.h"
#include "core/histogram.h"

typedef enum { PHASE_BEFORE, PHASE_DURING, PHASE_AFTER, PHASE_COUNT } phase_t;

/*  How requests of one kind and phase ended. */
typedef struct {
    uint64_t count;
    uint64_t outcomes[STATUS_COUNT]; /* STATUS_NO_NODE: no node was running, or none replied */
    uint64_t conflicts;              /* reads that showed more than one value */
    histogram_t latency;             /* the latencies of all operations, in virtual time */
} experience_t;

typedef struct operation operation_t;

typedef struct {
    operation_t *operations; /* one for each client */
    uint32_t filled;         /* keys whose first write has been assigned to a client */
    phase_t phase;           /* the phase that the trial is in now */
    bool closing;            /* clients begin no new operation */
    experience_t reads[PHASE_COUNT];
    experience_t writes[PHASE_COUNT]; /* puts, and one delete in ten */
} users_t;

/*  Makes them the clients of the run, which owns the result. random_clients_start starts them. */
users_t *trial_clients_add (sim_t *sim);

/*  Resets the counts. */
void trial_clients_reset (users_t *self);

/*  Whether the outcome is a success for an application. */
bool trial_clients_are_served (status_t status);

#endif
