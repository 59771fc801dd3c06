/*  test_failure_detector.c - the detector of a cluster of 101: what heartbeats prove, and what
 *  silence costs. */
#include <criterion/criterion.h>

#include "actors/gossip/detector/failure_detector.h"
#include "core/capabilities.h"
#include "core/ring.h"
#include "actors/gossip/detector/peer_clock.h"

#define PEERS 100u
#define NONCE 7u
constexpr uint64_t STEP_US = 50'000;

static failure_detector_t s_detector;
static effects_t s_effects;
static uint64_t s_now_us = 1000000000;
static const probe_t s_said;

static const watched_peer_t *s_peer (uint64_t node)
{
    return failure_detector_find (&s_detector, node);
}

static void s_answer (uint64_t node, uint64_t nonce)
{
    const origin_t origin = {.nonce = nonce, .clock_ms = s_now_us / 1000};
    failure_detector_hear (&s_detector, node, &origin, s_now_us);
    failure_detector_answer (&s_detector, node, &origin, s_peer (node)->probed_us, s_now_us);
}

/*  Time passes with heartbeats of the peers from `first` on, and no answer. Returns the number of
 *  probes. */
static size_t s_pass (uint64_t ms, uint64_t first)
{
    size_t probes = 0;
    for (uint64_t end_us = s_now_us + ms * 1000; s_now_us < end_us;) {
        s_now_us += STEP_US;
        const stamp_t said = {.nonce = NONCE, .clock_ms = s_now_us / 1000};
        for (uint64_t node = first; node <= PEERS; node++)
            failure_detector_relayed (&s_detector, node, said, s_now_us);
        failure_detector_tick (&s_detector, s_now_us, &s_said, &s_effects);
        probes += s_effects.count;
        effects_reset (&s_effects);
    }
    return probes;
}

static void s_watch (size_t count)
{
    static entry_t members[PEERS];
    for (size_t i = 0; i < count; i++)
        members[i].now = members[i].newest = (member_t){.node = i + 1, .state = MEMBER_UP};
    const cluster_state_t table = {.members = members, .members_count = count};
    failure_detector_follow (&s_detector, &table, PEERS + 1, s_now_us);
}

static void s_begin (void)
{
    effects_init (&s_effects);
    failure_detector_init (&s_detector);
    s_watch (PEERS);
    cr_assert_eq (s_pass (50, 1), PEERS);
    for (uint64_t node = 1; node <= PEERS; node++) {
        failure_detector_know (&s_detector,
                               &(heartbeat_t){.node = node, .capabilities = CAPABILITIES_KNOWN},
                               s_now_us);
        s_answer (node, NONCE);
    }
}

static void s_end (void)
{
    failure_detector_clear (&s_detector);
    effects_clear (&s_effects);
}

TestSuite (failure_detector, .init = s_begin, .fini = s_end);

Test (failure_detector, heartbeats_replace_probes)
{
    cr_assert_eq (s_pass (60000, 1), 0);
    cr_assert (failure_detector_all_reachable (&s_detector));
    cr_assert_eq (s_peer (1)->stamp.clock_ms, s_now_us / 1000);
}

Test (failure_detector, half_of_all_are_down_after_five_seconds)
{
    cr_assert_eq (s_pass (4950, 51), 4 * 50);
    cr_assert (failure_detector_all_reachable (&s_detector));
    s_pass (50, 51);
    for (uint64_t node = 1; node <= PEERS; node++)
        cr_assert_eq (s_peer (node)->reachable, node > 50);
    cr_assert_eq (s_pass (60000, 51), 0);
}

Test (failure_detector, a_peer_that_only_others_reach_is_down_until_it_answers)
{
    s_pass (1000, 1);
    failure_detector_ask (&s_detector, 1, s_now_us, &s_said, &s_effects);
    s_pass (5000, 1);
    cr_assert_not (s_peer (1)->reachable);
    size_t probes = s_pass (60000, 1);
    cr_assert (probes > 10 && probes < 20, "%zu", probes);
    cr_assert_not (s_peer (1)->reachable);
    s_answer (1, NONCE);
    cr_assert (s_peer (1)->reachable);
}

Test (failure_detector, answers_after_a_pause_do_not_keep_a_peer_up_that_answers_no_more)
{
    for (uint64_t pause_ms = 2000; pause_ms <= 40000; pause_ms += 2000) {
        failure_detector_ask (&s_detector, 1, s_now_us, &s_said, &s_effects);
        s_pass (pause_ms, 2);
        s_answer (1, NONCE);
        cr_assert (s_peer (1)->reachable);
        for (unsigned second = 0; second < 8; second++) {
            failure_detector_ask (&s_detector, 1, s_now_us, &s_said, &s_effects);
            s_pass (1000, 1);
        }
        cr_assert_not (s_peer (1)->reachable, "after a pause of %u ms", (unsigned) pause_ms);
        failure_detector_ask (&s_detector, 1, s_now_us, &s_said, &s_effects);
        s_answer (1, NONCE);
    }
}

