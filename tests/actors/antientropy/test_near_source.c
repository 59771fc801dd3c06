/*  test_near_source.c - which owner sends the data of a rebuild. */
#include "antientropy_rig.h"

#define PARTITIONS 16u

/*  Rebuilds all slots from nodes 2 and 3 at these distances. Returns a bit for each that sent
 *  data. */
static unsigned s_sources (uint64_t second_ms, uint64_t third_ms)
{
    rig_t rig;
    rig_open (&rig, PARTITIONS, 3, 3);
    rig.distances_us[2] = second_ms * MS;
    rig.distances_us[3] = third_ms * MS;
    fake_fill (&rig.nodes[2], 200);
    fake_fill (&rig.nodes[3], 200);
    for (uint32_t partition = 0; partition < PARTITIONS; partition++)
        rig_phase (&rig, partition, (uint8_t) ((3 - partition % 3) % 3), SLOT_REBUILD);
    rig_allow (&rig, LIMIT_SLICES_COUNT, true, true); /* until the distances are known */
    rig_start (&rig);
    rig_allow (&rig, LIMIT_SLICES_COUNT, true, false);
    rig_run (&rig, 2 * SECOND);
    cr_assert (rig_equal (&rig, 1, 2));
    unsigned sources = 0;
    for (unsigned node = 2; node <= 3; node++)
        sources |= rig.nodes[node].asked[MESSAGE_fetch] > 0 ? 1u << node : 0;
    rig_close (&rig);
    return sources;
}

Test (near_source, the_nearest_owner_sends_all)
{
    cr_assert_eq (s_sources (1, 60), 1u << 2);
    cr_assert_eq (s_sources (80, 45), 1u << 3);
}

Test (near_source, owners_at_about_one_distance_share_the_work)
{
    cr_assert_eq (s_sources (1, 4), 1u << 2 | 1u << 3);
    cr_assert_eq (s_sources (88, 80), 1u << 2 | 1u << 3);
}
