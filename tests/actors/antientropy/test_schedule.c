/*  test_schedule.c - when comparisons wait, and which members make an owner doubt another region. */
#include "antientropy_rig.h"

#include "core/capabilities.h"
#include "core/region.h"

#define PARTITIONS 4u

/*  Node 1 owns slot 0 in the default region, and node 2 slot 1 in us. Node 3 owns nothing. */
static void s_open (rig_t *rig, const char *third_region)
{
    rig_open (rig, PARTITIONS, 2, 3);
    snapshot_t *snapshot = &rig->ring->snapshot;
    snapshot->identity.used |= CAPABILITY_REGIONS;
    snapshot->members.items[1].region = bytes_copy ("us", 2);
    snapshot->members.items[2].region = bytes_copy (third_region, strlen (third_region));
    for (uint32_t partition = 0; partition < PARTITIONS; partition++) {
        rig_slot (rig, partition, 0)->owner = 1;
        rig_slot (rig, partition, 1)->owner = 2;
        rig_slot (rig, partition, 1)->region = region_id (bytes_text ("us"));
    }
    rig_start (rig);
    rig_run (rig, 20 * SECOND);
    cr_assert_eq (rig->progress->repair_progress.doubts.count, 0);
}

/*  Node 3 makes an unsent write known by a new row. Returns whether us lags until it has that. */
static bool s_follows_up (const char *third_region)
{
    rig_t rig;
    s_open (&rig, third_region);
    rig_write (&rig, 1, 0, 1);
    rig_allow (&rig, LIMIT_SLICES_COUNT, true, false);
    rig.ring->snapshot.members.items[2].version++;
    rig_snapshot (&rig);
    rig_run (&rig, 3 * SECOND);
    bool doubts = rig.progress->repair_progress.doubts.count > 0;
    rig_allow (&rig, LIMIT_SLICES_COUNT, false, false);
    rig_run (&rig, 20 * SECOND);
    cr_assert_eq (rig_equal (&rig, 1, 2), doubts);
    cr_assert_eq (rig.progress->repair_progress.doubts.count, 0);
    rig_close (&rig);
    return doubts;
}

Test (schedule, a_writer_without_replicas_counts_like_one_of_this_region)
{
    cr_assert (s_follows_up (""));
    cr_assert (s_follows_up ("ap"));
    cr_assert_not (s_follows_up ("us"), "its own region compares");
}

/*  Gossip reports each second. */
static void s_run_with_gossip (rig_t *rig, unsigned seconds)
{
    for (unsigned i = 0; i < seconds; i++) {
        rig_peers (rig);
        rig_run (rig, SECOND);
    }
}

Test (schedule, only_a_node_that_has_returned_waits_for_a_backlog_of_hints)
{
    rig_t rig;
    rig_open (&rig, PARTITIONS, 3, 3);
    rig_start (&rig);
    s_run_with_gossip (&rig, 20);
    rig_write (&rig, 1, 0, 1);
    rig.reachable &= ~(1u << 2);
    s_run_with_gossip (&rig, 5);
    rig.reachable |= 1u << 2;
    rig.refuses[3] = REFUSES_COMPARISONS;
    s_run_with_gossip (&rig, 2 * rig.settings.repair_s);
    cr_assert (rig_equal (&rig, 1, 3));
    cr_assert_not (rig_equal (&rig, 1, 2));
    rig.refuses[3] = 0;
    s_run_with_gossip (&rig, 80);
    cr_assert (rig_equal (&rig, 1, 2));

    rig_write (&rig, 1, 1, 1);
    rig.refuses[3] = REFUSES_COMPARISONS;
    s_run_with_gossip (&rig, 2 * rig.settings.repair_s);
    cr_assert (rig_equal (&rig, 1, 2), "a later backlog does not follow its return");
    rig_close (&rig);
}
