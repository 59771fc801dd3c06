/*  vote_scenes.c - see vote_scenes.h. */
#include "vote_scenes.h"

#include <stdio.h>

#include "actors/coordinator/load/paths.h"
#include "scene.h"
#include "simulator/checkers/exemptions.h"
#include "simulator/disk_faults.h"
#include "simulator/faults.h"
#include "simulator/network.h"
#include "simulator/sim_node.h"
#include "tests/sim/workloads/scenario_changes.h"

constexpr uint64_t DOWN_S = 10; /* Gossip has found a node down, or up again, after this time. */
#define FORGETS_COUNT 40u       /* more than the revisions that a key keeps */

/* ---- promises ---- */

static void s_play_put (sim_t *sim)
{
    node_t *nodes[] = {scene_fallback (sim, 0), scene_fallback (sim, 1)};
    const scene_call_t *calls[2];
    scene_ask (sim, nodes[0], OP_PUT, scene_value_if ("old", scene_decide (sim, nodes[0])));
    const get_reply_t *seen = scene_decide (sim, nodes[0]);
    for (size_t i = 0; i < 2; i++) {
        size_t held = sim->held.count;
        nodes[i]->holds = scene_is_proposal;
        calls[i] =
            scene_send (sim, nodes[i], OP_PUT, scene_value_if (i ? "second" : "first", seen));
        SCENE_AWAIT (sim, 1, sim->held.count > held, "a write has its promises");
    }
    for (uint8_t slot = 0; slot < sim->plan.settings.n; slot++)
        scene_ask (sim, scene_owner (sim, slot), OP_PUT, scene_value ("plain"));
    scene_reach (sim, calls[0]->status == STATUS_NO_NODE && calls[1]->status == STATUS_NO_NODE,
                 "two proposals are under way during a plain put");
    nodes[0]->holds = nodes[1]->holds = NULL;
    network_release (sim);
    scene_check_one (sim, calls[0], calls[1]);
}

bool vote_scenes_put (scenario_t *plan)
{
    scene_plan (plan, 5, 3, s_play_put);
    return true;
}

static void s_play_tags (sim_t *sim)
{
    const node_t *node = scene_owner (sim, 0);
    scene_ask (sim, node, OP_PUT, scene_value ("old"));
    const get_reply_t *seen = scene_decide (sim, node);
    scene_ask (sim, node, OP_DELETE, scene_after (seen));
    const scene_call_t *call = scene_send (sim, node, OP_PUT, scene_value_if ("late", seen));
    if (scene_wait (sim, call)->status == STATUS_OK)
        sim_fail (sim, "condition", "a condition holds, although the value was deleted");
    request_t first = scene_value_if ("first", scene_decide (sim, node));
    GIVE (request, &first, put_id, bytes_text ("0123456789abcdef"));
    seen = scene_ask (sim, node, OP_PUT, first);
    for (unsigned i = 0; i < FORGETS_COUNT; i++)
        seen = scene_ask (sim, node, OP_PUT, scene_value_if ("next", seen));
    GIVE (request, &first, again, true);
    status_t status = scene_wait (sim, scene_send (sim, node, OP_PUT, first))->status;
    if (status == STATUS_CHANGED)
        sim_fail (sim, "once", "a write has taken effect, and its resend is answered `changed`");
    scene_reach (sim, status != STATUS_OK, "the key has forgotten a write");
}

bool vote_scenes_tags (scenario_t *plan)
{
    scene_plan (plan, 3, 3, s_play_tags);
    return true;
}

static void s_check_chosen (sim_t *sim, const get_reply_t *reply)
{
    if (!scene_shows (reply, "chosen"))
        sim_fail (sim, "decided-value", "a decided get misses a chosen write");
}

static void s_play_power (sim_t *sim)
{
    const node_t *node = scene_owner (sim, 0);
    scene_ask (sim, node, OP_PUT, scene_value_if ("old", scene_decide (sim, node)));
    scene_ask (sim, node, OP_PUT, scene_value_if ("chosen", scene_decide (sim, node)));
    for (size_t i = 0; i < sim->plan.nodes_count; i++)
        sim_node_kill (sim, &sim->nodes[i], FAULT_POWER);
    scene_pass (sim, 2 * DOWN_S);
    s_check_chosen (sim, scene_decide (sim, node));
}

