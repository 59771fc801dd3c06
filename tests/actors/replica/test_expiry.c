/*  test_expiry.c - when ended values and keys are removed, and for which member they wait. */
#include "purge_rig.h"

#include "actors/replica/expiry.h"
#include "core/key_end.h"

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

/*  Merges the state of another owner: a value, and an end with this counter. */
static void s_end_key (rig_t *rig, uint64_t counter, uint64_t ends_ms)
{
    sibling_t siblings[] = {{.dot = {7, 1}}, key_end_make ((dot_t){7, counter}, counter, ends_ms)};
    object_t object = {.context.vv = {&siblings[1].dot, 1}, .siblings = {siblings, 2}};
    message_t *message = message_new (MESSAGE_replicate);
    message->replicate.key = bytes_copy (KEY, strlen (KEY));
    message->replicate.state = object_encode (&object);
    rig_ask (rig, message);
    drive_kind (&rig->drive, EVENT_DRAINED);
    bytes_clear (&siblings[1].value);
}

/*  Takes an ended key up to the step CLEAR. */
static purge_entry_t s_prepare (rig_t *rig)
{
    rig_open (rig, DURABILITY_NONE);
    uint64_t ends_ms = rig->drive.wall_ms;
    s_end_key (rig, 2, ends_ms);
    rig->drive.wall_ms += HOUR_MS;
    s_store_stats (rig, true, ends_ms + EXPIRY_PERIOD_MS - 10000);
    cr_assert_eq (rig_purge_found (rig).key.size, 0, "the slowest clock counts");
    cr_assert_eq (s_store_stats (rig, false, rig->drive.wall_ms).expiry_waits, AWAY);
    store_stats_reply_t stats = s_store_stats (rig, true, rig->drive.wall_ms);
    cr_assert (stats.expiring == 1 && stats.expired == 0, "no owner acts alone");
    purge_entry_t found = rig_purge_found (rig);
    cr_assert_eq (found.aim, PURGE_ENDS);
    cr_assert_eq (rig_purge_step (rig, PURGE_PREPARE, &found), 1);
    drive_tick (&rig->drive, LIMIT_PURGE_WAIT_MS * 1000ull);
    return found;
}

Test (expiry, a_purge_makes_a_tombstone_of_an_ended_key)
{
    rig_t rig;
    purge_entry_t found = s_prepare (&rig);
    cr_assert_eq (rig_purge_step (&rig, PURGE_CLEAR, &found), 1);
    cr_assert_eq (rig_purge_step (&rig, PURGE_REMOVE, &found), 1);
    store_stats_reply_t stats = s_store_stats (&rig, true, rig.drive.wall_ms);
    cr_assert (stats.expiring == 0 && stats.expired == 1 && stats.tombstones == 1);
    codec_clear (&purge_entry_schema, &found);
    rig_close (&rig);
}

Test (expiry, a_renewal_that_arrives_during_the_purge_stops_it)
{
    rig_t rig;
    purge_entry_t found = s_prepare (&rig);
    s_end_key (&rig, 3, rig.drive.wall_ms + HOUR_MS);
    cr_assert_eq (rig_purge_step (&rig, PURGE_CLEAR, &found), 0);
    rig_purge_step (&rig, PURGE_REMOVE, &found);
    cr_assert_eq (s_store_stats (&rig, true, rig.drive.wall_ms).expiring, 1);
    codec_clear (&purge_entry_schema, &found);
    rig_close (&rig);
}
