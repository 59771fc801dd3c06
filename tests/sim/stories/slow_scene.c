/*  slow_scene.c - see slow_scene.h. */
#include "slow_scene.h"

#include "scene.h"
#include "shard_draw.h"
#include "simulator/settle.h"
#include "simulator/sick_node.h"

constexpr uint64_t SECOND_US = 1'000'000;
constexpr uint64_t NAMED_S = 60;
constexpr uint64_t CLEARED_S = 15;

/*  Returns true if the status of member `asked` names a shard of `sick`, which may be NULL. */
static bool s_names (sim_t *sim, size_t asked, const node_t *sick)
{
    status_reply_t status = {0};
    bool named = false;
    if (!settle_status (sim, &sim->nodes[asked], &status))
        scene_reach (sim, false, "each member answers `status`");
    for (size_t i = 0; i < status.members.count; i++) {
        const member_status_t *member = &status.members.items[i];
        if (member->late_probes == 0)
            continue;
        bytes_t name = member->shard_of.size > 0 ? member->shard_of : member->name;
        named = true;
        if (sick == NULL || !bytes_equal (name, bytes_text (sick->settings.name)))
            sim_fail (sim, "names-slow", "node%zu calls %.*s slow, for %u of %u probes", asked + 1,
                      (int) name.size, (const char *) name.data, member->late_probes,
                      member->probes);
    }
    codec_clear (&status_reply_schema, &status);
    return named;
}

/*  Asks one member after another for so long. Only `sick` may be named. */
static void s_watch (sim_t *sim, unsigned seconds, const node_t *sick)
{
    for (unsigned i = 0; i < seconds && !sim->failed; i++) {
        scene_pass (sim, 1);
        s_names (sim, i % sim->plan.nodes_count, sick);
    }
}

static void s_await_name (sim_t *sim, const node_t *sick)
{
    uint64_t began_us = sim->now_us;
    for (size_t asked = 0; asked < sim->plan.nodes_count && !sim->failed;)
        if (s_names (sim, asked, sick))
            asked++;
        else if (sim->now_us > began_us + NAMED_S * SECOND_US)
            sim_fail (sim, "names-slow", "node%zu does not call node%zu slow", asked + 1,
                      sick->index + 1);
        else
            scene_pass (sim, 1);
    trace_say (&sim->trace, sim->now_us, "scene: all name the sick node after %u s",
               (unsigned) ((sim->now_us - began_us) / SECOND_US));
}

static void s_set_all (sim_t *sim, sickness_t sickness)
{
    for (size_t i = 0; i < sim->plan.nodes_count - sim->plan.shards_count; i++)
        sick_node_set (sim, &sim->nodes[i], sickness);
}

static void s_play (sim_t *sim)
{
    node_t *sick = &sim->nodes[rng_below (&sim->rng_faults, 3)];
    sickness_t sickness = sick_node_draw (&sim->rng_faults);
    sick->paused_until_us = sick->resumed_us = sim->now_us + 3 * SECOND_US;
    scene_pass (sim, 3);
    s_watch (sim, 25, NULL);
    sick_node_set (sim, sick, sickness);
    s_await_name (sim, sick);
    s_watch (sim, 10, sick);
    sick_node_set (sim, sick, (sickness_t){0});
    s_watch (sim, CLEARED_S, sick);
    s_watch (sim, 20, NULL);
    s_set_all (sim, sickness);
    s_watch (sim, 20, NULL);
    s_set_all (sim, (sickness_t){0});
    s_watch (sim, CLEARED_S, NULL);
}

bool slow_scene_direct (scenario_t *plan)
{
    scene_plan (plan, 3, 3, s_play);
    plan->zones_count = 1;
    switch (plan->seed % 5) {
    case 0: plan->nodes_count = plan->first_count = 12; break;
    case 1: break;
    case 2: plan->nodes_count = plan->first_count = 4 + (uint32_t) (plan->seed / 10 % 2); break;
    case 3: scene_plan_regions (plan, 2, 6, 3, s_play); break;
    default: plan->distant_zone = true; plan->zones_count = 3;
    }
    plan->remote_delay_us = 80000;
    plan->link_delay_us = plan->link_jitter_us = 1000;
    plan->settings.samples_latency = true;
    for (unsigned i = 0; i < 4 && plan->seed / 5 % 2 == 1; i++)
        shard_draw_add (plan, i == 0);
    return true;
}