bool vote_scenes_power (scenario_t *plan)
{
    scene_plan (plan, 3, 3, s_play_power);
    scenario_set_fault (plan, FAULT_POWER, 0, 0);
    plan->settings.durability = DURABILITY_NONE;
    return true;
}

/* ---- regions ---- */

/*  Lets the first node choose a write without that one. Nothing repairs it afterwards. */
static void s_choose_without (sim_t *sim, const node_t *absent)
{
    scene_ask_replicas (sim, 1);
    scene_await_voters (sim);
    scene_all_work (sim, "anti_entropy", false);
    scene_all_work (sim, "hints", false);
    scene_cut (sim, absent, true);
    scene_pass (sim, DOWN_S);
    scene_ask (sim, sim->nodes, OP_PUT, scene_value_if ("chosen", scene_decide (sim, sim->nodes)));
    scene_pass (sim, 3);
    scene_cut (sim, absent, false);
    scene_pass (sim, DOWN_S);
    scene_reach (sim, scene_record (sim, absent) == SCENE_NOTHING, "a region lacks a chosen write");
}

static void s_play_hand_over (sim_t *sim)
{
    node_t *next = &sim->nodes[1];
    request_t request = {0};
    s_choose_without (sim, next);
    GIVE_ADMIN (&request, deciding, bytes_text (next->settings.region));
    scene_ask (sim, sim->nodes, OP_REPLICAS, request);
    scene_await_voters (sim);
    scene_cut (sim, next, true);
    scene_pass (sim, DOWN_S);
    s_check_chosen (sim, scene_decide (sim, next));
    scene_cut (sim, next, false);
    scene_all_work (sim, "all", true);
}

bool vote_scenes_hand_over (scenario_t *plan)
{
    return scene_plan_regions (plan, 2, 2, 1, s_play_hand_over);
}

static void s_play_lost_voter (sim_t *sim)
{
    node_t *lost = &sim->nodes[0], *absent = &sim->nodes[1 + sim->plan.seed % 2];
    const node_t *witness = &sim->nodes[2 - sim->plan.seed % 2];
    request_t request = {0};
    GIVE (request, &request, decided, true);
    s_choose_without (sim, absent);
    scene_cut (sim, witness, true);
    disk_faults_lose_node (sim, lost);
    scene_start (sim, lost);
    scene_pass (sim, 3 * DOWN_S);
    const scene_call_t *get = scene_wait (sim, scene_send (sim, absent, OP_GET, request));
    if (get->status == STATUS_OK || get->status == STATUS_NOT_FOUND)
        s_check_chosen (sim, &get->reply);
    scene_cut (sim, witness, false);
    scene_await_voters (sim);
    scene_cut (sim, witness, true);
    scene_pass (sim, DOWN_S);
    s_check_chosen (sim, scene_decide (sim, absent));
    scene_cut (sim, witness, false);
    scene_all_work (sim, "all", true);
}

bool vote_scenes_lost_voter (scenario_t *plan)
{
    scene_plan_regions (plan, 3, 3, 1, s_play_lost_voter);
    scenario_set_fault (plan, FAULT_WIPE, 0, 0);
    return true;
}

/*  Returns a node of the second region that has the value, or NULL. */
static node_t *s_receiver (sim_t *sim)
{
    for (size_t i = 1; i < sim->plan.nodes_count; i += 2)
        if (scene_record (sim, &sim->nodes[i]) == SCENE_VALUE)
            return &sim->nodes[i];
    return NULL;
}

static void s_cut_first_region (sim_t *sim, bool cut)
{
    for (size_t i = 0; i < sim->plan.nodes_count; i += 2)
        scene_cut (sim, &sim->nodes[i], cut);
}

