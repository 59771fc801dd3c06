/*  test_cross_region.c - large states on slow links: what is sent again, and when a fallback is asked. */
#include "put_rig.h"

#define LARGE 1000000u
constexpr uint64_t NEAR_US = 300;
constexpr uint64_t FAR_US = 60 * MS;

static bytes_t s_state (size_t size)
{
    static const uint8_t value[LARGE];
    return drive_state ((uint64_t[]){10}, 1, bytes_view (value, size));
}

/*  A put that nodes 1 and 2 store at once. Its state is on its way to node 3. */
static void s_put (rig_t *rig, uint32_t w, size_t size)
{
    put_ask (rig, w);
    message_t *message = message_new (MESSAGE_mint_reply);
    message->mint_reply.request = rig->request;
    message->mint_reply.version = 1;
    message->mint_reply.state = s_state (size);
    rig_from (rig, 1, message);
    cr_assert_eq (rig_asked (rig, MESSAGE_replicate), NODE (2) | NODE (3));
    rig_stored (rig, 1, STATUS_OK);
    rig_stored (rig, 2, STATUS_OK);
}

/*  Five nodes. Node 3 has answered at once so far, and gossip now finds it at this distance. */
static void s_open (rig_t *rig, uint64_t distance_us)
{
    uint64_t fallbacks[2];
    rig_open_five (rig, 0, fallbacks);
    s_put (rig, 2, 1);
    rig_stored (rig, 3, STATUS_OK);
    message_t *message = message_new (MESSAGE_peers);
    peer_status_list_t *peers = &message->peers.peers;
    peers->items = memory_new (1, sizeof *peers->items);
    peers->items[peers->count++] =
        (peer_status_t){.node = 3, .reachable = true, .rtt_us = distance_us};
    drive_message (&rig->drive, 0, ROLE_GOSSIP, message);
}

/*  Lets time pass. Returns the nodes that were sent such a message. */
static unsigned s_pass (rig_t *rig, unsigned ms, message_type_t type)
{
    unsigned nodes = 0;
    while (ms-- > 0) {
        drive_tick (&rig->drive, MS);
        for (size_t i = 0; i < drive_sent_count (&rig->drive, type); i++)
            nodes |= NODE (drive_sent (&rig->drive, type, i)->to.node);
    }
    return nodes;
}

Test (cross_region, states_to_a_far_owner_cross_once_even_after_the_deadline)
{
    rig_t rig;
    s_open (&rig, FAR_US);
    uint64_t requests[3];
    for (size_t i = 0; i < 3; i++) {
        s_put (&rig, 2, i < 2 ? LARGE : 1);
        requests[i] = rig.request;
    }
    for (size_t i = 0; i < 3; i++) {
        cr_assert_eq (s_pass (&rig, i < 2 ? 800 : 1, MESSAGE_replicate), 0);
        rig.request = requests[i];
        rig_stored (&rig, 3, STATUS_OK);
    }
    cr_assert_eq (s_pass (&rig, 5000, MESSAGE_replicate), 0);
    rig_close (&rig);
}

Test (cross_region, a_silent_far_owner_gets_a_hint_in_the_end)
{
    rig_t rig;
    s_open (&rig, FAR_US);
    s_put (&rig, 2, LARGE);
    cr_assert_eq (s_pass (&rig, 4900, MESSAGE_replicate), 0);
    unsigned nodes = s_pass (&rig, 400, MESSAGE_replicate);
    cr_assert (nodes != 0 && !(nodes & NODE (3)));
    put_ask (&rig, 2);
    put_minted (&rig, 1, true);
    cr_assert_eq (rig_asked (&rig, MESSAGE_replicate), NODE (2));
    rig_stored (&rig, 1, STATUS_OK);
    rig_stored (&rig, 2, STATUS_OK);
    cr_assert_neq (rig_hinted (&rig, MESSAGE_replicate, 2), 0, "and the next one at once");
    rig_close (&rig);
}

Test (cross_region, a_waiting_client_keeps_half_its_time_for_a_fallback)
{
    rig_t rig;
    s_open (&rig, FAR_US);
    s_put (&rig, 3, LARGE);
    cr_assert_eq (put_until (&rig, MESSAGE_replicate), rig.settings.timeout_ms * MS / 2);
    cr_assert_neq (rig_hinted (&rig, MESSAGE_replicate, 2), 0);
    cr_assert_eq (rig_asked (&rig, MESSAGE_replicate), 0);
    rig_close (&rig);
}

Test (cross_region, a_near_owner_is_passed_over_soon_and_gets_no_early_copy)
{
    rig_t rig;
    s_open (&rig, NEAR_US);
    s_put (&rig, 3, LARGE);
    cr_assert_lt (put_until (&rig, MESSAGE_replicate), 100 * MS);
    cr_assert_neq (rig_hinted (&rig, MESSAGE_replicate, 2), 0);
    cr_assert_eq (rig_asked (&rig, MESSAGE_replicate), 0);
    cr_assert_eq (s_pass (&rig, 200, MESSAGE_suspect), NODE (0));
    rig_close (&rig);
}

/*  The state for node 3 is lost, and the client needs that owner. */
static void s_lose (uint64_t distance_us, size_t size)
{
    rig_t rig;
    s_open (&rig, distance_us);
    s_put (&rig, 3, size);
    cr_assert_eq (s_pass (&rig, 300, MESSAGE_replicate) & NODE (3), 0);
    put_until (&rig, MESSAGE_roots);
    const effect_t *ping = drive_sent (&rig.drive, MESSAGE_roots, 0);
    message_t *reply = message_new (MESSAGE_roots_reply);
    reply->roots_reply.request = ping->message->roots.request;
    rig_from (&rig, 3, reply);
    cr_assert (s_pass (&rig, 1400, MESSAGE_replicate) & NODE (3));
    rig_close (&rig);
}

Test (cross_region, a_state_is_repeated_only_after_a_later_ping_is_answered)
{
    s_lose (NEAR_US, LARGE / 10);
    s_lose (FAR_US, 1);
}

Test (cross_region, a_refused_state_is_not_on_its_way)
{
    rig_t rig;
    s_open (&rig, FAR_US);
    s_put (&rig, 3, LARGE);
    rig_stored (&rig, 3, STATUS_UNAVAILABLE);
    cr_assert (s_pass (&rig, 100, MESSAGE_replicate) & NODE (3));
    rig_close (&rig);
}

/*  Otherwise a near fallback ends each put before its owner's new time is measured. */
Test (cross_region, no_time_out_is_shorter_than_the_distance)
{
    rig_t rig;
    s_open (&rig, FAR_US);
    s_put (&rig, 3, 1);
    cr_assert_eq (put_until (&rig, MESSAGE_replicate), FAR_US + 20 * MS);
    rig_close (&rig);
}

Test (cross_region, a_large_state_is_not_read_again)
{
    rig_t rig;
    s_open (&rig, FAR_US);
    request_t request = rig_about ("get");
    GIVE (request, &request, r, 3);
    rig_ask (&rig, &request);
    rig_found (&rig, 1, s_state (LARGE));
    rig_found (&rig, 2, s_state (LARGE));
    cr_assert_eq (s_pass (&rig, 800, MESSAGE_read) & NODE (3), 0);
    rig_found (&rig, 3, s_state (LARGE));
    cr_assert (rig_answered (&rig));
    rig_close (&rig);
}
