/*  test_ring_survey.c - when `status` walks the partitions. */
#include "coordinator_rig.h"

#include "actors/coordinator/coordinator_state.h"

static uint64_t s_spare_reads (rig_t *rig)
{
    request_t request = rig_request ("status");
    rig_ask (rig, &request);
    rig_store_stats (rig, 0);
    status_reply_t status;
    rig_reply (rig, &status_reply_schema, &status, "ok");
    uint64_t spare = status.spare_reads;
    codec_clear (&status_reply_schema, &status);
    return spare;
}

Test (ring_survey, status_walks_the_partitions_again_only_after_a_change)
{
    rig_t rig;
    rig_open (&rig, 3, 2, 2);
    rig_peers (&rig, 3, 0, 1);
    cr_assert_eq (s_spare_reads (&rig), 1);
    coordinator_t *coordinator = rig.drive.core;
    coordinator->survey.service.availability.spare_reads = 7; /* No walk would find that. */
    rig_peers (&rig, 3, 0, 2);
    cr_assert_eq (s_spare_reads (&rig), 7);
    rig_peers (&rig, 3, 1u << 3, 3);
    cr_assert_eq (s_spare_reads (&rig), 0, "a member is down");
    rig_peers (&rig, 3, 0, 4);
    cr_assert_eq (s_spare_reads (&rig), 1, "it is back");
    rig_change (&rig, 1, 2, SLOT_REBUILD);
    rig_learn (&rig, 3);
    cr_assert_eq (s_spare_reads (&rig), 0, "a slot is rebuilt");
    rig_close (&rig);
}
