/*  test_slow_member.c - which reports of late probes make a member slow. */
#include "coordinator_rig.h"

#include "actors/coordinator/reports/slow_member.h"

#define OLD (-1) /* The member reports nothing. */

/*  Takes the late probes of each node, and returns a bit for each slow one. */
static unsigned s_slow (uint8_t count, const int *late, uint16_t late_ms)
{
    rig_t rig;
    rig_open (&rig, count, 2, 2);
    message_t *message = message_new (MESSAGE_peers);
    peer_status_t *peers = memory_new (count, sizeof *peers);
    message->peers = (peers_t){.peers = {peers, count - 1u},
                               .probes = 100,
                               .late_probes = (uint16_t) late[0],
                               .late_ms = late_ms};
    for (unsigned i = 1; i < count; i++)
        peers[i - 1] = (peer_status_t){.node = i + 1,
                                       .reachable = true,
                                       .probes = late[i] == OLD ? 0 : 100,
                                       .late_probes = late[i] == OLD ? 0 : (uint16_t) late[i],
                                       .late_ms = late_ms};
    drive_message (&rig.drive, 0, ROLE_GOSSIP, message);
    const coordinator_t *coordinator = rig.drive.core;
    unsigned slow = 0;
    for (unsigned node = 1; node <= count; node++) {
        member_status_t member = {0};
        slow_member_describe (coordinator, ring_member (coordinator->ring, node), &member);
        slow |= HAS (member_status, &member, late_probes) ? NODE (node) : 0;
    }
    rig_close (&rig);
    return slow;
}

Test (slow_member, it_has_far_more_late_probes_than_most_others)
{
    cr_expect_eq (s_slow (3, (int[]){5, 0, 0}, 200), NODE (1));
    cr_expect_eq (s_slow (3, (int[]){4, 0, 0}, 200), 0);
    cr_expect_eq (s_slow (3, (int[]){2, 0, 13}, 200), NODE (3));
    cr_expect_eq (s_slow (3, (int[]){2, 0, 12}, 200), 0);
    cr_expect_eq (s_slow (3, (int[]){20, 30, 60}, 200), 0);
    cr_expect_eq (s_slow (5, (int[]){0, 20, 0, 30, 1}, 200), NODE (2) | NODE (4));
}

Test (slow_member, old_trouble_and_missing_reports_prove_nothing)
{
    cr_expect_eq (s_slow (3, (int[]){0, 30, 0}, 0), 0);
    cr_expect_eq (s_slow (3, (int[]){30, OLD, OLD}, 200), 0);
    cr_expect_eq (s_slow (3, (int[]){30, OLD, 0}, 200), NODE (1));
}