Test (failure_detector, another_process_has_to_answer_itself)
{
    s_pass (1000, 1);
    const stamp_t other = {.nonce = NONCE + 1, .clock_ms = UINT64_MAX};
    cr_assert_not (failure_detector_relayed (&s_detector, 1, other, s_now_us));
    cr_assert_eq (s_peer (1)->stamp.clock_ms, s_now_us / 1000);
    cr_assert_eq (s_pass (50, 2), 1);
    s_answer (1, other.nonce);
    cr_assert_eq (s_peer (1)->stamp.nonce, other.nonce);
}

Test (failure_detector, late_answers_cost_less_than_a_cluster_of_ten)
{
    size_t probes = 0;
    for (unsigned round = 0; round < 100; round++) {
        probes += s_pass (4000, PEERS + 1);
        for (uint64_t node = 1; node <= PEERS; node++)
            if (s_peer (node)->tries > 0)
                s_answer (node, NONCE);
    }
    cr_assert_lt (probes, 400 * 7);
    cr_assert (failure_detector_all_reachable (&s_detector));
}

/*  Runs a cluster of two for a minute. The peer's process is new, probes four times a second, and
 *  answers after `delay_ms`. Returns the number of probes from second `from` on. */
static size_t s_probes_to_a_slow_peer (uint64_t delay_ms, unsigned from)
{
    enum { STEPS = 60000000 / STEP_US };
    bool probed[STEPS];
    size_t probes = 0, delay = delay_ms * 1000 / STEP_US;
    failure_detector_clear (&s_detector);
    s_watch (1);
    for (size_t step = 0; step < STEPS; step++, s_now_us += STEP_US) {
        const origin_t origin = {.nonce = NONCE, .clock_ms = s_now_us / 1000};
        bool answers = step >= delay && probed[step - delay];
        if (answers || step % 5 == 2)
            failure_detector_hear (&s_detector, 1, &origin, s_now_us);
        if (answers)
            failure_detector_answer (&s_detector, 1, &origin, s_now_us - delay * STEP_US, s_now_us);
        failure_detector_tick (&s_detector, s_now_us, &s_said, &s_effects);
        probed[step] = s_effects.count > 0;
        if (step * STEP_US >= from * 1000000ull)
            probes += s_effects.count;
        effects_reset (&s_effects);
    }
    cr_assert (s_peer (1)->reachable, "%zu steps late", delay);
    return probes;
}

Test (failure_detector, late_answers_cost_a_small_cluster_no_more_than_timely_ones)
{
    size_t timely = s_probes_to_a_slow_peer (50, 10), whole = s_probes_to_a_slow_peer (50, 0);
    for (uint64_t delay_ms = 100; delay_ms <= 7000; delay_ms += 100) {
        cr_assert_leq (s_probes_to_a_slow_peer (delay_ms, 10), timely);
        cr_assert_leq (s_probes_to_a_slow_peer (delay_ms, 0), whole + 24, "until the first answer");
    }
}

Test (failure_detector, an_answer_within_the_doubt_costs_a_large_cluster_no_probe)
{
    for (uint64_t delay_ms = 50; delay_ms < 3500; delay_ms += 50) {
        s_pass (1000, 1);
        failure_detector_ask (&s_detector, 1, s_now_us, &s_said, &s_effects);
        effects_reset (&s_effects);
        cr_assert_eq (s_pass (delay_ms, 1), 0);
        s_answer (1, NONCE);
    }
}

Test (failure_detector, one_late_answer_is_no_distance)
{
    static const uint64_t took_us[] = {300, 60000, 400, 60000, 61000};
    static const uint64_t distance_us[] = {300, 300, 400, 400, 60000};
    for (size_t i = 0; i < 5; i++) {
        failure_detector_ask (&s_detector, 1, s_now_us, &s_said, &s_effects);
        s_now_us += took_us[i];
        s_answer (1, NONCE);
        cr_assert_eq (s_peer (1)->distance_us, distance_us[i]);
    }
}

/*  Peer 1 reports its clocks. Returns the time on its wall clock now, as the detector has it. */
static uint64_t s_report (uint64_t clock_ms, uint64_t wall_ms)
{
    heartbeat_t beat = {.node = 1, .nonce = NONCE, .clock_ms = clock_ms, .wall_ms = wall_ms};
    failure_detector_know (&s_detector, &beat, s_now_us);
    failure_detector_date (&s_detector, 1, (stamp_t){.nonce = NONCE, .clock_ms = clock_ms});
    return s_peer (1)->wall_ms + (s_now_us - s_peer (1)->wall_us) / 1000;
}

