/*  transitions.c - see transitions.h. */
#include "transitions.h"

#include "actors/coordinator/coordinator_state.h"

void transitions_check (sim_t *sim, const node_t *self)
{
    const coordinator_t *coordinator = self->actors[ROLE_COORDINATOR].core;
    if (coordinator->misfit_answers > 0)
        sim_fail (sim, "transition", "node%zu has dropped an answer that fits no transition",
                  self->index + 1);
}
