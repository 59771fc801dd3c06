/*  test_voter_passes.c - the author of a change of voters merges from all, and hands that on. */
#include "antientropy_rig.h"

Test (voter_passes, new_voters_get_what_any_owner_has)
{
    rig_t rig;
    rig_open (&rig, 1, 3, 3);
    for (uint8_t slot = 0; slot < 3; slot++) { /* Each node is a region, and node 2 is to decide. */
        rig_write (&rig, slot + 1u, slot, 1);
        rig_slot (&rig, 0, slot)->region = slot;
        rig_slot (&rig, 0, slot)->term = rig_slot (&rig, 0, slot)->voter_0 = 1;
    }
    rig_start (&rig);
    rig_peers (&rig);
    rig_run (&rig, 1 * SECOND);
    cr_assert_gt (rig.rebuilt.count, 0);
    cr_assert_eq (rig.nodes[2].count, 3);
    cr_assert_eq (rig.nodes[3].count, 1, "a region that does not vote gets nothing");
    rig_close (&rig);
}
