/*  test_backpressure.c - a node learns what the clients of other nodes need, and moves fewer slots.
 */
#include "transfers_rig.h"

#include "actors/gossip/detector/backpressure.h"

static void s_withhold (mesh_t *mesh, size_t node, uint8_t withheld)
{
    message_t *message = message_new (MESSAGE_allowance);
    message->allowance = (allowance_t){.slices = 1, .withheld = withheld};
    mesh_tell (mesh, node, ROLE_COORDINATOR, message);
}

static uint8_t s_heard (const mesh_t *mesh, size_t node)
{
    return mesh->nodes[node].peers->peers.withheld;
}

Test (backpressure, the_highest_report_counts_until_its_cause_is_gone)
{
    mesh_t mesh;
    mesh_open_cluster (&mesh, 3, 3);
    s_withhold (&mesh, 0, 60);
    s_withhold (&mesh, 1, 5);
    mesh_run (&mesh, 2 * SECOND + SECOND / 2);
    cr_assert_eq (s_heard (&mesh, 0), 5);
    cr_assert_eq (s_heard (&mesh, 2), 60);
    s_withhold (&mesh, 0, 0);
    mesh_stop (&mesh, 1);
    mesh_run (&mesh, 5 * SECOND);
    cr_assert_eq (s_heard (&mesh, 0), 0);
    cr_assert_eq (s_heard (&mesh, 2), 0);
    mesh_close (&mesh);
}

Test (backpressure, a_slice_is_a_slot_only_while_clients_wait)
{
    backpressure_t pressure = {.slices = 2};
    cr_assert_eq (backpressure_window (&pressure, 8), 8);
    backpressure_hear (&pressure, 1);
    cr_assert_eq (backpressure_window (&pressure, 8), 2);
    pressure = (backpressure_t){.slices = 30, .withheld_here = 34};
    cr_assert_eq (backpressure_window (&pressure, 8), 8);
    pressure.slices = 0; /* before the first allowance */
    cr_assert_eq (backpressure_window (&pressure, 8), 1);
}

/*  The slots that a node gives away at once while clients wait at another node. */
static size_t s_going (uint32_t slices, uint64_t rate)
{
    rig_t rig;
    rig_open (&rig, 5, 4);
    rig.streams = false;
    for (size_t node = 1; node <= 2; node++) {
        message_t *message = message_new (MESSAGE_allowance);
        message->allowance = (allowance_t){.slices = slices, .withheld = node == 1, .rate = rate};
        mesh_tell (&rig.mesh, node, ROLE_COORDINATOR, message);
    }
    rig_run (&rig, 2 * SECOND);
    mesh_start (&rig.mesh, 4);
    rig_leave (&rig, 2);
    rig_run (&rig, 15 * SECOND);
    size_t going = rig_going (&rig, 2);
    rig_close (&rig);
    return going;
}

Test (backpressure, while_clients_wait_at_another_node_a_slice_moves_one_slot)
{
    cr_assert_eq (s_going (3, 0), 3);
}

Test (backpressure, the_slices_of_the_floor_count)
{
    cr_assert_eq (s_going (1, 1500000), 3);
}
