/*  test_read_group.c - reads that arrive together choose the same owners. */
#include "coordinator_rig.h"

Test (read_group, its_reads_ask_all_owners_together)
{
    rig_t rig;
    rig_open (&rig, 3, 2, 2);
    unsigned all = 0;
    for (int group = 0; group < 50; group++) { /* no answer comes, so only its size ends a group */
        unsigned asked = rig_get (&rig);
        all += asked >> 3 & 1;
        for (int i = 1; i < 16; i++)
            cr_assert_eq (rig_get (&rig), asked);
    }
    cr_assert_gt (all, 0);
    cr_assert_lt (all, 15);
    rig_close (&rig);
}

Test (read_group, its_reads_ask_the_same_peer)
{
    rig_t rig;
    rig_open (&rig, 3, 2, 2);
    rig_ring (&rig, 3, NODE (2));
    cr_assert_eq (rig_get (&rig), NODE (1) | NODE (3));
    rig_ring (&rig, 3, 0);
    cr_assert (rig_get (&rig) & NODE (3));
    rig_absent (&rig, 1);
    cr_assert (rig_get (&rig) & NODE (2), "an answer ends the group");
    rig_close (&rig);
}