Test (failure_detector, an_answered_probe_ends_an_error_in_a_peers_clock)
{
    s_report (s_now_us / 1000, 900000);
    s_now_us += 2000000; /* This node's steady clock has gained two seconds. */
    for (uint64_t probed_us = s_peer (1)->probed_us; s_peer (1)->probed_us == probed_us;)
        s_pass (STEP_US / 1000, 2);
    stamp_t said = s_peer (1)->said;
    uint64_t steady_ms = (s_now_us - s_peer (1)->wall_us) / 1000 - 2000;
    cr_assert_geq (s_report (said.clock_ms + steady_ms, 900000 + steady_ms), 901900 + steady_ms);
    const origin_t origin = {.nonce = NONCE, .clock_ms = said.clock_ms + steady_ms};
    failure_detector_hear (&s_detector, 1, &origin, s_now_us);
    failure_detector_answer (&s_detector, 1, &origin, s_peer (1)->probed_us, s_now_us);
    cr_assert_eq (peer_clock_wall_ms (s_peer (1), s_now_us), 900000 + steady_ms);
}

Test (failure_detector, a_late_report_sets_no_clock_back)
{
    uint64_t clock_ms = s_peer (1)->stamp.clock_ms;
    cr_assert_eq (s_report (clock_ms, 900000), 900000);
    s_now_us += 60000000;
    cr_assert_eq (s_report (clock_ms + 1000, 901000), 960000);
    cr_assert_eq (s_report (clock_ms, 900000), 960000, "it was overtaken");
    heartbeat_t ended = {.node = 1, .nonce = NONCE - 1, .wall_ms = 850000};
    failure_detector_know (&s_detector, &ended, s_now_us);
    cr_assert_eq (s_peer (1)->wall_ms, 900000, "nor one of an ended process");
    cr_assert_eq (s_report (clock_ms + 60000, 100000), 100000, "that clock was set");
}

static void s_check_overtaken_report (uint64_t late_ms)
{
    uint64_t clock_ms = s_peer (1)->stamp.clock_ms;
    uint64_t wall_ms = s_report (clock_ms, 900000);
    s_now_us += late_ms * 1000;
    heartbeat_t next = {.node = 1, .nonce = NONCE + 1, .clock_ms = 1, .wall_ms = wall_ms + late_ms};
    failure_detector_know (&s_detector, &next, s_now_us);
    failure_detector_date (&s_detector, 1, (stamp_t){.nonce = next.nonce, .clock_ms = 1});
    cr_assert_geq (s_report (clock_ms, 900000), next.wall_ms - s_peer (1)->delay_us / 1000);
}

Test (failure_detector, a_late_report_after_one_of_the_next_process_sets_no_clock_back)
{
    s_check_overtaken_report (50000);
}

Test (failure_detector, nor_does_such_a_report_that_is_late_by_under_a_second)
{
    s_check_overtaken_report (470);
}

/*  Peer 1 starts again, with its wall clock set by `set_ms`. Its first answer and a report wait 2 s
 *  for this node. Returns by how much the detector then has that clock ahead. */
static int64_t s_error_after_a_restart_ms (int64_t set_ms)
{
    s_report (s_peer (1)->stamp.clock_ms, 900000);
    failure_detector_ask (&s_detector, 1, s_now_us += 1000000, &s_said, &s_effects);
    s_now_us += 3000000;
    const origin_t origin = {.nonce = NONCE + 1, .clock_ms = 500};
    heartbeat_t beat = {.node = 1, .nonce = origin.nonce, .clock_ms = origin.clock_ms};
    beat.wall_ms = (uint64_t) (902000 + set_ms);
    cr_assert (failure_detector_answer (&s_detector, 1, &origin, s_peer (1)->probed_us, s_now_us));
    failure_detector_know (&s_detector, &beat, s_now_us);
    return (int64_t) peer_clock_wall_ms (s_peer (1), s_now_us) - (904000 + set_ms);
}

Test (failure_detector, a_late_first_report_of_a_new_process_sets_no_clock_back)
{
    cr_assert_eq (s_error_after_a_restart_ms (0), 0);
}

Test (failure_detector, a_clock_that_was_set_back_during_a_restart_is_not_taken_for_late)
{
    cr_assert_eq (s_error_after_a_restart_ms (-60000), -2000);
}

Test (failure_detector, a_late_frame_is_dated_by_the_clock_of_its_sender)
{
    const uint64_t sent_us = s_now_us;
    origin_t origin = {.nonce = NONCE, .clock_ms = sent_us / 1000};
    for (unsigned second = 0; second < 2; second++) { /* The second time, a newer stamp is there. */
        s_pass (1000, second == 0 ? PEERS + 1 : 1);
        uint64_t dated_us = failure_detector_sent_us (&s_detector, 1, &origin, s_now_us);
        cr_assert (dated_us >= sent_us && dated_us <= sent_us + 2 * STEP_US);
    }
    origin.clock_ms = s_now_us / 1000;
    cr_assert_eq (failure_detector_sent_us (&s_detector, 1, &origin, s_now_us), s_now_us);
    origin.clock_ms = UINT64_MAX;
    cr_assert_eq (failure_detector_sent_us (&s_detector, 1, &origin, s_now_us), s_now_us);
}