/*  Lets the author hand the value to one owner, which loses it again. Returns that owner. */
static const node_t *s_lose_receiver (sim_t *sim, node_t *author)
{
    author->holds = NULL;
    SCENE_AWAIT (sim, 120, s_receiver (sim) != NULL, "a new voter has the write");
    node_t *lost = s_receiver (sim);
    author->holds = scene_is_state;
    scene_pass (sim, 1);
    s_cut_first_region (sim, true);
    if (lost != NULL) {
        disk_faults_lose_node (sim, lost);
        scene_start (sim, lost);
    }
    scene_pass (sim, 2 * DOWN_S);
    scene_reach (sim, s_receiver (sim) == NULL, "the new voters have lost the write");
    s_cut_first_region (sim, false);
    return lost;
}

static void s_play_lost_hand_over (sim_t *sim)
{
    node_t *author = scene_owner (sim, 0), *away = &sim->nodes[1];
    request_t stay = {0}, move = {0};
    GIVE_ADMIN (&stay, deciding, bytes_text (author->settings.region));
    GIVE_ADMIN (&move, deciding, bytes_text (away->settings.region));
    scene_ask_replicas (sim, 3);
    scene_await_voters (sim);
    scene_ask (sim, author, OP_REPLICAS, stay);
    scene_await_voters (sim);
    scene_all_work (sim, "anti_entropy", false);
    s_cut_first_region (sim, true);
    scene_pass (sim, DOWN_S);
    scene_ask (sim, author, OP_PUT, scene_value_if ("chosen", scene_decide (sim, author)));
    scene_pass (sim, 3);
    s_cut_first_region (sim, false);
    scene_pass (sim, DOWN_S);
    scene_reach (sim, s_receiver (sim) == NULL, "a region lacks a chosen write");
    scene_ask (sim, author, OP_REPLICAS, move);
    const node_t *first = s_lose_receiver (sim, author), *second = s_lose_receiver (sim, author);
    author->holds = NULL;
    scene_await_voters (sim);
    while (away == first || away == second)
        away += 2;
    s_cut_first_region (sim, true);
    scene_cut (sim, away, true);
    scene_pass (sim, DOWN_S);
    if (first != NULL)
        s_check_chosen (sim, scene_decide (sim, first));
    s_cut_first_region (sim, false);
    scene_cut (sim, away, false);
    scene_all_work (sim, "all", true);
}

bool vote_scenes_lost_hand_over (scenario_t *plan)
{
    scene_plan_regions (plan, 2, 6, 1, s_play_lost_hand_over);
    scenario_set_fault (plan, FAULT_WIPE, 0, 0);
    plan->settings.hints_bytes = 1;
    return true;
}

static bool s_is_opening (const sim_t *sim, const node_t *node)
{
    for (uint8_t slot = 0; slot < sim->plan.settings.n; slot++)
        if (node->view.slots[slot].owner == node->view.node &&
            row_stage (&node->view.slots[slot]) == STAGE_OPENING)
            return true;
    return false;
}

static void s_play_first_slot (sim_t *sim)
{
    node_t *opener = &sim->nodes[1], *down = &sim->nodes[2];
    request_t request = scene_value ("new");
    GIVE (request, &request, quorum, bytes_text ("each"));
    opener->actors[ROLE_ANTIENTROPY].stalled_until_us = sim->now_us + 6 * DOWN_S * 1000000ull;
    scene_ask_replicas (sim, 1);
    SCENE_AWAIT (sim, 3 * DOWN_S, s_is_opening (sim, opener), "the first slot opens");
    scene_pass (sim, 2);
    scene_cut (sim, down, true);
    const scene_call_t *put = scene_wait (sim, scene_send (sim, opener, OP_PUT, request));
    scene_reach (sim, s_is_opening (sim, opener) && scene_has_hint (opener),
                 "the owner of the opening slot keeps a hint");
    if (put->status == STATUS_OK)
        sim_fail (sim, "no-double-count", "a put that needs three nodes is answered ok with two");
    scene_cut (sim, down, false);
}

bool vote_scenes_first_slot (scenario_t *plan)
{
    return scene_plan_regions (plan, 2, 3, 2, s_play_first_slot);
}

/* ---- a region that is never cut off ---- */

#define BYSTANDER 2u      /* that region */
#define WRITES_COUNT 120u /* Each takes three calls of the scene. */

