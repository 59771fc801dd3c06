/*  workload.c - see workload.h. */
#include "workload.h"

#include <assert.h>
#include <stdlib.h>

#include "messages/memory.h"

/*  Returns the workload's place in the run, and adds it if it has none. */
static running_workload_t *s_place (sim_t *sim, const workload_t *workload)
{
    for (size_t i = 0; i < sim->workloads_count; i++)
        if (sim->workloads[i].table == workload)
            return &sim->workloads[i];
    assert (sim->workloads_count < SIM_WORKLOADS);
    if (workload->main_clients != NULL) {
        assert (sim->main_clients == NULL);
        sim->main_clients = workload->main_clients;
    }
    if (workload->keys != NULL) {
        assert (sim->keys == NULL);
        sim->keys = workload->keys;
    }
    sim->workloads[sim->workloads_count] = (running_workload_t){.table = workload};
    return &sim->workloads[sim->workloads_count++];
}

void workload_add (sim_t *sim, const workload_t *workload)
{
    s_place (sim, workload);
}

void *workload_open (sim_t *sim, const workload_t *workload, size_t bytes)
{
    running_workload_t *self = s_place (sim, workload);
    assert (self->state == NULL);
    return self->state = memory_new (1, bytes);
}

void workload_close (sim_t *sim, const workload_t *workload)
{
    running_workload_t *self = s_place (sim, workload);
    if (self->state != NULL && workload->clear != NULL)
        workload->clear (sim);
    free (self->state);
    self->state = NULL;
}
