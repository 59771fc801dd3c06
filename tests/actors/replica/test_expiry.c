/*  test_expiry.c - when ended values and keys are removed, and for which member they wait. */
#include "damage.h"
#include "purge_rig.h"

#include "actors/replica/purge/expiry.h"
#include "core/key/key_expiry.h"

#define AWAY 3u
constexpr uint64_t HOUR_MS = 3'600'000;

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

Test (expiry, a_damaged_record_is_reported_when_its_value_is_to_go)
{
    rig_t rig;
    s_open (&rig);
    s_store_stats (&rig, true, rig.drive.wall_ms);
    damage_record (rig.store, place_of (1, bytes_text (KEY)), false);
    rig.drive.wall_ms += HOUR_MS;
    s_store_stats (&rig, true, rig.drive.wall_ms);
    cr_assert_eq (((replica_t *) rig.drive.core)->damage.count, 1);
    rig_close (&rig);
}

/*  Merges the state of another owner: a value, and an end with this counter. */
static void s_end_key (rig_t *rig, uint64_t counter, uint64_t ends_ms)
{
    sibling_t siblings[] = {{.dot = {7, 1}},
                            key_expiry_make ((dot_t){7, counter}, counter, ends_ms)};
    object_t object = {.context.vv = {&siblings[1].dot, 1}, .siblings = {siblings, 2}};
    message_t *message = message_new (MESSAGE_replicate);
    message->replicate.key = bytes_copy (KEY, strlen (KEY));
    message->replicate.state = object_encode (&object);
    rig_ask (rig, message);
    drive_kind (&rig->drive, EVENT_DRAINED);
    bytes_clear (&siblings[1].value);
}

/*  Lets the search find an ended key. */
static purge_entry_t s_find (rig_t *rig)
{
    rig_open (rig, DURABILITY_NONE);
    uint64_t ends_ms = rig->drive.wall_ms;
    s_end_key (rig, 2, ends_ms);
    rig->drive.wall_ms += HOUR_MS;
    s_store_stats (rig, true, ends_ms + LIMIT_PURGE_AGE_MS - 10000);
    cr_assert_eq (rig_purge_found (rig).key.size, 0, "the slowest clock counts");
    cr_assert_eq (s_store_stats (rig, false, rig->drive.wall_ms).expiry_waits, AWAY);
    store_stats_reply_t stats = s_store_stats (rig, true, rig->drive.wall_ms);
    cr_assert (stats.expiring == 1 && stats.expired == 0, "no owner acts alone");
    purge_entry_t found = rig_purge_found (rig);
    cr_assert_eq (found.aim, PURGE_ENDS);
    return found;
}

Test (expiry, a_purge_makes_a_tombstone_of_an_ended_key)
{
    rig_t rig;
    purge_entry_t found = s_find (&rig);
    cr_assert_eq (rig_purge_step (&rig, PURGE_DROP, &found), PURGE_AGREED);
    store_stats_reply_t stats = s_store_stats (&rig, true, rig.drive.wall_ms);
    cr_assert (stats.expiring == 0 && stats.expired == 1 && stats.tombstones == 1);
    codec_clear (&purge_entry_schema, &found);
    rig_close (&rig);
}

Test (expiry, a_renewal_that_arrives_during_the_purge_stops_it)
{
    rig_t rig;
    purge_entry_t found = s_find (&rig);
    s_end_key (&rig, 3, rig.drive.wall_ms + HOUR_MS);
    cr_assert_eq (rig_purge_step (&rig, PURGE_DROP, &found), PURGE_LATER);
    cr_assert_eq (s_store_stats (&rig, true, rig.drive.wall_ms).expiring, 1);
    codec_clear (&purge_entry_schema, &found);
    rig_close (&rig);
}

Test (expiry, a_listing_leaves_out_what_has_ended)
{
    static const struct {
        size_t values;
        uint64_t ends[2], key_ends, last_ms;
    } cases[] = {{1, {10}, 0, 10},      {2, {10, 20}, 0, 20},    {2, {10, 0}, 0, 99},
                 {2, {0, 0}, 15, 15},   {2, {10, 0}, 15, 15},    {1, {10}, 15, 10},
                 {2, {20, 30}, 15, 15}, {1, {0}, UINT64_MAX, 99}};
    for (size_t i = 0; i < sizeof cases / sizeof *cases; i++) {
        records_t records;
        store_t *store = memory_store_new (DURABILITY_NONE);
        records_init (&records, store, 1);
        sibling_t siblings[3], end = key_expiry_make ((dot_t){1, 3}, 0, cases[i].key_ends);
        object_t object = {.context.vv = {&end.dot, 1}, .siblings = {siblings, cases[i].values}};
        for (size_t k = 0; k < cases[i].values; k++)
            siblings[k] = (sibling_t){.dot = {1, k + 1}, .ends = cases[i].ends[k]};
        if (cases[i].key_ends > 0)
            siblings[object.siblings.count++] = end;
        records_save (&records, place_of (1, bytes_text ("key")), &object, &(stored_t){0}, 1, NULL);
        for (uint64_t wall_ms = 0; wall_ms < 40; wall_ms++) {
            scan_reply_t page = {0};
            listing_t listing = {.wall_ms = wall_ms, .limit = 9, .max = 9, .keys = &page.keys};
            cr_assert_eq (records_list (&records, 0, &listing), STORE_OK);
            cr_assert_eq (page.keys.count, wall_ms < cases[i].last_ms, "case %zu", i);
            codec_clear (&scan_reply_schema, &page);
        }
        bytes_clear (&end.value);
        records_clear (&records);
        store_destroy (&store);
    }
}