/*  Returns true if the node takes a majority of that region for down or stalled. */
static bool s_passes_over (const sim_t *sim, const node_t *node)
{
    unsigned serving = 0;
    for (size_t i = BYSTANDER; i < sim->plan.nodes_count; i += 3)
        serving += paths_serves (node->actors[ROLE_COORDINATOR].core, sim->observed.nodes[i]);
    return 2 * serving <= sim->plan.first_n;
}

/*  Decides a write at `writer`, and reads it at `reader`, in that region. Returns false if a
 *  request has failed, so that nothing was checked. */
static bool s_decide_and_read (sim_t *sim, const node_t *writer, const node_t *reader,
                               const char *value)
{
    request_t decided = {0}, strict = {0};
    GIVE (request, &decided, decided, true);
    GIVE (request, &strict, strict, true);
    const scene_call_t *get = scene_wait (sim, scene_send (sim, writer, OP_GET, decided));
    if (get->reply.tag.size == 0)
        return false;
    const scene_call_t *put = scene_send (sim, writer, OP_PUT, scene_value_if (value, &get->reply));
    bool passed_over = s_passes_over (sim, writer);
    for (uint64_t until_us = sim->now_us + DOWN_S * UINT64_C (1000000);
         put->status == STATUS_NO_NODE && !sim->failed && sim->now_us < until_us;) {
        sim_pass (sim, sim->now_us + 200, false);
        passed_over |= s_passes_over (sim, writer);
    }
    if (put->status != STATUS_OK)
        return false;
    get = scene_wait (sim, scene_send (sim, reader, OP_GET, strict));
    if (get->status != STATUS_OK && get->status != STATUS_NOT_FOUND)
        return false;
    bool exempt = exemptions_apply (sim, EXEMPT_REGION_PASSED_OVER, passed_over);
    if (scene_shows (&get->reply, value))
        return true;
    trace_say (&sim->trace, sim->now_us, "scene: node%zu has passed a region over",
               writer->index + 1);
    if (!exempt)
        sim_fail (sim, "all-regions",
                  "node%zu misses a write that node%zu has decided with it in reach",
                  reader->index + 1, writer->index + 1);
    return true;
}

static void s_play_bystander (sim_t *sim)
{
    rng_t rng;
    rng_seed (&rng, sim->plan.seed ^ 0x7468697264);
    scene_ask_replicas (sim, sim->plan.first_n);
    scene_await_voters (sim);
    const node_t *cut = sim->nodes;
    uint64_t mended_us = 0;
    unsigned checked = 0;
    for (unsigned i = 0; i < WRITES_COUNT && !sim->failed; i++) {
        if (sim->now_us > mended_us + 3000000) {
            cut = &sim->nodes[rng_below (&rng, BYSTANDER)];
            mended_us = sim->now_us + scenario_between (&rng, 1000000, 7000000);
            faults_cut_region (sim, cut, mended_us);
        }
        for (node_t *node = sim->nodes; node < sim->nodes + sim->plan.nodes_count; node++)
            if (sim->plan.seed % 2 == 1 && rng_below (&rng, 8) == 0 && !sim_node_paused (sim, node))
                node->paused_until_us = node->resumed_us =
                    sim->now_us + scenario_magnitude (&rng, 50000, 2000000);
        char value[16];
        snprintf (value, sizeof value, "%u", i);
        const node_t *writer = &sim->nodes[rng_below (&rng, sim->plan.nodes_count)];
        checked += s_decide_and_read (
            sim, rng_below (&rng, 2) == 0 ? cut : writer,
            &sim->nodes[BYSTANDER + 3 * rng_below (&rng, sim->plan.first_n)], value);
        sim_pass (sim, sim->now_us + rng_below (&rng, 300000), false);
    }
    scene_reach (sim, checked > 0, "a write is decided, and read in the third region");
}

bool vote_scenes_bystander (scenario_t *plan)
{
    uint8_t n = plan->seed % 3 == 0 ? 3 : 1;
    scene_plan_regions (plan, 3, 3u * n, n, s_play_bystander);
    plan->settings.r = plan->settings.w = n / 2 + 1;
    return true;
}
