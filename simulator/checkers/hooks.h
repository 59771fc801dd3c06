/*  hooks.h - how a story's own checker watches a run: a table of hooks, with its own state.
 *
 *  The engine calls the checkers of this folder directly. A workload (simulator/workload.h) adds
 *  further ones, which are called in the order of adding. Each hook may be NULL.
 */
#ifndef CARTWHEEL_SIM_HOOKS_H
#define CARTWHEEL_SIM_HOOKS_H

#include "inventory.h"
#include "simulator/sim_state.h"

/*  A node's disk has lost data (lost_disks.h). */
typedef struct {
    const node_t *node;
    const inventory_t *before; /* what the disk had before the loss */
    const inventory_t *after;  /* what the disk has now */
    unsigned how;              /* the LOSS_ bits of lost_disks.h */
    uint8_t unnoticed;         /* the bits of `how` by which the node may still answer reads */
    bool decided; /* A whole region is lost, and it is decided already which writes are forfeit. */
} disk_loss_t;

/*  In place of the time at which a get was sent: the get was made at rest. */
#define HOOKS_AT_REST UINT64_MAX

typedef struct hooks {
    /* These two surround each step of an actor, unless its node runs on a foreign folder. */
    void (*before_step) (sim_t *sim, const node_t *node, role_id_t role, const event_t *event);
    void (*after_step) (sim_t *sim, const node_t *node, role_id_t role, const event_t *event);
    /* An actor sends a message. The second hook is for nodes that run on foreign folders. */
    void (*sent) (sim_t *sim, node_t *from, const node_t *to, const effect_t *effect);
    void (*foreign_sent) (sim_t *sim, node_t *from, const node_t *to, const effect_t *effect);
    /* A node has stored rows of slots. */
    void (*rows_stored) (sim_t *sim);

    /* A get of a key of history.h is answered. It was sent at `sent_us`, or at HOOKS_AT_REST. */
    void (*key_read) (sim_t *sim, uint32_t key, const get_reply_t *got, uint64_t sent_us,
                      locality_t scope);
    /* A node has answered `status`. */
    void (*status_read) (sim_t *sim, const call_t *attempt, const status_reply_t *status);

    void (*disk_lost) (sim_t *sim, const disk_loss_t *loss);
    /* Returns true if a lost disk still counts against some write. */
    bool (*is_at_risk) (const sim_t *sim);
    /* The owners of the key are equal, so earlier losses do not count any more. */
    void (*key_settled) (sim_t *sim, uint32_t key);

    /* The run is at rest, and its tombstones are not awaited yet. */
    void (*at_rest) (sim_t *sim);
    /* At rest, all members but one have left (simulator/operator.h). */
    void (*dismissed) (sim_t *sim);
    /* The state is about to be freed, and frees what it owns. */
    void (*clear) (sim_t *sim);
} hooks_t;

/*  Adds a checker to the run. Returns its state of so many zeroed bytes, or NULL for 0 bytes. */
void *hooks_add (sim_t *sim, const hooks_t *hooks, size_t bytes);
/*  Removes a checker that was added, and frees its state. sim_destroy removes those that are left.
 *  Do not call this from a hook. */
void hooks_remove (sim_t *sim, const hooks_t *hooks);

/*  Returns the checker's state, or NULL if the run does not have this checker. */
static inline void *hooks_state (const sim_t *sim, const hooks_t *hooks)
{
    for (size_t i = 0; i < sim->checkers_count; i++)
        if (sim->checkers[i].table == hooks)
            return sim->checkers[i].state;
    return NULL;
}

/*  Calls that hook of each checker that has it, with `sim` and the further arguments. */
#define HOOKS_CALL(sim, hook, ...)                        \
    for (size_t i_ = 0; i_ < (sim)->checkers_count; i_++) \
        if ((sim)->checkers[i_].table->hook != NULL)      \
    (sim)->checkers[i_].table->hook ((sim) __VA_OPT__ (, ) __VA_ARGS__)

#endif
