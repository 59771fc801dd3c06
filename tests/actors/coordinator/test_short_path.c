/*  test_short_path.c - when a conditional write takes the short path, what it costs, and how it
 *  leaves. The scenes of tests/sim/stories/short_scenes.h test its safety.
 */
#include "coordinator_rig.h"

#include "core/capabilities.h"
#include "core/key/paxos.h"

constexpr uint64_t FLUSH_US = 2'000;

static void s_set_flush (rig_t *rig, uint64_t node, uint64_t mean_us)
{
    coordinator_t *coordinator = rig->drive.core;
    peer_entry_t *peer = peer_health_entry (&coordinator->peer_health, node);
    peer->flush_us = (double) mean_us;
    peer->flushes = mean_us > 0;
}

static void s_open_with (rig_t *rig, durability_t durability)
{
    settings_t settings = drive_settings (1, 3, 2, 2);
    settings.durability = durability;
    rig_open_with (rig, &settings, 3, 0);
    message_t *snapshot = drive_snapshot (&rig->settings, 3);
    snapshot->snapshot.identity.used = CAPABILITIES_REQUIRED & ~CAPABILITY_REGIONS;
    drive_message (&rig->drive, 0, ROLE_GOSSIP, snapshot);
    rig_peers_with (rig, 3, 0, 100000, CAPABILITIES_KNOWN);
    for (uint64_t node = 1; node <= 3; node++) {
        s_set_flush (rig, node, FLUSH_US);
        rig_pong (rig, node, rig->drive.now_us, 0);
    }
}

static void s_open (rig_t *rig)
{
    s_open_with (rig, DURABILITY_BATCH);
}

/*  Returns the first state that the last step has sent, and notes its request. */
static const replicate_t *s_sent (rig_t *rig)
{
    const effect_t *sent = drive_sent (&rig->drive, MESSAGE_replicate, 0);
    cr_assert_not_null (sent);
    rig->request = sent->message->replicate.request;
    return &sent->message->replicate;
}

/*  Sends a write for an absent key, and returns its first step. */
static const replicate_t *s_create (rig_t *rig)
{
    request_t request = rig_put ("anna");
    GIVE (request, &request, if_unchanged,
          paxos_encode_tag (paxos_tag (&(object_t){0}, hash_bytes (request.key), 0)));
    rig_ask (rig, &request);
    bytes_clear (&request.if_unchanged);
    return s_sent (rig);
}

static void s_show (rig_t *rig, uint64_t node, bytes_t state)
{
    message_t *message = message_new (MESSAGE_replicate_reply);
    message->replicate_reply = (replicate_reply_t){.request = rig->request,
                                                   .slot = (uint8_t) (node - 1),
                                                   .version = 1,
                                                   .state = bytes_copy (state.data, state.size)};
    rig_from (rig, node, message);
}

/*  Runs a write up to the home's step, and returns the promise, which the caller owns. */
static bytes_t s_promise (rig_t *rig)
{
    const replicate_t *first = s_create (rig);
    cr_assert_eq (first->step, SHORT_PROMISE);
    cr_assert_eq (rig_asked (rig, MESSAGE_replicate), NODE (2));
    bytes_t promise = bytes_copy (first->state.data, first->state.size);
    s_show (rig, 2, promise);
    cr_assert_eq (drive_sent_count (&rig->drive, MESSAGE_dry_mint), 1);
    return promise;
}

/*  Answers the home's step, which the last event has sent. */
static void s_accept (rig_t *rig, status_t status)
{
    const dry_mint_t *dry = &drive_sent (&rig->drive, MESSAGE_dry_mint, 0)->message->dry_mint;
    object_t value = {0};
    paxos_revise (&value, hash_bytes (dry->mint.key), 0, dry->ballot_us, dry->write_id);
    message_t *message = message_new (MESSAGE_mint_reply);
    message->mint_reply = (mint_reply_t){
        .request = dry->mint.request, .status = status, .state = object_encode (&value)};
    object_clear (&value);
    rig_from (rig, 1, message);
}

static void s_expect_ok (rig_t *rig)
{
    write_reply_t written;
    rig_reply (rig, &write_reply_schema, &written, "ok");
    cr_assert_eq (written.acks, 2);
}

Test (short_path, a_write_makes_five_writes_of_which_four_are_awaited)
{
    rig_t rig;
    s_open (&rig);
    const coordinator_t *coordinator = rig.drive.core;
    size_t used = coordinator->operations_count;
    bytes_t promise = s_promise (&rig);
    s_accept (&rig, STATUS_OK);
    cr_assert_eq (s_sent (&rig)->step, SHORT_DECIDE);
    cr_assert_eq (rig_asked (&rig, MESSAGE_replicate), NODE (2) | NODE (3));
    s_show (&rig, 2, promise);
    rig_silent (&rig);
    s_show (&rig, 3, promise);
    cr_assert_eq (s_sent (&rig)->step, SHORT_COMMIT);
    cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_replicate), 1);
    cr_assert_eq (rig_asked (&rig, MESSAGE_replicate), NODE (1));
    s_expect_ok (&rig);
    cr_assert_eq (coordinator->operations_count, used);
    bytes_clear (&promise);
    rig_close (&rig);
}

