/*  test_expiry.c - store_stats names the absent member because of which ended values stay. */
#include "replica_rig.h"

#define AWAY 3u
#define HOUR_MS 3600000u

/*  Stores a value that ends in a minute. */
static void s_open (rig_t *rig)
{
    rig_open (rig, DURABILITY_NONE);
    message_t *mint = rig_mint (rig, "milk", &NOTHING);
    mint->mint.ends = rig->drive.wall_ms + 60000;
    context_t context = rig_minted (rig, mint);
    context_clear (&context);
}

/*  The store_stats after a search, with node 3 at that time. The clock of node 2 is right. */
static store_stats_reply_t s_store_stats (rig_t *rig, bool reachable, uint64_t its_ms)
{
    message_t *message = message_new (MESSAGE_peers);
    peer_status_list_t *peers = &message->peers.peers;
    *peers = (peer_status_list_t){.items = memory_new (2, sizeof (peer_status_t)), .count = 2};
    peers->items[0] =
        (peer_status_t){.node = PEER, .reachable = true, .wall_ms = rig->drive.wall_ms};
    peers->items[1] = (peer_status_t){.node = AWAY, .reachable = reachable, .wall_ms = its_ms};
    drive_message (&rig->drive, 0, ROLE_GOSSIP, message);
    for (int i = 0; i < 3; i++)
        drive_tick (&rig->drive, 1000000);
    rig_ask (rig, message_new (MESSAGE_store_stats));
    return rig_only (rig, MESSAGE_store_stats_reply)->store_stats_reply;
}

Test (expiry, waits_for_an_absent_member_whose_clock_is_unknown_or_behind)
{
    rig_t rig;
    s_open (&rig);
    uint64_t before_ms = rig.drive.wall_ms;
    cr_assert_eq (s_store_stats (&rig, false, 0).expiry_waits, 0, "nothing has ended");
    rig.drive.wall_ms += HOUR_MS;
    cr_assert_eq (s_store_stats (&rig, false, 0).expiry_waits, AWAY);
    cr_assert_eq (s_store_stats (&rig, true, before_ms).expiry_waits, 0,
                  "that is a fault of a clock");
    cr_assert_eq (s_store_stats (&rig, false, before_ms).expiry_waits, AWAY);
    store_stats_reply_t after = s_store_stats (&rig, false, rig.drive.wall_ms);
    cr_assert (after.expiry_waits == 0 && after.expired == 1, "a right clock is enough");
    rig_close (&rig);
}

Test (expiry, waits_for_an_absent_member_that_holds_up_a_move)
{
    rig_t rig;
    s_open (&rig);
    rig_persist (&rig, (slot_t){.slot = 1, .version = 2, .owner = PEER, .pending = AWAY});
    rig.drive.wall_ms += HOUR_MS;
    cr_assert_eq (s_store_stats (&rig, true, rig.drive.wall_ms).expiry_waits, 0);
    store_stats_reply_t away = s_store_stats (&rig, false, rig.drive.wall_ms);
    cr_assert (away.expiry_waits == AWAY && away.expired == 0);
    rig_close (&rig);
}
