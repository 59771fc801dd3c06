/*  transfer_faults.c - see transfer_faults.h. */
#include "transfer_faults.h"

#include <string.h>

#include "simulator/checkers/slot_table.h"

#define EFFECTS_MAX 12u                /* that are carried out before the node dies */
constexpr uint64_t SECRET_US = 20'000; /* longer than most rows take to the taker */

const char *step_name (move_step_t step)
{
#define STEP(upper, lower) #lower,
    static const char *const names[] = {STEPS (STEP)};
#undef STEP
    return names[step];
}

/*  A message that reveals a step. */
typedef struct {
    const char *message; /* the name of its type */
    role_id_t role;      /* that takes it */
    move_step_t step;
} clue_t;

static const clue_t s_clues[] = {{"offer", ROLE_GOSSIP, STEP_OFFER},
                                 {"offer_reply", ROLE_GOSSIP, STEP_OFFER},
                                 {"transfer_done", ROLE_GOSSIP, STEP_VERIFY},
                                 {"discard", ROLE_REPLICA, STEP_DROP}};

static void s_schedule_kill (sim_t *sim, node_t *node)
{
    bool power = rng_below (&sim->rng_faults, 2) == 0;
    if (!node || !node->up || node->kill_countdown > 0)
        return;
    node->kill_countdown = (uint32_t) scenario_between (&sim->rng_faults, 1, EFFECTS_MAX);
    node->kill_by = power ? FAULT_POWER : FAULT_STEP;
}

/*  Strikes one of the two, or both. */
static void s_strike (sim_t *sim, move_step_t step, node_t *giver, node_t *taker)
{
    if (sim->healed || sim->faults_paused ||
        !scenario_chance (&sim->rng_faults, sim->plan.rate[FAULT_STEP]))
        return;
    uint64_t whom = rng_below (&sim->rng_faults, 5);
    trace_say (&sim->trace, sim->now_us, "the step %s of node%zu and node%zu is struck",
               step_name (step), giver ? giver->index + 1 : 0, taker ? taker->index + 1 : 0);
    sim->score.steps[step]++;
    if (whom != 0)
        s_schedule_kill (sim, whom <= 2 || !taker ? giver : taker);
    else {
        s_schedule_kill (sim, giver);
        s_schedule_kill (sim, taker);
    }
}

/*  The owner and the pending owner of a slot, in the node's view; NULL: none. */
static void s_find (sim_t *sim, const node_t *self, slot_id_t id, node_t **giver, node_t **taker)
{
    slot_t row = {.partition = id.partition, .slot = id.slot};
    *giver = *taker = NULL;
    if (!slot_table_fit (sim, &row))
        return;
    row = self->view.slots[slot_table_place (sim, &row)];
    *giver = slot_table_node (sim, row.owner);
    *taker = row.pending != 0 ? slot_table_node (sim, row.pending) : NULL;
}

void transfer_faults_taken (sim_t *sim, node_t *self, role_id_t role, const message_t *message)
{
    node_t *giver = NULL, *taker = NULL;
    if (!sim->plan.on[FAULT_STEP] || !sim->observed.founded)
        return;
    if (role == ROLE_REPLICA &&
        (message->type == MESSAGE_leaves || message->type == MESSAGE_fetch)) {
        slot_id_t id = message->type == MESSAGE_fetch ? message->fetch.id : message->leaves.id;
        s_find (sim, self, id, &giver, &taker);
        if (giver == self && taker)
            s_strike (sim, STEP_STREAM, giver, taker);
        return;
    }
    const char *name = message_schema (message->type)->name;
    for (size_t i = 0; i < sizeof s_clues / sizeof s_clues[0]; i++) {
        if (s_clues[i].role != role || strcmp (s_clues[i].message, name) != 0)
            continue;
        node_t *other = message->from.node != 0 ? slot_table_node (sim, message->from.node) : NULL;
        s_strike (sim, s_clues[i].step, self, other);
    }
}

/*  Frames from the node reach only `spared`, which may be NULL, for so long. */
static void s_mute (sim_t *sim, const node_t *node, const node_t *spared, uint64_t length_us)
{
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        if (&sim->nodes[i] != spared)
            sim->links[node->index][i].dead_until_us = sim->now_us + length_us;
    sim->changed_us = sim->now_us;
}

static void s_lose_giver (sim_t *sim, const node_t *giver, const node_t *taker)
{
    if (!giver || !taker || sim->healed || sim->faults_paused)
        return;
    s_mute (sim, giver, taker, SECRET_US);
    s_mute (sim, taker, NULL,
            scenario_between (&sim->rng_faults, 1, sim->plan.length_us[FAULT_CUT_OFF]));
    sim_after (sim, SECRET_US, (action_t){.kind = ACTION_WIPE, .who = (uint32_t) giver->index});
}

void transfer_faults_written (sim_t *sim, const slot_t *former, const slot_t *now)
{
    node_t *giver = slot_table_node (sim, former->owner);
    if (sim->plan.wipes_givers && now->owner == former->pending)
        s_lose_giver (sim, giver, slot_table_node (sim, now->owner));
    if (!sim->plan.on[FAULT_STEP] || former->force != now->force)
        return;
    if (now->pending != 0 && now->pending != former->pending)
        s_strike (sim, STEP_DUAL, giver, slot_table_node (sim, now->pending));
    else if (former->owner != 0 && now->owner != former->owner)
        s_strike (sim, STEP_RETIRE, giver, slot_table_node (sim, now->owner));
}
