/*  hooks.c - see hooks.h. */
#include "hooks.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "messages/memory.h"

/*  Returns the checker's index in the run, or `checkers_count` if it has none. */
static size_t s_find (const sim_t *sim, const hooks_t *hooks)
{
    size_t i = 0;
    while (i < sim->checkers_count && sim->checkers[i].table != hooks)
        i++;
    return i;
}

void *hooks_add (sim_t *sim, const hooks_t *hooks, size_t bytes)
{
    assert (sim->checkers_count < SIM_CHECKERS && s_find (sim, hooks) == sim->checkers_count);
    void *state = bytes > 0 ? memory_new (1, bytes) : NULL;
    sim->checkers[sim->checkers_count++] = (running_checker_t){hooks, state};
    return state;
}

void hooks_remove (sim_t *sim, const hooks_t *hooks)
{
    size_t i = s_find (sim, hooks);
    assert (i < sim->checkers_count);
    if (hooks->clear != NULL)
        hooks->clear (sim);
    free (sim->checkers[i].state);
    sim->checkers_count--;
    memmove (&sim->checkers[i], &sim->checkers[i + 1],
             (sim->checkers_count - i) * sizeof *sim->checkers);
}
