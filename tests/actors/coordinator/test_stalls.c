/*  test_stalls.c - which silent replicas make a node send decided requests on. */
#include "coordinator_rig.h"

#include "core/capabilities.h"

constexpr uint64_t TIMEOUT_MS = 3'000;

static void s_open (rig_t *rig, uint8_t members)
{
    rig_open (rig, members, 1, 1);
    message_t *message = drive_snapshot (&rig->settings, members);
    message->snapshot.settled = true;
    message->snapshot.identity.used = CAPABILITIES_KNOWN;
    for (size_t i = 0; i < members; i++)
        message->snapshot.members.items[i].capabilities = CAPABILITIES_KNOWN;
    drive_message (&rig->drive, 0, ROLE_GOSSIP, message);
    rig_peers_with (rig, members, 0, 1, CAPABILITIES_KNOWN);
}

/*  Sends a decided get, of which only the pings of `alive` are answered. Returns its ms. */
static unsigned s_get (rig_t *rig, unsigned alive)
{
    request_t request = rig_about ("get");
    GIVE (request, &request, decided, true);
    GIVE (request, &request, timeout, TIMEOUT_MS);
    rig_ask (rig, &request);
    unsigned ms = 0;
    for (; !rig_answered (rig); ms += 10) {
        for (uint64_t node = 1; node <= rig->settings.n; node++)
            if (alive & NODE (node))
                rig_pong (rig, node, rig->drive.now_us, 1);
        if (alive & NODE (1)) /* Otherwise its store would count as stalled. */
            drive_message (&rig->drive, 0, ROLE_REPLICA, message_new (MESSAGE_store_stats_reply));
        drive_tick (&rig->drive, 10 * MS);
    }
    return ms;
}

static void s_expect_sent_on (unsigned alive)
{
    rig_t rig;
    s_open (&rig, 3);
    unsigned ms = s_get (&rig, alive);
    cr_assert (ms >= 500 && ms <= 750, "%u ms", ms);
    cr_assert (bytes_equal (rig_failure (&rig, "unavailable").reason, bytes_text ("ask_another")));
    cr_assert_eq (s_get (&rig, alive), 0, "the next one is refused at once");
    cr_assert_eq (rig_failure (&rig, "unavailable").late, alive != NODE (1));
    cr_assert_neq (rig_get (&rig), 0, "a plain request begins");
    rig_close (&rig);
}

static void s_expect_kept (uint8_t members, unsigned alive, bool late)
{
    rig_t rig;
    s_open (&rig, members);
    cr_assert_eq (s_get (&rig, alive), TIMEOUT_MS);
    cr_assert_eq (rig_failure (&rig, "timeout").late, late, "%u members, %x", members, alive);
    rig_close (&rig);
}

Test (stalls, a_node_with_a_silent_replica_or_without_peers_sends_requests_on)
{
    s_expect_sent_on (NODE (2) | NODE (3));
    s_expect_sent_on (NODE (1));
}

Test (stalls, a_node_keeps_what_no_other_can_serve_and_says_if_it_was_only_late)
{
    s_expect_kept (1, 0, true);
    s_expect_kept (2, NODE (1), false);
    s_expect_kept (2, NODE (2), false);
    s_expect_kept (3, 0, true);
    s_expect_kept (3, NODE (2), false);
    s_expect_kept (3, NODE (1) | NODE (2), true);
}
