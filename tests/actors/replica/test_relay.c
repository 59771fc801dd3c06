/*  test_relay.c - a relay passes a bypass on to the owner with a stamp of the same age. */
#include "tests/core/drive.h"

#include "actors/replica/write/relay.h"

constexpr uint64_t NOW_US = 50'000 * MS;
#define NONCE 77u

/*  Gives node 1 a bypass from node 2 to node 3, whose clock is at 9 s. */
static void s_bypass (stamp_t stamp, bool reachable, effects_t *effects)
{
    settings_t settings = drive_settings (1, 3, 2, 2);
    message_t *snapshot = drive_snapshot (&settings, 3);
    snapshot->snapshot.members.items[0].nonce = NONCE;
    ring_t *ring = ring_new (&snapshot->snapshot);
    peer_status_t owner = {.node = 3, .reachable = reachable, .stamp = {33, 9000}};
    ring_apply_peers (ring, &(peers_t){.peers = {&owner, 1}}, NOW_US);
    message_t *state = message_new (MESSAGE_replicate);
    state->replicate = (replicate_t){.key = bytes_text ("cart"), .stamp = stamp, .bypass = true};
    message_t *bypass = message_wrap (state, 5, 2, 3);
    bypass->from = (address_t){.node = 2, .role = ROLE_COORDINATOR};
    effects_init (effects);
    relay_bypass (ring, bypass, NOW_US, effects);
    cr_assert_eq (effects->count, 1);
    message_destroy (&bypass);
    message_destroy (&state);
    message_destroy (&snapshot);
    ring_destroy (&ring);
}

static void s_expect_refusal (stamp_t stamp, bool reachable)
{
    effects_t effects;
    s_bypass (stamp, reachable, &effects);
    cr_assert_eq (effects.items[0].to.node, 2);
    cr_assert_eq (effects.items[0].message->type, MESSAGE_bypass);
    cr_assert_eq (effects.items[0].message->bypass.body.size, 0);
    effects_clear (&effects);
}

Test (relay, a_state_keeps_its_age_on_a_bypass)
{
    effects_t effects;
    s_bypass ((stamp_t){NONCE, 46000}, true, &effects);
    const replicate_t *sent = &effects.items[0].message->replicate;
    cr_assert_eq (effects.items[0].to.node, 3);
    cr_assert_eq (sent->coordinator, 2);
    cr_assert_eq (sent->stamp.nonce, 33);
    cr_assert_eq (sent->stamp.clock_ms, 9000 - 4001);
    effects_clear (&effects);
}

Test (relay, a_bypass_needs_a_reachable_owner_and_a_stamp_of_this_process)
{
    s_expect_refusal ((stamp_t){NONCE, 46000}, false);
    s_expect_refusal ((stamp_t){NONCE + 1, 46000}, true);
    s_expect_refusal ((stamp_t){NONCE, 50001}, true);
    s_expect_refusal ((stamp_t){NONCE, 1}, true);
}