Test (short_path, beside_a_late_peer_the_home_flushes_its_commit)
{
    rig_t rig;
    s_open (&rig);
    bytes_t promise = s_promise (&rig);
    s_accept (&rig, STATUS_OK);
    s_sent (&rig);
    s_show (&rig, 2, promise);
    drive_tick (&rig.drive, 6 * FLUSH_US);
    cr_assert_eq (s_sent (&rig)->step, SHORT_NONE);
    cr_assert_eq (rig_asked (&rig, MESSAGE_replicate), NODE (1) | NODE (3));
    cr_assert_not (rig_answered (&rig));
    const coordinator_t *coordinator = rig.drive.core;
    cr_assert_gt (peer_health_find (&coordinator->peer_health, 3)->flush_us, 2 * FLUSH_US);
    rig_stored (&rig, 1, STATUS_OK);
    s_expect_ok (&rig);
    bytes_clear (&promise);
    rig_close (&rig);
}

Test (short_path, a_late_promise_is_asked_of_the_others)
{
    rig_t rig;
    s_open (&rig);
    s_create (&rig);
    drive_tick (&rig.drive, 6 * FLUSH_US);
    cr_assert_eq (s_sent (&rig)->step, SHORT_NONE);
    cr_assert_eq (rig_asked (&rig, MESSAGE_replicate), NODE (1) | NODE (3));
    rig_close (&rig);
}

Test (short_path, a_late_home_is_left_out_and_its_write_is_unknown)
{
    rig_t rig;
    s_open (&rig);
    bytes_t promise = s_promise (&rig);
    drive_tick (&rig.drive, 12 * FLUSH_US);
    cr_assert_not (bytes_equal (s_sent (&rig)->state, promise));
    cr_assert_eq (rig_asked (&rig, MESSAGE_replicate), NODE (2) | NODE (3));
    rig_wait (&rig, 0);
    rig_failure (&rig, "unknown");
    bytes_clear (&promise);
    rig_close (&rig);
}

Test (short_path, a_refusal_of_the_home_leaves_no_doubt)
{
    rig_t rig;
    s_open (&rig);
    bytes_t promise = s_promise (&rig);
    s_accept (&rig, STATUS_UNAVAILABLE);
    cr_assert_eq (s_sent (&rig)->step, SHORT_NONE);
    rig_wait (&rig, 0);
    rig_failure (&rig, "unavailable");
    bytes_clear (&promise);
    rig_close (&rig);
}

Test (short_path, a_refused_write_costs_two_reads_and_the_next_one_shows_a_ballot)
{
    rig_t rig;
    s_open (&rig);
    bytes_t held = drive_state ((uint64_t[]){7}, 1, bytes_text ("bert"));
    s_create (&rig);
    s_show (&rig, 2, held);
    cr_assert_eq (s_sent (&rig)->state.size, 0);
    cr_assert_eq (rig_asked (&rig, MESSAGE_replicate), NODE (1));
    s_show (&rig, 1, held);
    cr_assert_eq (drive_sent_count (&rig.drive, MESSAGE_replicate), 0);
    rig_failure (&rig, "changed");
    const replicate_t *next = s_create (&rig);
    cr_assert (next->step == SHORT_NONE && next->state.size > 0);
    bytes_clear (&held);
    rig_close (&rig);
}

Test (short_path, it_needs_three_owners_that_are_up_and_flush_alike)
{
    enum { PERIODIC, DOWN, SLOW, UNKNOWN_DISK, ALL_SLOW, CASES_COUNT };
    for (int obstacle = 0; obstacle < CASES_COUNT; obstacle++) {
        rig_t rig;
        s_open_with (&rig, obstacle == PERIODIC ? DURABILITY_PERIODIC : DURABILITY_BATCH);
        if (obstacle == DOWN)
            rig_peers_with (&rig, 3, 1u << 3, 100000, CAPABILITIES_KNOWN);
        if (obstacle == SLOW || obstacle == UNKNOWN_DISK)
            s_set_flush (&rig, 3, obstacle == SLOW ? 4 * FLUSH_US : 0);
        for (uint64_t node = 1; obstacle == ALL_SLOW && node <= 3; node++)
            s_set_flush (&rig, node, rig.settings.timeout_ms * MS / 4);
        cr_assert_eq (s_create (&rig)->step, SHORT_NONE, "case %d", obstacle);
        rig_close (&rig);
    }
}
